package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Issuer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The hubs of a consumer group, as a configuration or an instance names them: by identity, or by a role. */
public record GroupHubList(
    List<PeerId> identities, @Nullable HubRole role) {
  /** No hub is named. */
  public static final GroupHubList NONE = new GroupHubList(List.of(), null);

  /** The most identities in the configuration of a group. */
  public static final int LISTED_MAX = 16;

  public boolean isEmpty() {
    return identities.isEmpty() && role == null;
  }

  /**
   * The hubs now, in their order.
   *
   * @throws IllegalStateException for a role in an open network
   */
  public List<PeerId> resolve(@Nullable PolicyState policy) {
    if (role == null) {
      return identities;
    }
    if (policy == null) {
      throw new IllegalStateException(
          "the role '" + role.name()
              + "' can't name a group's hubs, because only a private network has roles; list their identities");
    }
    return role.hubs(policy);
  }

  /** Whether a node is one of them now. */
  public boolean includes(@Nullable PolicyState policy, PeerId node) {
    return role == null ? identities.contains(node) : policy != null && role.includes(policy, node);
  }

  /**
   * Whether no hub is likely to be missing among these. For a role, each of its keys in the policy must have a hub. One
   * alone is not enough, because hubs may share an invitation.
   */
  public boolean isComplete(@Nullable PolicyState state, List<PeerId> known) {
    Policy policy = state == null ? null : state.current().policy();
    if (role == null || state == null || policy == null) {
      return role == null;
    }
    Set<@Nullable PeerId> keys = new HashSet<>(known);
    known.forEach(hub -> keys.add(Issuer.keyOf(state.issuerOf(hub))));
    return known.size() > 1
        && policy.content().entries().stream()
            .filter(entry -> entry.member().isActive() && entry.member().role().equals(role.name()))
            .allMatch(entry -> keys.contains(entry.key()));
  }

  /** It has a space, which no identity and no member's name has. */
  @Override
  public String toString() {
    return role != null
        ? "role " + role.name()
        : "hubs " + identities.stream().map(PeerId::brief).collect(Collectors.joining(","));
  }
}
