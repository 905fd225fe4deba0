package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A stopped hub loses the last batch of a log, and the header of its segment. No later batch shows that hole. */
class DamagedTailTest {
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 2, Set.of());
  private final ReplicaHost hub = start(List.of());
  private final ReplicaHost author = start(List.of(hub));
  private final List<String> events = new ArrayList<>();

  @BeforeEach
  void damageAndRestartTwice() {
    for (int i = 0; i < 3; i++) {
      onApp(
          author,
          () -> app(author)
              .peers()
              .publish("meter", network.ledger.newBody(SiteNetwork.id(author), "meter"))
              .onFailure(problem -> events.add(problem.toString())));
      run(2);
    }
    author.stop(() -> {});
    hub.stop(() -> {});
    run(30);
    hub.damage(hub.folder.records().stream()
        .filter(one -> one.batch().topic().equals("meter") && one.batch().number() == 3)
        .findAny()
        .orElseThrow());
    hub.start();
    run(5);
    hub.crash(true);
    hub.start();
    run(5);
  }

  @Test
  void itIsAGapIfTheAuthorNeverReturns() {
    assertThat(replay()).containsExactly("message 1", "message 2", "gap 3-3");
  }

  @Test
  void itIsFetchedAgainWithoutAReader() {
    author.start();
    run(60);
    author.stop(() -> {});
    run(60);

    assertThat(replay()).containsExactly("message 1", "message 2", "message 3");
  }

  private List<String> replay() {
    onApp(
        hub,
        () -> app(hub)
            .peers()
            .replay("meter")
            .gapHandler(gap -> events.add("gap " + gap.from() + "-" + gap.to()))
            .handler(message -> events.add("message " + message.number())));
    run(60);
    return events;
  }

  private ReplicaHost start(List<ReplicaHost> dialled) {
    ReplicaHost host = FleetSchedule.add(network, false, network.journalOptions(true), dialled);
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.start();
    run(5);
    return host;
  }

  private void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    assertThat(world.violation()).isNull();
  }
}
