package io.fencewire.sim;

import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.HubRoleNetwork.ROLE;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishResult;
import io.fencewire.api.RetentionFullException;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.CopyDefaults;
import io.fencewire.storage.journal.GroupRule;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Devices fill their outboxes while no hub runs. Then a hub comes whose group is stopped, and which has too little space for
 * all their messages. docs/internals/testing.md states the rules, OB1 to OB12.
 */
public final class OutboxSchedule implements Schedule {
  private static final long OUTBOX_BYTES = 48 << 10;
  private static final long GROUP_BYTES = 64 << 10;
  private static final long ROOMY_BYTES = 64 << 20;
  private static final int PUBLISHES_MAX = 1_500;

  @Override
  public String name() {
    return "outbox";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    Run run = new Run(new HubRoleNetwork(world));
    List<Runnable> steps = choices.oneIn(3)
        ? List.of(run::start, run::fillWithoutHub, run::meetFullHub)
        : List.of(
            run::start,
            run::fillWithoutHub,
            run::fillHub,
            run::addSecondHub,
            run::startGroup,
            run::awaitCopies,
            run::outgrowHubWithoutGroup,
            run::moveGroup);
    steps.stream().takeWhile(step -> world.violation() == null).forEach(Runnable::run);
    return world.violation();
  }

  /** The state of one schedule. */
  private static final class Run {
    private final HubRoleNetwork net;
    private final World world;
    private final Choices choices;
    private final boolean namesRole;
    private final String selector;
    private final Set<MessageId> fromVisit = new HashSet<>();
    private final Map<ReplicaHost, List<MessageId>> accepted = new LinkedHashMap<>();

    private Run(HubRoleNetwork net) {
      this.net = net;
      this.world = net.world;
      this.choices = world.choices();
      this.namesRole = !choices.oneIn(3);
      this.selector = choices.oneIn(2) ? ORDERS : TopicSelector.ofPattern("b*y").name();
    }

    private StorageRules withGroup(String name, long bytes) {
      Backpressure group =
          new Backpressure(List.of(new Backpressure.AwaitedReader(name, "")), bytes / 2, false);
      return StorageRules.NONE
          .retainingAll(List.of(new GroupRule(
              new RetentionRule("groups/" + name, bytes, null, group), List.of(selector))))
          .withGroups(Map.of(name, selector));
    }

    private void require(String rule, boolean holds, Supplier<String> otherwise) {
      if (!holds) {
        world.fail(rule, otherwise.get());
      }
    }

    /** Sometimes the devices have never met their network. */
    private void start() {

      net.hubBytes = choices.oneIn(2) ? GROUP_BYTES * 3 / 2 : net.hubBytes;
      net.hubRules = withGroup("billing", GROUP_BYTES);
      net.devices.forEach(device -> device.configure(device
          .journal
          .with(StorageRules.NONE.withOutbox(OUTBOX_BYTES))
          .with(new CopyDefaults(2, namesRole ? ROLE : null, false))));
      if (choices.oneIn(4)) {
        net.startDevices();
        return;
      }
      ReplicaHost hub = net.startHub(0);
      if (namesRole && choices.oneIn(2)) {
        net.startFullNode(3);
      }
      net.startDevices();
      net.run(choices.among(1, 30));
      hub.crash(choices.oneIn(2));
    }

    private void fill(ReplicaHost device) {
      List<MessageId> ids = accepted.computeIfAbsent(device, none -> new ArrayList<>());
      Future<PublishResult> result = net.publish(device, new PublishOptions().setCopies(0));
      for (int left = PUBLISHES_MAX; result.succeeded() && left > 0; left--) {
        ids.add(result.result().id());
        result = net.publish(device, new PublishOptions().setCopies(0));
      }
      if (!(result.cause() instanceof RetentionFullException) || ids.isEmpty()) {
        world.fail("OB1", device + " ends " + ids.size() + " publishes with " + result);
      }
    }

    private void fillWithoutHub() {
      for (int round = 0; round < 2; round++) {
        net.devices.forEach(this::fill);
        if (choices.oneIn(2)) {
          net.restart(net.replicas.hosts.get(choices.pick(3)));
        }
        net.run(choices.among(5, 90));
      }
      accepted.forEach((device, ids) -> require(
          "OB1",
          device.storedIds(ORDERS).containsAll(ids),
          () -> device + " has freed messages that no hub has"));
    }

