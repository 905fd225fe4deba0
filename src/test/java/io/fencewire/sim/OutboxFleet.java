package io.fencewire.sim;

import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.HubRoleNetwork.ROLE;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishResult;
import io.fencewire.peer.MessageId;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.CopyDefaults;
import io.fencewire.storage.journal.GroupRule;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A {@link HubRoleNetwork} whose devices have outboxes, for direct tests. */
final class OutboxFleet implements AutoCloseable {
  static final String GROUP = "billing";
  static final long OUTBOX_BYTES = 48 << 10;
  static final StorageRules NO_GROUP = StorageRules.NONE.retainingAll(List.of());

  final HubRoleNetwork net = new HubRoleNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final Silence silence = new Silence();

  OutboxFleet() {
    net.devices.forEach(device -> device.configure(device
        .journal
        .with(StorageRules.NONE.withOutbox(OUTBOX_BYTES))
        .with(new CopyDefaults(2, ROLE, false))));
  }

  /** The rules of a hub whose group reads the orders. */
  static StorageRules withGroup(long bytes) {
    Backpressure group =
        new Backpressure(List.of(new Backpressure.AwaitedReader(GROUP, "")), bytes / 2, false);
    return StorageRules.NONE
        .retainingAll(List.of(new GroupRule(
            new RetentionRule("groups/" + GROUP, bytes, null, group), List.of(ORDERS))))
        .withGroups(Map.of(GROUP, ORDERS));
  }

  ReplicaHost startHub(int address, StorageRules rules) {
    net.hubRules = rules;
    return net.startHub(address);
  }

  /** Publishes so many orders, or fewer if the outbox is full. */
  List<MessageId> order(ReplicaHost device, int count) {
    List<MessageId> ids = new ArrayList<>();
    while (ids.size() < count) {
      Future<PublishResult> result = net.publish(device, new PublishOptions().setCopies(0));
      if (result.failed()) {
        break;
      }
      ids.add(result.result().id());
    }
    return ids;
  }

  /** Fills a hub with messages that no group reads. */
  void publishNews(ReplicaHost hub, long bytes) {
    for (long left = bytes; left > 0; ) {
      Buffer body = net.replicas.ledger.newBody(id(hub), HubRoleNetwork.NEWS);
      left -= body.length();
      assertThat(
              net.call(hub, peers -> peers.publish(HubRoleNetwork.NEWS, body)).cause())
          .isNull();
    }
    net.run(5);
  }

  @Override
  public void close() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }
}
