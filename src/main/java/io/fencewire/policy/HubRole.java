package io.fencewire.policy;

import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A role by which an application or a configuration names hubs, so that it names no machine. Only
 * the policy and a verified certificate give a node that role, never its own claim.
 */
public record HubRole(String name) {
  /** The role that a new network can get for its hubs. */
  public static final String USUAL_NAME = "hub";

  /**
   * Checks the name.
   *
   * @throws IllegalArgumentException if it is a built-in role, which other nodes have too
   */
  public HubRole {
    if (isBuiltIn(name)) {
      throw new IllegalArgumentException(
          "the role '" + name
              + "' can't name hubs, because other nodes have it too; give the hubs a role of their own");
    }
  }

  static boolean isBuiltIn(String name) {
    return name.equals(PolicyEditor.MEMBER_ROLE) || name.equals(PolicyEditor.RELAY_ROLE);
  }

  /** Why this role can't name hubs; null if it can, or if the first policy is still to come. */
  public @Nullable String refusal(Authorizer authorizer) {
    Policy policy = authorizer.policy();
    if (authorizer.isOpen()) {
      return "the role '" + name
          + "' can't name hubs, because an open network has no roles; name them by identity";
    }
    return policy == null || policy.hasRole(name)
        ? null
        : "policy " + policy.version() + " has no role '" + name + "'; its roles are "
            + policy.content().roles().stream().map(RoleRights::name).toList();
  }

  /** Whether the policy lists an invitation or a node with this role. A removed one counts, because its successor is expected. */
  public boolean isAssignedIn(Authorizer authorizer) {
    Policy policy = authorizer.policy();
    return policy != null
        && policy.hasRole(name)
        && policy.content().entries().stream()
            .anyMatch(entry -> entry.member().role().equals(name));
  }

  /** Whether a node is an active member with this role, as far as its certificate is known. */
  public boolean includes(PolicyState policy, PeerId node) {
    policy.followHubs(name);
    MemberStatus member = policy.current().listedMember(node, policy.issuerOf(node));
    return member.isActive() && member.role().equals(name);
  }

  /**
   * The hubs that the policy or the {@link HubDirectory} lists, ordered by identity. This node is
   * among them if it has the role. A hub that is gone stays until the owner removes it. The first
   * call for a role makes the peers report its hubs, so more may follow a moment later.
   */
  public List<PeerId> hubs(PolicyState state) {
    Set<PeerId> known = new TreeSet<>();
    known.add(state.self().identity());
    state.followHubs(name);
    state.hubs().all().forEach(hub -> known.add(hub.node().identity()));
    Policy policy = state.current().policy();
    if (policy != null) {
      policy.content().entries().stream()
          .filter(entry -> !entry.isInvitation() && entry.member().role().equals(name))
          .forEach(entry -> known.add(entry.key()));
    }
    return known.stream().filter(node -> includes(state, node)).toList();
  }

  /** The other hubs of this node's role that store messages. There are none unless this node is such a hub itself. */
  public static List<PeerId> otherReplicas(PolicyState state) {
    String role = state.status().role();
    return !state.self().isReplica() || !state.hubs().roles().contains(role)
        ? List.of()
        : new HubRole(role)
            .hubs(state).stream()
                .filter(hub -> !hub.equals(state.self().identity()))
                .filter(hub -> Optional.ofNullable(state.hubs().find(hub))
                    .filter(MemberNode::isReplica)
                    .isPresent())
                .toList();
  }
}
