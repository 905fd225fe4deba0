package io.fencewire.storage.replica;

import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRunNumber;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an author wrote anything before a run that no catalog shows yet. A run does not say where the earlier
 * ones ended, and a node passes its first batch on while it is still fetching those.
 *
 * <p>Only the author knows. So this node asks its <em>source</em>, from which it learned of the run. That asks its own
 * source before it answers, and so on back to the author. If the source is unknown, lost or without a directory, a cursor
 * asks the hubs instead. No answer to another node waits for that, so the questions form no loop.
 */
final class RunOrderResolver {
  /** Further runs wait, and share the next search. */
  private static final int SEARCHES_PER_SOURCE = 4;

  private static final int HUBS_MAX = 3;

  private final HolderSearch.Context node;
  private final TaskScheduler.Task task;

  /** The logs to ask each source about. The empty key stands for the hubs. */
  private final Map<Optional<ReplicaState>, Set<LogIndex>> due = new LinkedHashMap<>();

  private final List<Question> open = new ArrayList<>();
  private final Set<LogIndex> asked = new HashSet<>();
  private final Set<TaskScheduler.Task> waiters = new LinkedHashSet<>();

  /** Each log has the {@link LogIndex#earlierExtensions} that it had when the question began. */
  private record Question(
      Optional<ReplicaState> source, HolderSearch search, Map<LogIndex, Integer> logs) {}

  RunOrderResolver(HolderSearch.Context node) {
    this.node = node;
    this.task = node.clock().task(this::run);
  }

  /** The replica that a cursor waits for before it begins a run; null if none. The task runs when that may have changed. */
  @Nullable
  ReplicaState awaited(LogIndex log, TaskScheduler.Task waiter) {
    ReplicaState awaited = awaitedSource(log);
    if (awaited == null && !log.isOrderKnown() && !node.store().isOwn(log)) {
      awaited = hubs().findFirst().orElse(null);
      if (awaited != null) {
        ask(Optional.empty(), log);
      }
    }
    if (awaited != null && !(due.isEmpty() && open.isEmpty())) {
      waiters.add(waiter);
    }
    return awaited;
  }

  /** The source of a run if that has yet to answer, or the author if that is a peer whose catalog is still to come. */
  @Nullable
  ReplicaState awaitedSource(LogIndex log) {
    PeerId author = log.id().author();
    PeerId id = log.source();
    ReplicaState peer = node.replicas().peer(new ReplicaAddress(author, ""));
    if (peer != null && peer.isAvailable()) {
      if (!peer.catalog().isListed()) {
        return peer;
      } else if (author.equals(id)
          || log.listings().stream().anyMatch(one -> one.replica() == peer)) {
        // This connection is of that run or a later one.
        log.sourceAnswered(true, log.earlierExtensions());
      }
    }
    ReplicaState source = id == null || id.equals(author) || log.isOrderKnown()
        ? null
        : node.replicas().find(new ReplicaAddress(id, ""));
    if (source != null) {
      ask(Optional.of(source), log);
    }
    return source;
  }

  private Stream<ReplicaState> hubs() {
    ReplicaTopology topology = node.replicas().topology();
    return topology
        .upstream()
        .filter(one -> topology.mayNameHolders(one) && one.isAvailable())
        .limit(HUBS_MAX);
  }

  private void ask(Optional<ReplicaState> source, LogIndex log) {
    if (!asked.contains(log)
        && due.computeIfAbsent(source, none -> new LinkedHashSet<>()).add(log)) {
      task.soon();
    }
  }

  private void run() {
    open.removeIf(this::tryFinish);
    due.entrySet().removeIf(one -> trySend(one.getKey(), one.getValue()));
  }

  private boolean tryFinish(Question question) {
    if (!question.search.await(task).isEmpty()) {
      return false;
    }
    boolean isKnown =
        question.source.map(one -> one.isAvailable() && !one.isMemoryOnly()).orElse(true);
    question.logs.forEach((log, extensions) -> {
      asked.remove(log);
      log.sourceAnswered(isKnown, extensions);
    });
    waiters.forEach(TaskScheduler.Task::soon);
    waiters.clear();
    return true;
  }

  /** One range covers all runs of an author on a topic, up to the newest. A replica ignores the request's topic. */
  private boolean trySend(Optional<ReplicaState> source, Set<LogIndex> wanted) {
    if (open.stream().filter(one -> one.source.equals(source)).count() >= SEARCHES_PER_SOURCE) {
      return false;
    }
    PeerId from = source.map(ReplicaState::peer).orElse(null);
    Map<AuthorTopic, LogIndex> newest = new LinkedHashMap<>();
    wanted.forEach(log -> newest.merge(keyOf(log), log, RunOrderResolver::newer));
    Set<LogIndex> logs = new LinkedHashSet<>(wanted);
    List.copyOf(newest.values()).stream()
        .flatMap(log -> log.topic().logsOf(log.id().author()).stream())
        .filter(log -> (from == null || from.equals(log.source()))
            && !log.isOrderKnown()
            && !asked.contains(log))
        .filter(
            log -> newest.computeIfPresent(keyOf(log), (key, known) -> newer(known, log)) != null)
        .forEach(logs::add);
    Set<PeerId> authors = wanted.stream().map(log -> log.id().author()).collect(Collectors.toSet());
    HolderSearch search = new HolderSearch(
        node,
        HolderSearch.requests(
            wanted.iterator().next().topic().name,
            null,
            newest.values().stream().map(log -> HolderRequest.before(log.id())).toList()),
        List.of(),
        one -> !authors.equals(Set.of(one.peer())),
        new HashSet<>());
    source.map(Stream::of).orElseGet(this::hubs).forEach(one -> search.add(one, 0));
    asked.addAll(logs);
    Map<LogIndex, Integer> extensions = new LinkedHashMap<>();
    logs.forEach(log -> extensions.put(log, log.earlierExtensions()));
    open.add(new Question(source, search, extensions));
    task.soon();
    return true;
  }

  private static AuthorTopic keyOf(LogIndex log) {
    return new AuthorTopic(log.id().author(), log.topic().name);
  }

  private static LogIndex newer(LogIndex one, LogIndex other) {
    return LogRunNumber.isEarlier(one.id(), other.id()) ? other : one;
  }
}
