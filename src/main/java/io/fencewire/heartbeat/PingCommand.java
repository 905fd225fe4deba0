package io.fencewire.heartbeat;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;

/**
 * A request to the server to send one ping.
 *
 * @param token the generation it is meant for
 * @param lease our right to act on that generation
 * @param nonce not zero; matches the Pong to this ping
 * @param idleNanos the server skips it after traffic in both directions within this time
 */
public record PingCommand(ConnectionToken token, Lease lease, long nonce, long idleNanos) {}
