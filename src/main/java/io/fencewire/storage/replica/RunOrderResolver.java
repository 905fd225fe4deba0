package io.fencewire.storage.replica;

import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an author wrote anything before a run that no catalog shows yet. A run does not say where the earlier
 * ones ended, and a node passes its first batch on while it is still fetching those.
 *
 * <p>Only the author knows. So this node asks the one from which it learned of the run. That one asks its own source
 * before it answers, and so on back to the author. The path has no loop, and needs no further connection.
 */
final class RunOrderResolver {
  private static final int AUTHORS_MAX = 16_384;

  private final HolderSearch.Context node;
  private final TaskScheduler.Task task;
  private final Map<SourceTopic, Set<PeerId>> dueAuthors = new LinkedHashMap<>();
  private final Set<TaskScheduler.Task> waiters = new LinkedHashSet<>();
  private final Map<AuthorTopic, AskedRuns> asked = new BoundedMap<>(AUTHORS_MAX);

  private record SourceTopic(ReplicaState source, TopicIndex topic) {}

  /** The runs of one author that a search covers. */
  private record AskedRuns(HolderSearch search, List<LogIndex> logs) {}

  RunOrderResolver(HolderSearch.Context node) {
    this.node = node;
    this.task = node.clock().task(this::send);
  }

  /** The replica that must answer before the index has all earlier runs of a log; null if it has them. */
  @Nullable
  ReplicaState awaited(LogIndex log, TaskScheduler.Task waiter) {
    PeerId author = log.id().author();
    PeerId peer = log.source();
    ReplicaState source = peer == null ? null : node.replicas().find(new ReplicaAddress(peer, ""));
    if (source == null || source.peer().equals(author)) {
      return null;
    }
    AuthorTopic key = new AuthorTopic(author, log.topic().name);
    AskedRuns runs = asked.get(key);
    if (runs == null) {
      dueAuthors
          .computeIfAbsent(new SourceTopic(source, log.topic()), none -> new HashSet<>())
          .add(author);
      waiters.add(waiter);
      task.soon();
      return source;
    }
    List<ReplicaState> unanswered = runs.search.await(waiter);
    if (!unanswered.isEmpty()) {
      return unanswered.get(0);
    }
    asked.remove(key);
    runs.logs.forEach(LogIndex::sourceAnswered);
    return awaited(log, waiter); // it may be newer than those
  }

  /** One range covers all runs of an author, up to the newest that came from that source. */
  private void send() {
    dueAuthors.forEach((key, authors) -> {
      Map<PeerId, List<LogIndex>> runs = key.topic.logs.values().stream()
          .filter(
              log -> authors.contains(log.id().author()) && key.source.peer().equals(log.source()))
          .collect(Collectors.groupingBy(
              log -> log.id().author(), LinkedHashMap::new, Collectors.toList()));
      List<LogRange> newest = runs.values().stream()
          .map(logs ->
              Collections.max(logs, Comparator.comparingLong(log -> LogRunNumber.start(log.id()))))
          .map(log -> HolderRequest.before(log.id()))
          .toList();
      HolderSearch search = new HolderSearch(
          node,
          HolderSearch.requests(key.topic.name, null, newest),
          List.of(),
          one -> !one.source().isByTopic() && !authors.equals(Set.of(one.peer())),
          new HashSet<>());
      search.add(key.source, 0);
      node.replicas().topology().storesBehind(key.source).forEach(search::addAndList);
      runs.forEach((author, logs) ->
          asked.putIfAbsent(new AuthorTopic(author, key.topic.name), new AskedRuns(search, logs)));
    });
    dueAuthors.clear();
    waiters.forEach(TaskScheduler.Task::soon);
    waiters.clear();
  }
}
