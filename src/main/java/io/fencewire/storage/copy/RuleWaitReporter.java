package io.fencewire.storage.copy;

import io.fencewire.bus.message.RuleStatus;
import io.fencewire.bus.message.RuleStatus.Reason;
import io.fencewire.bus.message.RuleStatus.RuleWait;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.copy.RuleWaitResolver.LogWait;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Times the waits that a {@link RuleWaitResolver} finds, and puts them into words. */
final class RuleWaitReporter {
  private static final int LISTED_MAX = 100;
  private static final String COPY_HINT =
      "if this node alone is to keep them, set \"requireCopy\": false in the rule";

  private final ReplicaContext node;
  private final RuleWaitResolver resolver;
  private Map<WaitPosition, Long> since = Map.of();

  /** Progress makes it another one. */
  private record WaitPosition(
      LogId log, Reason reason, @Nullable OffsetClient reader, long first) {
    static WaitPosition of(LogWait wait) {
      return new WaitPosition(wait.log().id(), wait.reason(), wait.reader(), wait.first());
    }
  }

  private record TopicCause(
      String topic, Reason reason, @Nullable OffsetClient reader) {}

  /** The waits of a topic's logs with one cause. */
  private record TopicWait(LogWait longest, long millis, long messages) {
    TopicWait plus(TopicWait other) {
      return new TopicWait(
          other.millis > millis ? other.longest : longest,
          Math.max(millis, other.millis),
          messages + other.messages);
    }
  }

  RuleWaitReporter(ReplicaContext node, RuleWaitResolver resolver) {
    this.node = node;
    this.resolver = resolver;
  }

  /** Notes what these logs wait for now, and returns that. */
  List<LogWait> observe(List<LogIndex> logs) {
    List<LogWait> waits =
        logs.stream().flatMap(log -> resolver.waits(log).stream()).toList();
    Map<WaitPosition, Long> before = since;
    since = new HashMap<>();
    waits.stream()
        .map(WaitPosition::of)
        .forEach(at -> since.put(at, before.getOrDefault(at, node.clock().now())));
    return waits;
  }

  RuleStatus status(String rule, RuleQuota quota, boolean isDeferring, List<LogIndex> logs) {
    Map<TopicCause, TopicWait> byTopic = new LinkedHashMap<>();
    long now = node.clock().now();
    for (LogWait wait : observe(logs)) {
      byTopic.merge(
          new TopicCause(wait.log().topic().name, wait.reason(), wait.reader()),
          new TopicWait(
              wait, now - since.getOrDefault(WaitPosition.of(wait), now), wait.messages()),
          TopicWait::plus);
    }
    List<RuleWait> listed = byTopic.values().stream()
        .sorted(
            Comparator.<TopicWait, Boolean>comparing(one -> one.millis < RuleStatus.STALL_MILLIS)
                .thenComparing(one -> one.longest.reason() == Reason.READER)
                .thenComparingLong(one -> -one.messages))
        .limit(LISTED_MAX)
        .map(this::describe)
        .toList();
    return new RuleStatus(
        rule,
        quota.percent(),
        quota.backlogBytes(),
        isDeferring,
        listed,
        byTopic.size() - listed.size());
  }

  private RuleWait describe(TopicWait wait) {
    LogIndex log = wait.longest.log();
    OffsetClient reader = wait.longest.reader();
    Reason reason = wait.longest.reason();
    String messages = wait.messages
        + (wait.messages == 1 ? " message on " : " messages on ")
        + InvisibleCharacters.quoted(log.topic().name);
    String text;
    if (reason == Reason.DISK) {
      text = "the disk, which fails to write " + messages;
    } else if (reader == null) {
      text = reason == Reason.COPY
          ? "a copy of its own " + messages + resolver.describeAwaitedReplicas(log)
              + (resolver.isCopyOptional(log) ? " (" + COPY_HINT + ")" : "")
          : "a reader of " + messages + ", which none of its readers covers";
    } else if (reason == Reason.DEAD_LETTERS) {
      text = "a retry or discard of the dead letters of " + name(reader) + " (" + messages + ")";
    } else if (reader.silentMillis() < RuleStatus.STALL_MILLIS
        && reader.coverage.isRead(log.topic().name)
        && resolver.isAtHole(reader, log)) {
      reason = Reason.HOLE;
      text = "missing messages of author " + log.id().author().brief() + ", which " + name(reader)
          + " needs first (" + messages + ")";
    } else {
      text = name(reader) + state(reader, log.topic().name) + " (" + messages + ")";
    }
    return new RuleWait(
        reason,
        log.topic().name,
        reader == null ? null : reader.reader.toString(),
        wait.messages,
        wait.millis,
        text);
  }

