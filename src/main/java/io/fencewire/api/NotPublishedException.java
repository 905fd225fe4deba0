package io.fencewire.api;

/** The node has not taken a valid message, for example because of a timeout. */
final class NotPublishedException extends IllegalStateException implements FencewireFailure {
  private static final long serialVersionUID = 1;

  NotPublishedException(String message) {
    super(message);
  }

  @Override
  public boolean isRetrySafe() {
    return true;
  }
}
