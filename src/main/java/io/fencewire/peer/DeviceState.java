package io.fencewire.peer;

/** Whether a device in the hubs' list can be reached. */
public enum DeviceState {
  /** A hub that answers has a connection to it. */
  ONLINE,
  /** A gateway claims that it has the device. */
  BEHIND_GATEWAY,
  /** It has no route, or it has missed its daily report. */
  SILENT,
  /** It has just left, or its hub does not answer or has just restarted. It may be running. */
  UNKNOWN,
  /** It has gone, and is not expected back: it is suspended, or is not known to keep its identity, as a command. */
  LEFT,
  /** The policy has this member, and no hub has seen a node of it. */
  NEVER_SEEN
}
