/**
 * The handshakes that authenticate a peer, and the network parameters that both ends must share.
 */
@NullMarked
package io.fencewire.protocol.handshake;

import org.jspecify.annotations.NullMarked;
