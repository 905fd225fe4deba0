package io.fencewire.api;

import io.fencewire.peer.PeerId;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Revoked messages that were signed together, and that a replica holds back. They can only be approved together.
 *
 * @param hash names exactly these messages in an approval
 * @param member the author's member name; empty if the policy no longer has it
 * @param replicas the nodes that hold it
 * @param messages their ids and times are the author's claims. A body includes its headers
 */
public record HeldBatch(
    String hash, String member, List<PeerId> replicas, List<Message<Buffer>> messages) {}
