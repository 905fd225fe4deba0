package io.fencewire.protocol.identity.aleo;

/** Bytes or a string are not a valid encoding; the message says what was found and expected. */
public final class EncodingException extends Exception {
  private static final long serialVersionUID = 1;

  EncodingException(String message) {
    super(message);
  }
}
