package io.fencewire.sim;

import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.OutboxFleet.GROUP;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What authors whose messages keep failing leave to the others. */
@Tag("slow")
class FailingAuthorsTest {
  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "*", "*");
  private final ReplicaHost good = net.add("good", Kind.EDGE, ORDERS, "none", hub);

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private Buffer body(ReplicaHost author, int bytes) {
    return net.newBody(author, ORDERS).appendString(" ".repeat(bytes));
  }

  @Test
  void togetherTheyDoNotFillAGroupsShare() {
    List<ReplicaHost> broken = IntStream.range(0, 3)
        .mapToObj(n -> net.add("bad" + n, Kind.EDGE, ORDERS, "none", hub))
        .toList();
    hub.configure(hub.journal.with(OutboxFleet.withGroup(1 << 20)).keeping(1 << 20));
    hub.groups = () -> List.of(GroupSpecs.of(
        GROUP, ORDERS, List.of(), new ReaderOptions().setHandlerTimeout(Duration.ofMinutes(1))));
    net.start();
    net.get(
        hub,
        peers -> peers
            .topic(ORDERS)
            .consume(
                GROUP,
                new ConsumerOptions().setHubs(id(hub)),
                order -> order.author().equals(id(good))
                    ? Future.succeededFuture()
                    : Future.failedFuture(SimContext.INJECTED)));

    for (int round = 0; round < 100; round++) {
      for (ReplicaHost author : round < 50 ? broken : List.<ReplicaHost>of()) {
        net.get(author, peers -> peers.publish(ORDERS, body(author, 8_000)));
      }
      assertThat(net.call(
                  good,
                  peers ->
                      peers.publish(ORDERS, body(good, 4_000), new PublishOptions().setCopies(1)))
              .cause())
          .as("round %d", round)
          .isNull();
    }
    assertThat(net.get(hub, PeerNetwork::groups).get(0).blocked())
        .map(blocking -> blocking.authorName())
        .containsExactlyInAnyOrder("bad0", "bad1", "bad2");
  }
}
