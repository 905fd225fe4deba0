package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Codec;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.PublishOptions;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyEntry;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.service.members.NetworkRecovery;
import io.fencewire.service.members.OwnerSession;
import io.fencewire.sim.MemberApp.Probe;
import io.fencewire.storage.journal.SimFolder;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Whole nodes in a private network. A member loses its right while a node is off, and then feeds that
 * node forged batches. docs/internals/testing.md states the rules, M1 to M8 and M13.
 */
public final class MemberSchedule implements Schedule {
  private static final String RECEIPTS = "receipts";
  private static final long AGREE_NANOS = 10 * SECOND;
  private static final long PATIENCE_NANOS = 180 * SECOND;
  private static final long RECOVER_NANOS = 900 * SECOND;

  /** After a disconnect, what a replica has listed holds back gaps for this long. */
  private static final long GRACE_NANOS = 35 * SECOND;

  /** A failed search for a route to a replica, and the 10 s for which a round then waits for its first listing. */
  private static final long UNLISTED_NANOS = 15 * SECOND;

  /** What the owner does to the suspect. */
  private enum Sanction {
    REMOVE,
    NARROW,
    /** Narrows its role, and later gives the right back. */
    NARROW_AND_GRANT
  }

  @Override
  public String name() {
    return "members";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new Course(new MemberNetwork(world)).run();
    return world.violation();
  }

  private static final class Course {
    private final MemberNetwork network;
    private final World world;
    private final Choices choices;
    private final FaultInjector faults;
    private final MemberHost suspect;
    private final Sanction sanction;
    private final boolean isPurge;
    private final boolean hasThief;

    /** The hosts that faults and traffic leave alone. */
    private final Set<MemberHost> resting = new HashSet<>();

    /** M5: the serial numbers of the messages that must stay readable. */
    private final Set<Integer> promised = new TreeSet<>();

    private int probes;

    private Course(MemberNetwork network) {
      this.network = network;
      this.world = network.world;
      this.choices = world.choices();
      this.faults = new FaultInjector(network.replicas);
      this.suspect = network.suspect;
      this.sanction = Sanction.values()[(int) choices.among(0, 0, 0, 1, 2)];
      this.isPurge = choices.oneIn(4);
      this.hasThief = choices.oneIn(4);
      world.note(706, () -> sanction + (isPurge ? ", purge" : "") + (hasThief ? ", thief" : ""));
    }

    private void run() {
      List<Runnable> steps = List.of(
          this::begin,
          this::punish,
          this::deceive,
          this::meet,
          this::grant,
          this::steal,
          this::calm,
          this::agree,
          this::restart,
          this::agree,
          this::recount);
      for (Runnable step : steps) {
        if (world.violation() == null) {
          step.run();
        }
      }
    }

    private void begin() {
      resting.add(network.newcomer);
      for (MemberHost member : network.members) {
        member.watch();
        if (member != network.newcomer) {
          world.after(member.host.address * (50 * MILLI), member.host::start);
        }
      }
      network.await("M1", RECOVER_NANOS, this::disconnected);
      pause(MemberHost.APPLY_NANOS + SECOND);
      for (MemberHost author : List.of(network.hub, network.absent)) {
        onApp(author, app -> {
          app.base.publish(RECEIPTS);
          app.base.after(
              SECOND,
              () -> flushToSuspect(app)
                  .onComplete(end -> author.host.note(() -> "its flush ends with " + end)));
        });
      }
      if (sanction != Sanction.REMOVE || !choices.oneIn(5)) {
        suspect.ignorePolicy();
      }
      if (choices.oneIn(3)) {
        network.neighbour.ignorePolicy();
      }
      traffic(3);
      pause(4 * SECOND);
      network.jvms(network.absent).forEach(this::turnOff);
      traffic(3);
      pause(4 * SECOND);
    }

