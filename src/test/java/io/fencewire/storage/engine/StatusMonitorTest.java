package io.fencewire.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.LinkView;
import io.fencewire.storage.replica.ReplicationPort;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A new node with a folder. A replica lists logs, and gossip brings them before any pull does. */
class StatusMonitorTest {
  private static final PeerId HUB = peer(2);

  private final ArrayDeque<Consumer<SyncReply>> catalogRequests = new ArrayDeque<>();
  private final ReplicationEngine engine = new ReplicationEngine(
      peer(1), 1, 1, 1, fake(GossipView.class), fake(ReplicationPort.class), new ContentIndex(), 0);
  private int floorLookups;

  @Test
  void theStatusVisitsNoLogThatGossipHasCompleted() {
    list(1_000, 1);
    assertThat(engine.cursors().status().missingBatches()).isEqualTo(1_000);
    IntStream.range(0, 1_000).forEach(log -> receive(log, 1));
    floorLookups = 0;
    assertThat(engine.cursors().status().missingBatches()).isZero();
    assertThat(floorLookups).isZero();
  }

  @Test
  void aLogCountsUntilItsLastListedBatchIsHere() {
    list(1, 3);
    receive(0, 1);
    receive(0, 3);
    assertThat(engine.cursors().status().missingBatches()).isEqualTo(1);
    receive(0, 2);
    assertThat(engine.cursors().status().missingBatches()).isZero();
  }

  private void list(int logs, int batches) {
    engine.open(
        fake(BatchStore.class),
        new BatchStore.Inventory(5, List.of(), List.of(), List.of(), List.of()));
    engine.connected(new ReplicaAddress(HUB, ""), true);
    engine.run();
    List<CatalogEntry> entries = IntStream.range(0, logs)
        .mapToObj(log -> new CatalogEntry(
            "t" + log, id(log), 0, null, 0, List.of(new LogRange(id(log), 1, batches))))
        .toList();
    catalogRequests.remove().accept(new CatalogPage(7, 1, 1, 0, StoreKind.FOLDER, entries));
    engine.run();
  }

  private void receive(int log, long number) {
    Bytes filler = Bytes.wrap(new byte[64]);
    Batch batch =
        Batch.signed(filler, id(log), number, number, 0, "t" + log, List.of(filler), any -> filler);
    engine.store().writer().addLive(batch, RetentionClass.OTHERS, false);
    engine.run();
  }

  private static LogId id(int log) {
    return new LogId(HUB, log + 1);
  }

  /** It records catalog requests, counts lookups of a floor, and answers all else with nothing. */
  @SuppressWarnings("unchecked")
  private <T> T fake(Class<T> type) {
    InvocationHandler handler = (proxy, method, arguments) -> {
      String name = method.getName();
      if (name.equals("send") && ((SendRequest) arguments[0]).request() instanceof CatalogRequest) {
        catalogRequests.add((Consumer<SyncReply>) arguments[1]);
      }
      if (name.equals("links")) {
        return fake(LinkView.class);
      }
      if (name.equals("authorizer")) {
        return Authorizer.OPEN;
      }
      if (name.equals("readScope")) {
        return ReadScope.ALL;
      }
      floorLookups += name.equals("floor") ? 1 : 0;
      Class<?> result = method.getReturnType();
      if (result == boolean.class) {
        return name.equals("wants") || name.equals("addLive");
      }
      return result == long.class ? (Object) 0L : result == List.class ? List.of() : null;
    };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static PeerId peer(int number) {
    byte[] bytes = new byte[PeerId.SIZE];
    bytes[0] = (byte) number;
    return PeerId.of(bytes);
  }
}
