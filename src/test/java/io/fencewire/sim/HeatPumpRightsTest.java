package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.TopicPattern;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The heat pumps of two landlords share a hub, through mistakes and outages. RR1 holds in every test. */
class HeatPumpRightsTest {
  private static final String READINGS = CustomerNetwork.ORDERS;
  private static final String TARIFF = CustomerNetwork.PRICES;
  private static final String FOREIGN = CustomerNetwork.SALES;

  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()), 23);
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "*", "*");
  private final ReplicaHost pump = net.add("pump", Kind.EDGE, READINGS, TARIFF, hub);

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private void setReads(ReplicaHost host, String... patterns) {
    net.setReads(host, patterns);
    net.announce(hub);
    net.run(2);
  }

  private List<Object> replay(ReplicaHost host, String pattern) {
    List<Object> events = new ArrayList<>();
    net.get(
        host,
        peers -> Future.succeededFuture(peers
            .topics(TopicPattern.of(pattern))
            .replay()
            .exceptionHandler(problem -> events.add(problem.getMessage()))
            .gapHandler(events::add)
            .caughtUpHandler(now -> events.add("caught up"))
            .handler(message -> events.add(message.id()))));
    return events;
  }

  @Test
  void aHubWithoutTheRightIsNeverTakenForEmpty() {
    net.start();
    MessageId tariff = net.publish(hub, TARIFF);
    net.run(2);
    setReads(hub, FOREIGN);
    List<Object> events = replay(pump, TARIFF);
    net.run(60);
    assertThat(events)
        .doesNotContain("caught up")
        .filteredOn(String.class::isInstance)
        .singleElement()
        .asString()
        .contains("may not read '" + TARIFF);
    setReads(hub, "*");
    net.run(20);
    assertThat(events).contains(tariff, "caught up");
  }

  @Test
  void aSubscriberIsToldEachTimeThatItsHubLosesTheRight() {
    net.start();
    List<Object> events = new ArrayList<>();
    setReads(hub, FOREIGN);
    net.get(
        pump,
        peers -> Future.succeededFuture(peers
            .subscribe(TARIFF)
            .exceptionHandler(events::add)
            .handler(message -> events.add(message.id()))));
    for (int round = 0; round < 2; round++) {
      net.run(60);
      assertThat(events)
          .singleElement()
          .isInstanceOf(PermissionDeniedException.class)
          .asString()
          .contains("may not read '" + TARIFF);
      events.clear();
      setReads(hub, "*");
      MessageId tariff = net.publish(hub, TARIFF);
      net.run(30);
      assertThat(events).containsExactly(tariff);
      events.clear();
      setReads(hub, FOREIGN);
    }
  }

  @Test
  void aPumpBesideANeighbourStartsWithoutItsHubAndIsTold() {
    ReplicaHost other = net.add("other", Kind.EDGE, FOREIGN, FOREIGN, hub, pump);
    net.replicas.net.cut(other.address, hub.address, true);
    net.start();
    List<Object> events = replay(other, FOREIGN);
    net.run(60);
    assertThat(events)
        .hasSize(2)
        .endsWith("caught up")
        .first()
        .asString()
        .contains("may not read '" + FOREIGN);
  }

  @Test
  void aRestoredPumpWithAWrongClockGetsOnlyItsPresentTopics() {
    net.start();
    setReads(pump, FOREIGN);
    pump.backUp();
    net.replicas.net.cut(pump.address, hub.address, true);
    List<Object> expected = new ArrayList<>(List.of("caught up"));
    for (String right : List.of("*", "none", TARIFF)) {
      setReads(pump, right);
      net.publish(hub, FOREIGN);
      expected.add(net.publish(hub, TARIFF));
      net.run(200);
    }
    pump.restore();
    pump.skewClock(-86_400_000);
    net.replicas.net.cut(pump.address, hub.address, false);
    net.run(2);
    List<Object> events = replay(pump, "*");
    net.run(30);
    assertThat(events).containsExactlyInAnyOrderElementsOf(expected).endsWith("caught up");
  }

  @Test
  @Tag("slow")
  void aBackendGetsWhatWasPublishedWhileTheHubWasRestricted() {
    ReplicaHost backend = net.add("backend", Kind.DEFAULT, TARIFF, "north/*", hub);
    List<ReplicaHost> pumps = IntStream.range(0, 20)
        .mapToObj(i -> net.add(
            "pump" + i,
            i % 3 == 0 ? Kind.DEFAULT : Kind.EDGE,
            i % 2 == 0 ? READINGS : FOREIGN,
            "none",
            hub))
        .toList();
    pumps.forEach(one ->
        net.replicas.net.shape(one.address, new SimNet.Uplink(20_000, one.address * SECOND / 100)));
    net.start();
    net.run(10);
    List<Object> events = replay(backend, "*");
    for (String right : List.of("*", "none", "*")) {
      setReads(hub, right);
      for (int i = 0; i < pumps.size(); i++) {
        net.publish(pumps.get(i), i % 2 == 0 ? READINGS : FOREIGN);
      }
      net.run(right.equals("*") ? 5 : 130);
    }
    List<MessageId> expected = net.published.keySet().stream()
        .filter(id -> net.published.get(id).equals(READINGS))
        .toList();
    net.await(() -> events.containsAll(expected));
    assertThat(events)
        .filteredOn(one -> !(one instanceof String))
        .containsExactlyInAnyOrderElementsOf(expected);
  }
}
