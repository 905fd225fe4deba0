package io.fencewire.api.group;

import io.fencewire.api.GroupStatus;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.common.OutageTimer;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.HubPhase;
import io.fencewire.protocol.wire.GroupMessage.Update;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonArray;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one group's {@link GroupFailover} and {@link GroupReplicator}, and has its dispatcher deliver while this hub is the
 * active one. It exists while this JVM holds the name of the group's reader. Use it from the hub's context.
 */
final class GroupStandby implements GroupReplicator.ReplicationListener {
  private static final Logger LOG = LoggerFactory.getLogger(GroupDispatcher.class);

  /** A join waits this long for the hub to take over. Another JVM of the hub waits 3 s for the answer. */
  private static final long JOIN_MILLIS = 2_000;

  /** A hub that shuts down waits this long for the others to take its last changes. */
  private static final long HANDOVER_MILLIS = 3_000;

  /** For this long after a hub was last heard, a hole waits for it. Later messages of that author wait too. */
  private static final long HOLE_MILLIS = 600_000;

  private final NodeBus bus;
  private final PeerId self;
  private final GroupAccess access;
  private final DeliveryPort delivery;
  private final LongSupplier millis;
  private final Function<Supplier<ReaderCommand>, Future<ReaderMessage>> reader;
  private final GroupFailover failover;
  private final OutageTimer outage = new OutageTimer();
  private final GroupReplicator replicator;
  private final MessageConsumer<?> requests;
  private final Runnable removeCheck;
  private final ArrayDeque<HeldJoin> joins = new ArrayDeque<>();
  private final Promise<Void> left = Promise.promise();

  private final long startedAt;
  private List<PeerId> hubs = List.of();
  private HubPhase appliedPhase = HubPhase.DRAINING;
  private Future<?> skipped = Future.succeededFuture();
  private boolean isStartOpen;
  private boolean isOutdated;
  private boolean isReading;
  private boolean awaitsHub;
  private long stoppedAt;
  private volatile String finding = "";

  /** What it needs of the group's dispatcher. */
  interface DeliveryPort {
    boolean hasInstances();

    /** Whether a call has no result yet. */
    boolean hasCalls();

    /** Whether the reader runs. */
    boolean isActive();

    /** Until when a call of an ended session may begin. */
    long quietAt();

    /** {@link #mayRead} has changed. */
    void readingChanged();
  }

  private record HeldJoin(long since, Promise<Void> ready) {}

  /** With {@code isNew}, this hub has just created the group's reader. */
  GroupStandby(
      NetworkPort network,
      PeerId self,
      GroupAccess access,
      boolean isNew,
      boolean isFromNow,
      Function<Supplier<ReaderCommand>, Future<ReaderMessage>> reader,
      DeliveryPort delivery,
      LongSupplier millis) {
    long run = RuntimeEnvironment.of(network.vertx()).random().nextLong() | 1;
    this.bus = network.bus();
    this.self = self;
    this.access = access;

    this.isStartOpen = isNew && isFromNow;
    this.reader = reader;
    this.delivery = delivery;
    this.millis = millis;
    this.startedAt = millis.getAsLong();
    this.failover = new GroupFailover(self, run, isNew, startedAt);
    this.replicator = new GroupReplicator(network, access, failover, run, reader, this, millis);
    this.requests = bus.listen(
        bus.addresses().groupReplicator(access.name()), ReaderMessage.class, this::answerNode);
    this.removeCheck =
        bus.health().add(HealthRegistry.Subject.REDUNDANCY, () -> Future.succeededFuture(finding));
  }

