package io.fencewire.service.history;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;

/** Sends sync requests as they are, without the checks of {@link SyncClient}. For real and simulated nodes. */
public record RawSyncClient(PeerNetwork network, PeerId peer) {
  /** For a reply of one fragment. A store other than 0 selects one JVM of the peer. */
  public Future<SyncReply> ask(long store, SyncRequest request) {
    return call(new SyncCodec.StoreCall(store, request))
        .compose(body -> FutureLoops.decode(() -> SyncCodec.decodeReply(body, request)));
  }

  /** For a long reply. Returns its id. */
  public Future<Long> begin(SyncRequest request) {
    return call(new SyncCodec.StoreCall(0, request))
        .compose(body -> FutureLoops.decode(
            () -> Objects.requireNonNull(SyncCodec.decodeFragment(body, 0)).id()));
  }

  /** Whether the peer sends this fragment. */
  public Future<Boolean> fetch(long id, int index) {
    return call(new SyncCodec.FragmentCall(id, index))
        .compose(body -> FutureLoops.decode(() -> SyncCodec.decodeFragment(body, index) != null));
  }

  private Future<Bytes> call(SyncCodec.Call call) {
    return network
        .request(
            peer, SyncServer.TOPIC, Buffer.buffer(SyncCodec.encodeCall(call).toArray()))
        .map(body -> Bytes.wrap(body.getBytes()));
  }
}