    /** The hub has no group, and has evicted messages that are newer than those in the outboxes. */
    private void meetFullHub() {
      List<ReplicaHost> absent = net.replicas.hosts.subList(0, 3).stream().toList();
      absent.forEach(host -> host.crash(false));
      net.run(120);
      net.hubBytes = 8 * OUTBOX_BYTES;
      net.hubRules = StorageRules.NONE.retainingAll(List.of());
      ReplicaHost hub = net.startHub(0);
      // While the lost hub is a member, a flush rightly waits for it, because only it has the
      // group.
      net.hubs.stream().filter(lost -> !lost.equals(hub)).forEach(net::remove);
      publishNews(hub, 10 * OUTBOX_BYTES);
      if (choices.oneIn(2)) {
        visitBriefly(hub, absent);
      }
      absent.forEach(ReplicaHost::start);
      net.run(choices.among(1, 120));
      for (ReplicaHost device : net.devices) {
        Future<?> flush = net.call(
            device, peers -> peers.flush(new PublishOptions().setTimeout(Duration.ofSeconds(100))));
        require("OB7", flush.succeeded(), () -> device + " can't deliver to a full hub: " + flush);
      }
      publishNews(hub, 2 * OUTBOX_BYTES);
      Set<MessageId> stored = new HashSet<>(hub.storedIds(ORDERS));
      stored.addAll(fromVisit);
      accepted.forEach((device, ids) -> require(
          "OB7",
          stored.containsAll(ids),
          () -> "the hub evicts the messages of " + device + " before earlier arrivals"));
    }

    /** The hub gets some messages, perhaps the newest, and evicts them. The devices have saved no acknowledgement. */
    private void visitBriefly(ReplicaHost hub, List<ReplicaHost> visitors) {
      visitors.forEach(ReplicaHost::start);
      net.run(1);
      visitors.forEach(host -> host.crash(false));
      net.run(5);
      fromVisit.addAll(hub.storedIds(ORDERS));

      publishNews(hub, 10 * OUTBOX_BYTES);
      if (choices.oneIn(2)) {
        net.restart(hub);
      }
    }

    private void publishNews(ReplicaHost hub, long bytes) {
      for (long left = bytes; left > 0; ) {
        Buffer body = net.replicas.ledger.newBody(id(hub), HubRoleNetwork.NEWS);
        left -= body.length();
        Future<?> result = net.call(hub, peers -> peers.publish(HubRoleNetwork.NEWS, body));
        require("crash", result.succeeded(), () -> "the hub can't publish: " + result);
      }
      net.run(5);
    }

    private void wipeGateway() {
      net.gateway.crash(true);
      net.gateway.loseFolder();
      net.gateway.start();
    }

    private void fillHub() {
      if (choices.oneIn(3)) {
        wipeGateway();
      }
      if (net.hubs.isEmpty() || choices.oneIn(2)) {
        net.startHub(0);
      } else {
        net.hubs.get(0).start();
      }
      net.run(120);
      net.devices.forEach(this::fill);
      ReplicaHost hub = net.runningHubs().get(0);
      if (choices.oneIn(2)) {
        net.restart(hub);
      }
      net.run(30);
      expectNoLoss("OB2", hub);
    }

    private void expectNoLoss(String rule, ReplicaHost hub) {
      accepted.forEach((device, ids) -> {
        Set<MessageId> stored = new HashSet<>(hub.storedIds(ORDERS));
        stored.addAll(device.storedIds(ORDERS));
        require(
            rule,
            stored.containsAll(ids),
            () -> "neither " + device + " nor the hub has all its messages");
        require(
            "OB4",
            ids.containsAll(device.storedIds(ORDERS)),
            () -> device + " stores the messages of another device");
      });
    }

    /** The devices stay connected to the hub that is full. */
    private void addSecondHub() {
      switch (namesRole ? choices.pick(4) : 0) {
        case 1 -> {
          startRoomyHub(2, withGroup("billing", ROOMY_BYTES));
          net.run(120);
          net.devices.forEach(device -> expectSpace("OB6", device));
        }
        case 2 -> addHubWithoutGroup(StorageRules.NONE.retainingAll(List.of()));
        case 3 -> { // no hub has all groups, so the outboxes wait for each hub that the owner has
          // not removed
          net.hubs.stream().filter(hub -> hub.app() == null).forEach(net::remove);
          addHubWithoutGroup(withGroup("audit", ROOMY_BYTES));
        }
        default -> {}
      }
    }

    private void addHubWithoutGroup(StorageRules rules) {
      ReplicaHost first = net.runningHubs().get(0);
      ReplicaHost second = startRoomyHub(2, rules);
      net.run(120);
      net.devices.forEach(this::fill);
      first.crash(false);
      net.restart(second);
      net.restart(net.devices.get(choices.pick(2)));
      net.run(120);
      net.devices.forEach(this::fill);
      first.start();
      net.run(30);
      expectNoLoss("OB8", first);
    }

    private ReplicaHost startRoomyHub(int address, StorageRules rules) {
      net.hubBytes = JournalOptions.NONE.keepBytes();
      net.hubRules = rules;
      return net.startHub(address);
    }

