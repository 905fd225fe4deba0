package io.fencewire.gossip;

/** The result of a request to a validator. */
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
  /** Drop them: the validator timed out. Subscribers get a gap. */
  EXPIRED
}
