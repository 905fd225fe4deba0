package io.fencewire.bench.nats;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All that differs between the contenders. The loads and their checks are the same for all. The
 * plain socket has no workers and no store.
 */
interface ContenderPort {
  /** Starts a node or a client, and returns its address. */
  String open(@Nullable String peer, @Nullable String folder) throws Exception;

  void close() throws Exception;

  /** Runs a task on the thread on which an application of this kind runs. */
  default void run(Runnable task) {
    task.run();
  }

  /** Returns when the subscriptions made so far are in effect. */
  default void flush() throws Exception {}

  /** Answers each request with its body. */
  void echo();

  void request(byte[] body, Consumer<byte[]> answer);

  void subscribe(String topic, Consumer<byte[]> handler);

  void publish(String topic, byte[] body);

  /** Starts one more node or connection, which answers each job with its body. */
  default void worker(String peer, Runnable counter) throws Exception {
    throw new UnsupportedOperationException();
  }

  default void job(byte[] body, Consumer<byte[]> answer) {
    throw new UnsupportedOperationException();
  }

  /** Publishes, and calls back when the message is stored. */
  default void store(String topic, byte[] body, Runnable done) {
    throw new UnsupportedOperationException();
  }

  /** Like {@link #store}, where each write waits for an fsync that callers may share. */
  default void commit(String topic, byte[] body, Runnable done) {
    store(topic, body, done);
  }

  /** Reads from the start under a durable name, and acknowledges what it has handled. */
  default AutoCloseable read(String topic, String name, int commitMillis, Consumer<byte[]> handler)
      throws Exception {
    throw new UnsupportedOperationException();
  }

  /** Like {@link #read}, with one batch at a time. The backlog is a multiple of the batch size. */
  default AutoCloseable readBatch(String topic, String name, int batchSize, BatchHandler handler)
      throws Exception {
    throw new UnsupportedOperationException();
  }

  default AutoCloseable replay(String topic, Consumer<byte[]> handler, Runnable caughtUp)
      throws Exception {
    throw new UnsupportedOperationException();
  }

  /** Writes into the table. The key is the number of the body. */
  default void put(byte[] body, Runnable done) {
    throw new UnsupportedOperationException();
  }

  /** Watches the table until {@link #close}. */
  default void watch(Consumer<byte[]> handler, Runnable complete) throws Exception {
    throw new UnsupportedOperationException();
  }

  /** Used in place of {@link #open}. */
  default GroupPort group() {
    throw new UnsupportedOperationException();
  }
}
