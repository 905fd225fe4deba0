package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.Receipt;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Role;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node without a directory publishes and ends. A confirmed message must be on its hub's disk. */
@Tag("slow")
class ReceiptTest {
  private static final String TOPIC = "busy";

  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 3, Set.of());
  private final ReplicaHost hub = add(
      false,
      network
          .journalOptions(true)
          .with(new StorageRules(
              List.of(new RetentionRule(
                  TOPIC,
                  64 << 10,
                  null,
                  new Backpressure(
                      List.of(new Backpressure.AwaitedReader("absent", "")),
                      Backpressure.NO_SHARE))),
              List.of())));
  private long waitedNanos;

  @ParameterizedTest(name = "through a gateway: {0}")
  @ValueSource(booleans = {false, true})
  void aHubWithSpaceConfirmsPromptly(boolean hasGateway) {
    assertThat(publish(start(hasGateway))).isEqualTo(Receipt.CONFIRMED);
    assertThat(waitedNanos).isLessThan(2 * ReplicaNetwork.SECOND);
  }

  @ParameterizedTest(name = "through a gateway: {0}")
  @ValueSource(booleans = {false, true})
  void aFullRuleConfirmsNothing(boolean hasGateway) {
    ReplicaHost peer = start(hasGateway);
    fillRule();

    assertThat(publish(peer)).isEqualTo(Receipt.NOT_STORED);
  }

  private void fillRule() {
    for (int i = 0; i < 600; i++) {
      app(hub).after(i * 20L * SimNet.MILLI, () -> publishAt(hub).otherwiseEmpty());
    }
    run(20);
  }

  @Test
  void aGatewayWithoutItsUplinkSaysSo() {
    ReplicaHost gateway = start(true);
    network.net.cut(gateway.address, hub.address, true);

    assertThat(publish(gateway)).isEqualTo(Receipt.AT_GATEWAY);
  }

  @Test
  void aGatewayThatRelaysNothingDelaysNoClose() {
    network.hasRelays = false;

    assertThat(publish(start(true))).isEqualTo(Receipt.AT_GATEWAY);
    assertThat(waitedNanos).isLessThan(5 * ReplicaNetwork.SECOND);
  }

  private ReplicaHost add(boolean isEdge, JournalOptions journal, ReplicaHost... dialled) {
    ReplicaHost host = FleetSchedule.add(network, isEdge, journal, List.of(dialled));
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.memoryBytes = 1 << 20;
    return host;
  }

  /** Returns the node to dial. */
  private ReplicaHost start(boolean hasGateway) {
    ReplicaHost peer = hasGateway ? add(true, network.journalOptions(true), hub) : hub;
    peer.isGateway = hasGateway;
    network.hosts.forEach(ReplicaHost::start);
    run(10);
    return peer;
  }

  private Future<MessageId> publishAt(ReplicaHost host) {
    return app(host).peers().publish(TOPIC, network.ledger.newBody(SiteNetwork.id(host), TOPIC));
  }

  /** The messages wait for the connection, so the question comes before the peer's filter. */
  private Receipt publish(ReplicaHost peer) {
    ReplicaHost author = add(true, JournalOptions.NONE);
    network.net.cut(author.address, hub.address, peer != hub);
    Promise<Receipt> result = Promise.promise();
    // Bodies differ in size, and a full rule may have space for a few small ones.
    author.onStart = app -> Stream.generate(() -> publishAt(author))
        .limit(20)
        .reduce((earlier, next) -> earlier.compose(id -> next))
        .orElseThrow()
        .compose(
            id -> app.peers().connect(SimNet.address(peer.address).toString()).map(id))
        .compose(id -> awaitReceipt(author, id))
        .onComplete(result);
    author.start();
    run(20);
    assertThat(result.future().cause()).isNull();
    return result.future().result();
  }

  private Future<Receipt> awaitReceipt(ReplicaHost author, MessageId id) {
    NodeBus bus = new NodeBus(app(author).vertx(), author.node.name());
    long begun = world.now();
    return bus.ask(
            bus.addresses().role(Role.GOSSIP),
            new RoleQuestion.AskReceipt(id.log(), id.number()),
            15_000,
            RoleAnswer.ReceiptAnswer.class)
        .map(answer -> {
          waitedNanos = world.now() - begun;
          if (answer.receipt() == Receipt.CONFIRMED) {
            assertThat(hub.storedIds(TOPIC)).contains(id);
          }
          return answer.receipt();
        });
  }

  private void run(long seconds) {
    world.runUntil(world.now() + seconds * ReplicaNetwork.SECOND);
    assertThat(world.violation()).isNull();
  }
}
