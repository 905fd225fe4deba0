/**
 * The peer-to-peer protocol, independent of sockets: the wire format ({@code wire}), authentication
 * ({@code handshake}), keys and signatures ({@code identity}), and the rules of snarkOS networks
 * ({@code aleo}).
 */
@NullMarked
package io.fencewire.protocol;

import org.jspecify.annotations.NullMarked;
