package io.fencewire.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.Fakes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A hub has the first batch of a device's third run, and is asked whether an earlier run is missing. */
class EarlierRunsTest {
  private static final PeerId DEVICE = Fakes.peer(2);
  private static final ReplicaAddress READER = new ReplicaAddress(Fakes.peer(3), "");
  private static final LogId SECOND = new LogId(DEVICE, LogRunNumber.of(1, 0));
  private static final LogId THIRD = new LogId(DEVICE, LogRunNumber.of(2, 0));
  private static final HolderReply PENDING = new HolderReply(Map.of(), true);
  private static final HolderReply NOTHING = new HolderReply(Map.of(), false);

  private final ArrayDeque<Consumer<SyncReply>> catalogRequests = new ArrayDeque<>();
  private final ReplicationEngine engine = new ReplicationEngine(
      Fakes.peer(1),
      1,
      1,
      1,
      Fakes.openGossip(),
      Fakes.port(this::sent, loss -> {}),
      new ContentIndex(),
      0);

  @BeforeEach
  void receiveTheThirdRun() {
    engine.open(
        Fakes.of(BatchStore.class),
        new BatchStore.Inventory(5, List.of(), List.of(), List.of(), List.of()));
    engine.connected(new ReplicaAddress(DEVICE, ""), true);
    receive(THIRD, 1);
  }

  @Test
  void itIsPendingUntilTheAuthorIsListed() {
    assertThat(ask(true)).isEqualTo(PENDING);
    list(List.of(entry(THIRD, 1)));
    assertThat(ask(true)).isEqualTo(NOTHING);
  }

  @Test
  void itIsPendingWhileAnEarlierRunIsPulled() {
    list(List.of(entry(SECOND, 3), entry(THIRD, 1)));
    assertThat(ask(true)).isEqualTo(PENDING);
  }

  @Test
  void itIsPendingWhileGossipBringsAnEarlierRun() {
    receive(SECOND, 1);
    list(List.of(entry(SECOND, 3), entry(THIRD, 1)));
    assertThat(ask(true)).isEqualTo(PENDING);

    receive(SECOND, 2);
    receive(SECOND, 3);
    assertThat(ask(true)).isEqualTo(NOTHING);
  }

  @Test
  void itIsPendingBetweenGossipAndThePull() {
    receive(SECOND, 1);
    engine.setTime(TimeUnit.MILLISECONDS.toNanos(900));
    list(List.of(entry(SECOND, 3), entry(THIRD, 1)));

    // Gossip's second is over, and the pull's next attempt is not due yet.
    engine.setTime(TimeUnit.MILLISECONDS.toNanos(1_100));
    engine.run();
    assertThat(ask(true)).isEqualTo(PENDING);
  }

  @Test
  void aReaderThatWaitsNoLongerIsSentToTheAuthor() {
    receive(SECOND, 1);
    list(List.of(entry(SECOND, 3), entry(THIRD, 1)));
    HolderReply reply = (HolderReply) ask(false);
    assertThat(reply.holders()).containsOnlyKeys(DEVICE);
    assertThat(reply.isPending()).isFalse();
  }

  private void sent(SendRequest command, Consumer<SyncReply> reply) {
    if (command.request() instanceof CatalogRequest) {
      catalogRequests.add(reply);
    }
  }

  private void receive(LogId log, long number) {
    engine
        .store()
        .writer()
        .addLive(Fakes.batch(log, number, "orders"), RetentionClass.OTHERS, false);
    engine.run();
  }

  private static CatalogEntry entry(LogId log, long last) {
    return new CatalogEntry("orders", log, 0, null, 0, List.of(new LogRange(log, 1, last)));
  }

  private void list(List<CatalogEntry> entries) {
    catalogRequests.remove().accept(new CatalogPage(7, 1, 1, 0, StoreKind.FOLDER, entries));
    engine.run();
  }

  private SyncMessage ask(boolean mayWait) {
    List<SyncMessage> replies = new ArrayList<>();
    HolderRequest request =
        new HolderRequest("orders", null, mayWait, List.of(HolderRequest.before(THIRD)));
    engine.handle(new ServeRequest(READER, request), replies::add);
    return replies.get(0);
  }
}
