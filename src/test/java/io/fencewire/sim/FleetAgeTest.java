package io.fencewire.sim;

import static io.fencewire.sim.AgedFleet.AUTHORS;
import static io.fencewire.sim.AgedFleet.log;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.OffsetArchive;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.OffsetFile;
import io.fencewire.storage.journal.ReaderName;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Finished runs cost a device nothing, and none of their messages is skipped. See G1 and G2 in docs/internals/testing.md. */
@Tag("slow")
class FleetAgeTest {
  private static final int SWEPT_SECONDS = 620;

  @Test
  void aDevicesBytesDoNotGrowWithAge() throws IOException {
    long[] young = joinAndRestart(3);
    long[] old = joinAndRestart(15);
    assertThat(old[0]).as("G1: a join").isLessThan(young[0] * 5 / 4);
    assertThat(old[1]).as("G1: a restart").isLessThan(young[1] * 5 / 4).isLessThan(old[0] / 2);
  }

  private static long[] joinAndRestart(int runs) throws IOException {
    AgedFleet fleet = new AgedFleet(1, runs);
    long[] bytes = {fleet.start(fleet.newcomer), fleet.restart(fleet.newcomer)};
    fleet.checkTable(fleet.newcomer, "a");
    return bytes;
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void aDeviceReturnsWithUnsentMessagesOfOldRuns(long seed) throws IOException {
    AgedFleet fleet = new AgedFleet(seed, 6);
    fleet.store(fleet.device, fleet.pastOfDevice());
    fleet.store(
        fleet.device,
        List.of(fleet.batch(log(1, 1, 0), 1, 3, 'b'), fleet.batch(log(1, 2, 1), 1, 1, 'c')));
    fleet.start(fleet.newcomer);
    fleet.stop(fleet.newcomer);
    if (seed == 1) {
      fleet.restart(fleet.hub);
    } else if (seed == 2) {
      fleet.hub.crash(true);
      fleet.start(fleet.hub);
    }
    fleet.run(SWEPT_SECONDS);
    fleet.start(fleet.device);
    fleet.restart(fleet.hub);
    fleet.stop(fleet.device);
    assertThat(fleet.checkReader()).isEmpty();
    fleet.start(fleet.newcomer);
    fleet.checkTable(fleet.newcomer, "a", "b", "c");
  }

  @Test
  void aMessageBehindTheHorizonBecomesADeadLetterOnce() throws Exception {
    AgedFleet fleet = new AgedFleet(1, 6);
    Batch unsent = fleet.batch(log(1, 1, 1), 1, 1, 'b');
    fleet.store(fleet.device, fleet.pastOfDevice());
    fleet.store(fleet.device, List.of(unsent));
    fleet.stop(fleet.hub);
    overfill(fleet.hub.folder.mount());
    fleet.start(fleet.hub);
    fleet.restart(fleet.hub);
    // The device has lost its start number, and writes under an old one.
    fleet.store(fleet.device, List.of(fleet.batch(log(1, 0, 1), 1, 1, 'c')));
    fleet.start(fleet.device);
    fleet.restart(fleet.hub);
    assertThat(fleet.checkReader()).containsExactly(new MessageId(unsent.log(), 1));
    fleet.checkTable(fleet.hub, "a", "b", "c");
  }

  /** The reader has also read a run of the device that the hub has forgotten, and then very many others. */
  private static void overfill(StorageDirectory disk) throws Exception {
    String name = disk.names().stream()
        .filter(one -> one.endsWith(OffsetFile.ENDING))
        .findAny()
        .orElseThrow();
    List<Position> offsets = new ArrayList<>(List.of(new Position(log(1, 3, 1), 1, 2)));
    try (OffsetFile file = new OffsetFile(disk, name, new ReaderName(AgedFleet.TOPIC, "billing"))) {
      file.archive().forEach(offsets::add);
      offsets.addAll(file.offsets());
    }
    for (int author = 0; offsets.size() < OffsetArchive.RUNS_MAX + 2 * AUTHORS + author; author++) {
      PeerId other = new ToyIdentity(1_000 + author).peerId();
      LongStream.range(0, 32)
          .forEach(run -> offsets.add(new Position(new LogId(other, run), 1, 2)));
    }
    try (OffsetFile file = new OffsetFile(disk, name, AgedFleet.TOPIC, "billing", 0, offsets)) {
      file.queue(offsets.get(0));
    }
  }

  @Test
  void aLaterReplayLearnsOfTheEndsThatItsNodeHasSkipped() throws IOException {
    AgedFleet fleet = new AgedFleet(1, 2);
    fleet.start(fleet.newcomer);
    assertThat(fleet.gaps(fleet.newcomer)).hasSize(2 * AUTHORS);
  }

  @Test
  void aLaterPatternLearnsOfThoseEndsToo() throws IOException {
    AgedFleet fleet = new AgedFleet(1, 2);
    fleet.start(fleet.newcomer);
    List<Gap> gaps = new ArrayList<>();
    ReplicaApp app = FleetSchedule.app(fleet.newcomer);
    // The subscriber widens the filter first, which has the catalog read anyway.
    app.after(0, () -> app.peers().topics(TopicPattern.of("*")).subscribe());
    fleet.run(10);
    app.after(
        0,
        () -> app.peers()
            .topics(TopicPattern.of("*"))
            .replay()
            .gapHandler(gaps::add)
            .handler(any -> {}));
    fleet.run(30);

    assertThat(gaps).hasSize(2 * AUTHORS);
  }

  @Test
  void aTableWithTheTailOfAFinishedRunGetsItsStartCovered() throws IOException {
    AgedFleet fleet = new AgedFleet(1, 4);
    fleet.store(
        fleet.newcomer,
        fleet.pastOfDevice().stream().filter(batch -> batch.number() == 2).toList());
    fleet.start(fleet.newcomer);
    fleet.checkTable(fleet.newcomer, "a");
  }

  @Test
  void aRunningHubForgetsOldRunsAndStillProvesEachAuthorsLast() throws IOException {
    AgedFleet fleet = new AgedFleet(1, 38);
    fleet.run(SWEPT_SECONDS);
    List<Gap> gaps = fleet.gaps(fleet.hub);
    assertThat(gaps.size()).isBetween(2_048, 2_400);
    assertThat(gaps).filteredOn(gap -> LogRunNumber.start(gap.log()) == 37).hasSize(AUTHORS);
    fleet.store(fleet.device, fleet.pastOfDevice());
    fleet.start(fleet.device);
    assertThat(fleet.checkReader()).isEmpty();
  }

  @Test
  void aLongOutageAfterTheCatalogHidesNoGap() throws IOException {
    AgedFleet fleet = new AgedFleet(1, 10);
    fleet.start(fleet.newcomer);
    Set<LogId> seen = fleet.replay(fleet.newcomer);
    fleet.cutNewcomerAfter(80_000, SWEPT_SECONDS + 400);
    assertThat(seen.size()).isEqualTo(10 * AUTHORS);
  }

  @Test
  void aLongOutageAfterTheCatalogHidesNoValue() throws IOException {
    AgedFleet fleet = new AgedFleet(1, 1);
    List<Batch> values = new ArrayList<>();
    for (int author = 1_001; author < 1_800; author += 2) {
      values.add(fleet.batch(log(author, 0, 0), author, 1, (char) ('b' + (author - 1_001) / 40)));
    }
    fleet.stop(fleet.hub);
    fleet.store(fleet.hub, values);
    fleet.start(fleet.hub);
    fleet.run(2 * AgedFleet.KEEP_SECONDS);
    fleet.newcomer.start();
    fleet.cutNewcomerAfter(50_000, SWEPT_SECONDS + 400);
    fleet.checkTable(fleet.newcomer, fleet.table(fleet.hub).keys().toArray(String[]::new));
  }

  @ParameterizedTest(name = "on an edge node: {0}, by pattern: {1}")
  @CsvSource({"true, false", "false, false", "true, true"})
  void aReaderGetsTheRunsThatOnlyTheirReturningAuthorKnows(boolean isEdge, boolean isPattern)
      throws IOException {
    AgedFleet fleet = new AgedFleet(1, 1);
    List<Batch> own = new ArrayList<>();
    for (int start = 1; start < 6; start++) {
      own.add(fleet.batch(log(1, start, 0), 1, 1, 'a'));
    }
    fleet.device.node.starts().set(6);
    fleet.store(fleet.device, own);
    fleet.start(fleet.device);
    fleet.stop(fleet.device);
    fleet.stop(fleet.hub);
    List<Batch> later = new ArrayList<>();
    for (int run = 0; run < 2_600; run++) {
      int author = 5 + 2 * (run % 50);
      later.add(fleet.batch(log(author, 1 + run / 50, 0), author, 1, 'a'));
    }
    fleet.store(fleet.hub, later);
    fleet.start(fleet.hub);
    fleet.run(2 * AgedFleet.KEEP_SECONDS);
    ReplicaHost reader = fleet.add(isEdge, fleet.device.journal);
    reader.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    Set<LogId> handled = new HashSet<>();
    reader.onStart = app -> app.peers()
        .read(
            isPattern ? TopicSelector.ofPattern("*").name() : AgedFleet.TOPIC,
            "archive",
            new ReaderOptions().setDeliverLate(true),
            message -> {
              handled.add(message.id().log());
              return Future.succeededFuture();
            })
        .onFailure(problem -> fleet.world.fail("crash", problem.toString()));
    fleet.start(reader);
    fleet.run(90);
    assertThat(handled).isEmpty();
    fleet.start(fleet.device);
    fleet.run(120);
    assertThat(handled)
        .containsExactlyInAnyOrderElementsOf(own.stream().map(Batch::log).toList());
  }
}
