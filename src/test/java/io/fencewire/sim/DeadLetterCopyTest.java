package io.fencewire.sim;

import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hub's rule waits for a plain reader on another node, which makes dead letters of some orders. */
@Tag("slow")
class DeadLetterCopyTest {
  private static final String TOPIC = "orders";
  private static final long KEEP = 1 << 20;

  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "none", "*");
  private final ReplicaHost office = net.add("office", Kind.EDGE, "none", TOPIC, hub);
  private final ReplicaHost till = net.add("till", Kind.EDGE, TOPIC, "none", hub);
  private final Set<MessageId> poisoned = new HashSet<>();

  @BeforeEach
  void start() {
    net.replicas.hosts.forEach(host -> host.onFrame = (connection, frame) -> {});
    net.refuse(hub, TOPIC, KEEP, "billing@office");
    net.start();
    net.get(
        office,
        peers -> peers
            .topic(TOPIC)
            .read(
                "billing",
                new ReaderOptions().setMaxAttempts(1),
                order -> order.body().toString().endsWith("!")
                    ? Future.failedFuture(SimContext.INJECTED)
                    : Future.succeededFuture()));
  }

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private Future<MessageId> publish(PeerNetwork peers, int bytes, boolean isPoisoned) {
    Buffer body =
        net.newBody(till, TOPIC).appendString(" ".repeat(bytes) + (isPoisoned ? "!" : ""));
    return peers
        .publish(
            TOPIC,
            body,
            new PublishOptions().setReplicas(id(hub)).setTimeout(Duration.ofSeconds(100)))
        .onSuccess(isPoisoned ? poisoned::add : handled -> {});
  }

  /** Each order has 30 kB, and gets a copy at the hub. */
  private void publish(int count, int poisonInterval) {
    for (int i = 1; i <= count; i++) {
      boolean isPoisoned = i % poisonInterval == 0;
      net.get(till, peers -> publish(peers, 30_000, isPoisoned));
    }
  }

  @Test
  void theHubKeepsThemBesideItsRuleUntilTheyAreDiscarded() {
    publish(150, 2);
    assertThat(poisoned.size() * 30_000L).isGreaterThan(2 * KEEP);
    assertThat(hub.storedIds(TOPIC)).containsAll(poisoned).hasSizeLessThan(poisoned.size() + 35);
    assertThat(net.causes(hub)).isEmpty();

    net.get(office, peers -> peers.reader(TOPIC, "billing").discardAll());
    net.run(30);
    assertThat(hub.storedIds(TOPIC)).hasSizeLessThan(35);
  }

  @Test
  void theyOutliveTheReadersNodeAndARestartOfTheHub() {
    publish(6, 2);
    publish(60, Integer.MAX_VALUE);
    net.run(10);
    office.crash(true);
    till.crash(true);
    hub.stop(hub::start);
    net.run(10);
    till.loseFolder();
    till.start();
    net.run(5);
    publish(20, Integer.MAX_VALUE);

    Set<MessageId> read = new HashSet<>();
    net.get(
        hub,
        peers -> peers
            .topic(TOPIC)
            .read("again", order -> Future.succeededFuture(read.add(order.id())).mapEmpty()));
    assertThat(net.await(() -> read.containsAll(poisoned))).isTrue();
    assertThat(poisoned).hasSize(3);
  }
}