    /** The suspect loses its right, while the absent node is off. */
    private void punish() {
      OwnerOptions options = new OwnerOptions().setForce(true).setPurge(isPurge);
      Map<PeerId, Set<Integer>> held = new HashMap<>();
      network.honest().forEach(one -> held.put(one.identity(), stored(one, batch -> true)));
      traffic(2);
      AtomicInteger attempts = new AtomicInteger();
      OwnerReport report = repeat(() -> {
        attempts.incrementAndGet();
        return command(
            options,
            session -> sanction == Sanction.REMOVE
                ? session.remove(MemberNetwork.SUSPECT)
                : session.assign(MemberNetwork.SUSPECT, MemberNetwork.NARROW_ROLE));
      });
      // After a retry, the manifest may be that of an attempt with other answers.
      if (report != null && !isPurge && attempts.get() == 1) {
        report.answered().forEach(node -> promised.addAll(held.getOrDefault(node, Set.of())));
      }
    }

    /** The absent node starts, and reaches only the suspect. */
    private void deceive() {
      turnOff(suspect);
      if (sanction != Sanction.NARROW_AND_GRANT) { // else both bodies would become valid
        new BatchForger(network, suspect).run();
      }
      isolate(true);
      suspect.host.start();
      network.jvms(network.absent).forEach(one -> one.host.start());
      pause(SECOND);
      burst(suspect);
      burst(network.absent);
      pause(choices.among(5, 1, 10) * SECOND);
      isolate(false);
      resting.retainAll(Set.of(network.newcomer));
    }

    private void isolate(boolean isCut) {
      network
          .jvms(network.absent)
          .forEach(one -> network.members.stream()
              .filter(other -> other != suspect && !other.host.node.equals(one.host.node))
              .forEach(
                  other -> network.replicas.net.cut(one.host.address, other.host.address, isCut)));
    }

    private void meet() {
      dialHub(network.absent);
      if (choices.oneIn(2)) {
        traffic(2);
        pause(4 * SECOND);
      }
    }

    private void grant() {
      if (sanction == Sanction.NARROW_AND_GRANT) {
        burst(suspect);
        pause(3 * SECOND);
        repeat(() -> command(
            new OwnerOptions().setForce(true),
            session -> session.assign(MemberNetwork.SUSPECT, PolicyEditor.MEMBER_ROLE)));
      }
    }

    /** A thief removes everybody with the last version number, and the owner recovers. */
    private void steal() {
      if (!hasThief) {
        return;
      }
      Policy last = network.ownerStore().policy();
      Policy.Content content = PolicyEditor.after(last)
          .setState(
              last.content().entries().stream().map(PolicyEntry::key).toList(), MemberState.REMOVED)
          .sign(network.ownerKey)
          .content();
      Policy stolen = Policy.sign(
          network.id,
          new Policy.Content(
              content.owner(), 0xffffffffL, content.roles(), content.entries(), List.of()),
          network.ownerKey);
      traffic(2);
      pause(choices.pick(3_000) * MILLI);
      network.await("M1", RECOVER_NANOS, () -> network.hub.app() == null ? "the hub is off" : "");
      onApp(network.hub, app -> network.hub.state().adopt(stolen, List.of()));
      pause(choices.among(5, 1, 40) * SECOND);
      repeat(() -> {
        SigningIdentity key = network.newKey();
        return network.command(
            network.root,
            (vertx, node) -> new NetworkRecovery(
                    vertx,
                    node,
                    network.ownerFolder,
                    network.ownerStore(),
                    MemberNetwork.bootstrap(),
                    new OwnerOptions().setForce(true))
                .run(network.root, key, () -> network.ownerKey = key));
      });
      traffic(2);
      pause(4 * SECOND);
    }

    /** M1: once the faults have ended, all honest nodes connect and have the newest policy. */
    private void calm() {
      faults.heal();
      network.members.forEach(one -> one.host.skewClock(one.skewMillis));
      resting.clear();
      network.newcomer.host.start();
      network.await("M1", RECOVER_NANOS, this::disconnected);
    }

    private void restart() {
      network.jvms(network.absent).forEach(this::turnOff);
      resting.clear();
      pause(choices.among(1, 6) * SECOND);
      network.jvms(network.absent).forEach(one -> one.host.start());
      network.await("M1", RECOVER_NANOS, this::disconnected);
    }

