package io.fencewire.soak;

import io.fencewire.blackbox.HistoryEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the chain's history against the guarantees. Unlike the black-box checker, it allows for
 * retention, a removal and a reader that moves. It reads these events:
 *
 * <pre>
 * order SERIAL                 serials are unique, and rise for each node
 * ack SERIAL LOG NUMBER        a hub has a copy
 * accepted SERIAL LOG NUMBER   a plain publish has succeeded, so the outbox has the order
 * refused SERIAL               the outbox was full, so the order does not exist
 * file SERIAL                  the publish of a file has succeeded
 * fetched SERIAL IS_CORRECT
 * book SERIAL LOG NUMBER
 * ship SERIAL                  an instance of the group has handled it
 * margins                      the node has a margin, on its disk or in a handler
 * gap LOG FROM TO
 * late LOG NUMBER              billing keeps this order of a gap as a dead letter
 * price SKU SERIAL             the publish has succeeded
 * table IS_COMPLETE [SKU SERIAL]...
 * handled SERIAL
 * reply SERIAL BODY
 * merged                       Hazelcast has finished a merge
 * fault KIND, repaired KIND
 * removed, healthy, faults-ended, crashed REASON...
 * </pre>
 */
final class ChainChecker {
  /** A takeover may repeat what was booked so shortly before a kill or a pause, or after its end. */
  private static final long TAKEOVER_MILLIS = 10_000;

  /** No gap of an absent till's order may come sooner after its publish. */
  private static final long GRACE_MILLIS = 30_000;

  enum Rule {
    /** An acknowledged or accepted order is neither booked nor in a gap. */
    LOST_ORDER,
    /** No instance of the group has handled such an order. */
    NOT_SHIPPED,
    /** Head office or a till has not fetched a published file. */
    LOST_FILE,
    /** A fetched file differs from the published one. */
    WRONG_FILE,
    /** A till has a message that it may not read. */
    READ_DENIED,
    /** A gap has an order that the hub's retention still covers, unless it was only on an absent till. */
    WRONG_GAP,
    /** An order is first booked after a later one of its till. */
    OUT_OF_ORDER,
    /** An order is booked or shipped again without a takeover, or a request is handled twice. */
    DUPLICATE,
    /** A reply is not that of its request. */
    WRONG_REPLY,
    /** An order that a till has published after its removal is acknowledged or booked. */
    REMOVED_ACCEPTED,
    /** After the faults a table is wrong, a node is not ready, or a till gets no reply. */
    NOT_CONVERGED,
    /** A process has ended by itself, or the run could not go on. */
    CRASH,
    /** A resource grows in the second half, or files exceed their limit. */
    NOT_LEVEL,
    /** The run lacks traffic or a fault that it must have. */
    WEAK_RUN
  }

  record Violation(Rule rule, String detail) {}

  private final List<Violation> violations = new ArrayList<>();
  private final long retainedOrders;

  // By serial number.
  private final Map<Long, HistoryEvent> orders = new HashMap<>();
  private final Map<Long, HistoryEvent> acks = new TreeMap<>();
  private final Map<Long, HistoryEvent> bookings = new HashMap<>();
  private final Map<Long, HistoryEvent> shipments = new HashMap<>();
  private final Map<Long, HistoryEvent> files = new TreeMap<>();
  private final Map<Long, Set<String>> fetchers = new HashMap<>();
  private final Set<Long> handled = new HashSet<>();

  // By log, till or article.
  private final Map<String, Long> lastNumbers = new HashMap<>();
  private final Map<String, Long> lastSerials = new HashMap<>();
  private final Map<String, Long> removals = new HashMap<>();
  private final Map<String, Long> prices = new TreeMap<>();

  // Since the end of the faults.
  private final Map<String, HistoryEvent> tables = new TreeMap<>();
  private final Set<String> healthy = new HashSet<>();
  private final Set<String> answered = new HashSet<>();

  private final List<HistoryEvent> gaps = new ArrayList<>();

  /** The log and the number of each late order. */
  private final Set<List<String>> lateOrders = new HashSet<>();

  /** Whether a node has a fault, from each time on. */
  private final Map<String, NavigableMap<Long, Boolean>> faults = new HashMap<>();

  /** How many of billing's JVMs are killed or paused, from each time on. */
  private final NavigableMap<Long, Integer> outages = new TreeMap<>(Map.of(Long.MIN_VALUE, 0));

