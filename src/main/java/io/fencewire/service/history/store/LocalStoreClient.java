package io.fencewire.service.history.store;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.protocol.wire.Issuer;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/** Asks the store of this JVM, which is in the gossip verticle. */
public final class LocalStoreClient {
  /** Below a peer's timeout, so that it learns the cause. */
  public static final long TIMEOUT_MILLIS = 55_000;

  private final NodeBus bus;
  private long given;

  public LocalStoreClient(NodeBus bus) {
    this.bus = bus;
  }

  /** Never fails: an error is a {@link SyncMessage.SyncFailure}. */
  private Future<SyncReply> ask(SyncMessage question) {
    return bus.askHere(bus.addresses().role(Role.GOSSIP), question, TIMEOUT_MILLIS, SyncReply.class)
        .otherwise(SyncException::toFailure);
  }

  /** Serves another node. */
  public Future<SyncReply> serve(
      PeerId peer, @Nullable Issuer issuer, SyncMessage.SyncRequest request) {
    return ask(new ServeRequest(new ReplicaAddress(peer, ""), issuer, request)).onSuccess(reply -> {
      if (reply instanceof PullReply pull) {
        pull.batches().forEach(one -> given += one.batch().size());
      }
    });
  }

  /** The id of the store. */
  public Future<Long> id() {
    return ask(new SyncMessage.AskStoreId())
        .map(reply -> SyncException.expect(CatalogPage.class, reply).store());
  }

  /** Bytes of batches served to other nodes. */
  public long given() {
    return given;
  }
}
