package io.fencewire.sim;

/** The topics of the schedule {@code presets}. A device's own topic ends with its member name. */
enum PresetTopic {
  /** Messages of the devices, for the groups {@code billing} and {@code audit}. */
  ORDERS("orders/", false),
  /** Messages of the devices that no group reads. */
  LOGS("logs/", false),
  /** Files of the devices, for the group {@code archive}. */
  SCANS("scans/", true),
  /** Files of the devices that no group reads. */
  VIDEOS("videos/", true),
  /** Messages of the office, which each device reads with a durable reader. */
  COMMANDS("commands/", false),
  /** Files of the office, which each device fetches with a durable reader. */
  FIRMWARE("firmware/", true),
  /** Messages of the office, of which each device keeps a table. */
  PRICES("prices/", false);

  static final String BILLING = "billing";
  static final String ARCHIVE = "archive";

  /** The group that an operator adds and removes. */
  static final String AUDIT = "audit";

  final boolean hasFiles;
  private final String prefix;

  PresetTopic(String prefix, boolean hasFiles) {
    this.prefix = prefix;
    this.hasFiles = hasFiles;
  }

  static PresetTopic ofGroup(String group) {
    return group.equals(ARCHIVE) ? SCANS : ORDERS;
  }

  /** The topic of one member. */
  String of(String member) {
    return prefix + member;
  }

  /** The pattern of all members' topics. */
  String pattern() {
    return prefix + "*";
  }
}
