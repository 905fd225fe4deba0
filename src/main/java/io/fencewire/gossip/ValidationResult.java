package io.fencewire.gossip;

/** What became of the question to a validator. */
enum ValidationResult {
  /** The messages are good, or their topic has no validator: deliver and relay them. */
  ACCEPT,
  /** Their topic has no validator, and they must not be relayed without one: deliver them alone. */
  UNJUDGED,
  /** Neither. It does not count against their author. */
  IGNORE,
  /** Neither. After several in a row their author is ignored on this topic. */
  REJECT,
  /** Neither, for the validator gave no answer in time. Subscribers are told of a gap. */
  EXPIRED
}