  /** How many hubs and instances of the group have a fault, from each time on. */
  private final NavigableMap<Long, Integer> groupOutages = new TreeMap<>(Map.of(Long.MIN_VALUE, 0));

  /** When a merge of billing's cluster began or ended. It shows a pause that was not planned. */
  private final NavigableSet<Long> merges = new TreeSet<>();

  private ChainChecker(long retainedOrders) {
    this.retainedOrders = retainedOrders;
  }

  /** The hub keeps at least the last {@code retainedOrders} orders. */
  static List<Violation> check(
      List<HistoryEvent> history, List<String> nodes, long retainedOrders) {
    ChainChecker checker = new ChainChecker(retainedOrders);
    history.forEach(checker::index);
    history.forEach(checker::apply);
    checker.checkAcknowledged();
    nodes.stream().filter(node -> !checker.removals.containsKey(node)).forEach(checker::checkEnd);
    return checker.violations;
  }

  /** Collects facts that may be recorded after the events that depend on them. */
  private void index(HistoryEvent event) {
    switch (event.kind()) {
      case "order" -> orders.put(event.number(0), event);
      case "ack", "accepted" -> acks.put(event.number(0), event);
      case "refused" -> orders.remove(event.number(0));
      case "file" -> files.put(event.number(0), event);
      case "gap" -> gaps.add(event);
      case "late" -> lateOrders.add(event.arguments());
      case "removed" -> removals.put(event.node(), event.millis());
      case "price" -> prices.merge(event.text(0), event.number(1), Math::max);
      case "fault", "repaired" -> {
        int change = event.kind().equals("fault") ? 1 : -1;
        faults
            .computeIfAbsent(event.node(), node -> new TreeMap<>())
            .put(event.millis(), change > 0);
        if (Set.of("hub", "office", "billing").contains(RetailChain.role(event.node()))) {
          groupOutages.put(event.millis(), groupOutages.lastEntry().getValue() + change);
        }
        if (event.node().startsWith("billing") && Set.of("kill", "pause").contains(event.text(0))) {
          outages.put(event.millis(), outages.lastEntry().getValue() + change);
        }
      }
      case "merged" -> merges.add(event.millis());
      case "log" -> {
        if (event.toString().contains(" is merging to ")) { // Hazelcast's line
          merges.add(event.millis());
        }
      }
      default -> {}
    }
  }

  private void apply(HistoryEvent event) {
    switch (event.kind()) {
      case "ack" -> checkRemoval(event);
      case "book" -> booked(event);
      case "ship" -> {
        checkRemoval(event);
        HistoryEvent first = shipments.putIfAbsent(event.number(0), event);
        require(
            first == null || isNear(groupOutages, first.millis()),
            Rule.DUPLICATE,
            event + ": also " + first);
      }
      case "fetched" -> {
        require(event.text(1).equals("true"), Rule.WRONG_FILE, event);
        fetchers.computeIfAbsent(event.number(0), serial -> new HashSet<>()).add(event.node());
      }
      case "margins" -> require(!event.node().startsWith("till"), Rule.READ_DENIED, event);
      case "handled" -> require(handled.add(event.number(0)), Rule.DUPLICATE, event);
      case "reply" -> {
        require(event.text(0).equals(event.text(1)), Rule.WRONG_REPLY, event);
        answered.add(event.node());
      }
      case "table" -> tables.put(event.node(), event);
      case "healthy" -> healthy.add(event.node());
      case "unhealthy" -> healthy.remove(event.node());
      case "faults-ended" -> {
        tables.clear();
        healthy.clear();
        answered.clear();
      }
      case "crashed" -> require(false, Rule.CRASH, event);
      default -> {}
    }
  }

  private void booked(HistoryEvent event) {
    checkRemoval(event);
    long serial = event.number(0);
    HistoryEvent previous = bookings.put(serial, event);
    if (previous != null) {
      require(isNear(outages, previous.millis()), Rule.DUPLICATE, event + ": also " + previous);
      return;
    }
    long number = event.number(2);
    String author = event.text(1).split("\\W", 2)[0];
    boolean leadsLog = lastNumbers.merge(event.text(1), number, Math::max) == number;
    boolean leadsTill = lastSerials.merge(author, serial, Math::max) == serial;
    // The tail of a run that only the till had may turn up after the next run.
    require(leadsLog && (leadsTill || !acks.containsKey(serial)), Rule.OUT_OF_ORDER, event);
  }

