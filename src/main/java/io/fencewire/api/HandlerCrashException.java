package io.fencewire.api;

/** A reader's process or WebSocket has ended abnormally while it had a message. */
final class HandlerCrashException extends Exception {
  private static final long serialVersionUID = 1;

  HandlerCrashException() {
    this("the reader has crashed while it handled the message");
  }

  HandlerCrashException(String message) {
    super(message, null, false, false);
  }
}
