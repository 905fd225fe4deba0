package io.fencewire.gossip;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.Delivery;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The I/O of {@link GossipEngine}. No method calls back in the same turn. */
interface GossipPort {
  /**
   * Writes a message to the other end of a link.
   *
   * @param position the cache position of a batch, else negative: {@link LinkRegistry#refused}
   *     reports it if the send queue was full
   */
  void send(GossipLink link, WireMessage message, long position);

  /** Reports the total bytes consumed to the other end of a link, so that it may send more. */
  void taken(GossipLink link, long bytes);

  /** Checks the signatures of a batch: its author's, and that in its certificate. */
  void verify(Batch batch, Answer<Boolean> answer);

  /** The same for the only batch that waits: handing it to a thread would take longer than the check. */
  default void verifyAlone(Batch batch, Answer<Boolean> answer) {
    verify(batch, answer);
  }

  /** Whether so few checks are open that one more hardly delays those of live batches. */
  default boolean hasRoomToVerify() {
    return true;
  }

  /** Whether the event loop has the time for so many signatures. If so, they count against it. */
  boolean maySignInTurn(int signatures, long now);

  /** Runs a task on a worker thread. */
  void sign(Supplier<List<List<Batch>>> task, Answer<List<List<Batch>>> answer);

  /** Asks the validator of this topic. It gives a result for each message, or one for all. */
  void validate(Judge question, Answer<List<ValidationResult>> answer);

  /** The result for each batch of a topic that has no validator; null if it may have one. */
  @Nullable
  ValidationResult resultWithoutValidator(String topic);

  /** Delivers to a subscriber in the given JVM. */
  void deliver(String jvm, Delivery delivery);

  /** A message of this topic was dropped, because an earlier one had its body. */
  default void deduplicated(String topic) {}

  /** A batch was accepted. */
  void accepted(Batch batch);

  /** Some accepted messages are void now. Before that, some void ones have become valid again. */
  default void invalidated(List<VoidRange> revoked, List<LogRange> validAgain) {}

  /** This topic has come into use: its stored messages move to reserved storage. */
  void use(String topic);

  /** Receives a result, in a later turn. */
  interface Answer<T> {
    void take(T answer, long now);
  }

  /** How much the batches that wait for their signature check may take together. */
  default long unverifiedBytesMax() {
    return 64L << 20;
  }
}
