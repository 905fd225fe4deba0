package io.fencewire.soak;

import io.fencewire.blackbox.HistoryEvent;
import io.fencewire.soak.ChainChecker.Rule;
import io.fencewire.soak.ChainChecker.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The figures and the verdict of a run. It also judges the levels, and whether the run did enough. */
final class SoakReport {
  private final List<HistoryEvent> history;
  private final List<Violation> violations;
  private final StringBuilder text = new StringBuilder();

  SoakReport(List<HistoryEvent> history, long keepBytes, List<Violation> found) {
    this.history = history;
    this.violations = new ArrayList<>(found);
    addTraffic(keepBytes);
    addFaults();
    for (String node : RetailChain.LONG_LIVED) {
      text.append("%-10s".formatted(node));
      addLevel(node, "heap", 1 << 20, 1_024);
      addLevel(node, "files", 4, 1);
      addLevel(node, "threads", 3, 1);
      addLevel(node, "disk", keepBytes / 8, 1_024);
      text.append('\n');
    }
    violations.stream()
        .collect(Collectors.groupingBy(Violation::rule, TreeMap::new, Collectors.toList()))
        .forEach((rule, all) -> text.append(
            "%d %s, first: %.300s%n".formatted(all.size(), rule, all.get(0).detail())));
    text.append(isPassed() ? "PASSED\n" : "FAILED\n");
  }

  String text() {
    return text.toString();
  }

  boolean isPassed() {
    return violations.isEmpty();
  }

  private void addTraffic(long keepBytes) {
    long booked = events("book").map(event -> event.text(0)).distinct().count();
    long times = booked * ChainProgram.ORDER_BYTES / keepBytes;
    text.append("orders: %d acknowledged, %d booked (%d times the retention), %d again, %d gaps%n"
        .formatted(count("ack"), booked, times, count("book") - booked, count("gap")));
    long shipped = events("ship").map(event -> event.text(0)).distinct().count();
    long instances = events("ship").map(HistoryEvent::node).distinct().count();
    text.append("group: %d shipped by %d instances, %d again%n"
        .formatted(shipped, instances, count("ship") - shipped));
    text.append("prices: %d; requests: %d answered, %d failed; scrapes: %d ready, %d not%n"
        .formatted(
            count("price"),
            count("reply"),
            count("unanswered"),
            count("healthy"),
            count("unhealthy")));
    requireDone(times >= 10, "the traffic is less than ten times the retention");
    requireDone(count("ack") > booked / 2, "most orders have no acknowledgement");
    requireDone(instances > 1, "the group was not shared");
    requireDone(count("margins") > 0, "no disk has a margin");
    requireDone(count("price") > 0, "no price was published");
  }

  private void addFaults() {
    text.append("faults:");
    for (String fault : SoakSchedule.FAULTS) {
      long count = events("fault").filter(event -> event.text(0).equals(fault)).count();
      text.append(" %d %s,".formatted(count, fault));
      requireDone(count > 0, "no " + fault);
    }
    long voided = history.stream()
        .dropWhile(event -> !event.kind().equals("removed"))
        .filter(event -> event.kind().equals("order") && event.node().equals(RetailChain.STOLEN))
        .count();
    text.append(" %d removal, and %d orders after it%n".formatted(count("removed"), voided));
    requireDone(voided > 0, "no order of a removed till");
    requireDone(count("disk-failing") > 0, "monitoring has seen no full disk");
  }

  /** Only samples under load count: after the traffic has ended, a leak could hide in the drop. */
  private void addLevel(String node, String resource, long slack, long unit) {
    List<Long> samples = history.stream()
        .takeWhile(event -> !event.kind().equals("faults-ended"))
        .filter(event -> event.kind().equals("level")
            && event.node().equals(node)
            && event.text(0).equals(resource))
        .map(event -> event.number(1))
        .toList();
    String figures = " %s %d -> %d%s"
        .formatted(
            resource,
            LevelRule.early(samples) / unit,
            LevelRule.late(samples) / unit,
            unit > 1 ? " KiB" : "");
    text.append(' ').append(figures);
    if (!LevelRule.isLevel(samples, slack)) {
      violations.add(
          new Violation(Rule.NOT_LEVEL, node + figures + ", " + samples.size() + " samples"));
    }
  }

  private void requireDone(boolean isDone, String otherwise) {
    if (!isDone) {
      violations.add(new Violation(Rule.WEAK_RUN, otherwise));
    }
  }

  private long count(String kind) {
    return events(kind).count();
  }

  private Stream<HistoryEvent> events(String kind) {
    return history.stream().filter(event -> event.kind().equals(kind));
  }
}
