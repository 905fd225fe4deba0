package io.fencewire.api;

import io.fencewire.peer.PeerId;
import io.vertx.core.buffer.Buffer;

/**
 * An incoming request.
 *
 * <p>A handler gets the request, and returns a future of the reply:
 *
 * <pre>{@code
 * network.handle("greet", request -> Future.succeededFuture(Buffer.buffer("Hello, " + request.from())));
 * }</pre>
 *
 * @param from the caller's authenticated identity
 * @param call the request id; unchanged if the request is retried after a connection has closed
 */
public record PeerRequest(PeerId from, String topic, long call, Buffer body) {}
