/** A node's identity: its key pair, signatures, TLS certificate and key file. */
@NullMarked
package io.fencewire.protocol.identity;

import org.jspecify.annotations.NullMarked;
