package io.fencewire.peer;

/** What the policy of a private network says about a node. */
public enum MemberState {
  /** It may connect, and has the rights of its role. */
  ACTIVE,
  /** It may not connect. Its messages are still valid. */
  SUSPENDED,
  /** It may not connect. Only the messages that the owner has listed in a manifest are valid. */
  REMOVED,
  /** The policy does not name it, or there is no policy here yet. */
  UNKNOWN
}