    private Future<?> flushToSuspect(MemberApp app) {
      return app.base
          .peers()
          .topic(RECEIPTS, Codec.json())
          .flush(new PublishOptions()
              .setReplicas(suspect.identity())
              .setAcceptLoss(false)
              .setTimeout(Duration.ofSeconds(40)));
    }

    /** M8: the copies at a removed member complete no flush, before and after a restart. */
    private void recount() {
      for (MemberHost author : List.of(network.hub, network.absent)) {
        boolean hasReceipt = author.host.folder.records().stream()
            .map(SimFolder.BatchRecord::batch)
            .anyMatch(batch ->
                batch.topic().equals(RECEIPTS) && batch.log().author().equals(author.identity()));
        if (sanction == Sanction.REMOVE && hasReceipt) {
          onApp(
              author,
              app -> flushToSuspect(app)
                  .onSuccess(done ->
                      world.fail("M8", author.host + " counts a copy at the removed member")));
        }
      }
      pause(sanction == Sanction.REMOVE ? 41 * SECOND : 0);
    }

    private String disconnected() {
      PolicyVersion newest = network.newest().version();
      boolean hasBegun = newest.number() > 1 || newest.epoch() > 1;
      for (MemberHost member : network.members) {
        if (resting.contains(member)) {
          continue;
        }
        if (member.app() == null || member.host.disturbedUntil() > world.now()) {
          return member.host + " does not run";
        }
        boolean isShutOut = hasBegun && member == suspect && sanction == Sanction.REMOVE;
        if (!isShutOut
            && !member.host.node.equals(network.hub.host.node)
            && network
                .jvms(member)
                .noneMatch(one -> network
                    .jvms(network.hub)
                    .anyMatch(hub -> one.host.connectedSince(hub.host) <= world.now()))) {
          return member.host + " is not connected to the hub";
        }
        Authorizer policy = member.state().current();
        if (!isShutOut
            && !member.ignoresPolicy()
            && !(policy.isComplete() && policy.version().equals(newest))) {
          return member.host + " lacks policy " + newest + " or its manifests";
        }
      }
      return "";
    }

    /** M4 and M5. */
    private void agree() {
      Authorizer policy = network.newest();
      for (MemberHost member : network.honest()) {
        promised.addAll(stored(member, batch -> !policy.isVoid(batch)));
      }
      Map<MemberHost, List<Probe>> all = new LinkedHashMap<>();
      for (MemberHost member : List.of(network.newcomer, network.absent, network.hub)) {
        MemberApp app = Objects.requireNonNull(member.app());
        all.put(member, List.of(app.newReplay(), app.newReader("new reader " + probes++)));
      }
      pause(SECOND);
      // A dead JVM of a cluster holds up the others' requests until their timeouts.
      // A suspect that stays a member has lost its folder, and what that listed has a grace period.
      boolean isCalm = !faults.hasFaults()
          && sanction == Sanction.REMOVE
          && network.members.stream().noneMatch(one -> one.host.node.cluster().isClustered());
      // A neighbour that ignores the policy may name the removed member as a holder. The policy
      // need not list that identity, so the others can't always tell it from an absent replica.
      long calmNanos = AGREE_NANOS + (network.neighbour.ignoresPolicy() ? UNLISTED_NANOS : 0);
      long deadline = world.now() + (isCalm ? calmNanos - SECOND : PATIENCE_NANOS);
      network.await("M5", deadline - world.now(), () -> {
        Set<Integer> missing = new TreeSet<>(promised);
        missing.removeAll(
            Objects.requireNonNull(all.get(network.newcomer)).get(0).serials.keySet());
        return missing.isEmpty() ? "" : "the newcomer lacks " + missing;
      });
      network.await("M4", deadline - world.now(), () -> difference(all));
      // A neighbour that ignores the policy may list void batches, and then get out of reach.
      network.await(
          "M4",
          network.neighbour.ignoresPolicy() ? PATIENCE_NANOS : deadline - world.now(),
          () -> behind(all));
      network.await("M5", PATIENCE_NANOS, this::unread);
      network.await("M13", PATIENCE_NANOS, this::undone);
      pause(choices.among(0, 0, GRACE_NANOS));
      network.await("M4", PATIENCE_NANOS, () -> difference(all));
      if (world.violation() == null) {
        world.note(705, () -> "all agree");
      }
    }

