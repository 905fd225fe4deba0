package io.fencewire.gossip;

import io.fencewire.protocol.wire.Batch;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * Signs this node's batches, in their order. That happens in the turn, unless the event loop has too
 * many signatures to make. Then a worker thread signs, and what comes meanwhile waits for its next task.
 */
final class SigningQueue {
  /** With this many batches or bytes in the queue, further publishes stay where they are. */
  private static final int BATCHES_MAX = 128;

  private static final int BYTES_MAX = 128 * 1024;

  private final BatchWriter writer;
  private final GossipPort port;
  private final ObjLongConsumer<Batch> signed;

  // What the worker has, and then what waits for it.
  private final ArrayDeque<BatchWriter.Unsigned> queue = new ArrayDeque<>();
  private long tasks;
  private boolean isSigning;
  private int batches;
  private long bytes;

  /** The consumer gets each signed batch, and the time. */
  SigningQueue(BatchWriter writer, GossipPort port, ObjLongConsumer<Batch> signed) {
    this.writer = writer;
    this.port = port;
    this.signed = signed;
  }

  boolean isFull() {
    return batches >= BATCHES_MAX || bytes >= BYTES_MAX;
  }

  /** The number of publishes in the queue. */
  int size() {
    return queue.size();
  }

  /** The most space that its batches will take. */
  long storedBytesMax() {
    return bytes + (long) batches * BatchWriter.BATCH_OVERHEAD_MAX;
  }

  void add(BatchWriter.Unsigned publish, long now) {
    queue.add(publish);
    count(publish, 1);
    if (queue.size() == 1
        && (!writer.signs() || port.maySignInTurn(publish.batches().size(), now))) {
      flush(now);
    }
  }

  /** Ends the turn: an idle worker gets all that waits. */
  void turn() {
    if (!isSigning && !queue.isEmpty()) {
      List<BatchWriter.Unsigned> given = List.copyOf(queue);
      long task = ++tasks;
      isSigning = true;
      port.sign(
          () -> given.stream().map(one -> writer.sign(one.batches())).toList(), (results, now) -> {
            if (isSigning && task == tasks) { // else a flush was quicker
              isSigning = false;
              results.forEach(result -> finish(result, now));
            }
          });
    }
  }

  /** Signs all in this turn. */
  void flush(long now) {
    isSigning = false;
    while (!queue.isEmpty()) {
      finish(writer.sign(queue.element().batches()), now);
    }
  }

  private void finish(List<Batch> result, long now) {
    BatchWriter.Unsigned publish = queue.remove();
    count(publish, -1);
    publish.answer().run();
    result.forEach(batch -> signed.accept(batch, now));
  }

  private void count(BatchWriter.Unsigned publish, int sign) {
    for (Batch batch : publish.batches()) {
      batches += sign;
      bytes += (long) sign * batch.size();
    }
  }
}
