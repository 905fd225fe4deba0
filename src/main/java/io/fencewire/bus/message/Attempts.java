package io.fencewire.bus.message;

import io.fencewire.peer.MessageId;
import java.util.List;

/**
 * The saved attempts of a named reader that has a limit for them.
 *
 * @param revision grows with each change. Of two copies, the higher one counts
 * @param isOpen whether the reader runs. If the next one finds that, it has crashed
 */
public record Attempts(long revision, boolean isOpen, List<Count> counts) {
  /** Those of a new reader. */
  public static final Attempts NONE = new Attempts(0, false, List.of());

  /** What a crash would mean for a message. The order is that of the codes in the file. */
  public enum Phase {
    /** The handler does not have it. */
    WAITING,
    /** The same, and its last call has ended in a crash. */
    SUSPECT,
    /** The handler has it, and may have others. */
    SHARED,
    /** The handler has only this one. */
    ALONE
  }

  /**
   * The attempts of one message.
   *
   * @param doubts the crashes that it may have caused, and that don't count yet
   */
  public record Count(MessageId id, int failures, int doubts, Phase phase) {
    /** Whether the handler has the message. */
    public boolean isRunning() {
      return phase == Phase.SHARED || phase == Phase.ALONE;
    }

    /** The same in another phase. */
    public Count in(Phase next) {
      return new Count(id, failures, doubts, next);
    }

    /** After a shutdown, which is no attempt. */
    public Count stopped() {
      return isRunning() ? in(Phase.WAITING) : this;
    }

    /** After a crash. A message that was alone has caused the earlier ones too. */
    public Count crashed() {
      return switch (phase) {
        case ALONE -> new Count(id, failures + doubts + 1, 0, Phase.SUSPECT);
        case SHARED -> new Count(id, failures, doubts + 1, Phase.SUSPECT);
        case WAITING, SUSPECT -> this;
      };
    }
  }

  /** The next revision, of a running reader. */
  public Attempts with(List<Count> next) {
    return new Attempts(revision + 1, true, next);
  }

  /** After a shutdown of the reader. */
  public Attempts stopped() {
    return isOpen
        ? new Attempts(revision + 1, false, counts.stream().map(Count::stopped).toList())
        : this;
  }
}
