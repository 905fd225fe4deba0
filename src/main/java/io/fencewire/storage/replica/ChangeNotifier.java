package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.common.BoundedMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Notifies connected stores, once after each listing, that the catalog has changed. */
final class ChangeNotifier {
  private static final int WATCHERS_MAX = 4_096;
  private static final long RETRY_MILLIS = 5_000;

  // For a store whose connection another JVM may hold. A longer outage ends that connection, or
  // the link to that JVM. Both lead to a new listing.
  private static final long FAR_RETRY_MILLIS = 30_000;
  private static final int FAR_RETRIES = 5;

  private final ReplicaSet replicas;
  private final ReplicationPort port;
  private final TaskScheduler.Task task;
  private final TaskScheduler.Task farRetry;
  private final Map<ReplicaAddress, Integer> retriesLeft = new BoundedMap<>(WATCHERS_MAX);
  private final Map<ReplicaAddress, Predicate<LogIndex>> watching = new BoundedMap<>(WATCHERS_MAX);
  private final Set<ReplicaAddress> due = Collections.newSetFromMap(new BoundedMap<>(WATCHERS_MAX));
  private List<Long> siblings = List.of();

  ChangeNotifier(TaskScheduler clock, ReplicaSet replicas, ReplicationPort port) {
    this.replicas = replicas;
    this.port = port;
    this.task = clock.task(this::flush);
    this.farRetry = clock.task(this::retryFar);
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
        .filter(one -> one.isConnected() && !one.isOwnJvm())
        .filter(one -> !one.isUnsupported() && one.source().hasNotices())
        .forEach(one -> due.add(one.address()));
    task.soon();
  }

  /**
   * A store wants to hear of the next change of these logs. A pending notice stays: the store may
   * have listed nothing, or another JVM of its node may need the notice.
   */
  void watch(ReplicaAddress address, Predicate<LogIndex> logs) {
    // Only a peer gets notices. A filter is large, so none is kept for any other store.
    watching.put(address, replicas.isConnected(address) ? logs : log -> true);
  }

  /** Something has changed that concerns every store. */
  void changed() {
    notifyIf(logs -> true);
  }

  void changed(LogIndex log) {
    notifyIf(logs -> logs.test(log));
  }

  private void notifyIf(Predicate<Predicate<LogIndex>> isConcerned) {
    watching.entrySet().removeIf(watcher -> {
      boolean isDue = isConcerned.test(watcher.getValue());
      if (isDue) {
        due.add(watcher.getKey());
        task.soon();
      }
      return isDue;
    });
  }

  /** A link has ended. The store reads the catalog again when it is back. */
  void disconnected(ReplicaAddress address) {
    watching.replace(address, log -> true);
  }

  /** Sends the notices that are due. Stores that are no peers poll instead. */
  void flush() {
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
    port.send(new SendRequest(address, 0, new ChangeNotice(), List.of(), List.of()), reply -> {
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
