package io.fencewire.sim;

import io.fencewire.policy.PrivateNetwork;
import io.fencewire.service.members.MembershipStore;

/** Makes a {@link ReplicaHost} a member of a private network. It outlasts restarts. */
interface SimMembership {
  PrivateNetwork network();

  /** Opens the membership for one run. */
  MembershipStore open();
}
