package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.Judgement;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.buffer.Buffer;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shop validates photos slowly, or never answers. Its orders go on, and the photos follow once it recovers. */
@Tag("slow")
class SlowValidatorTest {
  private static final int NEVER = 3_600_000;
  private static final int COUNT = 200;

  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "*", "*");
  private final ReplicaHost shop = net.add("shop", Kind.DEFAULT, "*", "*", hub);
  private int validatorMillis;
  private int photos;
  private int orders;
  private int gaps;

  @BeforeEach
  void ignoreFrames() {
    net.replicas.hosts.forEach(host -> host.onFrame = (connection, frame) -> {});
  }

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private void read(int millis, BiFunction<PeerNetwork, String, MessageStream<Buffer>> open) {
    validatorMillis = millis;
    net.get(
        shop,
        peers -> peers
            .validate(
                "photos",
                photo ->
                    FutureLoops.delay(app(shop).vertx(), validatorMillis).map(Judgement.ACCEPT))
            .onSuccess(registered -> {
              open.apply(peers, "photos").gapHandler(gap -> gaps++).handler(photo -> photos++);
              open.apply(peers, "orders").handler(order -> orders++);
            }));
  }

  private void publish(String topic, int padding) {
    Buffer body = net.replicas.ledger.newBody(id(hub), topic).appendBytes(new byte[padding]);
    net.get(hub, peers -> peers.publish(topic, body));
  }

  @ParameterizedTest
  @ValueSource(ints = {4_000, NEVER})
  void liveMessagesOfAnotherTopicGoOn(int millis) {
    for (ReplicaHost host : net.replicas.hosts) {
      host.configure(JournalOptions.NONE);
      host.memoryBytes = 64 << 20;
    }
    net.start();
    read(millis, PeerNetwork::subscribe);
    for (int n = 0; n < COUNT; n++) {
      publish("photos", 40_000);
      publish("orders", 0);
    }
    net.run(2);
    assertThat(orders).isEqualTo(COUNT);

    validatorMillis = 1;
    assertThat(net.await(() -> photos + gaps == COUNT)).isTrue();
    assertThat(gaps).isLessThan(millis == NEVER ? COUNT / 2 : 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {4_000, NEVER})
  void theReplayOfAnotherTopicGoesOn(int millis) {
    for (int run = 0; run < 5; run++) {
      hub.start();
      net.run(2);
      for (int n = 0; n < COUNT / 5; n++) {
        publish("photos", 2_000);
        publish("orders", 2_000);
      }
      hub.stop(() -> {});
      net.run(15);
    }
    shop.start();
    net.run(1);
    read(millis, PeerNetwork::replay);
    hub.start();
    assertThat(net.await(() -> shop.isConnectedTo(hub.node))).isTrue();
    net.run(
        millis == NEVER ? 15 : 7); // it takes one verdict, or its timeout, to know a slow validator
    assertThat(orders).isEqualTo(COUNT);

    validatorMillis = 600; // quick enough to recover, while some photos are still to be pulled
    assertThat(net.await(() -> photos == COUNT)).isTrue();
    assertThat(gaps).isZero();
  }
}