  /** Answers a seek or a drain of this node. */
  private void answerNode(Message<ReaderMessage> request) {
    switch (request.body()) {
      case ReaderMessage.AwaitHubs _ ->
        replicator
            .confirm()
            .onComplete(
                confirmed -> NodeBus.answer(request, new ReaderMessage.Done(1)),
                problem -> NodeBus.answer(
                    request,
                    new ReaderMessage.Refusal(false, String.valueOf(problem.getMessage()))));
      case ReaderMessage.AskHubConfirmations _ ->
        NodeBus.answer(request, new ReaderMessage.HubConfirmations(replicator.missingForDrain()));
      case ReaderMessage.ResetHubConfirmations _ -> {
        replicator.resetDrain();
        NodeBus.answer(request, new ReaderMessage.Done(1));
      }
      default ->
        NodeBus.fail(
            request, 0, "a group does not answer " + request.body().getClass().getSimpleName());
    }
  }

  /** Whether calls may be assigned. */
  boolean isDelivering() {
    return failover.phase() == HubPhase.ACTIVE && !isOutdated;
  }

  /** Whether the reader is to run. It does until the last call has its result, so that a handover repeats nothing. */
  boolean mayRead() {
    return isReading;
  }

  void tick() {
    failover.setDisk(bus.health().diskCondition());
    updateHubs();
    step();
    replicator.tick();
    report();
  }

  private void updateHubs() {
    hubs = access.hubs().resolve(bus.policy());
    failover.setHubs(
        hubs,
        access.hubs().role() == null,
        access.hubs().isComplete(bus.policy(), hubs),
        millis.getAsLong());
    replicator.setOtherHubs(hubs.stream().filter(hub -> !hub.equals(self)).toList());
  }

  Future<GroupMessage> answer(PeerId peer, Update update) {
    if (!hubs.contains(peer) && access.hubs().includes(bus.policy(), peer)) {
      updateHubs();
    }
    return replicator.answer(peer, update);
  }

  /** A permitted instance wants to join. Completes when this hub delivers, or when that is not to be expected soon. */
  Future<Void> awaitTakeover() {
    HeldJoin join = new HeldJoin(millis.getAsLong(), Promise.promise());
    joins.add(join);
    failover.asked(join.since);
    step();
    return join.ready.future();
  }

  /** Why this hub does not deliver. */
  String inactivity() {
    return !hubs.contains(self)
        ? "the hub does not have the role of the group's hubs"
        : switch (failover.phase()) {
          case STANDBY ->
            failover.isStalled(self, millis.getAsLong())
                ? "the hub's disk fails or hangs"
                : "the hub is a standby";
          case CLAIMING -> "the hub waits for the other hubs before it takes over";
          case ACTIVE -> "the group's reader does not run yet";
          case DRAINING, STOPPED -> "the hub is starting, or hands the group over";
        };
  }

  @Override
  public void heard() {
    step();
  }

  /** The running reader would repeat those messages, or miss them if they are freed. */
  @Override
  public void overtaken() {
    isOutdated = delivery.isActive();
  }

  /** Takes the steps that are due. */
  void step() {
    long now = millis.getAsLong();
    boolean wasDelivering = appliedPhase == HubPhase.ACTIVE;
    boolean wasNew = failover.isNew();
    isOutdated &= delivery.isActive();
    failover.step(delivery.hasInstances(), delivery.isActive() || now < delivery.quietAt(), now);
    HubPhase phase = failover.phase();
    if (phase != appliedPhase) {
      appliedPhase = phase;
      begin(phase, wasDelivering, wasNew, now);
    }
    if (phase == HubPhase.ACTIVE && isStartOpen && skipped.isComplete()) {
      skipHistory(now);
    }
    awaitHub(failover.awaitsHub(HOLE_MILLIS, now));
    boolean wasReading = isReading;
    isReading = (isDelivering() && !isStartOpen) || (wasReading && delivery.hasCalls());
    if (isReading != wasReading) {
      delivery.readingChanged();
    }
    replicator.announce();
    while (!joins.isEmpty()
        && ((isDelivering() && delivery.isActive())
            || phase == HubPhase.STOPPED
            || failover.hasActiveRival(now)
            || now - joins.element().since >= JOIN_MILLIS)) {
      joins.remove().ready.complete();
    }
    if (phase == HubPhase.STOPPED
        && (replicator.hasHandedOver() || now - stoppedAt >= HANDOVER_MILLIS)) {
      left.tryComplete();
    }
  }

