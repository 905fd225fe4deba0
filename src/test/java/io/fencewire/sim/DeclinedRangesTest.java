package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A hub ignores more ranges of a log than one reply can name. A flush reports those that it has learnt of by its timeout, so
 * their number is exact only in simulated time.
 */
@Tag("slow")
class DeclinedRangesTest {
  private static final String TOPIC = "orders";
  private static final int RANGES = 1_100;

  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "*", "*");
  private final ReplicaHost till = net.add("till", Kind.DEFAULT, "*", "*", hub);

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  @Test
  void oneFlushReportsAllOfThem() {
    net.replicas.hosts.forEach(host -> host.onFrame = (connection, frame) -> {});
    net.start();
    net.get(
        hub,
        peers -> peers.validate(
            TOPIC,
            order -> Future.succeededFuture(
                order.body().toString().endsWith("bad") ? Judgement.IGNORE : Judgement.ACCEPT)));
    PublishOptions atHub = new PublishOptions().setReplicas(id(hub));
    List<Future<?>> copies = new ArrayList<>();
    inOneBatch(peers -> Future.all(publish(peers, "good"), publish(peers, "bad")));
    for (int i = 0; i < RANGES; i++) {
      inOneBatch(peers -> publish(peers, "bad"));
      inOneBatch(peers -> copies.add(peers.publish(TOPIC, net.newBody(till, TOPIC), atHub)));
    }
    assertThat(net.await(() -> copies.stream().allMatch(Future::succeeded))).isTrue();

    Future<Void> flush =
        net.call(till, peers -> peers.flush(atHub.setTimeout(Duration.ofSeconds(3))));

    // The hub acknowledges neither message of the mixed batch.
    assertThat(flush.cause())
        .isInstanceOfSatisfying(
            NotReplicatedException.class, few -> assertThat(few.abandoned()).isEqualTo(RANGES + 2));
  }

  /** The batches follow each other so fast that the flush has to ask for several pages of ranges. */
  private void inOneBatch(Consumer<PeerNetwork> publishes) {
    onApp(till, () -> publishes.accept(app(till).peers()));
    net.world.runUntil(net.world.now() + SECOND / 500);
  }

  private Future<MessageId> publish(PeerNetwork peers, String verdict) {
    return peers.publish(TOPIC, net.newBody(till, TOPIC).appendString(verdict));
  }
}
