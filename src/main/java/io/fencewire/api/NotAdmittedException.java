package io.fencewire.api;

/** The private network refuses this node, and only its owner can change that. See {@link Membership#checkAdmitted}. */
public final class NotAdmittedException extends IllegalStateException implements FencewireFailure {
  private static final long serialVersionUID = 1;

  NotAdmittedException(String message) {
    super(message);
  }

  /** True, because the check has no effect. */
  @Override
  public boolean isRetrySafe() {
    return true;
  }
}
