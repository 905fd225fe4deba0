package io.fencewire.app.admin;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Outcome;
import java.util.Locale;

/** What the reasons and origins of closes mean, in sentences. */
final class CloseReasonTexts {
  private CloseReasonTexts() {}

  /** Why a connection ended, and who ended it. */
  static String of(CloseReason reason, CloseOrigin origin) {
    return origin(origin) + ": " + reason.meaning() + ".";
  }

  /** What it means that a command ended with this word. */
  static String ofOutcome(String word) {
    Outcome outcome = Outcome.valueOf(word.toUpperCase(Locale.ROOT));
    return word + ": " + meaning(outcome);
  }

  private static String meaning(Outcome outcome) {
    return switch (outcome) {
      case STALE -> "the connection that this token names is over";
      case EXPIRED -> "the command came after its deadline and was not carried out";
      case NOT_READY -> "the connection is still being prepared";
      case CLOSING -> "the connection is closing";
      case UNSUPPORTED -> "this peer can't get this message";
      case TOO_LARGE -> "the message is longer than this peer accepts";
      case BUSY -> "a request or a stream is open on it; it is rotated when that is over";
      case FULL -> "the queue has no room; try later";
      case WRITTEN -> "done";
      case UNKNOWN -> "the server gave no answer; it may or may not have carried it out";
    };
  }

  private static String origin(CloseOrigin origin) {
    return switch (origin) {
      case COMMAND -> "This node was told to close it";
      case SERVER -> "This node closed it by its own judgement";
      case PEER -> "The peer closed it and said why";
      case SOCKET -> "The socket ended without a word";
    };
  }
}
