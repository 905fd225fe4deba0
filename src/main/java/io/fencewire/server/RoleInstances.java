package io.fencewire.server;

import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the live instances of the other roles, and picks one for a connection: one in this JVM,
 * else round-robin. Each instance announces itself periodically. One that is silent for too long
 * counts as gone; pauses of this process don't count.
 */
final class RoleInstances {
  /** Instances that are remembered; a further one is not heard until another is gone. */
  static final int INSTANCES_MAX = 256;

  private final String jvm;
  private final LocalPauseDetector pauses;
  private final Map<RoleInstance, Long> heardAt = new LinkedHashMap<>();

  /** Nobody is there yet; {@code jvm} is the one this server runs in. */
  RoleInstances(String jvm, LocalPauseDetector pauses) {
    this.jvm = jvm;
    this.pauses = pauses;
  }

  /** An instance says that it is there; true if that was not known. */
  boolean heard(RoleInstance instance, long now) {
    if (!heardAt.containsKey(instance) && heardAt.size() >= INSTANCES_MAX) {
      return false;
    }
    return heardAt.put(instance, pauses.awake(now)) == null;
  }

  /** An instance is gone; true if it was there. */
  boolean left(RoleInstance instance) {
    return heardAt.remove(instance) != null;
  }

  /** Takes those out that have been silent for too long. */
  List<RoleInstance> takeSilent(long now) {
    long awake = pauses.awake(now);
    List<RoleInstance> silent = new ArrayList<>();
    heardAt.forEach((instance, at) -> {
      if (awake - at >= instance.silenceNanos()) {
        silent.add(instance);
      }
    });
    silent.forEach(heardAt::remove);
    return silent;
  }

  /**
   * Who should look after a connection that {@code present} looks after now, or nobody: of those in
   * this JVM the newest, else the present one, else the one that was chosen longest ago. Null if
   * nobody plays the role.
   */
  @Nullable
  RoleInstance choose(Role role, @Nullable RoleInstance present) {
    RoleInstance local = null;
    RoleInstance remote = null;
    for (RoleInstance instance : heardAt.keySet()) {
      if (instance.role() == role && instance.jvm().equals(jvm)) {
        local = instance;
      } else if (instance.role() == role && remote == null) {
        remote = instance;
      }
    }
    if (local != null) {
      return local;
    }
    if (present != null && heardAt.containsKey(present)) {
      return present;
    }
    return remote == null ? null : takeTurn(remote);
  }

  /** All that are there. */
  List<RoleInstance> all() {
    return List.copyOf(heardAt.keySet());
  }

  private RoleInstance takeTurn(RoleInstance chosen) {
    Long at = heardAt.remove(chosen);
    if (at != null) {
      heardAt.put(chosen, at);
    }
    return chosen;
  }
}
