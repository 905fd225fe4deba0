package io.fencewire.storage.replica;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reads the catalogs of replicas: on connect, after a notice, for a round, and in rotation. */
public final class CatalogFetcher {
  private static final int FAR_LISTINGS_MAX = 4;

  /** One replica without a connection is listed so often. */
  private static final long ROTATION_MILLIS = 15_000;

  private final TaskScheduler clock;
  private final ReplicaSet replicas;

  private final TaskScheduler.Task task;
  private final Set<String> usedTopics = new LinkedHashSet<>();
  private final CatalogRead.Context reads;
  private long rotateAt = ROTATION_MILLIS;

  public CatalogFetcher(ReplicaContext node, StoreWatcher acks) {
    this.clock = node.clock();
    this.replicas = node.replicas();
    this.reads = new CatalogRead.Context(node, acks, usedTopics, this::noticed);
    this.task = replicas.onChange(this::run);
  }

  /** A cursor has opened. */
  public void use(String topic) {
    if (usedTopics.add(topic)) {
      replicas.all().stream()
          .map(ReplicaState::catalog)
          .filter(CatalogProgress::isTruncated)
          .forEach(CatalogProgress::invalidated);
    }
  }

  /** This edge node wants more topics, which no listing has covered. */
  public void relistAll() {
    replicas.all().forEach(this::relist);
  }

  /** This node lists other topics of a replica now. */
  public void relist(ReplicaState replica) {
    replica.catalog().widened();
    task.soon();
  }

  /** The policy has changed, and may permit what it denied. */
  public void relistDenied() {
    for (ReplicaState replica : replicas.all()) {
      if (replica.policyChanged()) {
        task.soon();
      }
    }
  }

  /** A topic's last cursor has closed. */
  public void release(String topic) {
    usedTopics.remove(topic);
  }

  /** A replica has changed. Gossip usually brings the change first, so the listing is delayed. */
  public void noticed(ReplicaState replica) {
    long delay = Math.min(5_000, 1_000 + 100L * replicas.all().size());
    replica.catalog().noticed();
    replica.catalog().requestedBy(clock.now() + delay);
    replica.secondaries().forEach(this::noticed); // a notice names no store
    task.after(delay);
  }

  private void run() {
    rotate();
    long far = replicas.beyondEdge().stream()
        .filter(one -> one.catalog().isReading() && !one.isConnected() && !one.isDown())
        .count();
    for (ReplicaState replica : replicas.all()) {
      if (replica.catalog().isReading() || !replicas.mayAsk(replica)) {
        continue;
      }
      long at = Math.max(replica.catalog().dueAt(), replica.retryAt());
      if (at > clock.now()) {
        task.at(at);
      } else if (replica.isConnected() || replica.isDown() || far++ < FAR_LISTINGS_MAX) {
        new CatalogRead(reads, replica).start();
      }
    }
  }

  private void rotate() {
    List<ReplicaState> far = replicas.beyondEdge().stream()
        .filter(one -> !one.isConnected() && replicas.mayAsk(one))
        .toList();
    if (far.isEmpty()) {
      return;
    }
    if (clock.now() >= rotateAt) {
      rotateAt = clock.now() + ROTATION_MILLIS;
      far.stream()
          .filter(one -> one.retryAt() <= clock.now() && replicas.topology().needsPoll(one))
          .min(Comparator.comparingLong(one -> one.catalog().readSince()))
          .ifPresent(one -> {
            one.catalog().requested();
            reads.node().holders().noticed(one); // a poll takes the place of its notices
          });
    }
    task.at(rotateAt);
  }
}
