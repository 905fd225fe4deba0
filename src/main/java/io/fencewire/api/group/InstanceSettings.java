package io.fencewire.api.group;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.policy.GroupHubList;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Handler;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The values of a {@link ConsumerOptions} when an instance starts, except those that it sends to its hub.
 *
 * @param endDelegate before each call it gets the check whether that call has timed out or lost its session
 * @param revocationDelegate gets the numbers of the group's revoked messages
 */
public record InstanceSettings(
    GroupHubList hubs,
    int concurrency,
    @Nullable Handler<Throwable> exceptionHandler,
    Consumer<BooleanSupplier> endDelegate,
    Consumer<List<LogRange>> revocationDelegate) {}
