package io.fencewire.app.admin;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Outcome;
import java.util.Locale;

/** Readable explanations of close reasons, close origins and command outcomes. */
final class CloseReasonTexts {
  private CloseReasonTexts() {}

  /** Why a connection ended, and who ended it. */
  static String of(CloseReason reason, CloseOrigin origin) {
    return origin(origin) + ": " + reason.meaning() + ".";
  }

  /** Explains the outcome with this name. */
  static String ofOutcome(String word) {
    Outcome outcome = Outcome.valueOf(word.toUpperCase(Locale.ROOT));
    return word + ": " + meaning(outcome);
  }

  private static String meaning(Outcome outcome) {
    return switch (outcome) {
      case STALE -> "the connection with this token is closed";
      case EXPIRED -> "the command arrived after its deadline and was not executed";
      case NOT_READY -> "the connection is still being prepared";
      case CLOSING -> "the connection is closing";
      case UNSUPPORTED -> "the peer does not support this message";
      case TOO_LARGE -> "the message exceeds the peer's size limit";
      case BUSY -> "a request or stream is open on the connection; it is rotated afterwards";
      case FULL -> "the outbound queue is full; retry later";
      case WRITTEN -> "done";
      case UNKNOWN -> "the server did not reply; the command may or may not have been executed";
    };
  }

  private static String origin(CloseOrigin origin) {
    return switch (origin) {
      case COMMAND -> "This node closed it on command";
      case SERVER -> "This node's server decided to close it";
      case PEER -> "The peer closed it and gave a reason";
      case SOCKET -> "The socket closed without a reason from the peer";
    };
  }
}
