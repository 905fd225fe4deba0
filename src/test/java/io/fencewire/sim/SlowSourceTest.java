package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.Gap;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.JournalOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replay fetches large messages from the disk of a node with a very slow uplink. */
@Tag("slow")
class SlowSourceTest {
  private static final String TOPIC = "quiet";
  private static final int MESSAGES = 6;

  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 4, Set.of());
  private final List<Long> numbers = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();
  private int caughtUpWith = -1;

  @ParameterizedTest
  @CsvSource({"400, 20000, false", "400, 120000, false", "1000, 120000, true"})
  void aSlowSourceCausesNoGapAndNoEarlyEnd(int bytesPerSecond, int size, boolean isRelayed) {
    if (isRelayed) {
      network.net.hideFrom(1);
      start(JournalOptions.NONE);
    }
    ReplicaHost author = start(network.journalOptions(true));
    publish(author, size);

    replayBehind(author, bytesPerSecond);
    run(300 + 2 * MESSAGES * size / bytesPerSecond);

    assertIsComplete();
  }

  @Test
  void anotherSourceIsAskedMeanwhile() {
    start(JournalOptions.NONE);
    ReplicaHost author = start(network.journalOptions(true));
    ReplicaHost mirror = start(network.journalOptions(true));
    publish(author, 120_000);
    mirror.stop(() -> {});
    run(20);
    ReplicaHost reader = start(JournalOptions.NONE);
    // "Caught up" covers the replicas that are known, and a search would not hear the slow one in
    // time.
    onApp(
        reader,
        () -> app(reader)
            .peers()
            .connect(SimNet.address(author.address).toString())
            .onFailure(problem -> world.fail("crash", problem.toString())));
    run(5);
    replayBehind(author, 1_000, reader); // its pings are still answered in time
    run(20);
    assertThat(numbers).isEmpty();

    mirror.start();
    run(100);

    assertIsComplete();
  }

  @Test
  void aSourceWhoseDiskHangsIsAwaitedNoLongerThanALostOne() {
    ReplicaHost author = start(network.journalOptions(true));
    publish(author, 120_000);
    author.hangDisk();
    replayBehind(author, 1_000_000);

    run(20);
    assertThat(caughtUpWith).isEqualTo(-1);
    run(30);
    assertThat(caughtUpWith).isZero();
  }

  @ParameterizedTest
  @CsvSource({"62, true", "300, false"})
  void aTransferContinuesAfterAnOutage(int seconds, boolean isAwaited) {
    ReplicaHost author = start(network.journalOptions(true));
    publish(author, 120_000);
    ReplicaHost reader = replayBehind(author, 20_000);
    run(1);
    network.net.cut(author.address, reader.address, true);
    run(seconds);
    network.net.cut(author.address, reader.address, false);
    run(seconds + 100); // the dials have backed off

    assertThat(gaps).isEmpty();
    assertThat(numbers).hasSize(MESSAGES).isSorted();
    assertThat(caughtUpWith).isEqualTo(isAwaited ? MESSAGES : 0);
  }

  private ReplicaHost start(JournalOptions journal) {
    ReplicaHost host = FleetSchedule.add(network, false, journal);
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.memoryBytes = 1 << 20;
    host.start();
    run(5);
    return host;
  }

  /** Afterwards the messages are in no cache. */
  private void publish(ReplicaHost author, int size) {
    PeerId id = author.node.identity().peerId();
    for (int i = 0; i < MESSAGES + 10; i++) {
      String topic = i < MESSAGES ? TOPIC : "busy";
      String padding = " ".repeat(i < MESSAGES ? size : 120_000);
      onApp(
          author,
          () -> app(author)
              .peers()
              .publish(topic, network.ledger.newBody(id, topic).appendString(padding))
              .onFailure(problem -> world.fail("crash", problem.toString())));
      run(1);
    }
  }

  private ReplicaHost replayBehind(ReplicaHost source, int bytesPerSecond) {
    return replayBehind(source, bytesPerSecond, start(JournalOptions.NONE));
  }

  private ReplicaHost replayBehind(ReplicaHost source, int bytesPerSecond, ReplicaHost reader) {
    network.net.shape(source.address, new SimNet.Uplink(bytesPerSecond, 20 * MILLI));
    onApp(
        reader,
        () -> app(reader)
            .peers()
            .replay(TOPIC)
            .gapHandler(gaps::add)
            .exceptionHandler(problem -> {})
            .caughtUpHandler(now -> caughtUpWith = numbers.size())
            .handler(message -> numbers.add(message.number())));
    return reader;
  }

  private void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    assertThat(world.violation()).isNull();
  }

  private void assertIsComplete() {
    assertThat(gaps).isEmpty();
    assertThat(numbers).hasSize(MESSAGES).isSorted();
    assertThat(caughtUpWith).isEqualTo(MESSAGES);
  }
}
