package io.fencewire.api;

import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A private network as its owner sees it.
 *
 * @param version of the policy, as epoch and number, such as {@code 1.7}
 * @param manifests the number of batches in each manifest, the oldest first
 */
public record NetworkReport(
    String name,
    String version,
    List<RoleRights> roles,
    List<MemberReport> members,
    List<Integer> manifests) {
  /**
   * A member and its known nodes.
   *
   * @param hasInvitation whether further nodes can join under its name
   */
  public record MemberReport(MemberStatus status, boolean hasInvitation, List<NodeReport> nodes) {}

  /**
   * A node that the policy lists, or that a member has met.
   *
   * @param version of its policy; null if it did not answer
   */
  public record NodeReport(
      PeerId identity, boolean isReplica, @Nullable String version) {}
}
