package io.fencewire.bus.message;

import io.fencewire.peer.RoleInstance;
import java.util.List;

/** What the refreshers of a node, each in a JVM of its own, tell each other. */
public sealed interface RefreshMessage extends BusRecord {
  /** Which refresher says this. */
  RoleInstance instance();

  /** A refresher is there, and leads or not: said every second. */
  record Beat(RoleInstance instance, boolean leads) implements RefreshMessage {}

  /** A part of the leader's address book, so that the next leader does not start anew. */
  record BookPage(RoleInstance instance, List<KnownAddress> addresses) implements RefreshMessage {
    /** Addresses in one page. */
    public static final int SIZE_MAX = 500;
  }
}
