package io.fencewire.policy;

import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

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
    if (name.equals(PolicyEditor.MEMBER_ROLE) || name.equals(PolicyEditor.RELAY_ROLE)) {
      throw new IllegalArgumentException(
          "the role '" + name
              + "' can't name hubs, because other nodes have it too; give the hubs a role of their own");
    }
  }

  /** Whether a node is an active member with this role, as far as its certificate is known. */
  public boolean includes(PolicyState policy, PeerId node) {
    MemberStatus member = policy.current().member(node, policy.issuerOf(node));
    return member.isActive() && member.role().equals(name);
  }

  /**
   * The hubs that the policy lists or that this node has met, ordered by identity. This node is
   * among them if it has the role. A hub that is gone stays until the owner removes it.
   */
  public List<PeerId> hubs(PolicyState state) {
    Set<PeerId> known = new TreeSet<>();
    known.add(state.self().identity());
    state.nodes().forEach(node -> known.add(node.identity()));
    Policy policy = state.current().policy();
    if (policy != null) {
      policy.content().entries().stream()
          .filter(entry -> !entry.isInvitation())
          .forEach(entry -> known.add(entry.key()));
    }
    return known.stream().filter(node -> includes(state, node)).toList();
  }
}
