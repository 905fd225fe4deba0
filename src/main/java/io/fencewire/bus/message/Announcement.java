package io.fencewire.bus.message;

import io.fencewire.peer.PeerEvent;

/** What a server announces to everybody on the node's address for events. */
public record Announcement(PeerEvent event) implements BusRecord {}
