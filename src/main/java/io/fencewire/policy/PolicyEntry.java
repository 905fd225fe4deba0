package io.fencewire.policy;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;

/**
 * One key in a policy.
 *
 * @param isInvitation whether the key certifies nodes; otherwise it is a node's own
 */
public record PolicyEntry(PeerId key, boolean isInvitation, MemberStatus member) {
  PolicyEntry with(MemberState state) {
    return new PolicyEntry(
        key, isInvitation, new MemberStatus(member.name(), member.role(), state));
  }

  boolean isRemoved() {
    return member.state() == MemberState.REMOVED;
  }
}
