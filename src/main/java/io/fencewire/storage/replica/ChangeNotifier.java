package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.common.BoundedMap;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicFilterIndex;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Notifies connected stores, once after each listing, that the catalog has changed. */
public final class ChangeNotifier {
  private static final int WATCHERS_MAX = 4_096;
  private static final long RETRY_MILLIS = 5_000;

  // For a store whose connection another JVM may hold. A longer outage ends that connection, or
  // the link to that JVM. Both lead to a new listing.
  private static final long FAR_RETRY_MILLIS = 30_000;
  private static final int FAR_RETRIES = 5;

  /** The delay of notices to a peer in reserve. It then fetches what has not reached it otherwise. */
  private static final long RESERVE_MILLIS = 30_000;

  /** The delay of the only notices that a node sends although it does not replicate. */
  private static final long EVICTION_MILLIS = 15_000;

  private final LocalStore store;
  private final ReplicaSet replicas;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final TaskScheduler.Task task;
  private final TaskScheduler.Task farRetry;
  private final Map<ReplicaAddress, Integer> retriesLeft = new BoundedMap<>(WATCHERS_MAX);
  private final NoticeFilter filter;
  private final Set<ReplicaAddress> inReserve = new LinkedHashSet<>();
  private final TaskScheduler.Task reserveTask;
  private final TaskScheduler.Task evictionTask;
  // The stores that wait for a notice: of any log, or as edge peers of their topics and own logs.
  private final Set<ReplicaAddress> watchingAll =
      Collections.newSetFromMap(new BoundedMap<>(WATCHERS_MAX));
  private final Set<ReplicaAddress> watchingSome = new LinkedHashSet<>();
  private final TopicFilterIndex<ReplicaAddress> byTopic = new TopicFilterIndex<>();
  private final Set<ReplicaAddress> due = new LinkedHashSet<>();
  private List<Long> siblings = List.of();

  public ChangeNotifier(
      TaskScheduler clock,
      LocalStore store,
      ReplicaSet replicas,
      GossipView gossip,
      ReplicationPort port) {
    this.filter = new NoticeFilter(clock, gossip, this::notifyWatcher);
    this.store = store;

    this.replicas = replicas;
    this.gossip = gossip;
    this.port = port;
    this.task = clock.task(this::flush);
    this.farRetry = clock.task(this::retryFar);
    this.reserveTask = clock.task(this::notifyReserve);
    this.evictionTask = clock.task(this::notifyEdgePeers);
    replicas.onChange(this::checkSiblings);
  }

  /** The catalog names the stores of the node's other JVMs. */
  private void checkSiblings() {
    List<Long> present = replicas.siblingStores();
    if (!present.equals(siblings)) {
      siblings = present;
      changed();
      notifyPeers();
    }
  }

  /** A peer may have listed only another JVM's store, and so does not watch this one. */
  private void notifyPeers() {
    replicas.all().stream()
        .filter(one -> one.isConnected() && !one.isOwnJvm() && !one.isUnsupported())
        .forEach(one -> due.add(one.address()));
    task.soon();
  }

  /**
   * A store wants to hear of the next change of these logs. A pending notice stays: the store may
   * have listed nothing, or another JVM of its node may need the notice.
   */
  public void watch(ReplicaAddress address, @Nullable TopicFilter topics) {
    unwatch(address);
    // Only a peer gets notices. A filter is large, so none is kept for any other store.
    if (topics == null || !replicas.isConnected(address)) {
      watchingAll.add(address);
    } else {
      watchingSome.add(address);
      byTopic.put(address, topics);
    }
  }

  /**
   * Makes sure that a store is notified of the next change of its own logs. If it already watches some topics, it keeps
   * them: its gossip filter is empty just after a connect, and would cancel those notices.
   */
  public void watchOwnLogs(ReplicaAddress address) {
    if (!watchingSome.contains(address)) {
      watch(address, replicas.topology().topicsToNotify(address.peer()));
    }
  }

  private boolean unwatch(ReplicaAddress address) {
    byTopic.remove(address);
    return watchingAll.remove(address) || watchingSome.remove(address);
  }

  /** Something has changed that concerns every store. */
  public void changed() {
    Stream.concat(watchingAll.stream(), watchingSome.stream())
        .toList()
        .forEach(this::notifyWatcher);
  }

  /** Copies of these logs count from now on. Of the edge peers, that concerns only their authors. */
  public void retained(List<LogIndex> logs) {
    List.copyOf(watchingAll).forEach(this::notifyWatcher);
    logs.forEach(log -> notifyWatcher(new ReplicaAddress(log.id().author(), "")));
  }

