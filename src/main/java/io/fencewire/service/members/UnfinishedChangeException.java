package io.fencewire.service.members;

/** An owner's command has stopped after it stored a new policy. */
public final class UnfinishedChangeException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private final boolean hasTakenEffect;

  UnfinishedChangeException(String message, Throwable cause, boolean hasTakenEffect) {
    super(message, cause);
    this.hasTakenEffect = hasTakenEffect;
  }

  /** Whether a member has stored a policy of this command. If not, the next command delivers it. */
  public boolean hasTakenEffect() {
    return hasTakenEffect;
  }
}
