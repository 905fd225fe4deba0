package io.fencewire.storage.cursor;

import io.fencewire.bus.message.CursorOptions;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.bus.message.StoreMessage.WaitSummary;
import io.fencewire.bus.message.SyncMessage.TopicUse;
import io.fencewire.peer.LogId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TopicIndex;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** The open replays, readers and tables of a node, with their status and what they wait for. */
public final class CursorRegistry {
  private final ReplicaContext node;
  private final Observer observer;
  private final Map<Long, StoreCursor> cursors = new LinkedHashMap<>();
  private final UplinkRightsMonitor uplinkRights;
  private final StatusMonitor status;
  private final WaitMonitor waits;

  /** Follows the cursors. */
  public interface Observer {
    /** A cursor is about to open. */
    void opening(String topic);

    /** A cursor has closed. It may have been the last of its topic. */
    void closed(String topic, boolean wasLast);

    /** What a listed table covers of a log has changed. */
    void tableChanged(LogIndex log);
  }

  /** One without cursors. */
  public CursorRegistry(ReplicaContext node, Observer observer) {
    this.node = node;
    this.observer = observer;
    this.uplinkRights = new UplinkRightsMonitor(node, cursors.values());
    this.status = new StatusMonitor(node, uplinkRights, cursors.values());
    this.waits = new WaitMonitor(node, cursors.values());
  }

  /** It follows whether the uplinks may read this node's topics. */
  public UplinkRightsMonitor uplinkRights() {
    return uplinkRights;
  }

  /** This node has other read rights now. */
  public void rightsChanged() {
    cursors.values().forEach(uplinkRights::check);
    cursors.values().forEach(StoreCursor::rightsChanged);
  }

  /** The policy has changed. What was read ahead may be void. */
  public void policyChanged(boolean mayVoid) {
    cursors.values().forEach(cursor -> cursor.policyChanged(mayVoid));
  }

  /** A topic is purged, so what was read ahead is dropped. */
  public void purged(String topic) {
    cursors.values().stream()
        .filter(cursor -> cursor.matches(topic))
        .forEach(cursor -> cursor.buffer.clear());
  }

  /** Logs long waits. To be called after each turn. */
  public void turnEnded() {
    waits.turnEnded();
  }

  /** Opens the cursor of a replay, a reader or a table, or replaces it with a later attempt. */
  public void subscribe(Subscribe asked) {
    StoreCursor known = cursors.get(asked.id());
    if (known != null && known.asked.attempt() >= asked.attempt()) {
      return;
    }
    node.store().applyRemovals();
    if (asked.reservesQuota()) {
      node.gossip().use(asked.topic());
    }
    CursorOptions wanted = Objects.requireNonNullElse(asked.cursor(), CursorOptions.NONE);
    StoreCursor cursor = switch (asked.kind()) {
      case TABLE ->
        new TableCursor(
            node, asked, Objects.requireNonNull(wanted.table()), observer::tableChanged);
      case LATE -> new GapRecoveryCursor(node, asked, wanted.late());
      case REPLAY -> new ReplayCursor(node, asked);
      case LIVE -> throw new IllegalArgumentException("a live subscription has no cursor");
    };
    if (!cursor.topic.hasOwnCursor()) {
      node.port().topicUse(new TopicUse(asked.topic(), true));
    }
    node.store().attach(cursor);
    unsubscribe(asked.id());
    cursors.put(asked.id(), cursor);
    observer.opening(asked.topic());
    uplinkRights.check(cursor);
    cursor.open();
    cursor.setNodeStatus(status.ofReplicas());
  }

  /** A subscriber has taken some; false if it has no cursor. */
  public boolean taken(Took took) {
    StoreCursor cursor = cursors.get(took.id());
    if (cursor == null || cursor.asked.attempt() != took.attempt()) {
      return false;
    }
    cursor.taken(took);
    return true;
  }

  /** Closes a cursor, if there is one. */
  public void unsubscribe(long id) {
    StoreCursor cursor = cursors.remove(id);
    if (cursor == null) {
      return;
    }
    TopicIndex topic = cursor.topic;
    cursor.close();
    node.store().detach(cursor);
    if (cursor instanceof TableCursor) {
      node.store()
          .logs(topic.name)
          .forEach(node.store()::touch); // it may have been all that kept them
    }
    if (!topic.hasOwnCursor()) {

      node.store().release(topic);
      node.port().topicUse(new TopicUse(topic.name, false));
    }
    observer.closed(topic.name, !topic.hasOwnCursor());
  }

  /** Closes the cursors of all other JVMs than these. */
  public void unsubscribeAllBut(Collection<String> jvms) {
    cursors.values().stream()
        .filter(one -> !jvms.contains(one.asked.jvm()))
        .toList()
        .forEach(one -> unsubscribe(one.asked.id()));
  }

  /** Whether a replay, a reader or a table reads this topic. */
  public boolean hasCursor(String name) {
    TopicIndex topic = node.store().findTopic(name);
    return topic != null && topic.hasOwnCursor();
  }

  /** A buffer through which a plain subscriber reads the disk. */
  public ReadBuffer newBuffer(Consumer<LogId> loaded, Consumer<String> errors) {
    return new ReadBuffer(node.clock(), node.store(), loaded, errors);
  }

  /** The number of open cursors. */
  public int size() {
    return cursors.size();
  }

  /** The number of cursors that wait for a replica. */
  public long waiting() {
    return cursors.values().stream().filter(StoreCursor::isFetching).count();
  }

  /** What the cursors wait for. */
  public List<WaitSummary> waits() {
    return waits.list();
  }

  /** The status of the whole store. */
  public SyncStatus status() {
    return status.ofNode();
  }

  /** The status of each of these topics. */
  public Map<String, SyncStatus> status(List<String> names) {
    SyncStatus known = status.ofReplicas();
    Map<String, SyncStatus> all = new LinkedHashMap<>();
    for (String name : names) {
      TopicIndex topic = node.store().findTopic(name);
      all.put(name, topic == null ? known : status.ofTopic(topic, known));
    }
    return all;
  }
}