  /** A log has changed in a way that gossip does not tell. */
  public void changed(LogIndex log) {
    watchers(log).stream().filter(address -> !postpone(address)).forEach(this::notifyWatcher);
  }

  /** Edge nodes offer no batch that this node lists. So they must learn of an eviction, even if this node only answers. */
  public void evicted() {
    if (!replicas.isActive() && !due.isEmpty()) {
      evictionTask.after(EVICTION_MILLIS);
    }
  }

  private void notifyEdgePeers() {
    for (ReplicaAddress address : List.copyOf(due)) {
      ReplicaState peer = replicas.peer(address);
      if (peer != null && peer.isConnected() && replicas.topology().isListedByGossip(peer)) {
        due.remove(address);
        send(address, 0);
      }
    }
  }

  /** A log has changed in a way that a peer may know from gossip. */
  public void changedLive(LogIndex log) {
    for (ReplicaAddress address : watchers(log)) {
      if (postpone(address)) {
        continue;
      }
      ReplicaState peer = replicas.peer(address);
      if ((peer != null && replicas.topology().isListedByGossip(peer)) || isOfFleet(log, address)) {
        filter.changed(address, log);
      } else {
        notifyWatcher(address);
      }
    }
  }

  /** Returns whether this is a peer in reserve, which gets its notice later. */
  private boolean postpone(ReplicaAddress address) {
    boolean isLater = replicas.topology().isInReserve(address.peer());
    if (isLater && inReserve.add(address)) {
      reserveTask.after(RESERVE_MILLIS);
    }
    return isLater;
  }

  /** While batches queue for the hub in use, the reserve would pull them over the same uplink. */
  private void notifyReserve() {
    ReplicaTopology topology = replicas.topology();
    if (topology.copyHubs().stream()
        .anyMatch(hub -> !topology.isInReserve(hub.peer())
            && !hub.isUnresponsive()
            && gossip.isBehind(hub.peer()))) {
      reserveTask.after(RESERVE_MILLIS);
      return;
    }
    inReserve.forEach(this::notifyWatcher);
    inReserve.clear();
  }

  /** With many authors, the catalog has a changed entry for nearly each message. */
  private boolean isOfFleet(LogIndex log, ReplicaAddress watcher) {
    return log.topic().hasManyLogs()
        && !store.isOwn(log)
        && !log.id().author().equals(watcher.peer())
        && !store.backlogs().refuses(log.topic().name)
        && replicas.topology().checksAnnouncements(watcher.peer());
  }

  private List<ReplicaAddress> watchers(LogIndex log) {
    if (watchingAll.isEmpty() && watchingSome.isEmpty()) {
      return List.of();
    }
    List<ReplicaAddress> all = new ArrayList<>(watchingAll);
    all.addAll(byTopic.matching(log.topic().name));
    ReplicaAddress author = new ReplicaAddress(log.id().author(), "");
    if (watchingSome.contains(author)) {
      all.add(author);
    }
    return Collections.unmodifiableList(all);
  }

  public void notifyWatcher(ReplicaAddress address) {
    filter.remove(address);
    if (unwatch(address) && (due.size() < WATCHERS_MAX || replicas.isConnected(address))) {
      due.add(address);
      task.soon();
    }
  }

  /** A link has ended. The store reads the catalog again when it is back. */
  public void disconnected(ReplicaAddress address) {
    filter.remove(address);
    if (due.size() > WATCHERS_MAX) {
      due.remove(address);
    }
    if (watchingSome.contains(address)) {
      watch(address, null);
    }
  }

  /** Sends the notices that are due. Stores that are no peers poll instead. */
  public void flush() {
    if (!replicas.isActive()) {
      return;
    }
    for (ReplicaAddress address : due) {
      // Another JVM of this node may hold the connection.
      if (replicas.isConnected(address) || replicas.hasSiblings()) {
        send(address, FAR_RETRIES);
      }
    }
    due.clear();
  }

  private void retryFar() {
    retriesLeft.forEach((address, left) -> send(address, left - 1));
    retriesLeft.clear();
  }

  private void send(ReplicaAddress address, int farRetries) {
    port.send(new SendRequest(address, 0, new ChangeNotice()), reply -> {
      if (!(reply instanceof SyncFailure failure) || failure.kind() == FailureKind.UNSUPPORTED) {
        return;
      }
      if (replicas.isConnected(address)) {
        due.add(address);
        task.after(RETRY_MILLIS);
      } else if (farRetries > 0 && replicas.hasSiblings()) {
        retriesLeft.put(address, farRetries);
        farRetry.after(FAR_RETRY_MILLIS);
      }
    });
  }
}
