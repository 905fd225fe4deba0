package io.fencewire.server;

import io.fencewire.peer.Lease;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The role instances that are assigned to one connection, each with its own lease. */
final class ConnectionRoleAssignments {
  private final Map<Role, Lease> leases = new EnumMap<>(Role.class);
  private final Map<Role, RoleInstance> holders = new EnumMap<>(Role.class);

  /**
   * Assigns the connection to an instance of a role, or with null to none. The previous holder's
   * lease is stale from now on.
   */
  void give(Role role, @Nullable RoleInstance instance, Lease lease) {
    if (instance == null) {
      holders.remove(role);
    } else {
      holders.put(role, instance);
    }
    leases.put(role, lease);
  }

  /** The instance of a role that holds this connection, or null. */
  @Nullable
  RoleInstance holder(Role role) {
    return holders.get(role);
  }

  /** The lease in force for a role. */
  Lease lease(Role role) {
    return leases.getOrDefault(role, Lease.NONE);
  }

  /** Whether a command with this lease may be executed. */
  boolean honours(Lease lease) {
    return lease.equals(Lease.NONE)
        || lease.equals(lease(Role.HEARTBEAT))
        || lease.equals(lease(Role.GOSSIP));
  }
}
