package io.fencewire.mqtt;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.MessageRejectedException;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.Gap;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The durable reader of one outbound route. A message is handled when the broker has acknowledged it. */
final class OutboundReader implements BridgePart {
  private static final Duration BACKOFF = Duration.ofSeconds(1);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);

  private final BridgeContext bridge;
  private final MqttRoute route;
  private final OutboundSession session;
  private final ProblemReporter problem;
  // Null while a start is due.
  private @Nullable Future<Subscription> reader;
  private boolean hasStopped;

  OutboundReader(BridgeContext bridge, MqttRoute route, OutboundSession session) {
    this.bridge = bridge;
    this.route = route;
    this.session = session;
    this.problem = new ProblemReporter(
        bridge.millis(), "the route of '" + route.topic() + "' reads its topic");
  }

  @Override
  public void tick() {
    if (reader == null && bridge.mayUse(route)) { // else health has the cause "membership"
      hasStopped = false;
      Future<Subscription> started = Future.succeededFuture().compose(now -> start());
      reader = started;
      started.onComplete(
          running -> {
            if (!hasStopped) {
              problem.clear();
            }
          },
          this::stopped);
    }
  }

  private Future<Subscription> start() {
    ReaderOptions options = new ReaderOptions()
        .setFromNow(bridge.options().isFromNow())
        .setBackoff(BACKOFF, BACKOFF_MAX)
        .setGapHandler(this::skipped)
        .setExceptionHandler(this::stopped);
    return bridge.topicOf(route).read("mqtt-" + bridge.options().clientId(), options, this::send);
  }

  /** Restarts the reader, because it does not report its recovery. The restart fails while the problem lasts. */
  private void stopped(Throwable cause) {
    problem.set("the route of '" + route.topic() + "' can't read", cause);
    if (!hasStopped) {
      hasStopped = true;
      close().onComplete(cancelled -> reader = null);
    }
  }

  private Future<Void> send(Message<Envelope<Buffer>> message) {
    String key = message.body().key();
    if (key == null || !MqttText.isValid(key) || !route.filter().matches(key)) {
      throw new MessageRejectedException("its key must be an MQTT topic within " + route.filter()
          + ", and is " + (key == null ? "missing" : MqttText.quoted(key)));
    }
    return session.send(message, key);
  }

  private void skipped(Gap gap) {
    bridge
        .losses()
        .add(
            LossReporter.Kind.GAP,
            gap.to() - gap.from() + 1,
            "the reader of '" + route.topic() + "' has a gap with the reason " + gap.reason());
  }

  @Override
  public Stream<String> problems() {
    return problem.stream();
  }

  @Override
  public Future<Void> close() {
    return reader == null
        ? Future.succeededFuture()
        : reader.compose(Subscription::cancel, notStarted -> Future.succeededFuture());
  }
}
