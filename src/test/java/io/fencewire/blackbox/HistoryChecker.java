package io.fencewire.blackbox;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks a history against the invariants of replication. It assumes that no folder is lost, that
 * nothing expires, and that all nodes run and are connected at the end.
 */
final class HistoryChecker {
  /** After so long a connected peer must have listed what it stores. */
  private static final long LISTING_MILLIS = 1_000;

  enum Rule {
    /** An acknowledged publish is not in the folder that a kill has left. */
    LOST_ACK,
    /** A consumer has passed a message without a delivery or a gap. */
    SILENT_SKIP,
    /** A gap names a message that the node or a connected peer stores. */
    WRONG_GAP,
    /** At the end a consumer lacks a message, or a table is not the fold of the log. */
    NOT_CONVERGED,
    /** A consumer has gone back in a log without a restart. */
    DUPLICATE,
    /** A process has failed by itself. */
    CRASH
  }

  record Violation(Rule rule, String detail) {}

  private record Position(String log, long number) {}

  private record Cursor(String node, String consumer, String log) {}

  private final List<Violation> violations = new ArrayList<>();
  private final Map<String, Boolean> hasFolder = new TreeMap<>();
  private final Map<String, HistoryEvent> tables = new TreeMap<>();
  private final Map<String, Map<String, Long>> connectedSince = new HashMap<>();
  private final Map<Cursor, Long> offsets = new HashMap<>();
  private final Map<Cursor, Long> deliveredSinceStart = new HashMap<>();

  // By serial number.
  private final Map<Long, HistoryEvent> publishes = new TreeMap<>();
  private final Map<Long, Position> positions = new HashMap<>();
  private final Map<Long, Long> times = new HashMap<>();

  // Serial numbers by the name of a copy, or by node.
  private final Map<String, Set<Long>> copies = new HashMap<>();
  private final Map<String, Set<Long>> acknowledged = new HashMap<>();
  private final Map<String, Set<Long>> replayed = new HashMap<>();
  private final Map<String, Map<Long, Long>> storedSince = new TreeMap<>();

  private HistoryChecker() {}

  static List<Violation> check(List<HistoryEvent> history) {
    HistoryChecker checker = new HistoryChecker();
    history.forEach(checker::index);
    history.forEach(checker::apply);
    checker.checkConvergence();
    return checker.violations;
  }

  /** Collects facts that are recorded later than they hold. */
  private void index(HistoryEvent event) {
    switch (event.kind()) {
      case "publish" -> publishes.put(event.number(0), event);
      case "stored" -> serials(copies, event.text(0)).add(event.number(1));
      case "ack" -> positions.put(event.number(0), new Position(event.text(1), event.number(2)));
      case "deliver" -> {
        positions.put(event.number(3), new Position(event.text(1), event.number(2)));
        times.put(event.number(3), event.number(4));
      }
      default -> {}
    }
  }

  private void apply(HistoryEvent event) {
    String node = event.node();
    switch (event.kind()) {
      case "start" -> hasFolder.put(node, event.text(0).equals("folder"));
      case "killed" -> killed(event);
      case "peers" -> {
        peers(node).keySet().retainAll(event.arguments());
        event.arguments().forEach(peer -> peers(node).putIfAbsent(peer, event.millis()));
      }
      case "ack" -> {
        serials(acknowledged, node).add(event.number(0));
        stored(event, event.number(0));
      }
      case "deliver" -> delivered(event);
      case "gap" -> {
        advance(event, event.number(3));
        checkGap(event);
      }
      case "table" -> tables.put(node, event);
      case "crashed" -> report(Rule.CRASH, event.toString());
      default -> {}
    }
  }

  private void killed(HistoryEvent event) {
    String node = event.node();
    Set<Long> copy = serials(copies, event.text(0));
    Set<Long> lost = new TreeSet<>(serials(acknowledged, node));
    lost.removeAll(copy);
    if (!lost.isEmpty()) {
      report(Rule.LOST_ACK, event + ": it lacks " + lost);
    }
    copy.forEach(serial -> stored(event, serial));
    offsets.keySet().removeIf(one -> one.node().equals(node) && one.consumer().equals("replay"));
    deliveredSinceStart.keySet().removeIf(one -> one.node().equals(node));
    connectedSince.remove(node);
    replayed.remove(node);
    tables.remove(node);
  }

  private void stored(HistoryEvent event, long serial) {
    storedSince
        .computeIfAbsent(event.node(), node -> new TreeMap<>())
        .putIfAbsent(serial, event.millis());
  }

  private void delivered(HistoryEvent event) {
    Long previous = deliveredSinceStart.put(advance(event, event.number(2)), event.number(2));
    if (previous != null && previous >= event.number(2)) {
      report(Rule.DUPLICATE, event + ": after " + previous);
    }
    if (hasFolder.getOrDefault(event.node(), false)) {
      serials(replayed, event.node()).add(event.number(3));
    }
  }

