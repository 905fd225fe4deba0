/**
 * The machine's network as a server uses it: ports, dials, names, TLS, and the threads on which
 * handshakes are proved.
 */
@NullMarked
package io.fencewire.server.net;

import org.jspecify.annotations.NullMarked;
