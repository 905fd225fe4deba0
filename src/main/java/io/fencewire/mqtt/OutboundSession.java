package io.fencewire.mqtt;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.MessageRejectedException;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.mqtt.MqttException;
import io.vertx.mqtt.messages.MqttConnAckMessage;
import io.vertx.mqtt.messages.MqttPublishMessage;
import io.vertx.mqtt.messages.codes.MqttPubAckReasonCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection on which the bridge publishes to the broker. It needs no persistent session, because the readers repeat what is
 * not acknowledged. The {@link DropMonitor} uses it too.
 */
final class OutboundSession implements BridgePart, BrokerConnector.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(MqttBridge.class);

  /** A broker may close the connection for a message that it dislikes. After so many such ends, the message is a dead letter. */
  private static final int CLOSES_MAX = 4;

  private static final int WINDOW = 16;

  private static final class Send {
    private final Message<Envelope<Buffer>> message;
    private final String topic;
    private final Promise<Void> result = Promise.promise();
    private int closes;

    private Send(Message<Envelope<Buffer>> message, String topic) {
      this.message = message;
      this.topic = topic;
    }
  }

  private final BridgeContext bridge;
  private final BrokerConnector connector;
  private final DropMonitor drops;
  // A reader has one call for each author, so no order is needed here.
  private final ArrayDeque<Send> waiting = new ArrayDeque<>();
  private int window;
  private int inFlight;
  private boolean isSendingAlone;
  private boolean isSending;
  private boolean mayRetain;
  private @Nullable Promise<Void> drained;

  OutboundSession(BridgeContext bridge) {
    this.bridge = bridge;
    this.connector = new BrokerConnector(bridge, bridge.options().clientId(), false, this);
    this.drops = new DropMonitor(bridge);
  }

  /** Whether the inbound sessions may connect. That empties their queues, so the probe must come first. */
  boolean hasProbed() {
    return connector.connection() != null && !drops.isProbing();
  }

  /** See {@link DropMonitor#isProbeAllowed}. */
  boolean isProbeAllowed() {
    return drops.isProbeAllowed();
  }

  /** Completes when the broker has acknowledged a message, or when that has expired. It waits for a connection as long as it takes. */
  Future<Void> send(Message<Envelope<Buffer>> message, String topic) {
    Send send = new Send(message, topic);
    waiting.add(send);
    sendWaiting();
    return send.result.future();
  }

  @Override
  public void opened(BrokerConnection connection, MqttConnAckMessage answer) {
    window = Math.min(WINDOW, Objects.requireNonNullElse(answer.receiveMaximum(), WINDOW));
    mayRetain = !Boolean.FALSE.equals(answer.retainAvailable());
    drops.opened(connection).onComplete(probed -> sendWaiting());
  }

  @Override
  public void received(BrokerConnection connection, MqttPublishMessage message) {
    drops.received(message);
  }

  private void sendWaiting() {
    if (isSending) {
      return; // a result has come at once, and the loop below goes on
    }
    isSending = true;
    BrokerConnection connection = connector.connection();
    while (connection != null
        && connection.isOpen()
        && !drops.isProbing()
        && drained == null
        && !waiting.isEmpty()
        && hasRoomFor(waiting.element())) {
      begin(connection, waiting.remove());
    }
    isSending = false;
  }

  /** A message that was in flight at the end of a connection goes alone, so that no other is blamed for the next end. */
  private boolean hasRoomFor(Send next) {
    return inFlight == 0 || (inFlight < window && !isSendingAlone && next.closes == 0);
  }

  private void begin(BrokerConnection connection, Send send) {
    Envelope<Buffer> envelope = send.message.body();
    if (Duration.ZERO.equals(envelope.remainingTimeToLive())) {
      LOG.warn(
          "MQTT bridge: message {} for {} has expired before the broker could take it",
          send.message.id(),
          MqttText.quoted(send.topic));
      send.result.complete();
      return;
    }
    boolean isRetained = MqttMessageMapper.isRetained(envelope);
    if (isRetained && !mayRetain) {
      refused(send, "it retains no messages");
      return;
    }
    MqttProperties properties;
    try {
      properties = MqttMessageMapper.toProperties(send.message);
    } catch (IllegalArgumentException wrong) {
      send.result.fail(new MessageRejectedException(String.valueOf(wrong.getMessage())));
      return;
    }
    inFlight++;
    isSendingAlone = send.closes > 0;
    connection.publish(send.topic, envelope.value(), isRetained, properties).onComplete(answer -> {
      inFlight--;
      answered(send, answer, connection.hasTimedOut());
      if (drained != null && inFlight == 0) {
        drained.tryComplete();
      }
      sendWaiting();
    });
  }

  private void answered(Send send, AsyncResult<MqttPubAckReasonCode> answer, boolean hasTimedOut) {
    if (answer.succeeded()) {
      switch (answer.result()) {
        case SUCCESS, NO_MATCHING_SUBSCRIBERS -> send.result.complete();
        case NOT_AUTHORIZED -> refused(send, "its access list forbids that topic");
        case TOPIC_NAME_INVALID, PAYLOAD_FORMAT_INVALID ->
          refused(send, "its reason is " + answer.result());
        default ->
          send.result.fail(new IOException(
              "the broker can't take the message now; its reason is " + answer.result()));
      }
    } else if (answer.cause() instanceof MqttException unsent) {
      if (unsent.code() == MqttException.MQTT_PACKET_TOO_LARGE) {
        refused(send, "it takes no message of " + send.message.body().value().length() + " bytes");
      } else {
        send.result.fail(unsent);
      }
    } else if (!hasTimedOut && ++send.closes >= CLOSES_MAX) {
      refused(send, "it has closed the connection at each of " + CLOSES_MAX + " attempts");
    } else {
      waiting.addFirst(send);
    }
  }

  private void refused(Send send, String why) {
    String what = MqttText.quoted(send.topic) + ": " + why;
    bridge.losses().add(LossReporter.Kind.FORBIDDEN, 1, "the last one was for " + what);
    send.result.fail(
        new MessageRejectedException("the broker has refused the message for " + what));
  }

  @Override
  public void tick() {
    connector.tick();
    BrokerConnection connection = connector.connection();
    if (connection != null) {
      drops.tick(connection);
    }
  }

  @Override
  public Stream<String> problems() {
    return connector.problems();
  }

  @Override
  public Future<Void> drain() {
    Promise<Void> promise = Promise.promise();
    drained = promise;
    return inFlight == 0 ? Future.succeededFuture() : promise.future();
  }

  @Override
  public Future<Void> close() {
    return connector.close(false);
  }
}
