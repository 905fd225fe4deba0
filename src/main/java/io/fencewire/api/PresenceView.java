package io.fencewire.api;

import io.fencewire.api.NodePresence.State;
import io.fencewire.api.WitnessState.Claim;
import io.fencewire.api.WitnessState.Phase;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.PresenceReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Combines the reports of witnesses into one state for each node. Times are monotonic milliseconds. */
final class PresenceView {
  static final int WITNESSES_MAX = 1_024;
  private static final int NODES_MAX = 2 * PresenceReport.NODES_MAX;

  private final LongFunction<Instant> toInstant;
  private final Map<PeerId, WitnessState> witnesses = new LinkedHashMap<>();
  private final Map<PeerId, Map<WitnessState, Claim>> claims = new HashMap<>();
  private final Map<PeerId, NodePresence> nodes = new LinkedHashMap<>(); // by last change
  // The online nodes that are witnesses too, as other witnesses say.
  private final Set<PeerId> referred = new LinkedHashSet<>();
  private List<NodePresence> changes = new ArrayList<>();
  private Predicate<PeerId> isRemoved = node -> false;
  private boolean followsReferrals;
  private boolean isReady;
  private long version;

  PresenceView(LongFunction<Instant> toInstant) {
    this.toInstant = toInstant;
  }

  /** The queries to send now: to these witnesses, to those that still answer, and perhaps to those that they name. */
  Map<WitnessState, PresenceQuery> poll(Set<PeerId> first, boolean withReferrals, long now) {
    followsReferrals = withReferrals;
    Set<PeerId> wanted = new LinkedHashSet<>(first);
    wanted.addAll(withReferrals ? referred : Set.of());
    boolean hasChanged = false;
    for (WitnessState witness : witnesses.values()) {
      hasChanged |= witness.checkSilence(now);
    }
    witnesses
        .values()
        .removeIf(one -> !wanted.contains(one.id)
            && !one.isAsked()
            && !one.isHeard()
            && (one.phase() != Phase.SILENT || witnesses.size() >= WITNESSES_MAX));
    for (PeerId id : wanted) {
      if (witnesses.size() < WITNESSES_MAX) {
        witnesses.computeIfAbsent(id, WitnessState::new);
      }
    }
    evaluate(hasChanged ? claims.keySet() : Set.of(), now);
    Map<WitnessState, PresenceQuery> queries = new LinkedHashMap<>();
    for (WitnessState witness : witnesses.values()) {
      PresenceQuery query =
          wanted.contains(witness.id) || witness.isHeard() ? witness.takeQuery(now) : null;
      if (query != null) {
        queries.put(witness, query);
      }
    }
    return queries;
  }

  void answered(WitnessState witness, PresenceReport report, long now) {
    WitnessState.Standing before = witness.standing();
    Map<PeerId, Claim> news = new LinkedHashMap<>(witness.answered(report, now));
    news.keySet().removeIf(isRemoved);
    news.forEach((node, claim) -> {
      Map<WitnessState, Claim> all = claims.computeIfAbsent(node, none -> new LinkedHashMap<>(2));
      all.keySet().removeIf(other -> !other.equals(witnesses.get(other.id)));
      all.put(witness, claim);
    });
    evaluate(before.equals(witness.standing()) ? news.keySet() : claims.keySet(), now);
    if (nodes.size() > NODES_MAX) {
      nodes.values().stream()
          .sorted(Comparator.comparing(one -> one.state() == State.ONLINE))
          .limit(nodes.size() - NODES_MAX * 7L / 8)
          .toList()
          .forEach(this::forget);
    }
  }

  /** Drops the nodes that the owner has removed. A witness may report them for a while longer. */
  void dropRemoved(Predicate<PeerId> test) {
    isRemoved = test;
    nodes.values().stream().filter(one -> test.test(one.node())).toList().forEach(this::forget);
  }

  private void forget(NodePresence old) {
    claims.remove(old.node());
    nodes.remove(old.node());
    referred.remove(old.node());
    if (old.state() != State.UNKNOWN) {
      changes.add(get(old.node()));
    }
  }

  void failed(WitnessState witness, String cause, long now) {
    witness.failed(cause, now);
    evaluate(claims.containsKey(witness.id) ? Set.of(witness.id) : Set.of(), now);
  }

  private void evaluate(Set<PeerId> some, long now) {
    some.forEach(node -> evaluate(node, now));
    if (!isReady && hasTriedAll() && witnesses.values().stream().anyMatch(WitnessState::isHeard)) {
      isReady = true;
      evaluate(claims.keySet(), now);
    }
  }

  /** A node is online if any witness says so. Otherwise the witness that had it last decides. */
  private void evaluate(PeerId node, long now) {
    Map<WitnessState, Claim> all = Objects.requireNonNull(claims.get(node));
    Predicate<Map.Entry<WitnessState, Claim>> isOnline =
        one -> one.getKey().stateOf(node, one.getValue()) == State.ONLINE;
    Map.Entry<WitnessState, Claim> best = all.entrySet().stream()
        .filter(isOnline)
        .findFirst()
        .orElseGet(() -> Collections.max(
            all.entrySet(),
            Comparator.comparingLong(one -> one.getKey().lastSeen(one.getValue()))));
    if (all.entrySet().stream().anyMatch(isOnline.and(one -> one.getValue().isWitness()))) {
      referred.add(node);
    } else {
      referred.remove(node);
    }
    WitnessState witness = best.getKey();
    State said = witness.stateOf(node, best.getValue());
    // At the start, a witness that has yet to answer may have it.
    State state = said == State.OFFLINE && !isReady ? State.UNKNOWN : said;
    NodePresence old = get(node);
    if (old.state() != state) {
      long since = switch (state) {
        case ONLINE -> best.getValue().since();
        case OFFLINE -> witness.lastSeen(best.getValue());
        case UNKNOWN -> now;
      };
      NodePresence changed =
          new NodePresence(node, state, toInstant.apply(since), witness.id, ++version);
      nodes.remove(node);
      nodes.put(node, changed);
      changes.add(changed);
    } else if (!witness.id.equals(old.witness())) {
      nodes.put(
          node,
          new NodePresence(
              node,
              state,
              Objects.requireNonNullElse(old.since(), toInstant.apply(now)),
              witness.id,
              old.version()));
    }
  }

  /** Whether each known witness has answered or failed. */
  boolean hasTriedAll() {
    return witnesses.values().stream().noneMatch(one -> one.phase() == Phase.NEW)
        && (!followsReferrals
            || witnesses.size() >= WITNESSES_MAX
            || witnesses.keySet().containsAll(referred));
  }

  /** Whether that was so once, and one of them had answered. */
  boolean isReady() {
    return isReady;
  }

  NodePresence get(PeerId node) {
    NodePresence known = nodes.get(node);
    return known != null ? known : new NodePresence(node, State.UNKNOWN, null, null, 0);
  }

  List<NodePresence> nodes() {
    return List.copyOf(nodes.values());
  }

  /** For each witness, why it does not answer; empty if it does. */
  Map<PeerId, String> problems() {
    Map<PeerId, String> problems = new LinkedHashMap<>();
    if (followsReferrals && witnesses.size() >= WITNESSES_MAX) {
      referred.forEach(
          id -> problems.put(id, "the limit of " + WITNESSES_MAX + " witnesses is reached"));
    }
    witnesses.forEach((id, witness) -> problems.put(id, witness.problem()));
    return problems;
  }

  /** The changes of state since the last call, in order. */
  List<NodePresence> takeChanges() {
    List<NodePresence> taken = changes;
    changes = new ArrayList<>();
    return taken;
  }
}
