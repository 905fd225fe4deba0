package io.fencewire.storage.copy;

import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.storage.replica.GossipView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The nodes whose copies count: those that a caller has listed, or those that have a role now. */
final class NamedReplicas {
  /** No node is named, so all count that retain the topic. */
  static final NamedReplicas NONE = new NamedReplicas(List.of());

  private final @Nullable HubRole role;
  private Set<PeerId> nodes;

  NamedReplicas(List<PeerId> listed) {
    this.role = null;
    this.nodes = new LinkedHashSet<>(listed);
  }

  /** It has no nodes before {@link #update}. */
  NamedReplicas(HubRole role) {
    this.role = role;
    this.nodes = Set.of();
  }

  /** Takes the present hubs of its role. Returns whether they are others. */
  boolean update(GossipView gossip) {
    Set<PeerId> before = nodes;
    nodes = role == null ? before : new LinkedHashSet<>(gossip.hubs(role));
    return !nodes.equals(before);
  }

  boolean isNone() {
    return role == null && nodes.isEmpty();
  }

  /** Null unless a role names them. */
  @Nullable
  HubRole role() {
    return role;
  }

  Set<PeerId> nodes() {
    return nodes;
  }

  boolean includes(PeerId node) {
    return nodes.contains(node);
  }

  /** Whether a node is named by its identity. A role may be taken from it, but this stays true. */
  boolean lists(PeerId node) {
    return role == null && nodes.contains(node);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NamedReplicas named
        && Objects.equals(role, named.role)
        && (role != null || nodes.equals(named.nodes));
  }

  @Override
  public int hashCode() {
    return role != null ? role.hashCode() : nodes.hashCode();
  }

  /** As an error names them. */
  @Override
  public String toString() {
    return role != null
        ? "a node with the role '" + role.name() + "'"
        : nodes.stream().map(PeerId::brief).collect(Collectors.joining(" or ", "replica ", ""));
  }
}
