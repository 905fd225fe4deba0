package io.fencewire.api;

/** The node has no name yet, or its enrollers have refused it or are full. See {@link Membership#enrolled}. */
public final class NotEnrolledException extends IllegalStateException implements FencewireFailure {
  private static final long serialVersionUID = 1;

  NotEnrolledException(String message) {
    super(message);
  }

  /** True, because nothing was published. */
  @Override
  public boolean isRetrySafe() {
    return true;
  }
}
