package io.fencewire.storage.journal;

import io.fencewire.peer.PeerId;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What the journal needs of its node. The clocks and the generator are used on any thread.
 *
 * @param self the author of own batches; null if there is none
 * @param queueBytes how many bytes may wait for the disk
 */
public record JournalContext(
    NetworkBatchFilter network,
    @Nullable PeerId self,
    long queueBytes,
    LongSupplier wallMillis,
    LongSupplier nanoTime,
    RandomGenerator random,
    LongSupplier sleptNanos) {

  /** On a machine that never sleeps. */
  public JournalContext(
      NetworkBatchFilter network,
      @Nullable PeerId self,
      long queueBytes,
      LongSupplier wallMillis,
      LongSupplier nanoTime,
      RandomGenerator random) {
    this(network, self, queueBytes, wallMillis, nanoTime, random, () -> 0);
  }

  /** For a journal outside a node, with the batches of any network. */
  public static JournalContext standalone(long queueBytes, LongSupplier wallMillis) {
    return new JournalContext(
        NetworkBatchFilter.any(),
        null,
        queueBytes,
        wallMillis,
        System::nanoTime,
        () -> ThreadLocalRandom.current().nextLong());
  }
}
