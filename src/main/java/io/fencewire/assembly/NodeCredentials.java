package io.fencewire.assembly;

import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.StartCounter;
import io.fencewire.service.members.MembershipStore;
import org.jspecify.annotations.Nullable;

/**
 * Who a node is in one run: what it has read from its key file and the files beside that.
 *
 * @param startNumber grows with each start of this identity; 0 is its first one
 * @param starts saves that number; null without a key file
 * @param membership null in an open network
 */
public record NodeCredentials(
    SigningIdentity identity,
    long startNumber,
    @Nullable StartCounter starts,
    @Nullable MembershipStore membership,
    boolean isLasting) {
  /** An identity outlasts a restart if it has a key file. */
  public NodeCredentials(
      SigningIdentity identity,
      long startNumber,
      @Nullable StartCounter starts,
      @Nullable MembershipStore membership) {
    this(identity, startNumber, starts, membership, starts != null);
  }
}
