package io.fencewire.bus.message;

import io.fencewire.peer.PeerEvent;

/** A connection event that a server publishes at the node's event address. */
public record Announcement(PeerEvent event) implements BusRecord {}
