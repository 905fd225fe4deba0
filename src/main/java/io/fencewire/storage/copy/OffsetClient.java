package io.fencewire.storage.copy;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.ReadScope;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Polls the offsets of one reader that a refusing rule waits for. */
final class OffsetClient {
  private static final long POLL_MILLIS = 1_000;

  /** The interval while the rule needs space, and the reader advances. */
  private static final long URGENT_MILLIS = 50;

  /** A node is asked so often although nothing waits for it, because a seek may move its reader back. */
  private static final long ALL_MILLIS = 15_000;

  private static final long BACKOFF_MAX = 30_000;

  /** A member's latest nodes are asked at the full rate, also while they are off. */
  private static final int LATEST_NODES = 4;

  /** Each further node lengthens the intervals by this, which limits the requests to about 100 a second. */
  private static final long NODE_MILLIS = 10;

  /** A report, and the node that it came from. */
  record NodeReport(PeerId node, OffsetReport report) {}

  /** Carries a request to a node, which may be this one. */
  interface OffsetPort {
    void send(PeerId to, OffsetRequest request, Consumer<SyncReply> reply);
  }

  final Backpressure.AwaitedReader reader;
  final Map<LogId, NodeReport> reports = new LinkedHashMap<>();

  final ReaderCoverage coverage;
  private final PeerId self;
  private final ReplicaContext node;
  private final RuleBacklog rule;
  private final OffsetPort port;
  private final @Nullable PeerId identity;
  private final TaskScheduler.Task task;
  private final Map<PeerId, NodePoll> polls = new HashMap<>();
  // The logs with a report that may not be in the index.
  private final Set<LogId> unindexed = new HashSet<>();
  private long answeredAt;
  private long prunedAt = TaskScheduler.NEVER;
  private long polledAt;
  private int furtherNodes;

  private static final class NodePoll {
    private long dueAt;
    private long allDueAt;
    private int failures;
    private long deadLetters;
    private boolean hasAdvanced;
    private long seenBatches;
    // The reader's revision in the last reply, and when all finished logs were last asked about.
    private long revision;
    private long checkedRevision;
    private long checkAgainAt;
    private ReadScope scope = ReadScope.ALL;

    /** Whether the reports about finished logs may be outdated. */
    private boolean mayHaveMovedBack() {
      return revision == OffsetReply.NO_REVISION || revision != checkedRevision;
    }
  }

  /** The logs that a poll asks about. */
  private enum Extent {
    /** Those in which the rule waits for this reader. */
    AWAITED,
    /** Also those with gaps or dead letters, and those in which it waits for something else. */
    UNFINISHED,
    ALL
  }

  OffsetClient(
      PeerId self,
      ReplicaContext node,
      RuleBacklog rule,
      Backpressure.AwaitedReader reader,
      OffsetPort port) {
    this.self = self;
    this.node = node;
    this.rule = rule;
    this.reader = reader;
    this.port = port;
    this.identity = reader.node().isEmpty()
        ? self
        : reader.node().matches("\\p{XDigit}{64}") ? PeerId.parse(reader.node()) : null;
    this.coverage = new ReaderCoverage(identity == null);
    this.task = node.clock().task(this::poll);
    task.soon();
  }

  /** A peer has connected. If it has the reader, it is asked immediately, about all logs. */
  void connected(PeerId peer) {
    if (polls.computeIfPresent(peer, (same, earlier) -> new NodePoll()) != null
        || identity == null) {
      pollAt(node.clock().now() + 1);
    }
  }

  /** Takes a report that was saved. */
  void restore(NodeReport saved) {
    reports.put(saved.report.offset().log(), saved);
    unindexed.add(saved.report.offset().log());
  }

  /** A log has left the index. */
  void forgotten(LogId log) {
    if (reports.containsKey(log)) {
      unindexed.add(log);
    }
  }

  private void dropUnusedReports() {
    unindexed.stream().filter(log -> !rule.knows(log)).forEach(reports::remove);
    unindexed.removeIf(log -> !reports.containsKey(log) || node.store().signedLog(log) != null);
  }

  /** The last report of a log. */
  OffsetReport report(LogId log) {
    NodeReport known = reports.get(log);
    return known == null ? OffsetReport.none(log) : known.report;
  }

