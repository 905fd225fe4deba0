package io.fencewire.server;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;

/**
 * Bytes to and from a peer that is reached through another one.
 *
 * @param cut ends both directions at once
 */
public record RelayCircuit(ReadStream<Buffer> from, WriteStream<Buffer> to, Runnable cut) {}
