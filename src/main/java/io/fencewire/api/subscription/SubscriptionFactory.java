package io.fencewire.api.subscription;

import io.fencewire.api.Codec;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.client.PermissionCheck;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.NodeBus;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/** Opens the subscriptions and replays of one {@link PeerNetwork}, which can resume each other. */
public final class SubscriptionFactory {
  private final Vertx vertx;
  private final NodeBus bus;
  private final ResumeCache resumes = new ResumeCache();

  public SubscriptionFactory(Vertx vertx, NodeBus bus) {
    this.vertx = vertx;
    this.bus = bus;
  }

  public <T> MessageSubscription<T> open(
      String topic, @Nullable SubscriptionStart from, Codec<T> codec) {
    TopicMessage.check(topic);
    PermissionCheck.requireToRead(bus, topic);
    return openWhenPermitted(topic, from, codec);
  }

  /** Without the right to read, the stream reports that, and waits for it. */
  public <T> MessageSubscription<T> openWhenPermitted(
      String topic, @Nullable SubscriptionStart from, Codec<T> codec) {
    boolean isPattern = TopicSelector.isPattern(topic);
    if (isPattern && from != null && (from.last() > 0 || from.after() != null)) {
      throw new IllegalArgumentException("pattern '" + TopicSelector.text(topic)
          + "' can be replayed only from the beginning, because its topics have no common order;"
          + " to resume, use a durable reader");
    }
    MessageSubscription<T> stream = bus.loops()
        .asCaller(() ->
            new MessageSubscription<>(vertx, bus, topic, from, codec, isPattern ? null : resumes));
    if (UndeployHook.reportIfLate()) {
      stream.cancel().onFailure(bus.reporter());
    }
    return stream;
  }
}