  private static String name(OffsetClient client) {
    return "the reader '" + client.reader.name() + "'"
        + (client.reader.node().isEmpty() ? "" : " of '" + client.reader.node() + "'");
  }

  private String state(OffsetClient client, String topic) {
    ReaderCoverage coverage = client.coverage;
    if (!coverage.isRead(topic)) {
      PeerId unstarted = coverage.unstartedFor(topic);
      return coverage.hasAnswer()
          ? ", which has not started" + (unstarted == null ? "" : " on node " + unstarted.brief())
          : ", which has never answered";
    }
    ReaderCoverage.NodeAnswer last =
        coverage.lastReading(topic, peer -> node.port().scopeOf(peer).allows(topic));
    if (last == null) {
      return ", which may not read the topic";
    }
    List<String> selectors = coverage.selectors(last.node(), topic);
    return (client.reader.node().isEmpty()
            ? ""
            : ", last seen " + span(node.port().wallMillis() - last.seenMillis()) + " ago")
        + (selectors.size() == 1
            ? ""
            : selectors.stream()
                .limit(3)
                .map(TopicSelector::text)
                .map(InvisibleCharacters::quoted)
                .collect(Collectors.joining(
                    " and ", ", which exists for ", ", so delete an obsolete one")));
  }

  private static String span(long millis) {
    long seconds = Math.max(0, millis) / 1_000;
    return seconds < 120
        ? seconds + " s"
        : seconds < 7_200 ? seconds / 60 + " min" : seconds / 3_600 + " h";
  }

  /** The short form, for a refused publish. */
  List<String> causes(List<LogIndex> logs) {
    Map<OffsetClient, Long> lags = new LinkedHashMap<>();
    String uncovered = null;
    Map<String, Long> uncopied = new LinkedHashMap<>();
    long letters = 0;
    long unwritten = 0;
    boolean isCopyOptional = false;
    for (LogWait wait :
        logs.stream().flatMap(log -> resolver.waits(log).stream()).toList()) {
      OffsetClient reader = wait.reader();
      if (wait.reason() == Reason.DEAD_LETTERS) {
        letters += wait.messages();
      } else if (wait.reason() == Reason.DISK) {
        unwritten += wait.messages();
      } else if (reader != null) {
        lags.merge(reader, wait.messages(), Long::sum);
      } else if (wait.reason() == Reason.COPY) {
        uncopied.merge(resolver.describeAwaitedReplicas(wait.log()), wait.messages(), Long::sum);
        isCopyOptional |= resolver.isCopyOptional(wait.log());
      } else {
        uncovered = wait.log().topic().name;
      }
    }
    List<String> causes = new ArrayList<>();
    if (unwritten > 0) {
      causes.add("the disk fails to write " + unwritten + " messages");
    }
    lags.forEach(
        (one, lag) -> causes.add("reader '" + one.reader + "' is " + lag + " messages behind"));
    if (letters > 0) {
      causes.add(letters + " dead letters of its readers take its space; retry or discard them");
    }
    if (uncovered != null) {
      causes.add("none of its readers covers " + InvisibleCharacters.quoted(uncovered));
    }
    uncopied.forEach((where, count) -> causes.add(count + " own messages have no copy" + where));
    if (isCopyOptional) {
      causes.add(COPY_HINT);
    }
    return causes;
  }
}
