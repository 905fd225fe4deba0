package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.group.InstanceSettings;
import io.fencewire.api.reader.DispatchPolicy;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.GroupHubList;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Handler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Options of one instance of a consumer group. Retries and the timeout are configured on the hub.
 *
 * <p>This instance joins the group {@code billing}, which the hubs define, and handles four orders at a time:
 *
 * <pre>{@code
 * ConsumerOptions options = new ConsumerOptions().setConcurrency(4);
 * network.topic("orders", Codec.json())
 *     .consume("billing", options, order -> book(order))
 *     .onFailure(problem -> log("the hubs have refused this instance: " + problem));
 * }</pre>
 */
public final class ConsumerOptions {
  private GroupHubList hubs = GroupHubList.NONE;
  private int concurrency = 1;
  private int maxBatchSize = 500;
  private long maxBatchWaitMillis;
  private Consumer<BooleanSupplier> endDelegate = check -> {};
  private Consumer<List<LogRange>> revocationDelegate = messages -> {};
  private @Nullable Handler<Throwable> exceptionHandler;
  private boolean handlesOutages;

  /**
   * Creates the defaults. In a private network, the hubs are the nodes with the role of the key {@code publish.replicaRole}, or else
   * with the role {@code hub}. In an open network they must be {@linkplain #setHubs set}.
   */
  public ConsumerOptions() {}

  /**
   * The only nodes from which the instance takes messages. It works for one at a time: the first that accepts it. Those
   * hubs share their offsets only if the group's configuration names them too. Otherwise each delivers every message.
   */
  public ConsumerOptions setHubs(PeerId... identities) {
    hubs = new GroupHubList(
        Stream.of(ArgumentCheck.given(identities, "hubs"))
            .map(one -> ArgumentCheck.given(one, "hub"))
            .distinct()
            .toList(),
        null);
    return this;
  }

  /**
   * In a private network, takes messages from whichever node with this role delivers the group. A hub can then be
   * replaced without a change here. It replaces {@link #setHubs}.
   *
   * @throws IllegalArgumentException for {@code member} and {@code relay}, which other nodes have too
   */
  public ConsumerOptions setHubRole(String role) {
    hubs = new GroupHubList(List.of(), new HubRole(ArgumentCheck.given(role, "role")));
    return this;
  }

  /** Runs up to this many handler calls at a time, 1 to 1,024. The default is 1. */
  public ConsumerOptions setConcurrency(int calls) {
    concurrency = ArgumentCheck.count(calls, DispatchPolicy.CONCURRENCY_MAX, "concurrency");
    return this;
  }

  /** The most messages in one call of a {@linkplain Topic#consumeBatch batch handler}, 1 to 10,000. The default is 500. */
  public ConsumerOptions setMaxBatchSize(int messages) {
    maxBatchSize = ArgumentCheck.count(messages, DispatchPolicy.BATCH_SIZE_MAX, "maxBatchSize");
    return this;
  }

  /** How long a message waits for others to fill its batch. The default is zero: a batch takes what is queued. */
  public ConsumerOptions setMaxBatchWait(Duration wait) {
    maxBatchWaitMillis =
        Duration.ZERO.equals(wait) ? 0 : ArgumentCheck.millis(wait, "maximum batch wait");
    return this;
  }

  /**
   * Sets the handler for errors that keep the instance out of its group. A {@link PeerException} means that no hub is
   * available, and an {@link IllegalStateException} that all refuse. The instance keeps trying. Without a handler, they are logged.
   */
  public ConsumerOptions setExceptionHandler(Handler<Throwable> handler) {
    exceptionHandler = ArgumentCheck.given(handler, "handler");
    handlesOutages = true;
    return this;
  }

  /**
   * Sets a handler like {@link #setExceptionHandler}, but only for the errors that are no {@link PeerException}, such as a refusal by all
   * hubs. That no hub is available is then logged, and is a warning only after a minute. Each of the two methods replaces the other's handler.
   */
  public ConsumerOptions setRefusalHandler(Handler<Throwable> handler) {
    exceptionHandler = ArgumentCheck.given(handler, "handler");
    handlesOutages = false;
    return this;
  }

  InstanceSettings toSettings() {
    return new InstanceSettings(
        hubs, concurrency, exceptionHandler, handlesOutages, endDelegate, revocationDelegate);
  }

  GroupMessage.Join toJoin(String group, String selector, boolean isBatched) {
    int length = ArgumentCheck.given(group, "group name").getBytes(StandardCharsets.UTF_8).length;
    ArgumentCheck.count(length, TopicMessage.TOPIC_MAX, "the length of a group name");
    return new GroupMessage.Join(
        group, selector, isBatched ? maxBatchSize : 1, isBatched ? maxBatchWaitMillis : 0);
  }

  /** Before each call, the delegate gets the check whether that call has timed out or lost its session. */
  void setEndDelegate(Consumer<BooleanSupplier> delegate) {
    endDelegate = delegate;
  }

  /** The delegate gets the numbers of the group's revoked messages. */
  void setRevocationDelegate(Consumer<List<LogRange>> delegate) {
    revocationDelegate = delegate;
  }
}