  /** How many messages lie between the reader's offset and the end of a log. */
  long lag(LogIndex log) {
    Position offset = report(log.id()).offset();
    return offset.batch() > log.highest()
        ? 0
        : Math.max(0, log.nextMessage() - Math.max(offset.message(), offset.batch()));
  }

  long deadLetters() {
    return polls.values().stream().mapToLong(poll -> poll.deadLetters).sum();
  }

  /** The time since its node last answered, or else since the start. */
  long silentMillis() {
    return node.clock().now() - answeredAt;
  }

  /** A poll visits every node, so many nodes share one. */
  private void pollAt(long time) {
    task.at(Math.max(time, polledAt + furtherNodes));
  }

  private void poll() {
    boolean isMember = identity == null && reader.hubs().isEmpty();
    List<MemberNode> members = isMember ? node.port().nodesOf(reader.node()) : List.of();
    List<PeerId> nodes = identity != null
        ? List.of(identity)
        : isMember
            ? members.stream().map(MemberNode::identity).toList()
            : node.port().resolve(reader.hubs());
    polls.keySet().retainAll(Set.copyOf(nodes));
    long now = node.clock().now();
    polledAt = now;
    furtherNodes = Math.max(0, nodes.size() - LATEST_NODES);
    if (now - prunedAt >= ALL_MILLIS) {
      prunedAt = now;
      dropUnusedReports();
    }
    Map<Extent, NavigableMap<String, List<OffsetQuery>>> queries = new EnumMap<>(Extent.class);
    for (int index = 0; index < nodes.size(); index++) {
      PeerId peer = nodes.get(index);
      NodePoll poll = polls.get(peer);
      if (poll == null) {
        poll = new NodePoll();
        poll.scope = scopeOf(peer);
        poll.dueAt = now + NODE_MILLIS * Math.max(0, furtherNodes - index);
        polls.put(peer, poll);
      }
      if (now < poll.dueAt) {
        pollAt(poll.dueAt);
      } else {
        poll(
            peer,
            poll,
            index >= furtherNodes,
            extent -> queries.computeIfAbsent(extent, this::queriesByTopic));
      }
    }
    if (rule.readers.size() > 1) {
      trackUnstarted(members);
    }
    task.after(POLL_MILLIS);
  }

  /** The reader may still start on a node that has a directory, and none of the rule's readers so far. A removed node never will. */
  private void trackUnstarted(List<MemberNode> members) {
    Predicate<PeerId> isSettled = peer -> node.gossip().isExpelled(peer)
        || rule.readers.stream().anyMatch(one -> one.coverage.hasStartedOn(peer));
    boolean hasChanged = coverage.removeUnstarted(isSettled);
    for (MemberNode member : members) {
      PeerId peer = member.identity();
      if (member.isReplica() && !isSettled.test(peer)) {
        hasChanged |= coverage.addUnstarted(
            peer, Objects.requireNonNull(polls.get(peer)).scope.topics());
      }
    }
    if (hasChanged) {
      rule.coverageChanged();
    }
  }

  private void poll(
      PeerId peer,
      NodePoll poll,
      boolean isLatest,
      Function<Extent, NavigableMap<String, List<OffsetQuery>>> byTopic) {
    long now = node.clock().now();
    boolean isAllDue = now >= poll.allDueAt;
    if (isAllDue) {
      ReadScope before = poll.scope;
      poll.scope = scopeOf(peer);
      poll.checkedRevision =
          poll.scope.equals(before) ? poll.checkedRevision : OffsetReply.NO_REVISION;
    }
    // A device that is off, and for which nothing waits, is left alone while the rule has space.
    boolean isAll = isAllDue && (isLatest || poll.failures == 0 || rule.isHalfFull());
    Extent extent =
        !isAll ? Extent.AWAITED : poll.mayHaveMovedBack() ? Extent.ALL : Extent.UNFINISHED;
    List<OffsetQuery> queries = select(peer, poll.scope, byTopic.apply(extent));
    if (isAllDue) {
      poll.allDueAt = now + ALL_MILLIS + queries.size() + 10 * NODE_MILLIS * furtherNodes;
      poll.checkAgainAt = extent == Extent.UNFINISHED ? poll.checkAgainAt : poll.allDueAt;
    }
    // Another reader may free new batches, so this one must say soon if it reads them too by now.
    boolean mayBeBypassed = rule.readers.size() > 1 && poll.seenBatches != rule.addedBatches();
    if (!queries.isEmpty() || isAll || (isLatest && mayBeBypassed)) {
      poll.dueAt = Long.MAX_VALUE;
      poll.hasAdvanced = false;
      poll.seenBatches = rule.addedBatches();
      ask(peer, poll, queries, 0, extent == Extent.ALL);
    }
  }

