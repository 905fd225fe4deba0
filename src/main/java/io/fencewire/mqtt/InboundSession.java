package io.fencewire.mqtt;

import io.fencewire.api.Envelope;
import io.fencewire.api.PublishOptions;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.mqtt.messages.MqttConnAckMessage;
import io.vertx.mqtt.messages.MqttPublishMessage;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The persistent MQTT session of one inbound filter.
 *
 * <p>If the filter is no longer configured, the broker may still have messages in its session. The present routes then take those
 * that they match, and the session is deleted when it is empty.
 */
final class InboundSession implements BridgePart, BrokerConnector.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(MqttBridge.class);

  /** Retain As Published, and retained messages only for a new subscription. Without No Local, it gets its own probe. */
  private static final MqttSubscriptionOption OPTION = new MqttSubscriptionOption(
      MqttQoS.AT_LEAST_ONCE,
      false,
      true,
      RetainedHandlingPolicy.SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS);

  /** MQTT does not say that a queue is empty. It counts as such when the broker has not stalled, and has answered so many idle pings. */
  private static final int EMPTY_PINGS = 3;

  private enum State {
    /** The subscribe, or the unsubscribe of a former route, is still to be sent on this connection. */
    DUE,
    /** It is sent. */
    REQUESTED,
    /** The broker has confirmed it. */
    CONFIRMED
  }

  private final BridgeContext bridge;
  private final MqttFilter filter;
  private final @Nullable MqttRoute route;
  private final OutboundSession sender;
  private final BooleanSupplier mayRequest;
  private final String clientId;
  private final BrokerConnector connector;
  private final InboundPublisher publisher;
  private final ProblemReporter refusal;
  private final StallDetector detector = new StallDetector();
  private final ProblemReporter stall;
  private State state = State.DUE;
  private @Nullable Promise<Void> drained;
  private long discarded;

  private InboundSession(
      BridgeContext bridge,
      MqttFilter filter,
      @Nullable MqttRoute route,
      OutboundSession sender,
      BooleanSupplier mayRequest) {
    this.bridge = bridge;
    this.filter = filter;
    this.route = route;
    this.sender = sender;
    this.mayRequest = mayRequest;
    // A replaced gateway finds the session again. A broker may refuse an id with a wildcard.
    this.clientId = bridge.options().clientId() + "-"
        + UUID.nameUUIDFromBytes(filter.text().getBytes(StandardCharsets.UTF_8))
            .toString()
            .substring(24);
    this.connector = new BrokerConnector(bridge, clientId, true, this);
    Context context = bridge.vertx().getOrCreateContext();
    this.publisher = new InboundPublisher(
        (target, messages) -> bridge.topicOf(target).publishAll(messages),
        target -> Future.succeededFuture()
            .compose(
                now -> bridge.topicOf(target).flush(new PublishOptions().setAcceptLoss(false))),
        task -> context.runOnContext(turn -> task.run()),
        (task, millis) -> bridge.vertx().setTimer(millis, due -> task.run()),
        bridge.millis(),
        bridge.losses(),
        this::progressed);
    this.refusal = new ProblemReporter(bridge.millis(), "the broker grants " + filter);
    this.stall = new ProblemReporter(
        bridge.millis(), "the broker sends the messages of " + filter + " again");
  }

  static InboundSession ofRoute(BridgeContext bridge, MqttRoute route, OutboundSession sender) {
    return new InboundSession(bridge, route.filter(), route, sender, () -> true);
  }

  /** It stays subscribed until its successors are, so that no message finds no subscription. */
  static InboundSession ofFormerRoute(
      BridgeContext bridge,
      MqttFilter filter,
      OutboundSession sender,
      BooleanSupplier hasSuccessors) {
    return new InboundSession(bridge, filter, null, sender, hasSuccessors);
  }

  boolean isSubscribed() {
    return state == State.CONFIRMED;
  }

  @Override
  public boolean mayConnect() {
    return sender.hasProbed();
  }

  @Override
  public void opened(BrokerConnection connection, MqttConnAckMessage answer) {
    if (!answer.isSessionPresent() && bridge.state().sessions().contains(filter)) {
      bridge
          .losses()
          .add(
              LossReporter.Kind.LOST_SESSION,
              1,
              "the last one was that of " + filter + ". Check that the broker has persistence");
    }
    publisher.reconnect(answer.isSessionPresent());
    detector.connected();
    state = State.DUE;
    request(connection);
  }

  private void request(BrokerConnection connection) {
    if (state != State.DUE || !mayRequest.getAsBoolean()) {
      return;
    }
    state = State.REQUESTED;
    // If it fails, the connection has ended, and the next one repeats it.
    (route == null
            ? connection
                .subscribe(OPTION, DropMonitor.PROBE)
                .compose(code -> connection.unsubscribe(filter))
            : connection.subscribe(OPTION, filter, DropMonitor.PROBE))
        .onSuccess(this::answered);
  }

  private void answered(int code) {
    if (route == null) {
      state = State.CONFIRMED;
    } else if (code > MqttQoS.EXACTLY_ONCE.value()) {
      state = State.DUE;
      refusal.set("the broker refuses the subscription to " + filter + "; check its access list");
    } else {
      state = State.CONFIRMED;
      if (bridge.state().addSession(filter)) {
        LOG.info(
            "MQTT bridge: client {} has subscribed to {} at {}",
            clientId,
            filter,
            bridge.options().broker());
      }
      if (code == MqttQoS.AT_MOST_ONCE.value()) {
        refusal.set(
            "the broker grants only QoS 0 for " + filter + ", so it repeats no lost message");
      } else {
        refusal.clear();
      }
    }
  }

  @Override
  public void received(BrokerConnection connection, MqttPublishMessage message) {
    int id = message.messageId();
    Runnable acknowledgement =
        message.qosLevel() == MqttQoS.AT_MOST_ONCE ? null : () -> connection.acknowledge(id);
    if (drained != null && acknowledgement != null) {
      return; // the next start gets it
    }
    boolean isProbe = DropMonitor.PROBE.text().equals(message.topicName());
    if (isProbe || acknowledgement != null) {
      detector.delivered();
      stall.clear();
    }
    MqttRoute target = route != null ? route : successorFor(message.topicName());
    if (isProbe) {
      publisher.skip(acknowledgement);
    } else if (target == null) {
      discarded++;
      publisher.skip(acknowledgement);
    } else {
      Envelope<Buffer> envelope = MqttMessageMapper.toEnvelope(message);
      publisher.add(target, envelope, MqttMessageMapper.size(message, envelope), acknowledgement);
    }
    connection.setPaused(publisher.needsPause());
  }

  private @Nullable MqttRoute successorFor(String topic) {
    return bridge.options().inbound().stream()
        .filter(one -> one.filter().matches(topic))
        .findFirst()
        .orElse(null);
  }

  private void progressed() {
    BrokerConnection connection = connector.connection();
    if (connection != null) {
      connection.setPaused(publisher.needsPause());
    }
    if (drained != null && (publisher.size() == 0 || publisher.isWaiting())) {
      drained.tryComplete();
    }
  }

  @Override
  public void tick() {
    connector.tick();
    publisher.tick();
    progressed();
    BrokerConnection connection = connector.connection();
    if (connection != null) {
      request(connection);
      if (state != State.CONFIRMED || publisher.owesAcknowledgement()) {
        connection.resetIdlePings();
      } else if (sender.isProbeAllowed() && !detector.isFinished()) {
        checkDelivery(connection);
      } else if (route == null) {
        endIfEmpty(connection);
      }
    }
  }

  private void checkDelivery(BrokerConnection connection) {
    switch (detector.next(connection.idlePings())) {
      case NONE -> {}
      case PING -> connection.ping();
      case PROBE ->
        DropMonitor.probe(connection).onComplete(answer -> {
          connection.resetIdlePings();
          detector.answered(answer.succeeded() && !answer.result().isError());
        });
      case RECONNECT -> {
        stall.set("the broker sends no message with QoS 1 for " + filter
            + ", not even the bridge's probe. Set Mosquitto's queue_qos0_messages to false, and check that its access list lets the bridge read "
            + DropMonitor.PROBE);
        connector.reconnect();
      }
    }
  }

  private void endIfEmpty(BrokerConnection connection) {
    if (publisher.size() > 0) {
      connection.resetIdlePings();
    } else if (connection.idlePings() < EMPTY_PINGS) {
      connection.ping();
    } else {
      LOG.info(
          "MQTT bridge: deleting the session of the former filter {}; {} of its messages matched no present route",
          filter,
          discarded);
      connector.close(true).onSuccess(closed -> bridge.state().removeSession(filter));
    }
  }

  @Override
  public Stream<String> problems() {
    return Stream.of(connector.problems(), refusal.stream(), stall.stream(), publisher.problems())
        .flatMap(one -> one);
  }

  @Override
  public Future<Void> drain() {
    Promise<Void> promise = Promise.promise();
    drained = promise;
    progressed();
    return promise.future();
  }

  @Override
  public Future<Void> close() {
    publisher.close();
    return connector.close(false);
  }
}