  private Cursor advance(HistoryEvent event, long to) {
    Cursor cursor = new Cursor(event.node(), event.text(0), event.text(1));
    long offset = offsets.getOrDefault(cursor, 0L);
    if (event.number(2) > offset + 1) {
      report(Rule.SILENT_SKIP, event + ": after " + offset);
    }
    offsets.put(cursor, Math.max(offset, to));
    return cursor;
  }

  private void checkGap(HistoryEvent gap) {
    long listedBy = gap.millis() - LISTING_MILLIS;
    storedSince.forEach((holder, serials) -> {
      boolean isOwn = holder.equals(gap.node());
      boolean isConnected = peers(holder).getOrDefault(gap.node(), Long.MAX_VALUE) <= listedBy
          && peers(gap.node()).getOrDefault(holder, Long.MAX_VALUE) <= listedBy;
      if (serials.entrySet().stream()
          .filter(since -> isOwn || (isConnected && since.getValue() <= listedBy))
          .map(since -> positions.get(since.getKey()))
          .anyMatch(at -> at != null
              && at.log().equals(gap.text(1))
              && gap.number(2) <= at.number()
              && at.number() <= gap.number(3))) {
        report(Rule.WRONG_GAP, gap + ": stored at " + holder);
      }
    });
  }

  private void checkConvergence() {
    Set<Long> stored = new TreeSet<>();
    storedSince.values().forEach(serials -> stored.addAll(serials.keySet()));
    replayed.values().forEach(stored::addAll);
    hasFolder.forEach((node, hasReader) -> {
      for (String consumer : hasReader ? List.of("replay", "reader") : List.of("replay")) {
        List<Long> missing = stored.stream()
            .filter(serial -> {
              Position at = positions.get(serial);
              return at == null
                  || offsets.getOrDefault(new Cursor(node, consumer, at.log()), 0L) < at.number();
            })
            .toList();
        if (!missing.isEmpty()) {
          report(
              Rule.NOT_CONVERGED,
              node + " " + consumer + " lacks " + missing.size() + " from " + missing.get(0));
        }
      }
      checkTable(node, stored);
    });
    if (tables.values().stream().map(HistoryChecker::contents).distinct().count() > 1) {
      report(Rule.NOT_CONVERGED, "the tables differ");
    }
  }

  private void checkTable(String node, Set<Long> stored) {
    HistoryEvent table = tables.get(node);
    if (table == null || !table.text(0).equals("true")) {
      report(Rule.NOT_CONVERGED, node + " has no complete table");
      return;
    }
    Map<String, String> contents = contents(table);
    Map<String, Set<String>> allowed = fold(stored);
    contents.keySet().forEach(key -> allowed.putIfAbsent(key, Set.of("none")));
    allowed.forEach((key, values) -> {
      String value = contents.getOrDefault(key, "none");
      if (!values.contains(value)) {
        report(Rule.NOT_CONVERGED, node + " has " + key + " = " + value + ", not " + values);
      }
    });
  }

  /** The values that each key may have. A publish that a kill has interrupted may count or not. */
  private Map<String, Set<String>> fold(Set<Long> stored) {
    Comparator<Long> order = Comparator.<Long>comparingLong(
            serial -> times.getOrDefault(serial, Long.MAX_VALUE))
        .thenComparing(
            serial -> positions.getOrDefault(serial, new Position("", 0)).log())
        .thenComparing(Comparator.naturalOrder());
    Map<String, Set<String>> allowed = new TreeMap<>();
    for (long serial : publishes.keySet().stream().sorted(order).toList()) {
      HistoryEvent publish = requireNonNull(publishes.get(serial));
      Set<String> values =
          allowed.computeIfAbsent(publish.text(1), key -> new TreeSet<>(Set.of("none")));
      if (stored.contains(serial)) {
        values.clear();
      }
      values.add(publish.text(2).equals("remove") ? "none" : publish.text(0));
    }
    return allowed;
  }

  private static Map<String, String> contents(HistoryEvent table) {
    Map<String, String> contents = new TreeMap<>();
    for (int i = 1; i < table.arguments().size(); i += 2) {
      contents.put(table.text(i), table.text(i + 1));
    }
    return contents;
  }

  private Map<String, Long> peers(String node) {
    return connectedSince.computeIfAbsent(node, absent -> new HashMap<>());
  }

  private static Set<Long> serials(Map<String, Set<Long>> byName, String name) {
    return byName.computeIfAbsent(name, absent -> new HashSet<>());
  }

  private void report(Rule rule, String detail) {
    violations.add(new Violation(rule, detail));
  }
}
