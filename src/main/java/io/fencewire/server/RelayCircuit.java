package io.fencewire.server;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;

/**
 * The byte streams to and from a peer that is reached through a relay.
 *
 * @param cut closes both directions immediately
 * @param refuse does the same, and tells the other end to retry
 */
public record RelayCircuit(
    ReadStream<Buffer> from, WriteStream<Buffer> to, Runnable cut, Runnable refuse) {}
