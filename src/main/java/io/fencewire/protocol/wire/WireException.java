package io.fencewire.protocol.wire;

/**
 * Received bytes violate the protocol. The message says what was found and what was expected. It
 * has no stack trace: any peer can cause it, and where it was thrown is of no interest.
 */
public final class WireException extends Exception {
  private final boolean tls;

  /** What was wrong, where, and what would be right. */
  public WireException(String message) {
    this(message, false);
  }

  private WireException(String message, boolean tls) {
    super(message, null, false, false);
    this.tls = tls;
  }

  /** The stream begins as TLS does. */
  static WireException ofTls(String message) {
    return new WireException(message, true);
  }

  /** Whether the other end speaks TLS instead. */
  public boolean isTls() {
    return tls;
  }

  /** Returns the value of a field, or throws if it is outside these inclusive limits. */
  public static long within(long value, long min, long max, String field) throws WireException {
    if (value < min || value > max) {
      throw new WireException(field + " is " + value + "; expected " + min + " to " + max);
    }
    return value;
  }
}
