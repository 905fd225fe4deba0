package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.storage.journal.ConfiguredTableSpec;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A hub's full table drops one author's tombstone, and with it another author's value of that key. */
class FullHubTableTest {
  private static final String TOPIC = "stock";

  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 2, Set.of());

  @ParameterizedTest(name = "full: {0}, by author: {1}, on the hub: {2}")
  @CsvSource({"true, true, false", "true, true, true", "true, false, false", "false, true, false"})
  void aCopyIsIncompleteOnlyIfItLacksThatValue(
      boolean isFull, boolean isByAuthor, boolean isOnHub) {
    JournalOptions roomy = FleetSchedule.expiring(network.journalOptions(true));
    ReplicaHost hub = start(new JournalOptions(
        roomy.folder(),
        roomy.keepBytes(),
        roomy.keepFor(),
        roomy.givePerSecond(),
        isFull ? 4_000 : 1 << 20,
        true,
        new StorageRules(
            List.of(new RetentionRule(TOPIC, 1 << 20, roomy.keepFor())),
            List.of(new ConfiguredTableSpec(TOPIC, "", "key", "gone")))));
    ReplicaHost till = start(roomy);
    publish(till, 0, false);
    publish(hub, 0, true);
    for (int i = 1; isFull && i < 9; i++) {
      publish(hub, i, true);
    }
    publish(till, 9, false);
    run(200);

    ReplicaHost host = isOnHub ? hub : till;
    List<Latest<JsonObject>> opened = new ArrayList<>();
    onApp(
        host,
        () ->
            opened.add(app(host).peers().topic(TOPIC, Codec.json()).latestByMessage("", message -> {
              String key =
                  (isByAuthor ? message.author() + "/" : "") + message.body().getString("key");
              return message.body().getBoolean("gone") ? Key.removed(key) : Key.of(key);
            })));
    run(100);

    assertThat(opened.get(0).keys()).hasSize(isFull ? 1 : 2);
    assertThat(opened.get(0).isComplete()).isEqualTo(!isFull || !isByAuthor);
  }

  private ReplicaHost start(JournalOptions options) {
    ReplicaHost host = FleetSchedule.add(network, false, options);
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.start();
    run(5);
    return host;
  }

  private void publish(ReplicaHost author, int key, boolean isGone) {
    onApp(
        author,
        () -> app(author)
            .peers()
            .publish(TOPIC, network.ledger.newBody(SiteNetwork.id(author), TOPIC, key, isGone))
            .onFailure(problem -> world.fail("crash", "can't publish: " + problem)));
    run(1);
  }

  private void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    assertThat(world.violation()).isNull();
  }
}
