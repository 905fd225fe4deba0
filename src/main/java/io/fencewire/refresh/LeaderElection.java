package io.fencewire.refresh;

import io.fencewire.peer.RoleInstance;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Elects one refresher as the leader when a node runs in several JVMs. A leader stays leader.
 * Without one, the refresher with the lowest id takes over. Two can lead during a partition;
 * afterwards the one with the higher id steps down.
 */
final class LeaderElection {
  /** A refresher that is silent for so long is gone. */
  static final long SILENCE_NANOS = 5_000_000_000L;

  /** A refresher that has just started listens for so long before it leads. */
  static final long LISTEN_NANOS = 2_500_000_000L;

  /** Other refreshers that are tracked; a further one is ignored until one is gone. */
  static final int OTHERS_MAX = 64;

  private final long id;
  private final long since;
  private final Map<RoleInstance, Heard> others = new HashMap<>();
  private boolean leads;

  /** Begins to listen. */
  LeaderElection(long id, long now) {
    this.id = id;
    this.since = now;
  }

  /** The last heartbeat of another refresher. */
  private record Heard(boolean leads, long at) {}

  /** Handles another refresher's heartbeat. */
  void heard(RoleInstance other, boolean itLeads, long now) {
    if (others.containsKey(other) || others.size() < OTHERS_MAX) {
      others.put(other, new Heard(itLeads, now));
    }
  }

  /** These JVMs are in the cluster: refreshers in others are gone. */
  void members(Set<String> jvms) {
    others.keySet().removeIf(other -> !jvms.contains(other.jvm()));
  }

  /** Decides whether this refresher leads. */
  boolean leads(long now) {
    others.values().removeIf(heard -> now - heard.at >= SILENCE_NANOS);
    boolean hasLower = others.keySet().stream().anyMatch(other -> other.id() < id);
    boolean hasLeader = others.values().stream().anyMatch(heard -> heard.leads);
    if (leads) {
      leads = others.entrySet().stream()
          .noneMatch(other -> other.getValue().leads && other.getKey().id() < id);
    } else {
      leads = !hasLeader && !hasLower && now - since >= LISTEN_NANOS;
    }
    return leads;
  }
}
