package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.storage.journal.CopyDefaults;
import io.fencewire.storage.replica.ReplicaContext;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides whose copy counts when the application has named no replica. */
final class CopyPolicy {
  private final ReplicaContext node;
  private final Function<String, NamedReplicas> roles;
  private CopyDefaults defaults = CopyDefaults.NONE;

  /** {@code roles} gives the present nodes of a role, without a search of the policy. */
  CopyPolicy(ReplicaContext node, Function<String, NamedReplicas> roles) {
    this.node = node;
    this.roles = roles;
  }

  void setDefaults(CopyDefaults configured) {
    defaults = configured;
  }

  /** Fills in what a caller has left open. */
  AwaitCopies complete(AwaitCopies given) {
    return defaults.complete(
        given,
        node.gossip().authorizer(),
        role -> roles.apply(role.name()).nodes().size());
  }

  /**
   * Whether this node's copy counts. A gateway may evict a message before a hub has it, so its copy frees no backlog.
   *
   * @param retainsTopic what the node says of itself
   */
  boolean counts(PeerId peer, OwnLogCopies log, boolean retainsTopic) {
    return log.isInOutbox
        ? isHub(peer, retainsTopic, log.named.lists(peer))
        : retainsTopic && !CopyFailureExplainer.isOnlyCache(node, peer, log);
  }

  /** Without a role for hubs, a hub is a node that carries every topic, and that is no untrusted peer. */
  private boolean isHub(PeerId peer, boolean retainsTopic, boolean isNamed) {
    if (role() != null) {
      return roleHubs().contains(peer);
    }
    return node.topology().isUpstreamHub(peer)
        && (isNamed
            || node.replicas().isConfigured(peer)
            || (retainsTopic && node.replicas().isKnown(peer))
            || node.topology().isBehindCache(peer, node.replicas()::isKnown));
  }

  /** Whether a node that has counted as a hub can still be one. A role tells that at any time, and so does a link to an edge node. */
  boolean mayStayHub(PeerId peer) {
    return role() == null && node.topology().topicsToNotify(peer) == null;
  }

  /** The other nodes with the role of the hubs; empty if there is no such role. */
  Set<PeerId> roleHubs() {
    HubRole role = role();
    return role == null ? Set.of() : roles.apply(role.name()).nodes();
  }

  /** The nodes that an outbox waits for, as an error names them. */
  String describeHubs() {
    HubRole role = role();
    return role == null ? "a hub" : new NamedReplicas(role).toString();
  }

  private @Nullable HubRole role() {
    return defaults.roleIn(node.gossip().authorizer());
  }
}
