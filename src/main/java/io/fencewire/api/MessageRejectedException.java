package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.vertx.core.VertxException;

/**
 * Rejects a message for good. The handler of a durable reader or of a consumer group throws it, or fails its future
 * with it, when no retry can help. The message becomes a {@link DeadLetter} at once, with the reason
 * {@link DeadLetter.Reason#FAILED}, and the next one follows. It also counts as the cause of another exception.
 *
 * <p>A batch that fails with it is delivered again in halves, and only a message that is rejected alone becomes a dead
 * letter.
 */
public final class MessageRejectedException extends VertxException {
  private static final long serialVersionUID = 1;

  /** The text says what is wrong with the message, and is part of the dead letter's cause. */
  public MessageRejectedException(String text) {
    super(ArgumentCheck.given(text, "text"), true);
  }

  /** The same with the exception that has shown the message to be wrong. */
  public MessageRejectedException(String text, Throwable cause) {
    super(ArgumentCheck.given(text, "text"), ArgumentCheck.given(cause, "cause"), true);
  }
}
