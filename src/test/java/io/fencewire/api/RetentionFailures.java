package io.fencewire.api;

/** Makes the refusal of a full outbox, for tests in other packages. */
public final class RetentionFailures {
  private RetentionFailures() {}

  public static RetentionFullException full(String message) {
    return new RetentionFullException(message);
  }
}
