package io.fencewire.api;

import io.fencewire.peer.PeerId;
import java.util.List;

/**
 * The result of an owner's command.
 *
 * @param version of the policy, as epoch and number, such as {@code 1.7}
 * @param isDelivered whether a member has stored it. If not, the next command or an invitation takes
 *     it there
 * @param keptBatches how many batches stay valid by a new manifest
 * @param answered the nodes that were asked for such batches, and answered
 * @param silent the nodes that may have such batches, and were not read
 * @param pinned the nodes that replace an invitation
 */
public record OwnerReport(
    String version,
    boolean isDelivered,
    int keptBatches,
    List<PeerId> answered,
    List<PeerId> silent,
    List<PeerId> pinned) {}
