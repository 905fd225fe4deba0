package io.fencewire.service.reader;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.TestCluster;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage.GapList;
import io.fencewire.bus.message.ReaderMessage.KnownReader;
import io.fencewire.bus.message.ReaderMessage.ReaderCall;
import io.fencewire.bus.message.SyncMessage.ChangedEnds;
import io.fencewire.peer.Gap;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A named reader moves between the JVMs of a node. */
class ReaderHandoverTest {
  private static final Position START = new Position(Batches.LOG, 3, 3);

  private static ReaderRegistry start(Vertx vertx, Position end) throws IOException {
    ReaderRegistry readers = new ReaderRegistry(
        vertx,
        new NodeBus(vertx, "shop"),
        null,
        new FailureLog("shop", () -> 0),
        topic -> Future.succeededFuture(List.of(end)),
        topic -> Future.succeededFuture(List.of(end)));
    await(readers.start());
    return readers;
  }

  private static Bookmark open(ReaderRegistry readers, String name) {
    return Objects.requireNonNull(await(readers.open("t", name, true, 10_000)));
  }

  private static List<Gap> gaps(ReaderRegistry readers) {
    ReaderCall call = new ReaderCall("t", "billing", new ReaderCommand.ListGaps());
    return ((GapList) await(readers.call(call))).gaps();
  }

  @Test
  @Tag("slow")
  void aJvmThatJoinsLaterGetsStartsOffsetsGapsAndDeletions() throws IOException {
    try (TestCluster cluster = new TestCluster()) {
      ReaderRegistry first = start(cluster.join(), START);
      await(open(first, "audit").close());
      Bookmark before = open(first, "billing");
      before.skip(new Gap(Batches.LOG, 3, 4, Gap.Reason.LOST), null);
      before.put(new Position(Batches.LOG, 3, 5));
      first.everySecond(
          new LagCounter(ask -> Future.succeededFuture(new ChangedEnds(1, 1, List.of()))));
      await(before.close());

      ReaderRegistry second = start(cluster.join(), new Position(Batches.LOG, 50, 50));
      Bookmark after = open(second, "billing");
      assertThat(after.position().start().starts()).containsExactly(START);
      assertThat(after.position().offsets()).containsExactly(new Position(Batches.LOG, 3, 5));
      after.skip(new Gap(Batches.LOG, 5, 6, Gap.Reason.LOST), null);
      after.put(new Position(Batches.LOG, 3, 7));
      List<Gap> merged = List.of(new Gap(Batches.LOG, 3, 6, Gap.Reason.LOST));
      assertThat(gaps(second)).isEqualTo(merged);
      second.everySecond(
          new LagCounter(ask -> Future.succeededFuture(new ChangedEnds(1, 1, List.of()))));
      Patience.until(
          () -> gaps(first).equals(merged) && await(second.list()).size() == 2,
          () -> "the JVMs differ");

      await(after.close());
      await(second.call(new ReaderCall("t", "billing", new ReaderCommand.Delete())));
      assertThat(await(first.list())).extracting(KnownReader::name).containsExactly("audit");
    }
  }
}
