/**
 * Aleo accounts as identities: keys, addresses and signatures; and what else proves who a node of
 * snarkOS is.
 *
 * <p>Before you use the signatures elsewhere: arithmetic modulo the group's order and the texts of
 * keys are not constant-time, and secrets are not wiped from memory. As in snarkVM, a message and the
 * same message with zero bytes behind it can have the same signature, and bytes behind a signature
 * or an address are ignored.
 */
@NullMarked
package io.fencewire.protocol.identity.aleo;

import org.jspecify.annotations.NullMarked;
