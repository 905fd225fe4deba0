package io.fencewire.storage.replica;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.Backpressure;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Polls the offsets of one reader that a refusing rule waits for. */
final class OffsetClient {
  private static final long POLL_MILLIS = 1_000;

  /** The interval while the rule needs space, and the reader advances. */
  private static final long URGENT_MILLIS = 50;

  /** Logs that the reader has passed are asked about so often, because a seek may move it back. */
  private static final long ALL_MILLIS = 15_000;

  private static final long BACKOFF_MAX = 30_000;

  /** Of a member's nodes, the latest so many are asked. */
  private static final int NODES_MAX = 4;

  /** A report, and the node that it came from. */
  record NodeReport(PeerId node, OffsetReport report) {}

  /** Carries a request to a node, which may be this one. */
  interface OffsetPort {
    void send(PeerId to, OffsetRequest request, Consumer<SyncReply> reply);
  }

  final Backpressure.AwaitedReader reader;
  final Map<LogId, NodeReport> reports = new LinkedHashMap<>();

  private final CursorContext node;
  private final RuleBacklog rule;
  private final OffsetPort port;
  private final @Nullable PeerId identity;
  private final TaskScheduler.Task task;
  private final Map<PeerId, NodePoll> polls = new HashMap<>();
  private long answeredAt;

  private static final class NodePoll {
    private long dueAt;
    private long allDueAt;
    private int failures;
    private long deadLetters;
    private boolean hasAdvanced;
  }

  OffsetClient(
      PeerId self,
      CursorContext node,
      RuleBacklog rule,
      Backpressure.AwaitedReader reader,
      OffsetPort port) {
    this.node = node;
    this.rule = rule;
    this.reader = reader;
    this.port = port;
    this.identity = reader.node().isEmpty()
        ? self
        : reader.node().matches("\\p{XDigit}{64}") ? PeerId.parse(reader.node()) : null;
    this.task = node.clock().task(this::poll);
    task.soon();
  }

  /** A peer has connected. If it has the reader, it is asked immediately, about all logs. */
  void connected(PeerId peer) {
    polls.remove(peer);
    task.after(1);
  }

  /** The last report of a log. */
  OffsetReport report(LogId log) {
    NodeReport known = reports.get(log);
    return known == null ? OffsetReport.none(log) : known.report;
  }

  /** How many messages lie between the reader's offset and the end of a log. */
  long lag(LogIndex log) {
    Position offset = report(log.id).offset();
    return offset.batch() > log.highest
        ? 0
        : Math.max(0, log.nextMessage - Math.max(offset.message(), offset.batch()));
  }

  long deadLetters() {
    return polls.values().stream().mapToLong(poll -> poll.deadLetters).sum();
  }

  /** The time since its node last answered, or else since the start. */
  long silentMillis() {
    return node.clock().now() - answeredAt;
  }

  private void poll() {
    List<PeerId> all = identity == null ? node.port().nodesOf(reader.node()) : List.of(identity);
    List<PeerId> latest = all.subList(Math.max(0, all.size() - NODES_MAX), all.size());
    polls.keySet().retainAll(latest);
    long now = node.clock().now();
    for (PeerId peer : latest) {
      NodePoll poll = polls.computeIfAbsent(peer, none -> new NodePoll());
      if (now < poll.dueAt) {
        task.at(poll.dueAt);
        continue;
      }
      boolean isAll = now >= poll.allDueAt;
      List<OffsetQuery> queries =
          rule.queries(log -> isAll || lag(log) > 0 || !reports.containsKey(log.id));
      if (isAll) {
        poll.allDueAt = now + ALL_MILLIS + queries.size();
        reports
            .keySet()
            .retainAll(queries.stream().map(OffsetQuery::log).collect(Collectors.toSet()));
      }
      if (isAll || !queries.isEmpty()) {
        poll.dueAt = Long.MAX_VALUE;
        poll.hasAdvanced = false;
        ask(peer, poll, queries, 0);
      }
    }
    task.after(POLL_MILLIS);
  }

  private void ask(PeerId peer, NodePoll poll, List<OffsetQuery> queries, int from) {
    int to = Math.min(queries.size(), from + OffsetRequest.LOGS_MAX);
    port.send(
        peer,
        new OffsetRequest(rule.pattern(), reader.name(), List.copyOf(queries.subList(from, to))),
        answer -> {
          long now = node.clock().now();
          if (!poll.equals(polls.get(peer))) {
            return;
          }
          if (answer instanceof OffsetReply reply) {
            answeredAt = now;
            poll.failures = 0;
            poll.deadLetters = reply.deadLetters();
            reply.logs().forEach(report -> poll.hasAdvanced |= take(new NodeReport(peer, report)));
            if (to < queries.size()) {
              ask(peer, poll, queries, to);
              return;
            }
            poll.dueAt = now
                + queries.size()
                + (poll.hasAdvanced && rule.isHalfFull() ? URGENT_MILLIS : POLL_MILLIS);
          } else {
            poll.allDueAt = now;
            poll.dueAt = now + Math.min(BACKOFF_MAX, POLL_MILLIS << Math.min(poll.failures++, 8));
          }
          task.at(poll.dueAt);
        });
  }

  /** Among a member's nodes the furthest counts: a replaced device never reports again. */
  private boolean take(NodeReport next) {
    Position offset = next.report.offset();
    NodeReport known = reports.get(offset.log());
    boolean isNews = known == null
        || (known.node.equals(next.node)
            ? !known.equals(next)
            : offset.message() > known.report.offset().message());
    if (isNews) {
      reports.put(offset.log(), next);
      rule.offsetChanged();
    }
    return isNews;
  }
}
