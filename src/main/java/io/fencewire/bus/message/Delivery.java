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
 * @param keepsRepeats whether equal transactions and solutions are all delivered
 */
public record Delivery(
    long subscriber, long attempt, long sequence, List<Part> parts, boolean keepsRepeats)
    implements BusRecord {
  public Delivery(long subscriber, long attempt, long sequence, List<Part> parts) {
    this(subscriber, attempt, sequence, parts, false);
  }

  /** The same from a node that does not deduplicate. */
  public Delivery keepingRepeats() {
    return new Delivery(subscriber, attempt, sequence, parts, true);
  }

  /**
   * Messages that were published together, or what is missing before them, or a read error, after
   * which the node retries. An empty part says that the replay has caught up.
   *
   * @param publishedAt when the batch was published, by its age, on the monotonic clock of gossip
   * @param sleptNanos how long the machine of gossip had slept when it computed that
   */
  public record Part(
      @Nullable Batch batch,
      @Nullable Gap gap,
      @Nullable String error,
      @Nullable CursorEvent event,
      @Nullable Long publishedAt,
      @Nullable Long sleptNanos) {

    public Part(
        @Nullable Batch batch,
        @Nullable Gap gap,
        @Nullable String error,
        @Nullable CursorEvent event) {
      this(batch, gap, error, event, null, null);
    }

    /** The replay has caught up. */
    public static final Part CAUGHT_UP = new Part(null, null, null, null);

    /** What a part carries. */
    public enum Kind {
      /** A batch, perhaps with an event about it. */
      BATCH,
      /** A gap, perhaps with an event about it. */
      GAP,
      /** A read error. */
      ERROR,
      /** Only an event. */
      EVENT,
      /** Nothing: the replay has caught up. */
      CAUGHT_UP
    }

    public static Part ofBatch(Batch batch) {
      return new Part(batch, null, null, null);
    }

    public static Part ofBatch(Batch batch, @Nullable CursorEvent event) {
      return new Part(batch, null, null, event);
    }

    public static Part ofGap(Gap gap) {
      return new Part(null, gap, null, null);
    }

    public static Part ofGap(Gap gap, @Nullable CursorEvent event) {
      return new Part(null, gap, null, event);
    }

    public static Part ofError(String error) {
      return new Part(null, null, error, null);
    }

    public static Part ofEvent(CursorEvent event) {
      return new Part(null, null, null, event);
    }

    /** Derived from the components, so it is not encoded. */
    public Kind kind() {
      if (batch != null) {
        return Kind.BATCH;
      }
      if (gap != null) {
        return Kind.GAP;
      }
      if (error != null) {
        return Kind.ERROR;
      }
      return event != null ? Kind.EVENT : Kind.CAUGHT_UP;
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
