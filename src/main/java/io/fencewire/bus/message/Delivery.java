package io.fencewire.bus.message;

import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages and gaps that gossip delivers to a subscriber.
 *
 * @param subscriber the subscriber's id
 * @param attempt which of its {@link GossipCommand.Subscribe}s this answers
 * @param sequence counts from 1, so that a lost delivery is detected; 0 if gossip does not know the
 *     subscriber, which must subscribe again
 */
public record Delivery(long subscriber, long attempt, long sequence, List<Part> parts)
    implements BusRecord {
  /**
   * Messages that were published together, or what is missing before them, or a read error, after
   * which the node retries. An empty part says that the replay has caught up.
   */
  public record Part(
      @Nullable Batch batch,
      @Nullable Gap gap,
      @Nullable String error,
      @Nullable CursorEvent event) {
    /** A part without an event. */
    public Part(@Nullable Batch batch, @Nullable Gap gap, @Nullable String error) {
      this(batch, gap, error, null);
    }

    /** A part without an error. */
    public Part(@Nullable Batch batch, @Nullable Gap gap) {
      this(batch, gap, null);
    }
  }

  /**
   * An offset in one log.
   *
   * @param batch the next batch
   * @param message the number of its first message; 0 if that is not known
   */
  public record Position(LogId log, long batch, long message) {}
}
