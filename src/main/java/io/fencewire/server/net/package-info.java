/** A server's network I/O: listening, dialling, DNS, TLS, and the worker threads for handshakes. */
@NullMarked
package io.fencewire.server.net;

import org.jspecify.annotations.NullMarked;
