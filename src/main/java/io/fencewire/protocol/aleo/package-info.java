/**
 * What is different in the networks of snarkOS: which messages a peer may be sent, how often, and
 * what it can ask for.
 */
@NullMarked
package io.fencewire.protocol.aleo;

import org.jspecify.annotations.NullMarked;
