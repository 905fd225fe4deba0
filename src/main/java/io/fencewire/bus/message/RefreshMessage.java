package io.fencewire.bus.message;

import io.fencewire.peer.RoleInstance;
import java.util.List;

/** Messages between the refreshers in the JVMs of a node. */
public sealed interface RefreshMessage extends BusRecord {
  /** The sender. */
  RoleInstance instance();

  /** A refresher's heartbeat, sent every second. */
  record Beat(RoleInstance instance, boolean leads) implements RefreshMessage {}

  /** A part of the leader's address book, so that the next leader does not start empty. */
  record BookPage(RoleInstance instance, List<KnownAddress> addresses) implements RefreshMessage {
    /** Addresses in one page. */
    public static final int SIZE_MAX = 500;
  }
}
