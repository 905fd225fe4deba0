package io.fencewire.app.doctor;

import io.fencewire.common.EnumNames;

/** What the doctor can find. Scripts depend on the ids, so a constant is never renamed. */
public enum FindingKind {
  /** The node has no preset. */
  NO_PRESET(Severity.WARNING),
  /** A node that others depend on keeps its messages only in memory. */
  NO_STORAGE(Severity.ERROR),
  /** A device keeps its messages only in memory. */
  MEMORY_ONLY(Severity.NOTE),
  /** The node is not a member of a private network. */
  OPEN_NETWORK(Severity.WARNING),
  /** Connections to peers are not encrypted. */
  PLAIN_TRANSPORT(Severity.ERROR),
  /** A setting can lose messages without an error, although the node has a preset. */
  UNSAFE_SETTING(Severity.WARNING),
  /** Messages expire in less than an hour. */
  SHORT_RETENTION(Severity.WARNING),
  /** A group retries a failing message for ever. */
  UNLIMITED_ATTEMPTS(Severity.NOTE),
  /** One author can fill a refusing rule. */
  NO_AUTHOR_LIMIT(Severity.NOTE),
  /** An evicting rule takes its topics out of the outbox. */
  RULE_BYPASSES_OUTBOX(Severity.NOTE),
  /** A rule may evict messages that a group has not handled. */
  RULE_IGNORES_GROUP(Severity.WARNING),
  /** A node with a token for metrics has the default name. */
  DEFAULT_NAME(Severity.NOTE),
  /** A clustered event bus may run without mutual TLS. */
  INSECURE_CLUSTER(Severity.WARNING),
  /** A key, a membership, a token or a certificate that the node needs to start is missing or invalid. */
  UNUSABLE_FILE(Severity.ERROR),
  /** The admin port has no token. */
  ADMIN_NO_TOKEN(Severity.ERROR),
  /** The admin port listens beyond loopback without TLS. */
  ADMIN_NO_TLS(Severity.WARNING),
  /** Other users can read the TLS key of the admin port. */
  ADMIN_KEY_READABLE(Severity.WARNING),
  /** A node that others must dial listens only on loopback. */
  LOOPBACK_ONLY(Severity.WARNING),
  /** A hub has no inbound slots. */
  NO_INBOUND_SLOTS(Severity.WARNING),
  /** The only hub listens on a port that the policy does not announce. */
  PORT_NOT_ANNOUNCED(Severity.NOTE),
  /** An edge node has no address to dial. */
  NO_BOOTSTRAP(Severity.WARNING),
  /** The node has no connection to its network. */
  NO_PEERS(Severity.ERROR),
  /** At least 90 % of the inbound slots are taken. */
  SLOTS_FULL(Severity.WARNING),
  /** The node is suspended or removed, or has started and was never admitted. */
  NOT_ADMITTED(Severity.ERROR),
  /** The policy has format 1, which has no read rights. */
  POLICY_FORMAT(Severity.WARNING),
  /** The policy has used at least 80 % of one of its limits. */
  POLICY_ALMOST_FULL(Severity.WARNING),
  /** An invitation still admits new nodes. */
  OPEN_INVITATION(Severity.WARNING),
  /** A member has a role with all rights. */
  ROLE_ALL_RIGHTS(Severity.WARNING),
  /** A role reads every topic, although it is not that of the hubs or the relays. */
  ROLE_READS_ALL(Severity.NOTE),
  /** A hub or a peer has a role that may not read every topic. */
  ROLE_READS_TOO_LITTLE(Severity.ERROR),
  /** The hubs have no role of their own, or this hub lacks it. */
  NO_HUB_ROLE(Severity.WARNING),
  /** The network has only one hub. */
  ONE_HUB(Severity.WARNING),
  /** The network has several hubs, but announces only one address. */
  ONE_HUB_ADDRESS(Severity.WARNING),
  /** The policy names a hub that this hub has never met. */
  HUB_NEVER_SEEN(Severity.WARNING),
  /** A group runs on only one hub. */
  GROUP_NO_STANDBY(Severity.WARNING),
  /** The retention and the quota for files exceed the disk. */
  DISK_TOO_SMALL(Severity.WARNING),
  /** The disk of the storage directory has almost no free space. */
  DISK_ALMOST_FULL(Severity.WARNING),
  /** The storage directory is on a file system in memory. */
  DISK_VOLATILE(Severity.ERROR),
  /** The cache, the connections and the configured tables can exceed the heap. */
  HEAP_TOO_SMALL(Severity.WARNING),
  /** Two clocks differ by 30 s or more. */
  CLOCK_SKEW(Severity.WARNING),
  /** A component of the node does not reply. */
  COMPONENT_DOWN(Severity.ERROR),
  /** A hub or a gateway that should stand in is unreachable or not ready. */
  MACHINE_MISSING(Severity.WARNING),
  /** The node is degraded for another cause, such as a failing disk or a stuck reader. */
  DEGRADED(Severity.ERROR),
  /** The root key is still in the owner's directory. */
  ROOT_KEY_ONLINE(Severity.WARNING);

  /** How urgent a finding is. */
  enum Severity {
    /** The node is unsafe or fails now. */
    ERROR,
    /** A failure or an attack would do avoidable harm. */
    WARNING,
    /** The choice is right for some applications. It does not change the exit code. */
    NOTE
  }

  final Severity severity;

  FindingKind(Severity severity) {
    this.severity = severity;
  }

  /** Its name in the output, such as {@code one-hub}. */
  public String id() {
    return EnumNames.of(this).replace('_', '-');
  }
}
