package io.fencewire.kafka;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The batches that a task has got from its group, until Kafka has confirmed each of their records. Fencewire's event loop adds them,
 * the task's thread takes them, and the producer's thread confirms them.
 */
final class BatchQueue<M> {
  /** The messages of one call of the group. */
  static final class Batch<M> {
    private final List<M> messages;
    private final long millis;
    private final CompletableFuture<Void> written = new CompletableFuture<>();
    private int unconfirmed;

    private Batch(List<M> messages, long millis) {
      this.messages = messages;
      this.millis = millis;
      this.unconfirmed = messages.size();
    }

    List<M> messages() {
      return messages;
    }
  }

  private final ArrayDeque<Batch<M>> waiting = new ArrayDeque<>();
  // In the order of their arrival.
  private final Set<Batch<M>> taken = new LinkedHashSet<>();

  /** Adds a batch that is not empty. The result completes when Kafka has all of it. */
  synchronized CompletableFuture<Void> add(List<M> messages, long nowMillis) {
    Batch<M> batch = new Batch<>(messages, nowMillis);
    waiting.add(batch);
    return batch.written;
  }

  /** Takes all batches that wait. */
  synchronized List<Batch<M>> take() {
    List<Batch<M>> batches = new ArrayList<>(waiting);
    waiting.clear();
    taken.addAll(batches);
    return batches;
  }

  /** Kafka has one more record of a batch. */
  void confirm(Batch<M> batch) {
    synchronized (this) {
      if (--batch.unconfirmed > 0) {
        return;
      }
      taken.remove(batch);
    }
    batch.written.complete(null);
  }

  /** How long the oldest batch has waited; 0 if there is none. */
  synchronized long oldestMillis(long nowMillis) {
    Batch<M> oldest = taken.isEmpty() ? waiting.peek() : taken.iterator().next();
    return oldest == null ? 0 : nowMillis - oldest.millis;
  }

  /** Forgets the batches that are not taken, because the group has them back. Connect still sends the others. */
  synchronized void dropWaiting() {
    waiting.clear();
  }

  synchronized boolean isEmpty() {
    return waiting.isEmpty() && taken.isEmpty();
  }
}
