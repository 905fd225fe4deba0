package io.fencewire.storage.copy;

import static io.fencewire.storage.copy.CopyPolicy.Evidence.FSYNCED;
import static io.fencewire.storage.copy.CopyPolicy.Evidence.KEPT;
import static io.fencewire.storage.copy.CopyPolicy.Evidence.NEVER;
import static io.fencewire.storage.copy.CopyPolicy.Evidence.RECEIVED;

import io.fencewire.bus.message.Receipt;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.storage.copy.StoreCopy.Route;
import io.fencewire.storage.journal.CopyDefaults;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaState;
import io.fencewire.storage.replica.ReplicaTopology;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a message or a file is safe elsewhere. It reads the facts of {@link OwnLogCopies}
 * and {@link StoreCopy} in three steps:
 *
 * <ol>
 *   <li>{@link #standing} says what a node is to this one.
 *   <li>{@link #evidence} says what such a node must have done to count for a purpose.
 *   <li>The other methods count the copies. {@link #settle} decides what an outbox releases, and
 *       {@link #backlog} is what this node may not delete.
 * </ol>
 *
 * <p>No other class tests a role or the topology to judge a copy. An instance knows this node's
 * present hubs; the static methods need only the facts.
 */
final class CopyPolicy {
  /** What another node is to this one, for one topic. */
  enum Standing {
    /** It has no reason to keep the topic. A stranger is a neighbour or a replica. */
    NEIGHBOUR,
    /** It caches the topic on the way to a hub, and may evict a message before that has it. */
    GATEWAY,
    /** It keeps the topic, and is no hub of this node. */
    REPLICA,
    /** This node relies on it as a hub, although it has no retention for the topic. */
    TRUSTED_HUB,
    /** It has the role of the hubs, but lacks a consumer group of the topic, or retention for it. */
    HUB_WITHOUT_GROUP,
    /** It is a hub that keeps the topic. */
    HUB
  }

  /** What keeps an own message on this node until it has a copy. */
  enum Protection {
    /** Nothing does. Its deletion without a copy is reported as a loss. */
    NONE,
    /** A refusing rule of its topic does. */
    RULE,
    /** The outbox does. */
    OUTBOX
  }

  /** What a copy is wanted for. */
  enum Purpose {
    PUBLISH,
    FLUSH,
    CLOSE,
    DELETION
  }

  /** What a node must have acknowledged, so that its copy counts. */
  enum Evidence {
    /** Nothing is enough. */
    NEVER,
    /** It has the message, perhaps only in memory. */
    RECEIVED,
    /** It has fsynced the message. Except for a close, it has also had a file's content. */
    FSYNCED,
    /** The same, and it kept the topic when it said so. */
    KEPT
  }

  private record Row(Evidence publish, Evidence flush, Evidence close, Evidence deletion) {}

  private static final Row NO_COPY = new Row(NEVER, NEVER, RECEIVED, NEVER);
  private static final Row COPY = new Row(FSYNCED, FSYNCED, FSYNCED, FSYNCED);

  private final ReplicaContext node;
  private final Function<String, NamedReplicas> roles;
  private CopyDefaults defaults = CopyDefaults.NONE;

  /** {@code roles} gives the present nodes of a role, without a search of the policy. */
  CopyPolicy(ReplicaContext node, Function<String, NamedReplicas> roles) {
    this.node = node;
    this.roles = roles;
  }

  // Standings, and what they suffice for.

  static Standing standing(StoreCopy copy) {
    return switch (copy.route) {
      case OTHER -> copy.keepsTopic ? Standing.REPLICA : Standing.NEIGHBOUR;
      case GATEWAY -> copy.keepsTopic ? Standing.GATEWAY : Standing.NEIGHBOUR;
      case MEMBER_UPLINK -> copy.keepsTopic ? Standing.HUB : Standing.NEIGHBOUR;
      case TRUSTED_UPLINK -> copy.keepsTopic ? Standing.HUB : Standing.TRUSTED_HUB;
      case HUB_ROLE -> copy.keepsTopic ? Standing.HUB : Standing.HUB_WITHOUT_GROUP;
    };
  }

  /** The table of verdicts. Replicas that the application has named count whatever it says. */
  static Evidence evidence(Standing standing, Protection protection, Purpose purpose) {
    boolean isOutbox = protection == Protection.OUTBOX;
    Row row = switch (standing) {
      case NEIGHBOUR -> NO_COPY;
      case GATEWAY -> protection == Protection.NONE ? COPY : NO_COPY;
      case REPLICA -> isOutbox ? NO_COPY : COPY;
      case TRUSTED_HUB -> isOutbox ? COPY : NO_COPY;
      case HUB_WITHOUT_GROUP -> isOutbox ? new Row(FSYNCED, NEVER, FSYNCED, NEVER) : NO_COPY;
      case HUB -> isOutbox ? new Row(FSYNCED, KEPT, FSYNCED, KEPT) : COPY;
    };
    return switch (purpose) {
      case PUBLISH -> row.publish;
      case FLUSH -> row.flush;
      case CLOSE -> row.close;
      case DELETION -> row.deletion;
    };
  }

  private static Evidence evidence(OwnLogCopies log, StoreCopy copy, Purpose purpose) {
    return evidence(standing(copy), log.protection, purpose);
  }

  /** The messages that have their evidence at a node. What the outbox has relied on stays valid when a route changes. */
  private static RangeSet counted(OwnLogCopies log, StoreCopy copy, Purpose purpose) {
    RangeSet counted = switch (evidence(log, copy, purpose)) {
      case NEVER -> new RangeSet();
      case RECEIVED -> copy.received.copy();
      case FSYNCED -> copy.stored(log);
      case KEPT -> copy.stored(log).intersect(copy.kept);
    };
    counted.addAll(copy.relied);
    return counted;
  }

  /** Whether a node's copies are worth anything if no replica is named. */
  static boolean counts(OwnLogCopies log, StoreCopy copy) {
    return evidence(log, copy, Purpose.PUBLISH) != NEVER;
  }

  /** Whether a node's copies are worth anything to a caller. */
  static boolean counts(OwnLogCopies log, Quorum quorum, PeerId peer, StoreCopy copy) {
    return quorum.replicas().isNone()
        ? counts(log, copy) || !copy.relied.isEmpty()
        : quorum.replicas().includes(peer);
  }

  /** What a node has acknowledged before it kept the topic, and must list again to count. */
  static RangeSet outdated(OwnLogCopies log, StoreCopy copy) {
    return evidence(log, copy, Purpose.DELETION) == KEPT
        ? copy.fsynced.minus(copy.kept).minus(copy.relied)
        : new RangeSet();
  }

  /** What a node has stored, and need not list again. A hub that has got its group since an answer may have evicted that message. */
  static RangeSet acknowledged(OwnLogCopies log, StoreCopy copy) {
    return copy.stored(log).minus(outdated(log, copy));
  }

  /** Whether a node can know what the groups of a topic have handled. */
  static boolean knowsGroups(OwnLogCopies log, PeerId peer, StoreCopy copy) {
    return standing(copy) == Standing.HUB || (!log.isInOutbox() && log.isNamed(peer, copy));
  }

  static boolean isGateway(StoreCopy copy) {
    return copy.route == Route.GATEWAY;
  }

  // Publishes and flushes.

  /** The messages that each node has for a caller. With {@code isLastKnown}, also what it has yet to confirm. */
  static List<RangeSet> copies(OwnLogCopies log, Quorum quorum, boolean isLastKnown) {
    List<RangeSet> all = new ArrayList<>();
    List<RangeSet> further = new ArrayList<>();
    log.copies.forEach((peer, copy) -> {
      if (counts(log, quorum, peer, copy) && (isLastKnown || !quorum.awaitsConfirmation(copy))) {
        boolean isNamed = quorum.replicas().lists(peer)
            || (!quorum.replicas().isNone() && !(log.isInOutbox() && counts(log, copy)));
        RangeSet unconfirmed = isLastKnown ? new RangeSet() : copy.unconfirmedContent;
        all.add(
            (isNamed ? copy.stored(log) : counted(log, copy, quorum.purpose())).minus(unconfirmed));
        further.add(counted(log, copy, Purpose.PUBLISH).minus(unconfirmed));
      }
    });
    // A hub without the group is a second copy, but never the only one.
    RangeSet any = inAtLeast(1, all);
    for (int i = 0; i < all.size(); i++) {
      all.get(i).addAll(further.get(i).intersect(any));
    }
    return all;
  }

  /** The messages that have so many copies for a caller. A flush also takes what the groups have handled. */
  static RangeSet satisfied(OwnLogCopies log, Quorum quorum, int count, boolean isLastKnown) {
    RangeSet satisfied = inAtLeast(count, copies(log, quorum, isLastKnown));
    if (quorum.purpose() == Purpose.FLUSH) {
      satisfied.addAll(log.handled);
    }
    return satisfied;
  }

  /** What a node has stored, and does not count for a caller all the same. */
  static RangeSet uncounted(OwnLogCopies log, Quorum quorum, StoreCopy copy) {
    return copy.stored(log).intersect(log.tracked).minus(satisfied(log, quorum, 1, true));
  }

  /** The files that a reachable gateway has taken. It passes them on, although they may have left this node. */
  static RangeSet inTransit(OwnLogCopies log, Predicate<PeerId> isReachable) {
    RangeSet files = new RangeSet();
    log.copies.forEach((peer, copy) -> {
      if (isGateway(copy) && isReachable.test(peer)) {
        files.addAll(copy.content);
      }
    });
    return files;
  }

  /** The numbers that at least this many of the sets have. */
  static RangeSet inAtLeast(int count, List<RangeSet> sets) {
    List<RangeSet> levels = Stream.generate(RangeSet::new).limit(count).toList();
    for (RangeSet set : sets) {
      for (int level = count - 1; level > 0; level--) {
        levels.get(level).addAll(levels.get(level - 1).intersect(set));
      }
      levels.get(0).addAll(set);
    }
    return levels.get(count - 1);
  }

  // Closing.

  /** What a node's receipt covers. One that must fsync a message may also have evicted it in due course. */
  static RangeSet confirmed(OwnLogCopies log, StoreCopy copy) {
    RangeSet confirmed = evidence(log, copy, Purpose.CLOSE) == RECEIVED
        ? copy.received.copy()
        : copy.received.intersect(copy.declined);
    confirmed.addAll(copy.fsynced);
    return confirmed;
  }

  /** The messages that no peer has confirmed. A hub's answer overrides that of its gateway. */
  static RangeSet unreceived(OwnLogCopies log) {
    return unreceived(log, log.copies.values().stream().noneMatch(one -> one.isAwaitedHub));
  }

  static RangeSet unreceived(OwnLogCopies log, boolean countsGateways) {
    RangeSet rest = log.tracked.copy();
    log.copies.values().stream()
        .filter(one -> countsGateways || !isGateway(one))
        .forEach(one -> rest.removeAll(confirmed(log, one)));
    return rest;
  }

  static Receipt receipt(OwnLogCopies log, long number) {
    if (log.tracked.has(number) && !unreceived(log).has(number)) {
      return unreceived(log, false).has(number) ? Receipt.AT_GATEWAY : Receipt.CONFIRMED;
    }
    return log.copies.values().stream()
            .anyMatch(one -> (counts(log, one) || one.isAwaitedHub)
                && !one.declined.has(number)
                && !confirmed(log, one).has(number))
        ? Receipt.NOT_STORED
        : Receipt.NONE;
  }

  // Deleting.

  /** The messages whose deletion here would be a loss. Once replicas were named, a refusing rule counts only theirs. */
  static RangeSet uncopied(OwnLogCopies log) {
    RangeSet rest = log.tracked.minus(log.handled);
    boolean needsNamed = log.isInBacklog && !log.isInOutbox() && log.hasNamedReplicas();
    log.copies.forEach((peer, copy) -> {
      if (!log.isInOutbox() && log.isNamed(peer, copy)) {
        rest.removeAll(copy.stored(log));
      } else if (!needsNamed) {
        rest.removeAll(counted(log, copy, Purpose.DELETION));
      }
    });
    return rest;
  }

  /** The messages that a refusing rule or the outbox must keep, with their content. */
  static RangeSet backlog(OwnLogCopies log) {
    if (!log.isInOutbox()) {
      return uncopied(log);
    }
    RangeSet rest = log.tracked.minus(log.undeliverable);
    log.copies.values().forEach(copy -> rest.removeAll(copy.relied));
    return rest;
  }

  /** The messages that still need a copy, for either reason. */
  static RangeSet unsettled(OwnLogCopies log) {
    RangeSet rest = uncopied(log);
    if (log.isInOutbox()) {
      rest.addAll(backlog(log));
    }
    return rest;
  }

  /**
   * Decides what the outbox releases of a log, and records that in the copies that permit it.
   *
   * @param hubs the nodes that may count as hubs
   * @param hubsSince when those last changed
   * @param wanted the copies that {@code publish.copies} asks for
   * @param isOut whether a hub has been down, full or stalled for long
   * @return the hubs for which a message with too few copies still waits
   */
  static Set<PeerId> settle(
      OwnLogCopies log, Set<PeerId> hubs, long hubsSince, int wanted, Predicate<PeerId> isOut) {
    Map<PeerId, RangeSet> counted = new LinkedHashMap<>();
    log.copies.forEach((peer, copy) -> {
      if (evidence(log, copy, Purpose.DELETION) != NEVER) {
        counted.put(peer, counted(log, copy, Purpose.DELETION));
      }
    });
    if (counted.isEmpty()) {
      settleWithoutGroups(log, hubs, hubsSince);
      return Set.of();
    }
    List<RangeSet> sets = List.copyOf(counted.values());
    RangeSet copied = inAtLeast(1, sets);
    RangeSet tooFew = copied.minus(inAtLeast(wanted, sets)).minus(log.handled);
    log.copies.values().forEach(copy -> tooFew.removeAll(copy.relied));
    log.undeliverable = inAtLeast(
            sets.size(),
            counted.keySet().stream()
                .map(peer -> Objects.requireNonNull(log.copies.get(peer)).declined)
                .toList())
        .minus(copied);
    Set<PeerId> awaited = new LinkedHashSet<>();
    RangeSet released = copied.copy();
    for (PeerId hub : hubs) {
      StoreCopy copy = log.copies.get(hub);
      // A hub that lacked the groups before the hubs changed may count now.
      RangeSet open = copy == null || (!counted.containsKey(hub) && copy.answeredAt < hubsSince)
          ? log.tracked
          : counted.containsKey(hub)
              ? log.tracked.minus(counted.get(hub)).minus(copy.declined)
              : new RangeSet();
      log.undeliverable.removeAll(open); // a hub that is out has not declined it
      if (!open.intersect(tooFew).isEmpty() && !isOut.test(hub)) {
        awaited.add(hub);
        released.removeAll(open.intersect(tooFew));
      }
    }
    counted.forEach((peer, messages) ->
        Objects.requireNonNull(log.copies.get(peer)).relied.addAll(messages.intersect(released)));
    return Collections.unmodifiableSet(awaited);
  }

  /** No hub that has answered keeps the topic for its groups. A silent one may, so each must have stored or declined a message.
   * An answer from before another hub left does not count, because this one may have got the groups of that since. */
  private static void settleWithoutGroups(OwnLogCopies log, Set<PeerId> hubs, long hubsSince) {
    List<StoreCopy> answers = hubs.stream()
        .map(log.copies::get)
        .filter(copy -> copy != null
            && copy.answeredAt >= hubsSince
            && standing(copy) == Standing.HUB_WITHOUT_GROUP)
        .toList();
    RangeSet settled =
        answers.isEmpty() || answers.size() < hubs.size() ? new RangeSet() : log.tracked.copy();
    for (StoreCopy copy : answers) {
      settled.removeAll(settled.minus(copy.stored(log)).minus(copy.declined));
    }
    answers.forEach(copy -> copy.relied.addAll(copy.stored(log).intersect(settled)));
    answers.forEach(copy -> settled.removeAll(copy.relied));
    log.undeliverable = settled;
  }

  /** Whether a message is only at hubs whose copy can't empty the outbox. */
  static boolean awaitsGroupHub(OwnLogCopies log) {
    return log.isInOutbox()
        && log.copies.values().stream()
            .anyMatch(copy -> standing(copy) == Standing.HUB_WITHOUT_GROUP
                && !copy.stored(log).intersect(uncopied(log)).isEmpty());
  }

  /** Whether the outbox keeps a message that a hub has declined. It does so until each other hub has taken or declined it. */
  static boolean awaitsOtherHub(OwnLogCopies log) {
    return log.isInOutbox()
        && log.copies.values().stream()
            .anyMatch(copy -> !copy.declined.isEmpty()
                && !copy.declined.intersect(backlog(log)).isEmpty());
  }

  // This node's present hubs.

  void setDefaults(CopyDefaults configured) {
    defaults = configured;
  }

  /** Fills in what a caller has left open. */
  AwaitCopies complete(AwaitCopies given) {
    return defaults.complete(
        given,
        node.gossip().authorizer(),
        role -> roles.apply(role.name()).nodes().size());
  }

  /** The copies that an outbox waits for. */
  int wantedCopies() {
    return defaults.copies();
  }

  /** Notes how a node that has just answered is related to this one. A role or an edge link shows at any time that it is no hub. */
  void noteRoute(OwnLogCopies log, PeerId peer, StoreCopy copy) {
    copy.route = routeTo(peer, log);
    copy.isAwaitedHub |= isAwaitedAtClose(peer);
    if (!counts(log, copy) && (role() != null || node.topology().topicsToNotify(peer) != null)) {
      copy.relied.removeAll(copy.relied.copy());
    }
  }

  private Route routeTo(PeerId peer, OwnLogCopies log) {
    ReplicaTopology topology = node.topology();
    if (topology.isCache(peer)) {
      return Route.GATEWAY;
    } else if (role() != null) {
      return roleHubs().contains(peer) ? Route.HUB_ROLE : Route.OTHER;
    } else if (!topology.isUpstreamHub(peer)) {
      return Route.OTHER;
    } else if (log.named.lists(peer)
        || node.replicas().isConfigured(peer)
        || topology.isBehindCache(peer, node.replicas()::isKnown)) {
      return Route.TRUSTED_UPLINK;
    }
    return node.replicas().isKnown(peer) ? Route.MEMBER_UPLINK : Route.OTHER;
  }

  /** Whether a node is to store an outbox's messages even if it does not retain their topic. */
  boolean reliesOn(PeerId peer, OwnLogCopies log) {
    Route route = log.isInOutbox() ? routeTo(peer, log) : Route.OTHER;
    return route == Route.HUB_ROLE || route == Route.TRUSTED_UPLINK;
  }

  /** Whether it helps if a node downloads a log's files. For an outbox only hubs and gateways do; any other may be a device on a metered link. */
  boolean mayUseContentAt(PeerId peer, OwnLogCopies log) {
    return mayUseContent(routeTo(peer, log), log.protection);
  }

  static boolean mayUseContent(Route route, Protection protection) {
    return protection != Protection.OUTBOX || route != Route.OTHER;
  }

  /** The nodes whose copies an outbox waits for: those of the role, or else the hubs that it reaches now. */
  Set<PeerId> hubs(OwnLogCopies log) {
    return role() != null
        ? roleHubs()
        : Stream.concat(
                node.topology().copyHubs().stream().map(ReplicaState::peer), gatewayHubs().stream())
            .filter(peer -> routeTo(peer, log) != Route.OTHER)
            .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** The other nodes with the role of the hubs, which may vouch for each other; empty if there is no such role. */
  Set<PeerId> roleHubs() {
    HubRole role = role();
    return role == null ? Set.of() : roles.apply(role.name()).nodes();
  }

  /** The hubs behind this node's gateways. */
  List<PeerId> gatewayHubs() {
    return node.topology().storesBehindCaches();
  }

  /** A gateway may evict what its hub defers, and a node without a directory can't send it again. */
  boolean isAwaitedAtClose(PeerId peer) {
    return !node.store().hasFolder() && gatewayHubs().contains(peer);
  }

  /** The nodes that an outbox waits for, as an error names them. */
  String describeHubs() {
    HubRole role = role();
    return role == null ? "a hub" : new NamedReplicas(role).toString();
  }

  private @Nullable HubRole role() {
    return defaults.roleIn(node.gossip().authorizer());
  }
}