  private boolean isNear(NavigableMap<Long, Integer> counts, long millis) {
    long from = counts.floorKey(millis - TAKEOVER_MILLIS);
    return counts.subMap(from, millis + TAKEOVER_MILLIS).values().stream()
            .anyMatch(count -> count > 0)
        || !merges.subSet(millis - TAKEOVER_MILLIS, millis + TAKEOVER_MILLIS).isEmpty();
  }

  private void checkRemoval(HistoryEvent event) {
    HistoryEvent order = orders.get(event.number(0));
    if (order != null) {
      long removal = removals.getOrDefault(order.node(), Long.MAX_VALUE);
      require(order.millis() <= removal, Rule.REMOVED_ACCEPTED, event);
    }
  }

  private void checkAcknowledged() {
    Map<HistoryEvent, HistoryEvent> newestByGap = new HashMap<>();
    acks.forEach((serial, ack) -> {
      require(shipments.containsKey(serial), Rule.NOT_SHIPPED, ack);
      if (!bookings.containsKey(serial)) {
        gaps.stream()
            .filter(gap -> gap.text(0).equals(ack.text(1))
                && gap.number(1) <= ack.number(2)
                && ack.number(2) <= gap.number(2))
            .findFirst()
            .ifPresentOrElse(
                gap -> {
                  if (!isLateFromAbsentTill(ack, gap)) {
                    newestByGap.put(gap, orders.getOrDefault(serial, ack));
                  }
                },
                () -> require(false, Rule.LOST_ORDER, ack));
      }
    });
    newestByGap.forEach((gap, newest) -> {
      long later = orders.values().stream()
          .filter(order -> order.millis() <= gap.millis() && arrivalMillis(order) > newest.millis())
          .count();
      require(later >= retainedOrders, Rule.WRONG_GAP, gap + ": " + later + " later orders");
    });
  }

  /** A reader waits 30 s for an order that only an unreachable till has. It keeps the order as a dead letter if that turns up. */
  private boolean isLateFromAbsentTill(HistoryEvent ack, HistoryEvent gap) {
    Map.Entry<Long, Boolean> fault =
        faults.getOrDefault(ack.node(), new TreeMap<>()).floorEntry(gap.millis());
    return ack.kind().equals("accepted")
        && arrivalMillis(ack) > gap.millis()
        && fault != null
        && fault.getValue()
        && gap.millis() - ack.millis() >= GRACE_MILLIS
        && lateOrders.contains(List.of(ack.text(1), ack.text(2)));
  }

  /** A plain publish succeeds before a hub has the order, so its shipment is the first sign of that. */
  private long arrivalMillis(HistoryEvent order) {
    HistoryEvent ack = acks.getOrDefault(order.number(0), order);
    return (ack.kind().equals("accepted") ? shipments.getOrDefault(order.number(0), ack) : ack)
        .millis();
  }

  private void checkEnd(String node) {
    require(healthy.contains(node), Rule.NOT_CONVERGED, node + " is not ready");
    if (node.startsWith("till")) {
      require(answered.contains(node), Rule.NOT_CONVERGED, node + " has no reply");
    } else if (!node.equals("office")) {
      return;
    }
    files.forEach((serial, file) -> require(
        fetchers.getOrDefault(serial, Set.of()).contains(node),
        Rule.LOST_FILE,
        node + " lacks " + file));
    Map<String, Long> table = contents(node);
    Set<String> old = new TreeSet<>(prices.keySet());
    old.removeIf(sku -> table.getOrDefault(sku, -1L) >= prices.getOrDefault(sku, 0L));
    require(old.isEmpty(), Rule.NOT_CONVERGED, node + " lacks the prices of " + old);
    require(table.equals(contents("office")), Rule.NOT_CONVERGED, node + " differs from office");
    HistoryEvent last = tables.get(node);
    require(
        last != null && last.text(0).equals("true"),
        Rule.NOT_CONVERGED,
        node + " has no complete table");
  }

  private Map<String, Long> contents(String node) {
    Map<String, Long> contents = new HashMap<>();
    HistoryEvent table = tables.get(node);
    for (int i = 1; table != null && i < table.arguments().size(); i += 2) {
      contents.put(table.text(i), table.number(i + 1));
    }
    return contents;
  }

  private void require(boolean holds, Rule rule, Object detail) {
    if (!holds) {
      violations.add(new Violation(rule, detail.toString()));
    }
  }
}