  /** A node that the rule names by its identity is asked about every topic. */
  private ReadScope scopeOf(PeerId peer) {
    return identity == null ? node.port().scopeOf(peer) : ReadScope.ALL;
  }

  private NavigableMap<String, List<OffsetQuery>> queriesByTopic(Extent extent) {
    return rule
        .queries(
            extent == Extent.ALL,
            log -> extent != Extent.AWAITED
                || ((lag(log) > 0 || !reports.containsKey(log.id())) && rule.awaits(this, log)))
        .stream()
        .collect(Collectors.groupingBy(OffsetQuery::topic, TreeMap::new, Collectors.toList()));
  }

  /** A node is asked about the topics that it may read, unless only other nodes read them. */
  private List<OffsetQuery> select(
      PeerId peer, ReadScope scope, NavigableMap<String, List<OffsetQuery>> byTopic) {
    return Stream.concat(
            scope.topics().topics().stream().filter(byTopic::containsKey),
            scope.topics().prefixes().stream()
                .flatMap(prefix -> byTopic.tailMap(prefix).keySet().stream()
                    .takeWhile(topic -> topic.startsWith(prefix))))
        .distinct()
        .filter(topic -> identity != null
            || !coverage.selectors(peer, topic).isEmpty()
            || !coverage.isRead(topic))
        .flatMap(topic -> byTopic.getOrDefault(topic, List.of()).stream())
        .toList();
  }

  /** A dead letter of this node is a copy of its own. That of another node needs its batch here. */
  private void ask(PeerId peer, NodePoll poll, List<OffsetQuery> queries, int from, boolean isAll) {
    int to = Math.min(queries.size(), from + OffsetRequest.LOGS_MAX);
    port.send(
        peer,
        new OffsetRequest(
                rule.askedTopics(),
                reader.name(),
                List.copyOf(queries.subList(from, to)),
                from == 0,
                !peer.equals(self))
            .withRevision(),
        answer -> {
          long now = node.clock().now();
          if (!poll.equals(polls.get(peer))) {
            return;
          }
          if (answer instanceof OffsetReply reply) {
            answeredAt = now;
            poll.failures = 0;
            poll.deadLetters = reply.deadLetters();
            poll.revision = reply.revision();
            if (isAll && from == 0) {
              poll.checkedRevision = reply.revision();
            }
            if (poll.mayHaveMovedBack()) {
              poll.allDueAt = Math.min(poll.allDueAt, poll.checkAgainAt);
            }
            if (from == 0
                && coverage.answered(peer, reply.selectors(), node.port().wallMillis())) {
              rule.coverageChanged();
            }
            reply.logs().forEach(report -> poll.hasAdvanced |= take(new NodeReport(peer, report)));
            if (to < queries.size()) {
              ask(peer, poll, queries, to, isAll);
              return;
            }
            poll.dueAt = now
                + queries.size()
                + (poll.hasAdvanced && rule.isHalfFull()
                    ? URGENT_MILLIS
                    : POLL_MILLIS + NODE_MILLIS * furtherNodes);
          } else {
            poll.checkedRevision = isAll ? OffsetReply.NO_REVISION : poll.checkedRevision;
            poll.allDueAt = now;
            poll.dueAt = now
                + Math.min(BACKOFF_MAX, POLL_MILLIS << Math.min(poll.failures++, 8))
                + 10 * NODE_MILLIS * furtherNodes;
          }
          pollAt(poll.dueAt);
        });
  }

  /** Among a member's nodes or a group's hubs the furthest counts: a replaced one never reports again. */
  private boolean take(NodeReport next) {
    Position offset = next.report.offset();
    NodeReport known = reports.get(offset.log());
    boolean isNews = known == null
        || (known.node.equals(next.node)
            ? !known.equals(next)
            : offset.message() > known.report.offset().message()
                || (!reader.hubs().isEmpty()
                    && offset.equals(known.report.offset())
                    && !known.report.equals(next.report)));
    if (isNews) {
      reports.put(offset.log(), next);
      if (node.store().signedLog(offset.log()) == null) {
        unindexed.add(offset.log());
      }
      rule.reportChanged(offset.log());
    }
    return isNews;
  }
}
