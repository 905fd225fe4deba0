/**
 * A fast check of Ed25519 signatures by signers that sign often. It only confirms: what it doesn't
 * confirm is for Bouncy Castle to decide, so a signature that it fails to know takes longer, and is
 * accepted as everywhere else. It is given public keys alone, and is not constant in time.
 */
@NullMarked
package io.fencewire.protocol.identity.ed25519;

import org.jspecify.annotations.NullMarked;
