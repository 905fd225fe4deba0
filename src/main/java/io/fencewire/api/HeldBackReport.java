package io.fencewire.api;

import io.fencewire.peer.PeerId;
import java.util.List;

/**
 * The revoked messages that the replicas of a private network hold back.
 *
 * @param fingerprint names all these batches, and no others, in an approval
 * @param silent the replicas that could not be read
 * @param isComplete false if a replica was unreachable, or the list has reached its limit
 */
public record HeldBackReport(
    String fingerprint, List<HeldBatch> batches, List<PeerId> silent, boolean isComplete) {}
