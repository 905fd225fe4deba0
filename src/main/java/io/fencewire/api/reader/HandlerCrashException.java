package io.fencewire.api.reader;

/** A reader's process or WebSocket has ended abnormally while it had a message. */
public final class HandlerCrashException extends Exception {
  private static final long serialVersionUID = 1;

  public HandlerCrashException() {
    this("the reader has crashed while it handled the message");
  }

  public HandlerCrashException(String message) {
    super(message, null, false, false);
  }
}
