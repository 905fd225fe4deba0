package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.ReadScope;
import io.fencewire.policy.Right;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.fencewire.storage.replica.RevocationLedger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies the policy of a private network to gossip's memory. It drops batches that have become
 * void, and remembers denied ones: a later policy may permit them.
 */
final class PolicyEnforcer {
  private static final int DENIED_MAX = 4_096;

  private final GossipPort port;
  private final GossipCounters counters;
  private final Map<Source, LogRange> denied = new BoundedMap<>(DENIED_MAX);
  private final List<VoidRange> voided = new ArrayList<>();
  private @Nullable PolicyState state;
  private Authorizer authorizer = Authorizer.OPEN;
  private long hubChanges;

  private record Source(GossipLink link, LogId log) {}

  PolicyEnforcer(GossipPort port, GossipCounters counters) {
    this.port = port;
    this.counters = counters;
  }

  /** The network is private, and all that is stored was judged by this authorizer. */
  void enable(PolicyState shared, Authorizer applied) {
    state = shared;
    authorizer = applied;
  }

  /** The policy of this turn. */
  Authorizer authorizer() {
    return authorizer;
  }

  /** Moves to the newest policy. Returns the previous one, or null if nothing has changed. */
  @Nullable
  Authorizer update() {
    Authorizer before = authorizer;
    authorizer = state == null ? before : state.current();
    return authorizer.equals(before) ? null : before;
  }

  /** Whether a correctly signed batch may be accepted. */
  boolean admits(Batch batch) {
    boolean isValid = authorizer.judge(batch) == Authorizer.Verdict.VALID;
    if (!isValid) {
      counters.add(GossipCounter.DENIED);
    }
    return isValid;
  }

  /** Whether a node is known to be a removed member. */
  boolean isRemoved(PeerId node) {
    return state != null
        && authorizer.member(node, state.issuerOf(node)).state() == MemberState.REMOVED;
  }

  /** The other nodes with a role. */
  List<PeerId> hubs(HubRole role) {
    PolicyState shared = state;
    return shared == null
        ? List.of()
        : role.hubs(shared).stream()
            .filter(hub -> !hub.equals(shared.self().identity()))
            .toList();
  }

  List<PeerId> otherHubs() {
    PolicyState shared = state;
    return shared == null ? List.of() : HubRole.otherReplicas(shared);
  }

  /** Whether the known hubs have changed since the last call. */
  boolean takeHubsChanged() {
    long before = hubChanges;
    hubChanges = state == null ? before : state.hubs().changes();
    return hubChanges != before;
  }

  /** What this node may read. Nothing limits it before its first policy. */
  ReadScope ownScope() {
    return state == null || isJoining()
        ? ReadScope.ALL
        : authorizer.readScope(
            state.self().identity(), state.issuerOf(state.self().identity()));
  }

  /** What the other end of a link may read. */
  ReadScope scopeOf(GossipLink link) {
    PeerId peer = link.peer();
    return peer == null ? ReadScope.ALL : authorizer.readScope(peer, link.issuer());
  }

  // Own messages.

  /** Whether the first policy is still to come. Publishes wait for it. */
  boolean isJoining() {
    return state != null && authorizer.policy() == null;
  }

  /** Whether this node applies to an enroller, and has no name yet. */
  boolean awaitsGrant() {
    return state != null && state.awaitsGrant();
  }

  /** Why this node may not publish on a topic; null if it may, or does not know yet. */
  @Nullable
  String denial(String topic) {
    return state == null || isJoining() ? null : state.denial(Right.PUBLISH, topic);
  }

  /** What own batches end with. */
  Bytes certificate() {
    return state == null ? Bytes.EMPTY : state.batchCertificate();
  }

  // Denied batches.

  void denied(GossipLink link, LogRange range) {
    denied.merge(
        new Source(link, range.log()),
        range,
        (one, other) -> new LogRange(
            one.log(), Math.min(one.from(), other.from()), Math.max(one.to(), other.to())));
  }

  /** Hands out what each link has sent in vain, and forgets it. */
  void takeDenied(BiConsumer<GossipLink, LogRange> taker) {
    denied.forEach((source, range) -> taker.accept(source.link, range));
    denied.clear();
  }

  void left(GossipLink link) {
    denied.keySet().removeIf(source -> source.link.equals(link));
  }

  // Void batches.

  /** Drops the void batches from the cache. */
  void sweep(LogRegistry logs, BatchCache cache) {
    for (LogState log : logs.held().toList()) {
      List<CachedBatch> entries =
          log.all().filter(entry -> authorizer.isVoid(entry.batch())).toList();
      if (!entries.isEmpty()) {
        entries.forEach(entry -> voided(VoidRange.of(entry.batch())));
        cache.removeVoid(log, entries);
      }
    }
  }

  /** These batches were accepted, and are void. */
  void voided(VoidRange range) {
    if (!TopicMessage.isInternal(range.topic())) {
      VoidRange.append(voided, range);
    }
  }

  /** Ends the turn: tells the ledger and the applications. */
  void flush(RevocationLedger ledger) {
    List<LogRange> validAgain = ledger.takeValidAgain();
    if (!voided.isEmpty() || !validAgain.isEmpty()) {
      ledger.add(voided);
      port.invalidated(List.copyOf(voided), validAgain);
      voided.clear();
    }
  }
}
