package io.fencewire.gossip;

/** A validator's result for messages, from the best to the worst. */
enum ValidationResult {
  /** The messages are valid, or their topic has no validator: deliver and forward them. */
  ACCEPT,
  /**
   * Their topic has no validator, and they must not be forwarded without one: only deliver them.
   */
  UNJUDGED,
  /** Drop them. It does not count against their author. */
  IGNORE,
  /** Drop them. After several in a row their author is muted on this topic. */
  REJECT,
  /** No verdict: the validator has failed. */
  FAILED,
  /** No verdict: the validator timed out. */
  EXPIRED;

  boolean isAccepted() {
    return this == ACCEPT || this == UNJUDGED;
  }

  /** Whether it is no verdict. */
  boolean isOpen() {
    return this == FAILED || this == EXPIRED;
  }
}
