package io.fencewire.peer;

import io.fencewire.common.EnumNames;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** The parts of a node that communicate over the event bus. */
public enum Role {
  SERVER,
  HEARTBEAT,
  GOSSIP,
  REFRESH;

  /** All roles, as in a node that runs in one JVM. */
  public static final Set<Role> ALL = Collections.unmodifiableSet(EnumSet.allOf(Role.class));

  /** The name used in addresses, options and logs. */
  public String word() {
    return EnumNames.of(this);
  }
}
