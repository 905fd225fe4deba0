package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.common.BoundedMap;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Notifies connected stores, once after each listing, that the catalog has changed. */
final class ChangeNotifier {
  private static final int WATCHERS_MAX = 4_096;
  private static final long RETRY_MILLIS = 5_000;

  private final ReplicaSet replicas;
  private final ReplicationPort port;
  private final TaskScheduler.Task task;
  private final Set<ReplicaAddress> watching =
      Collections.newSetFromMap(new BoundedMap<>(WATCHERS_MAX));
  private final Set<ReplicaAddress> due = Collections.newSetFromMap(new BoundedMap<>(WATCHERS_MAX));
  private List<Long> siblings = List.of();

  ChangeNotifier(TaskScheduler clock, ReplicaSet replicas, ReplicationPort port) {
    this.replicas = replicas;
    this.port = port;
    this.task = clock.task(this::flush);
    replicas.onChange(this::checkSiblings);
  }

  /** The catalog names the stores of the node's other JVMs. */
  private void checkSiblings() {
    List<Long> present = replicas.siblingStores();
    if (!present.equals(siblings)) {
      siblings = present;
      changed();
    }
  }

  /** A store has read the catalog to its end. */
  void watch(ReplicaAddress address) {
    due.remove(address);
    watching.add(address);
  }

  void changed() {
    if (!watching.isEmpty()) {
      due.addAll(watching);
      watching.clear();
      task.soon();
    }
  }

  /** Sends the notices that are due. Stores that are no peers poll instead. */
  void flush() {
    if (!replicas.isActive()) {
      return;
    }
    for (ReplicaAddress address : due) {
      // Another JVM of this node may hold the connection.
      if (replicas.isConnected(address) || replicas.hasSiblings()) {
        port.send(new SendRequest(address, 0, new ChangeNotice(), List.of(), List.of()), reply -> {
          if (reply instanceof SyncFailure failure
              && failure.kind() != FailureKind.UNSUPPORTED
              && replicas.isConnected(address)) {
            due.add(address);
            task.after(RETRY_MILLIS);
          }
        });
      }
    }
    due.clear();
  }
}
