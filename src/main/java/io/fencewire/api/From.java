package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.subscription.SubscriptionStart;
import io.fencewire.peer.MessageId;
import org.jspecify.annotations.Nullable;

/** The start position of a replay. After the history, a replay continues with live messages. */
public final class From {
  /** The largest argument of {@link #last(int)}. The messages are also limited to 64 MiB. */
  public static final int LAST_MAX = 100_000;

  private static final From BEGINNING = new From(0, null);

  private final SubscriptionStart start;

  private From(int last, @Nullable MessageId after) {
    this.start = new SubscriptionStart(last, after);
  }

  /** Starts at the oldest message that this node or a reachable replica retains. */
  public static From beginning() {
    return BEGINNING;
  }

  /** Starts with the last messages, 1 to {@value #LAST_MAX} of them. */
  public static From last(int messages) {
    if (messages < 1 || messages > LAST_MAX) {
      throw new IllegalArgumentException(
          "From.last takes 1 to " + LAST_MAX + " messages, not " + messages);
    }
    return new From(messages, null);
  }

  /**
   * Starts after this message, in this node's arrival order. Messages of other logs
   * are repeated if it is in doubt whether they were delivered before it. To page, cancel each
   * stream before you open the next.
   */
  public static From after(MessageId message) {
    return new From(0, ArgumentCheck.given(message, "message id"));
  }

  SubscriptionStart start() {
    return start;
  }
}
