package io.fencewire.soak;

import io.fencewire.blackbox.HistoryEvent;
import io.fencewire.soak.ChainChecker.Rule;
import io.fencewire.soak.ChainChecker.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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
    addFiles();
    addFaults();
    addFailovers();
    for (String node : RetailChain.LONG_LIVED) {
      text.append("%-10s".formatted(node));
      addLevel(node, "heap", 1 << 20, 1_024);
      addLevel(node, "files", 4, 1);
      addLevel(node, "threads", 3, 1);
      addLevel(node, "disk", keepBytes / 8, 1_024);
      addContent(node, keepBytes);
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
    long refused = events("refused")
        .filter(event -> event.node().equals(ChainProgram.OUTBOX_TILL))
        .count();
    text.append("outbox: %d orders accepted, %d refused while it was full%n"
        .formatted(count("accepted"), refused));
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
    requireDone(
        count("ack") > (booked - count("accepted")) / 2,
        "most orders that wait for copies have no acknowledgement");
    requireDone(count("accepted") > 0 && refused > 0, "the outbox was never full");
    requireDone(instances > 1, "the group was not shared");
    requireDone(count("margins") > 0, "no disk has a margin");
    requireDone(count("price") > 0, "no price was published");
  }

  private void addFiles() {
    long authors = events("file").map(HistoryEvent::node).distinct().count();
    text.append("files: %d published by %d nodes; fetches: %d complete, %d failed%n"
        .formatted(count("file"), authors, count("fetched"), count("unfetched")));
    requireDone(authors > 1, "head office or the till has published no file");
  }

  private void addFailovers() {
    FailoverCounter failovers = FailoverCounter.of(history);
    text.append("failovers: %d of a hub, %d of the gateway%n"
        .formatted(failovers.count("hub"), failovers.count("gateway")));
    requireDone(failovers.count("hub") > 0, "no failover of a hub");
    requireDone(failovers.count("gateway") > 0, "no failover of the gateway");
  }

  private void addFaults() {
    text.append("faults:");
    for (String fault : SoakSchedule.FAULTS) {
      long count = events("fault").filter(event -> event.text(0).equals(fault)).count();
      text.append(" %d %s,".formatted(count, fault));
      requireDone(count > 0, "no " + fault);
    }
    Set<String> refused = events("refused").map(event -> event.text(0)).collect(Collectors.toSet());
    long voided = history.stream()
        .dropWhile(event -> !event.kind().equals("removed"))
        .filter(event -> event.kind().equals("order") && event.node().equals(RetailChain.STOLEN))
        .filter(event -> !refused.contains(event.text(0)))
        .count();
    text.append(" %d removal, and %d orders after it%n".formatted(count("removed"), voided));
    requireDone(voided > 0, "no order of a removed till");
    requireDone(count("disk-failing") > 0, "monitoring has seen no full disk");
  }

  /** Only samples under load count: after the traffic has ended, a leak could hide in the drop. */
  private List<Long> samples(String node, String resource) {
    return history.stream()
        .takeWhile(event -> !event.kind().equals("faults-ended"))
        .filter(event -> event.kind().equals("level")
            && event.node().equals(node)
            && event.text(0).equals(resource))
        .map(event -> event.number(1))
        .toList();
  }

  /** The content of files has a limit, but no level: an outbox frees its delivered files at once, and the store then refills. */
  private void addContent(String node, long maxBytes) {
    long most = samples(node, "content").stream().reduce(0L, Math::max);
    String figures = " content up to %d KiB".formatted(most / 1_024);
    text.append(' ').append(figures);
    // A sample may count a file and the one that it replaces.
    if (most > maxBytes + ChainProgram.FILE_BYTES) {
      violations.add(new Violation(Rule.NOT_LEVEL, node + figures));
    }
    requireDone(most > 0 || RetailChain.role(node).equals("billing"), node + " has stored no file");
  }

  private void addLevel(String node, String resource, long slack, long unit) {
    List<Long> samples = samples(node, resource);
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
