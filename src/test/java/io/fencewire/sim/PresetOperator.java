package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.TopicPattern;
import io.fencewire.peer.Gap;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operator of the schedule {@code presets}: seeks, changes groups, drains hubs, and replaces and removes members, as the manual says. */
final class PresetOperator {
  /** A seek that has not ended after this time may never end. */
  private static final long SEEK_NANOS = 8 * SECOND;

  /** Only its text tells a refused seek from one that has failed half way. */
  private static final String REFUSAL = "can't seek until all its hubs answer";

  private static final long RETRY_NANOS = 20 * SECOND;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(40);

  private final PresetFleet fleet;
  private final PresetLayout layout;
  private final PublicationLedger ledger;
  private final World world;
  private final Choices choices;
  private final List<Action> kinds = new ArrayList<>();
  private int openTasks;

  private enum Action {
    SEEK,
    CHANGE_GROUPS,
    CHANGE_PATTERN,
    REPLACE_HUB,
    DRAIN_HUB,
    REPLACE_DEVICE,
    REMOVE_DEVICE
  }

  PresetOperator(PresetFleet fleet, PresetLayout layout) {
    this.fleet = fleet;
    this.layout = layout;
    this.ledger = fleet.ledger;
    this.world = fleet.world;
    this.choices = world.choices();
    Stream.of(Action.values())
        .filter(kind -> choices.oneIn(kind.compareTo(Action.REPLACE_DEVICE) < 0 ? 3 : 6))
        .filter(kind -> fleet.owner != null || kind.compareTo(Action.REPLACE_HUB) < 0)
        .forEach(kinds::add);
    world.note(703, () -> "the operator's actions: " + kinds);
  }

  /** Begins one action, if this schedule has any. */
  void act() {
    if (kinds.isEmpty()) {
      return;
    }
    switch (kinds.get(choices.pick(kinds.size()))) {
      case SEEK -> seek();
      case CHANGE_GROUPS -> changeGroups();
      case CHANGE_PATTERN -> changePatternAndBack();
      case REPLACE_HUB ->
        anyMember(PresetHost.Kind.HUB).filter(fleet::canDoWithout).ifPresent(this::replaceHub);
      case DRAIN_HUB -> anyMember(PresetHost.Kind.HUB).ifPresent(this::drain);
      case REPLACE_DEVICE -> anyMember(PresetHost.Kind.DEVICE).ifPresent(this::replaceDevice);
      case REMOVE_DEVICE ->
        anyMember(PresetHost.Kind.DEVICE)
            .filter(fleet::canDoWithout)
            .ifPresent(device -> remove(device, device.id().toString(), false));
    }
  }

  /** Whether no replacement or removal is under way. */
  boolean isIdle() {
    return openTasks == 0;
  }

  /** Restarts each hub whose groups are not yet those of the others. */
  void completeChanges() {
    hubsOfGroups().forEach(this::reconfigure);
  }

  private Optional<PresetHost> anyMember(PresetHost.Kind kind) {
    List<PresetHost> members =
        fleet.all(kind).stream().filter(host -> !host.isRemoved()).toList();
    return members.isEmpty()
        ? Optional.empty()
        : Optional.of(members.get(choices.pick(members.size())));
  }

  private List<PresetHost> hubsOfGroups() {
    return fleet.all(PresetHost.Kind.HUB).stream()
        .filter(hub -> !hub.groups.isEmpty())
        .toList();
  }

  // Seeks.

