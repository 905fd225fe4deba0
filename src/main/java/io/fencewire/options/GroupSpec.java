package io.fencewire.options;

import io.fencewire.peer.PeerId;
import io.fencewire.policy.GroupHubList;
import java.time.Duration;
import java.util.List;

/**
 * One entry of {@code groups}.
 *
 * @param selector its topic, or the name of its pattern
 * @param instances empty if the policy decides
 * @param maxAttempts {@link Integer#MAX_VALUE} for no limit
 * @param hubs those that share its state; none if this hub has the group alone
 */
public record GroupSpec(
    String name,
    String selector,
    List<PeerId> instances,
    int maxAttempts,
    Duration backoff,
    Duration maxBackoff,
    Duration timeout,
    boolean isFromNow,
    GroupHubList hubs) {}
