package io.fencewire.api.group;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.policy.GroupHubList;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Handler;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The values of a {@link ConsumerOptions} when an instance starts, except those that it sends to its hub.
 *
 * @param handlesOutages whether the exception handler also gets each {@code PeerException}
 * @param endDelegate before each call it gets the check whether that call has timed out or lost its session
 * @param revocationDelegate gets the numbers of the group's revoked messages
 */
public record InstanceSettings(
    GroupHubList hubs,
    int concurrency,
    @Nullable Handler<Throwable> exceptionHandler,
    boolean handlesOutages,
    Consumer<BooleanSupplier> endDelegate,
    Consumer<List<LogRange>> revocationDelegate) {
  /**
   * These settings with the node's own role for hubs.
   *
   * @throws IllegalArgumentException if the role is empty, as in an open network
   */
  public InstanceSettings withHubRole(String role) {
    if (role.isEmpty()) {
      throw new IllegalArgumentException(
          "an instance of a group needs its hub's identity, because an open network has no roles: call setHubs, or in JSON give hubs");
    }
    return new InstanceSettings(
        new GroupHubList(List.of(), new HubRole(role)),
        concurrency,
        exceptionHandler,
        handlesOutages,
        endDelegate,
        revocationDelegate);
  }
}
