package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ReaderOptions;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A reader with {@code setFromNow} is off while a message is published. */
@Tag("slow")
class ReaderStartTest {
  private static final String TOPIC = "quiet";

  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 4, Set.of());
  private final ReplicaHost author = add();
  private final ReplicaHost reader = add();
  private final List<Long> handledRuns = new ArrayList<>();
  private final List<Long> publishedRuns = new ArrayList<>();

  @Test
  void aReaderThatBeganOfflineSkipsHistoryAfterARestart() {
    start(author);
    publish();
    stop(author);
    startReader();

    publishWhileTheReaderIsOff(0);

    assertThat(handledRuns).containsExactly(publishedRuns.get(1));
  }

  @ParameterizedTest
  @CsvSource({"-100000, 0", "0, -3600000", "-100000, -3600000", "-3600000, -3600000"})
  void aClockThatIsBehindSkipsNothing(long readerMillis, long authorMillis) {
    startReader();
    author.skewClock(authorMillis);

    publishWhileTheReaderIsOff(readerMillis);

    assertThat(handledRuns).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"true, 100000", "false, 0"})
  void aClockThatWasAheadSkipsNothingAfterASyncOrACorrection(boolean isOnline, long laterMillis) {
    if (isOnline) {
      start(author);
    }
    reader.skewClock(100_000);
    startReader();
    reader.skewClock(laterMillis);
    run(3);

    publishWhileTheReaderIsOff(0);

    assertThat(handledRuns).hasSize(1);
  }

  private void publishWhileTheReaderIsOff(long bootSkewMillis) {
    stop(reader);
    start(author);
    publish();
    run(100);
    reader.skewClock(bootSkewMillis);
    start(reader);
  }

  private ReplicaHost add() {
    ReplicaHost host = FleetSchedule.add(network, false, network.journalOptions(true));
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    return host;
  }

  private void startReader() {
    reader.onStart = app -> app.peers()
        .read(TOPIC, "valves", new ReaderOptions().setFromNow(true), message -> {
          handledRuns.add(message.id().log().run());
          return Future.succeededFuture();
        })
        .onFailure(problem -> world.fail("crash", problem.toString()));
    start(reader);
  }

  private void publish() {
    onApp(
        author,
        () -> app(author)
            .peers()
            .publish(TOPIC, network.ledger.newBody(author.node.identity().peerId(), TOPIC))
            .onSuccess(id -> publishedRuns.add(id.log().run())));
    run(1);
  }

  private void start(ReplicaHost host) {
    host.start();
    run(15);
  }

  private void stop(ReplicaHost host) {
    host.stop(() -> {});
    run(10);
  }

  private void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    assertThat(world.violation()).isNull();
  }
}
