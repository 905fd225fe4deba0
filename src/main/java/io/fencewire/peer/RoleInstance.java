package io.fencewire.peer;

import java.util.HexFormat;

/**
 * One instance of a role in one JVM. It announces itself periodically.
 *
 * @param id random, and new at each start
 * @param jvm the id of its JVM, shared by all roles in that JVM; empty without a cluster
 */
public record RoleInstance(Role role, long id, String jvm) {
  private static final long SECOND_NANOS = 1_000_000_000L;

  /**
   * The interval of its announcements. Shorter in a cluster, where messages get lost and JVMs hang.
   */
  public long beatNanos() {
    return jvm.isEmpty() ? 5 * SECOND_NANOS : SECOND_NANOS;
  }

  /** After this long without an announcement, it may be considered dead. */
  public long silenceNanos() {
    return jvm.isEmpty() ? 15 * SECOND_NANOS : 5 * SECOND_NANOS;
  }

  /** Role and number: part of the instance's address on the bus. */
  @Override
  public String toString() {
    return role.word() + "." + HexFormat.of().toHexDigits(id);
  }
}
