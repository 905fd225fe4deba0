package io.fencewire.peer;

/**
 * A member of a private network. All nodes that share an invitation have its name.
 *
 * @param name empty if the state is {@link MemberState#UNKNOWN}, like the role
 */
public record MemberStatus(String name, String role, MemberState state) {
  /** A node that the policy does not name. */
  public static final MemberStatus UNKNOWN = new MemberStatus("", "", MemberState.UNKNOWN);

  /** Whether it may connect. */
  public boolean isActive() {
    return state == MemberState.ACTIVE;
  }
}
