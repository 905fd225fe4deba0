package io.fencewire.storage.replica;

import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.SyncMessage.FindReplicas;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.TopicUse;
import io.fencewire.bus.message.SyncMessage.UnmirroredTopics;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.GroupHubList;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.ReadScope;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The I/O of replication. Each callback is called once, in an event-loop task of its own. */
public interface ReplicationPort extends IncrementalFile.Disk {
  /** Sends a request to a replica. */
  void send(SendRequest request, Consumer<SyncReply> reply);

  /** Searches for replicas. The result is null if the search failed. */
  void search(FindReplicas request, Consumer<@Nullable SearchResult> result);

  /** Reads an open table for another node. */
  void readTable(PullRequest request, Consumer<SyncReply> reply);

  /** Reads the offsets of one of this node's readers. */
  void readOffsets(OffsetRequest request, Consumer<SyncReply> reply);

  /** The nodes of a member that this node has met, the latest last. None in an open network. */
  List<MemberNode> nodesOf(String member);

  /** The hubs of a group that are known now; none for a role in an open network. */
  default List<PeerId> resolve(GroupHubList hubs) {
    return hubs.identities();
  }

  /** What a node may read. It is everything unless the node is known as an active member. */
  ReadScope scopeOf(PeerId node);

  /** Runs a task that reads files. A failure is also logged. */
  <T> void readDisk(Callable<T> task, Consumer<T> result, Consumer<String> failure);

  /** Fsyncs what waits for the disk. The callback also follows a failure. */
  void fsync(Runnable done);

  /** Gives a subscriber its next parts. */
  void deliver(String jvm, Delivery delivery);

  /** A topic has got its first cursor, or lost its last. */
  void topicUse(TopicUse use);

  /** What only this edge node may have has changed. */
  void mirrorChanged(UnmirroredTopics topics);

  /** The node's state or replica count has changed. */
  void statusChanged(SyncStatus status);

  /** Logs own messages that were evicted before they had a copy. */
  void reportLoss(String messages);

  /** Logs why a cursor has waited for long. */
  void reportWait(String text);

  /** Logs and counts a failure. */
  void report(String action, String cause);

  /** The wall clock, in milliseconds since 1970. */
  long wallMillis();

  /** How long the machine has slept, in all. */
  long sleptNanos();
}