    private String behind(Map<MemberHost, List<Probe>> all) {
      for (MemberHost member : network.honest()) {
        if (all.getOrDefault(member, List.of()).stream().anyMatch(probe -> probe.isBehind)) {
          return member.host + ": its new replay is not caught up";
        }
        if (!Objects.requireNonNull(member.app()).isTableComplete()) {
          return member.host + ": its table is not complete";
        }
      }
      return "";
    }

    private String difference(Map<MemberHost, List<Probe>> all) {
      Probe model = Objects.requireNonNull(all.get(network.newcomer)).get(0);
      for (Map.Entry<MemberHost, List<Probe>> entry : all.entrySet()) {
        for (Probe probe : entry.getValue()) {
          String who = entry.getKey().host + ": its new "
              + (probe == entry.getValue().get(0) ? "replay" : "reader");
          if (lacks(probe, model) || lacks(model, probe)) {
            return who + " has " + probe.serials.keySet() + ", the newcomer "
                + model.serials.keySet();
          }
          if (!gaps(probe).equals(gaps(model))) {
            return who + " has the gaps " + probe.gaps + ", the newcomer " + model.gaps;
          }
        }
      }
      List<Integer> table = Objects.requireNonNull(network.newcomer.app()).table();
      for (MemberHost member : network.honest()) {
        List<Integer> own = Objects.requireNonNull(member.app()).table();
        if (hasNoFuture(member) && hasNoFuture(network.newcomer) && !own.equals(table)) {
          return member.host + ": its table has " + own + ", the newcomer's " + table;
        }
      }
      return "";
    }

    /** The only copy of a message may come within reach after one of them has reported its gap. */
    private static boolean lacks(Probe probe, Probe other) {
      return other.serials.entrySet().stream()
          .anyMatch(one -> !probe.serials.containsKey(one.getKey())
              && !MemberApp.covers(probe.gaps, one.getValue()));
    }

    /** A table holds back values from its future, and guesses the time from those that it has. */
    private boolean hasNoFuture(MemberHost member) {
      return network.members.stream().allMatch(other -> other.skewMillis <= member.skewMillis);
    }

    /** Of any other log, only one node may know that its end was lost. */
    private Set<Gap> gaps(Probe probe) {
      return probe.gaps.stream()
          .filter(gap -> sanction != Sanction.NARROW_AND_GRANT
              && gap.log().author().equals(suspect.identity())
              && !isLostEnd(gap, probe))
          .collect(Collectors.toSet());
    }

    /** The same holds for an end that a manifest keeps valid, and that only the suspect had. */
    private boolean isLostEnd(Gap gap, Probe probe) {
      Authorizer policy = network.newest();
      return probe.serials.values().stream()
              .noneMatch(id -> id.log().equals(gap.log()) && id.number() > gap.to())
          && network.batches.values().stream()
              .anyMatch(batch -> batch.log().equals(gap.log())
                  && batch.first() + batch.count() - 1 == gap.to()
                  && !policy.isVoid(batch));
    }

    /** M5: replays and readers that ran all the time have every valid message. */
    private String unread() {
      for (MemberHost member : network.honest()) {
        for (int serial : promised) {
          MessageId id = idOf(serial);
          if (!Objects.requireNonNull(member.app()).replayed.contains(id)) {
            return member.host + ": its replay lacks " + MessageLedger.name(id) + " (" + serial
                + ")";
          }
          if (network.jvms(member).noneMatch(one -> one.read.contains(id))) {
            return member.host + ": its reader lacks " + MessageLedger.name(id) + " (" + serial
                + ")";
          }
        }
      }
      return "";
    }

