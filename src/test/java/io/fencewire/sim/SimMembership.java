package io.fencewire.sim;

import io.fencewire.policy.Invitation;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Makes a {@link ReplicaHost} a member of a private network. It outlasts restarts. */
interface SimMembership {
  PrivateNetwork network();

  /** Opens the membership for one run. */
  MembershipStore open();

  /** Opens a host's store with simulated keys. */
  static MembershipStore openStore(
      ReplicaHost host, MembershipFolder folder, Invitation invitation) {
    try {
      return Objects.requireNonNull(MembershipStore.open(
          folder,
          invitation,
          seed -> new ToyIdentity(ByteBuffer.wrap(seed).getInt()),
          host.node.identity(),
          host.journal.folder() != null));
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }
}