    private void startGroup() {
      Set<MessageId> open = new HashSet<>();
      accepted.values().forEach(open::addAll);
      net.call(
          net.runningHubs().get(0),
          peers -> peers.read(ORDERS, "billing", message -> {
            open.remove(message.id());
            return Future.succeededFuture();
          }));
      net.await("OB3", 300, open::isEmpty, () -> open.size() + " messages are not handled");
      net.run(70);
      List<RuleStatus> rules = net.rules(net.runningHubs().get(0));
      require(
          "OB12",
          rules.stream().allMatch(rule -> rule.bytes() == 0 && !rule.isDeferring()),
          () -> "the group has handled everything, but the idle hub reports " + rules);
      net.devices.forEach(device -> expectSpace("OB3", device));
    }

    private void expectSpace(String rule, ReplicaHost device) {
      for (int i = 0; i < 10; i++) {
        Future<PublishResult> result = net.publish(device, new PublishOptions().setCopies(0));
        require(rule, result.succeeded(), () -> device + " frees nothing: " + result);
      }
    }

    private void awaitCopies() {
      expectCopies(net.runningHubs().size());
      startRoomyHub(1, StorageRules.NONE.retainingAll(List.of()));
      net.run(60);
      expectCopies(namesRole ? 2 : 1);
    }

    /** The last hub lacks the group, so its copies empty no outbox. It has too little space for all of them. */
    private void outgrowHubWithoutGroup() {
      if (!namesRole) {
        return;
      }
      ReplicaHost hub = net.hubs.get(net.hubs.size() - 1);
      net.runningHubs().forEach(one -> one.crash(false));
      hub.configure(hub.journal.keeping(OUTBOX_BYTES));
      hub.start();
      accepted.clear();
      net.devices.forEach(this::fill);
      net.run(240);
      publishNews(hub, 1);
      Set<MessageId> before = new HashSet<>(hub.storedIds(ORDERS));
      net.run(120);
      require(
          "OB9",
          !hub.storedIds(HubRoleNetwork.NEWS).isEmpty()
              && before.containsAll(hub.storedIds(ORDERS)),
          () -> "an idle hub evicts messages, to fetch those again that it has acknowledged");
      PublishOptions options = new PublishOptions().setAcceptLoss(choices.oneIn(2));
      for (ReplicaHost device : net.devices) {
        Future<?> flush = net.call(device, peers -> peers.flush(options));
        require("OB10", flush.failed(), () -> device + " flushes without the hub of the group");
      }
    }

    /** The hubs of the group are lost for good. The last hub gets the group, but has evicted some of its messages. */
    private void moveGroup() {
      if (!namesRole) {
        return;
      }
      ReplicaHost hub = net.runningHubs().get(0);
      List<ReplicaHost> absent = choices.oneIn(2) ? net.devices : List.of();
      absent.forEach(device -> device.stop(() -> {}));
      publishNews(hub, 2 * OUTBOX_BYTES);
      net.run(30);
      wipeGateway();
      hub.crash(false);
      hub.configure(hub.journal.with(withGroup("billing", GROUP_BYTES)).keeping(2 * GROUP_BYTES));
      hub.start();
      net.run(5);
      net.hubs.stream().filter(one -> one.app() == null).forEach(net::remove);
      if (!absent.isEmpty()) { // the gateway brings the new policy, and is the first to answer
        net.run(60);
        hub.crash(false);
        absent.forEach(ReplicaHost::start);
        net.run(60);
        hub.start();
      }
      net.run(120);
      net.devices.forEach(this::fill);
      net.run(30);
      accepted.forEach((device, ids) -> require(
          "OB11",
          Stream.of(device, hub)
              .flatMap(host -> host.storedIds(ORDERS).stream())
              .collect(Collectors.toSet())
              .containsAll(ids),
          () -> device + " has freed messages that the group has not handled"));
      startGroup();
    }

    /** A hub that is lost, and not removed, costs the first publish 3 s. */
    private void expectCopies(int copies) {
      for (ReplicaHost device : net.devices) {
        long begun = world.now();
        Future<PublishResult> result = net.publish(device, new PublishOptions());
        require(
            "OB5",
            result.succeeded()
                && result.result().copies() == copies
                && net.runningHubs().stream()
                        .filter(hub ->
                            hub.storedIds(ORDERS).contains(result.result().id()))
                        .count()
                    >= copies,
            () -> device + " expects " + copies + " copies at hubs, and gets " + result);
        require(
            "OB5",
            net.hubs.size() > 1 || world.now() - begun < 3 * SECOND,
            () -> device + " waits for a second hub");
      }
    }
  }
}
