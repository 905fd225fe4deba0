/**
 * Peer selection: discovers, dials and rotates peers, and keeps the address book. Start with {@link
 * io.fencewire.refresh.PeerSelector}.
 */
@NullMarked
package io.fencewire.refresh;

import org.jspecify.annotations.NullMarked;
