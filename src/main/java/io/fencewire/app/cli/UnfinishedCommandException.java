package io.fencewire.app.cli;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A command has taken effect, or may have, without reaching its goal. It is not reported as failed. */
final class UnfinishedCommandException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean hasTakenEffect;

  private UnfinishedCommandException(
      boolean hasTakenEffect, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.hasTakenEffect = hasTakenEffect;
  }

  /** A part of the command has taken effect. */
  static IOException incomplete(String message, @Nullable Throwable cause) {
    return new UnfinishedCommandException(true, message, cause);
  }

  /** The command may have taken effect, or may do so later. */
  static IOException unconfirmed(String message, @Nullable Throwable cause) {
    return new UnfinishedCommandException(false, message, cause);
  }

  /** The words that follow the command's name. */
  String outcome() {
    return hasTakenEffect ? "is incomplete" : "is unconfirmed";
  }
}