  private void awaitHub(boolean isAwaited) {
    if (isAwaited != awaitsHub) {
      awaitsHub = isAwaited;
      bus.publish(
          bus.addresses().role(Role.GOSSIP),
          new SyncMessage.AwaitedHub(access.name(), isAwaited ? access.selector() : null));
    }
  }

  private void begin(HubPhase phase, boolean wasDelivering, boolean wasNew, long now) {
    String node = bus.addresses().node();
    if (wasDelivering) {
      LOG.info("{}: this hub stops delivering group '{}'", node, access.name());
    }
    if (phase == HubPhase.STOPPED) {
      stoppedAt = now;
      replicator.beginRound();
    } else if (phase == HubPhase.ACTIVE) {
      isStartOpen &= failover.groupCreatedAt() != Long.MAX_VALUE;
      if (wasNew && failover.groupCreatedAt() == Long.MAX_VALUE) {
        LOG.warn(
            "{}: this hub delivers group '{}' from the oldest message, because it has not reached all hubs, and none that had the group before",
            node,
            access.name());
      } else {
        LOG.info("{}: this hub delivers group '{}'", node, access.name());
      }
    }
  }

  /** Only a group that is new on all hubs may skip anything. A failure is retried at the next step. */
  private void skipHistory(long now) {
    skipped = reader
        .apply(() -> new ReaderCommand.SkipHistory(now - failover.groupCreatedAt()))
        .onSuccess(done -> isStartOpen = false)
        .onFailure(bus.reporter());
  }

  /** Hands the group over. Completes when the other hubs have its state, or have had their time. Never fails. */
  Future<Void> leave() {
    failover.leave();
    step();
    return left.future();
  }

  private void report() {
    List<String> problems = new ArrayList<>(replicator.problems().values());
    HubRole role = access.hubs().role();
    if (role != null && millis.getAsLong() - startedAt >= GroupFailover.SILENCE_MILLIS) {
      if (!hubs.contains(self)) {
        problems.add(
            0, "this node does not have the role '" + role.name() + "', so it never delivers");
      } else if (hubs.size() == 1) {
        problems.add("no other node with the role '" + role.name() + "' is known");
      }
    }
    String next = problems.isEmpty()
        ? ""
        : "group '" + access.name() + "': " + String.join(", and ", problems);
    long now = millis.getAsLong();
    if (next.isEmpty()) {
      if (outage.end()) {
        LOG.info(
            "{}: all hubs of group '{}' replicate it again", bus.addresses().node(), access.name());
      }
    } else if (outage.begin(now)) {
      LOG.info("{}: {}", bus.addresses().node(), next);
    } else if (outage.takeWarning(now)) {
      LOG.warn("{}: {}", bus.addresses().node(), next);
    }
    finding = next;
  }

  /** Each hub and what it does, for a {@link GroupStatus}. */
  JsonArray describe() {
    long now = millis.getAsLong();
    Map<PeerId, String> problems = replicator.problems();
    JsonArray all = new JsonArray();
    for (PeerId hub : hubs) {
      HubPhase phase = hub.equals(self) ? failover.phase() : failover.phaseOf(hub, now);
      all.add(GroupExchange.encodeHub(
          hub,
          phase == HubPhase.ACTIVE,
          phase != null && !problems.containsKey(hub),
          problems.getOrDefault(hub, "")));
    }
    return all;
  }

  void close() {
    awaitHub(false);
    replicator.close();
    removeCheck.run();
    bus.stop(requests).onFailure(bus.reporter());
    while (!joins.isEmpty()) {
      joins.remove().ready.complete();
    }
    left.tryComplete();
  }
}
