/**
 * The rules that are specific to snarkOS networks: which messages a peer may be sent, at what rate,
 * and what it may request.
 */
@NullMarked
package io.fencewire.protocol.aleo;

import org.jspecify.annotations.NullMarked;
