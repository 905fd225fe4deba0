package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.SerialSet;

/** An enroller that the owner adds: whose names it may grant, and with which role. */
public final class EnrollerOptions {
  private final String name;
  private final String role;
  private final String prefix;
  private int depth;
  private String hostRole = HubRole.USUAL_NAME;
  private long limit = SerialSet.SERIAL_MAX;

  /**
   * One that grants names with one level after its prefix, and runs on a hub.
   *
   * @param role that of its devices. It may have no right to every topic
   * @param prefix the first levels of their names, such as {@code acme/}; at most 28 bytes
   */
  public EnrollerOptions(String name, String role, String prefix) {
    this.name = ArgumentCheck.given(name, "name");
    this.role = ArgumentCheck.given(role, "role");
    this.prefix = ArgumentCheck.given(prefix, "prefix");
    this.depth = prefix.strip().replaceFirst("/\\*?\\z", "").split("/", -1).length + 1;
  }

  public String getName() {
    return name;
  }

  public String getRole() {
    return role;
  }

  public String getPrefix() {
    return prefix;
  }

  /** Sets the number of levels in each name, with those of the prefix: 3 for {@code acme/north/17}. At most 8. */
  public EnrollerOptions setDepth(int depth) {
    this.depth = depth;
    return this;
  }

  public int getDepth() {
    return depth;
  }

  /** Sets the role of the node that runs it. Only nodes of that role get its applications. */
  public EnrollerOptions setHostRole(String hostRole) {
    this.hostRole = ArgumentCheck.given(hostRole, "hostRole");
    return this;
  }

  public String getHostRole() {
    return hostRole;
  }

  /** Sets how many grants it may make. The default and the most is 1,048,576. */
  public EnrollerOptions setLimit(long limit) {
    this.limit = limit;
    return this;
  }

  public long getLimit() {
    return limit;
  }
}