    /** M13: a reader gets a valid message again that its application has undone. */
    private String undone() {
      for (MemberHost member : network.honest()) {
        for (int serial : promised) {
          if (member.undone.contains(idOf(serial))) {
            return member.host + ": its reader does not get " + MessageLedger.name(idOf(serial))
                + " again";
          }
        }
      }
      return "";
    }

    private MessageId idOf(int serial) {
      Batch batch = Objects.requireNonNull(network.batches.get(serial));
      return MessageLedger.ids(batch).get(MemberNetwork.serials(batch).indexOf(serial));
    }

    // Steps.

    private Set<Integer> stored(MemberHost member, Predicate<Batch> filter) {
      return member.host.folder.records().stream()
          .map(SimFolder.BatchRecord::batch)
          .filter(batch -> batch.topic().equals(MemberApp.TOPIC) && filter.test(batch))
          .flatMap(batch -> MemberNetwork.serials(batch).stream())
          .collect(Collectors.toCollection(TreeSet::new));
    }

    private @Nullable OwnerReport command(
        OwnerOptions options, Function<OwnerSession, Future<OwnerReport>> command) {
      return network.command(
          network.ownerKey,
          (vertx, node) -> command.apply(
              new OwnerSession(vertx, node, network.ownerStore(), network.ownerKey, options)));
    }

    /** Repeats a command until it succeeds. Null if a rule is broken. */
    private @Nullable OwnerReport repeat(Supplier<@Nullable OwnerReport> command) {
      long deadline = world.now() + RECOVER_NANOS;
      while (world.violation() == null) {
        OwnerReport report = command.get();
        if (report != null) {
          return report;
        }
        if (world.now() > deadline) {
          world.fail("M1", "the owner's command keeps failing");
        }
        pause(10 * SECOND);
      }
      return null;
    }

    private void turnOff(MemberHost member) {
      resting.add(member);
      member.host.folder.beforeFsync(null);
      network.await(
          "M1",
          RECOVER_NANOS,
          () -> member.app() != null && member.host.disturbedUntil() <= world.now()
              ? ""
              : member.host + " does not run");
      if (world.violation() != null) {
        return;
      }
      if (choices.oneIn(2)) {
        member.host.crash(choices.oneIn(2));
      } else {
        Promise<Void> stopped = Promise.promise();
        member.host.stop(stopped::complete);
        network.await(
            "crash",
            RECOVER_NANOS,
            () -> stopped.future().isComplete() ? "" : member.host + " does not stop");
      }
    }

    private void dialHub(MemberHost member) {
      onApp(
          member,
          app -> app.base
              .peers()
              .connect(SimNet.address(0).toString())
              .onFailure(problem -> member.host.note(() -> "can't dial the hub: " + problem)));
    }

    /** Bursts of messages in the next three seconds, some with a fault. */
    private void traffic(int bursts) {
      for (int left = bursts; left > 0; left--) {
        world.after(choices.pick(3_000) * MILLI, () -> {
          burst(choices.oneIn(2) ? anyMember() : suspect);
          if (choices.oneIn(2)) {
            world.after(choices.pick(300) * MILLI, () -> {
              MemberHost victim = anyMember();
              if (!resting.contains(victim)) {
                faults.inject(victim.host);
              }
            });
          }
        });
      }
    }

    private MemberHost anyMember() {
      return network.members.get(choices.pick(network.members.size()));
    }

    private void burst(MemberHost member) {
      onApp(member, app -> {
        long at = 0;
        for (int left = 1 + choices.pick(5); left > 0; left--) {
          at += choices.among(30 * MILLI, 0, 200 * MILLI);
          app.base.after(at, () -> app.base.publish(choices.oneIn(8) ? "quiet" : MemberApp.TOPIC));
        }
      });
    }

    private void onApp(MemberHost member, Consumer<MemberApp> action) {
      MemberApp app = member.app();
      if (app != null) {
        app.base.after(0, () -> action.accept(app));
      }
    }

    private void pause(long nanos) {
      world.runUntil(world.now() + nanos);
    }
  }
}
