package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.StoreKind;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What kind of store a replica is, and what that kind can do. Replication tells releases apart only
 * here.
 *
 * <p>A current node has an incremental catalog. A node of the second release is polled by topic. The
 * first reply shows which it is, so a first request names topics for either.
 */
public final class CatalogSource {
  private static final long POLL_MILLIS = 15_000;
  private static final long POLL_MILLIS_PER_TOPIC = 100;

  private final Set<String> dueTopics = new LinkedHashSet<>();
  private final Set<String> mergedTopics = new HashSet<>();
  private @Nullable StoreKind kind;
  private long pollAt;

  /** The topics that one read lists, and those whose table snapshots it merges. */
  record TopicPoll(List<String> topics, List<String> tableTopics) {}

  // Events.

  void connected() {
    mergedTopics.clear();
  }

  void answered(StoreKind storeKind) {
    kind = storeKind;
  }

  void tableOpened(String topic) {
    mergedTopics.remove(topic);
  }

  void requested(Collection<String> topics) {
    dueTopics.addAll(topics);
  }

  /** Returns what a read names. That is nothing once the catalog is known to be incremental. */
  TopicPoll readBegan(
      boolean isFirst, Set<String> usedTopics, Predicate<String> hasTable, long now) {
    boolean isAll = isFirst || dueTopics.isEmpty() || now >= pollAt;
    List<String> topics =
        isFirst || isByTopic() ? List.copyOf(isAll ? usedTopics : dueTopics) : List.of();
    List<String> tables = topics.stream()
        .filter(hasTable)
        .filter(topic -> !mergedTopics.contains(topic))
        .toList();
    if (isAll) {
      pollAt = now + POLL_MILLIS + POLL_MILLIS_PER_TOPIC * topics.size();
    }
    mergedTopics.addAll(tables);
    dueTopics.clear();
    return new TopicPoll(topics, tables);
  }

  void readFailed(TopicPoll poll) {
    dueTopics.addAll(poll.topics);
    poll.tableTopics.forEach(mergedTopics::remove);
  }

  // Queries. A store that has not answered yet is taken for a current one.

  /** Whether it has said that it has a directory. */
  public boolean isPersistent() {
    return kind == StoreKind.FOLDER;
  }

  /** Whether it has said that it has none. */
  public boolean isMemoryOnly() {
    return kind == StoreKind.MEMORY;
  }

  /** Whether each search, listing and pull concerns one topic. */
  public boolean isByTopic() {
    return kind == StoreKind.RELEASED;
  }

  /** Whether it sends and takes change notices. If not, it is read again at {@link #pollAt}. */
  boolean hasNotices() {
    return !isByTopic();
  }

  /** Whether its catalog covers its cache. If not, only gossip brings those batches. */
  boolean listsMemory() {
    return !isByTopic();
  }

  public boolean acknowledgesCopies() {
    return !isByTopic();
  }

  boolean pipelinesPulls() {
    return !isByTopic();
  }

  long pollAt() {
    return pollAt;
  }
}