  private void seek() {
    List<PresetHost> hubs = hubsOfGroups();
    PresetHost hub = hubs.get(choices.pick(hubs.size()));
    PresetApplication application = hub.application();
    ConsumerHistory group = Objects.requireNonNull(ledger.group(PresetTopic.BILLING));
    if (application == null) {
      return;
    }
    fleet.hasMovedGroups = true;
    long backSeconds = choices.among(5, 5, 30, -1, 0); // -1 is the start, and 0 the end
    application.run(() -> {
      hub.note(() -> "seeks " + group
          + (backSeconds > 0
              ? " back by " + backSeconds + " s"
              : backSeconds < 0 ? " to its start" : " to its end"));
      var topics = application.peers.topics(TopicPattern.of(group.topic.pattern()));
      ReaderAdmin admin = topics.reader(group.name);
      long target = world.now() - backSeconds * SECOND;
      Future<Void> result = backSeconds > 0
          ? admin.seek(Instant.ofEpochMilli(hub.wallMillis()).minusSeconds(backSeconds))
          : backSeconds < 0 ? admin.seekToStart() : admin.seekToEnd();
      // A seek may take effect although the hub dies or the call fails, unless it is refused.
      Runnable excuse = () -> {
        if (backSeconds >= 0 && !String.valueOf(result.cause()).contains(REFUSAL)) {
          excuseSkipped(group, backSeconds == 0 ? world.now() : target, backSeconds == 0);
        }
      };
      result.onComplete(end -> {
        if (end.succeeded()) {
          fleet.changed(); // the group begins again, perhaps at another hub and behind evicted
          // messages
        }
        if (backSeconds <= 0 || end.failed()) {
          excuse.run();
        }
        if (backSeconds > 0) {
          topics
              .skipped(group.name)
              .onComplete(gaps -> excuseListed(group, target, gaps), problem -> excuse.run());
        }
      });
      world.after(SEEK_NANOS, () -> {
        if (!result.isComplete()) {
          excuse.run();
        }
      });
      result.onComplete(
          end -> hub.note(() -> "its seek ends: " + (end.succeeded() ? "done" : end.cause())));
    });
  }

  /** A seek to a time that succeeds lists what it has skipped. */
  private void excuseListed(ConsumerHistory group, long target, List<Gap> gaps) {
    ledger.accepted.stream()
        .filter(item -> item.topic == group.topic && item.begunAt <= target + SECOND)
        .filter(item -> gaps.stream()
            .anyMatch(gap -> gap.reason() == Gap.Reason.TOO_LATE
                && gap.log().equals(item.id().log())
                && gap.from() <= item.id().number()
                && item.id().number() <= gap.to()))
        .forEach(group::skip);
  }

  /**
   * A seek to the end is meant to skip all that is older. A seek to a time with an unknown result may have skipped the older messages
   * that the operator could see as lag. A message may be published some time before it is accepted.
   */
  private void excuseSkipped(ConsumerHistory group, long target, boolean isToEnd) {
    for (Publication item : ledger.all()) {
      boolean isOlder = item.topic == group.topic && item.begunAt <= target + SECOND;
      if (isOlder
          && (isToEnd
              || item.acceptedAt() == Long.MAX_VALUE
              || !fleet.hubCopies(item).isEmpty())) {
        group.skip(item);
      }
    }
  }

  // Groups.

  /** Adds the group {@code audit} to the topics of {@code billing}, or removes it. One hub after the other is restarted. */
  private void changeGroups() {
    ConsumerHistory audit = ledger.group(PresetTopic.AUDIT);
    fleet.hasMovedGroups = true;
    world.note(
        756, () -> "the operator " + (audit == null ? "adds" : "removes") + " the group audit");
    if (audit == null) {
      ledger.consumers.add(ledger.audit);
      ledger.auditSince = world.now();
      fleet
          .all(PresetHost.Kind.INSTANCE)
          .forEach(instance -> instance.onApplication(PresetApplication::joinGroups));
    } else {
      ledger.consumers.remove(audit);
    }
    long delay = 0;
    for (PresetHost hub : hubsOfGroups()) {
      world.after(delay, () -> reconfigure(hub));
      delay += choices.among(5, 20) * SECOND;
    }
  }

  /** Widens the pattern of the groups on one hub, and takes that back before any other hub or any instance has followed. */
  private void changePatternAndBack() {
    List<PresetHost> hubs = hubsOfGroups();
    PresetHost hub = hubs.get(choices.pick(hubs.size()));
    fleet.hasMovedGroups = true;
    setWidePattern(hub, true);
    world.after(choices.among(5, 10) * SECOND, () -> setWidePattern(hub, false));
  }

  private void setWidePattern(PresetHost hub, boolean isWide) {
    hub.note(() -> "its groups get their " + (isWide ? "wide" : "usual") + " pattern");
    hub.hasWidePattern = isWide;
    if (hub.application() != null && !hub.isRetired()) {
      hub.stop(hub::start);
    }
  }

  private Set<String> wantedGroups() {
    return ledger.consumers.stream()
        .filter(one -> one.device == null)
        .map(one -> one.name)
        .collect(Collectors.toSet());
  }

