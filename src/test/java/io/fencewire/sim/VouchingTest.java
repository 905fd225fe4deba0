package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.OutboxFleet.withGroup;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishResult;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hub confirms the copies of a second hub, which its device can't dial. */
@Tag("slow")
class VouchingTest {
  private final OutboxFleet fleet = new OutboxFleet();
  private final HubRoleNetwork net = fleet.net;
  private final ReplicaHost device = net.directDevice;
  private final ReplicaHost first = fleet.startHub(0, withGroup(1 << 20));
  private final ReplicaHost second = fleet.startHub(1, withGroup(1 << 20));

  @BeforeEach
  void start() {
    net.replicas.net.cut(device.address, second.address, true);
    net.startDevices();
    net.run(30);
  }

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  private static PublishOptions twoCopies() {
    return new PublishOptions().setCopies(2).setTimeout(Duration.ofSeconds(10));
  }

  private Future<Void> flush() {
    return net.call(device, peers -> peers.flush(twoCopies()));
  }

  private MessageId publish(ReplicaHost author) {
    Future<PublishResult> result = net.publish(author, twoCopies());
    assertThat(result.cause()).isNull();
    assertThat(result.result().copies()).isEqualTo(2);
    return result.result().id();
  }

  /** Asks a node about an author's first message: in its own store, or in that of a holder. */
  private SyncReply ask(
      ReplicaHost author, MessageId message, ReplicaHost asked, @Nullable ReplicaHost holder) {
    AckQuery query =
        new AckQuery(ORDERS, message.log(), 1, List.of(new LogRange(message.log(), 1, 1)));
    SendRequest request = new SendRequest(
        new ReplicaAddress(id(asked), ""),
        0,
        new AckRequest(AckMode.NOW, List.of(query), true, holder == null ? null : id(holder)));
    return net.call(author, peers -> {
          NodeBus bus = new NodeBus(app(author).vertx(), author.node.name());
          return bus.askHere(bus.addresses().history(bus.jvm()), request, 30_000, SyncReply.class);
        })
        .result();
  }

  @Test
  void aPublishGetsTwoCopiesWithoutAConnectionToTheSecondHub() {
    MessageId order = publish(device);

    assertThat(second.storedIds(ORDERS)).containsExactly(order);
    assertThat(device.isConnectedTo(second.node)).isFalse();
  }

  @Test
  void aFlushGetsTwoCopiesWithoutAConnectionToTheSecondHub() {
    List<MessageId> orders = fleet.order(device, 5);

    assertThat(flush().cause()).isNull();

    assertThat(second.storedIds(ORDERS)).hasSize(5).containsAll(orders);
    assertThat(device.isConnectedTo(second.node)).isFalse();
  }

  @Test
  void aFlushDoesNotCountTheOldCopiesOfAWipedHub() {
    MessageId order = publish(device);
    assertThat(flush().cause()).isNull();
    second.crash(false);
    second.loseFolder();
    second.onStart = started -> second.folder.resize(0); // or it would have a new copy at once
    second.start();
    net.run(20);
    assertThat(second.storedIds(ORDERS)).isEmpty();
    assertThat(device.isConnectedTo(second.node)).isFalse();

    assertThat(flush().cause()).isInstanceOfSatisfying(NotReplicatedException.class, failure -> {
      assertThat(failure.copies()).isEqualTo(1);
      assertThat(failure.missing()).isEqualTo(1);
    });

    second.folder.resize(Long.MAX_VALUE);
    net.run(30);
    assertThat(flush().cause()).isNull();
    assertThat(second.storedIds(ORDERS)).containsExactly(order);
  }

  @Test
  void aHubThatVouchesNamesTheStoreOfTheOtherHub() {
    MessageId order = publish(device);

    AckReply vouched = (AckReply) ask(device, order, first, second);

    assertThat(vouched.logs().get(0).fsynced()).containsExactly(new LogRange(order.log(), 1, 1));
    assertThat(vouched.store())
        .isEqualTo(((AckReply) ask(device, order, second, null)).store())
        .isNotEqualTo(((AckReply) ask(device, order, first, null)).store());
  }

  @Test
  void aGatewayVouchesForNoHub() {
    MessageId order = publish(net.siteDevice);

    for (ReplicaHost hub : List.of(first, second)) {
      assertThat(hub.storedIds(ORDERS)).containsExactly(order);
      assertThat(ask(net.siteDevice, order, net.gateway, hub))
          .isEqualTo(new SyncFailure(
              FailureKind.TEMPORARY, "it vouches only for the other hubs of its role"));
    }
  }
}