  /** A hub that is down gets its new configuration with its next start. */
  private void reconfigure(PresetHost hub) {
    if (hub.isRetired()) {
      return;
    }
    hub.groups.clear();
    hub.groups.addAll(wantedGroups());
    if (hub.application() != null && hub.hasChangedGroups()) {
      hub.stop(hub::start);
    }
  }

  // Members.

  /** A drained hub is replaced at once, or its drain is cancelled. So is a drain that has failed. */
  private void drain(PresetHost hub) {
    boolean isReplaced = !choices.oneIn(3);
    PresetApplication application = hub.application();
    if (application == null) {
      return;
    }
    application.run(() -> {
      long begunAt = world.now();
      hub.note(() -> "is being drained");
      fleet.changed();
      application
          .peers
          .drainHub(DRAIN_TIMEOUT)
          .onComplete(end -> world.after(0, () -> {
            hub.note(() -> "its drain ends: " + (end.succeeded() ? "done" : end.cause()));
            if (end.succeeded()) {
              new DrainChecker(fleet).check(hub, begunAt);
            }
            if (end.succeeded() && isReplaced && !hub.isRetired() && fleet.canDoWithout(hub)) {
              replaceHub(hub);
            } else {
              cancelDrain(application);
            }
          }));
    });
  }

  /** A restart ends the drain too, and with it the retries. */
  private void cancelDrain(PresetApplication application) {
    application.run(() -> application
        .peers
        .cancelHubDrain()
        .onComplete(
            cancelled -> fleet.changed(),
            problem -> world.after(SECOND, () -> cancelDrain(application))));
  }

  /** The old machine is lost. The new one gets a new invitation, and then the old member is removed. */
  private void replaceHub(PresetHost old) {
    old.kill(true);
    old.retire();
    inviteHub(old, "hub" + old.address + "new" + fleet.hosts.size());
  }

  private void inviteHub(PresetHost old, String member) {
    openTasks++;
    Objects.requireNonNull(fleet.owner).invite(member, old.kind).onComplete(end -> {
      if (end.succeeded()) {
        layout.replace(old, member).start();
        openTasks++;
        world.after(choices.among(0, 10, 40) * SECOND, () -> {
          openTasks--;
          remove(old, old.member, false);
        });
        openTasks--;
      } else {
        retry(() -> inviteHub(old, member + "x"));
      }
    });
  }

  /** The new machine has the invitation of the old one, whose identity is then removed. */
  private void replaceDevice(PresetHost old) {
    old.kill(true);
    old.retire();
    layout.replace(old, old.member).start();
    remove(old, old.id().toString(), false);
  }

  /** A removal revokes what no answering replica has. So only what every hub has had before it stays owed. */
  private void remove(PresetHost host, String member, boolean isForced) {
    openTasks++;
    if (host.kind != PresetHost.Kind.HUB) {
      host.markRemoved();
    }
    long begunAt = world.now();
    List<PresetHost> working =
        fleet.all(PresetHost.Kind.HUB).stream().filter(PresetHost::works).toList();
    Objects.requireNonNull(fleet.owner).remove(member, isForced).onComplete(end -> {
      boolean hasAnsweringHub = working.stream().anyMatch(PresetHost::works);
      for (Publication item : ledger.all()) {
        if (item.author.equals(host)
            && (!hasAnsweringHub || item.acceptedAt() > begunAt || !isOnEveryHub(item, begunAt))) {
          item.mayBeRevoked = true;
        }
      }
      if (end.succeeded() || isForced) {
        host.markRemoved();
      }
      if (end.succeeded() || (isForced && end.cause() instanceof IllegalArgumentException)) {
        openTasks--; // the second case: an earlier try has removed it, or it has never been seen
      } else {
        retry(() -> remove(host, member, true));
      }
    });
  }

  private boolean isOnEveryHub(Publication item, long since) {
    return fleet.all(PresetHost.Kind.HUB).stream()
        .allMatch(hub -> hub.disk.copies(item).stream()
            .anyMatch(copy -> copy.isPresent() && copy.since() < since));
  }

  /** Ends the open task when its next try begins. */
  private void retry(Runnable task) {
    world.after(RETRY_NANOS, () -> {
      openTasks--;
      task.run();
    });
  }
}
