package io.fencewire.mqtt;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.mqtt.MqttClient;
import io.vertx.mqtt.MqttClientOptions;
import io.vertx.mqtt.MqttConnectionException;
import io.vertx.mqtt.MqttException;
import io.vertx.mqtt.messages.MqttConnAckMessage;
import io.vertx.mqtt.messages.MqttPublishMessage;
import io.vertx.mqtt.messages.codes.MqttDisconnectReasonCode;
import io.vertx.mqtt.messages.codes.MqttPubAckReasonCode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One connection to the broker. Packet ids are reused by the next connection, so this object is their fence: once it is closed, it
 * sends and reports nothing. Its timeouts count ticks, so a pause of this process ends no connection.
 */
final class BrokerConnection {
  /** The broker discards a larger packet. Up to this size, the bridge sees a message that is too large, and can report it. */
  static final int PACKET_MAX = 8 << 20;

  private static final int PING_TICKS = 5;
  private static final long NO_EXPIRY = 0xffff_ffffL;

  /** Longer than any timeout here, because the client ends a connection by itself if a ping waits longer, even behind a backlog. */
  private static final int KEEP_ALIVE_SECONDS = 1_200;

  /** The client numbers its subscriptions from 1. */
  private static final int FIRST_PUBLISH_ID = 32_768;

  private final BrokerAddress address;
  private final MqttClient client;
  private final AcknowledgementQueue acknowledgements;
  private final int timeoutTicks;
  private final Promise<MqttConnAckMessage> opened = Promise.promise();
  private final Promise<String> closed = Promise.promise();
  private final Map<Integer, Promise<MqttPubAckReasonCode>> publishes = new HashMap<>();
  private @Nullable Promise<Integer> request;
  private int publishCount;
  private int ticks;
  private int silentTicks;
  private int requestTicks;
  private long sentPings;
  private long answeredPings;
  private long pingsBeforeIdle;
  private boolean isPaused;
  private boolean hasTimedOut;

  /** Begins to connect. The broker keeps a persistent session, and its queue, for ever. */
  BrokerConnection(
      Vertx vertx,
      MqttBridgeOptions options,
      String clientId,
      boolean isPersistent,
      int timeoutTicks,
      BiConsumer<BrokerConnection, MqttPublishMessage> receiver) {
    address = options.broker();
    this.timeoutTicks = timeoutTicks;
    acknowledgements = new AcknowledgementQueue(vertx, this::sendAcknowledgement);
    client = MqttClient.create(
        vertx, clientOptions(options, clientId, isPersistent).setAckTimeout(2 * timeoutTicks));
    client.publishHandler(message -> {
      silentTicks = 0;
      requestTicks = 0; // an answer waits behind the session's backlog
      if (message.qosLevel() != MqttQoS.AT_MOST_ONCE) {
        resetIdlePings();
      }
      acknowledgements.flush();
      if (isOpen()) {
        receiver.accept(this, message);
      }
    });
    client.pingResponseHandler(response -> {
      silentTicks = 0;
      answeredPings++;
    });
    client.subscribeCompletionHandler(reply -> answered(reply.grantedQoSLevels().get(0)));
    client.unsubscribeCompletionHandler(id -> answered(0));
    client.publishAckMessageHandler(reply -> {
      Promise<MqttPubAckReasonCode> publish = publishes.remove(reply.messageId());
      if (publish != null) {
        publish.complete(reply.code());
      }
    });
    client.publishCompletionExpirationHandler(
        id -> timeOut("it has not acknowledged a message within " + 2 * timeoutTicks + " s"));
    client.disconnectMessageHandler(
        notice -> abort("it has closed the connection with the reason " + notice.code()));
    client.closeHandler(end -> abort("it has closed the connection"));
    client.exceptionHandler(problem -> abort(describe(problem)));
    client
        .connect(address.port(), address.host())
        .onComplete(opened::tryComplete, problem -> abort(describe(problem)));
  }

  private static MqttClientOptions clientOptions(
      MqttBridgeOptions bridge, String clientId, boolean isPersistent) {
    MqttClientOptions options = new MqttClientOptions()
        .setClientId(clientId)
        .setUsername(bridge.user())
        .setPassword(bridge.password())
        .setCleanSession(!isPersistent)
        .setKeepAliveInterval(KEEP_ALIVE_SECONDS)
        .setAutoKeepAlive(false)
        .setAutoAck(false)
        .setMaxInflightQueue(InboundQueue.WINDOW)
        .setMaxMessageSize(PACKET_MAX + 1_024) // some brokers don't count a packet's header
        .setAutoServerRedirect(false) // the password would go to a host that nobody has configured
        .setSsl(bridge.broker().isTls())
        .setHostnameVerificationAlgorithm("HTTPS")
        .setTrustOptions(bridge.trust());
    options.setVersion(5);
    options.setSessionExpireInterval(isPersistent ? NO_EXPIRY : 0);
    options.setReceiveMaximum(InboundQueue.WINDOW);
    options.setMaximumPacketSize((long) PACKET_MAX);
    return options;
  }

  private String describe(Throwable problem) {
    if (problem instanceof MqttConnectionException refusal) {
      return switch (refusal.code()) {
        case CONNECTION_REFUSED_BAD_USER_NAME_OR_PASSWORD,
            CONNECTION_REFUSED_BAD_USERNAME_OR_PASSWORD,
            CONNECTION_REFUSED_NOT_AUTHORIZED,
            CONNECTION_REFUSED_NOT_AUTHORIZED_5 -> "it refuses the user name or the password";
        case CONNECTION_REFUSED_UNACCEPTABLE_PROTOCOL_VERSION,
            CONNECTION_REFUSED_UNSUPPORTED_PROTOCOL_VERSION -> "it does not speak MQTT 5";
        default -> "it refuses the connection with the reason " + refusal.code();
      };
    }
    Throwable root = problem;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String text = root.getMessage() == null ? root.toString() : root.getMessage();
    boolean mayBeOtherProtocol = !opened.future().isComplete()
        && !(root instanceof ConnectException || root instanceof UnknownHostException);
    return MqttText.quoted(text)
        + (mayBeOtherProtocol
            ? "; check that this port speaks MQTT "
                + (address.isTls() ? "over TLS, with a trusted certificate" : "without TLS")
            : "");
  }

  /** Completes when the broker has accepted the connection. If that never happens, only {@link #closed} completes. */
  Future<MqttConnAckMessage> opened() {
    return opened.future();
  }

  /** Completes with the reason for the end. */
  Future<String> closed() {
    return closed.future();
  }

  boolean isOpen() {
    return opened.future().succeeded() && !closed.future().isComplete();
  }

  /** For how many ticks it has been open. */
  int ticks() {
    return ticks;
  }

  /**
   * How many of the pings since its last message with QoS 1 the broker has answered. Earlier pings don't count, because their answers
   * may all come at once behind a backlog.
   */
  int idlePings() {
    return (int) Math.max(0, answeredPings - pingsBeforeIdle);
  }

  void resetIdlePings() {
    pingsBeforeIdle = sentPings;
  }

  void tick() {
    silentTicks = isPaused ? 0 : silentTicks + 1;
    requestTicks = request == null || isPaused ? 0 : requestTicks + 1;
    if (Math.max(silentTicks, requestTicks) > timeoutTicks) {
      timeOut("it has not answered for " + timeoutTicks + " s");
    } else if (isOpen() && ++ticks % PING_TICKS == 0) {
      ping();
    }
  }

  void ping() {
    if (isOpen()) {
      sentPings++;
      client.ping();
    }
  }

  /** Stops or resumes reading. */
  void setPaused(boolean paused) {
    if (isOpen() && paused != isPaused) {
      isPaused = paused;
      if (paused) {
        client.pause();
      } else {
        client.resume();
      }
    }
  }

  /** Completes with the QoS that is granted for the first filter, or with a reason code from 128 on. One subscribe or unsubscribe may run at a time. */
  Future<Integer> subscribe(MqttSubscriptionOption option, MqttFilter... filters) {
    return request(client.subscribe(
        Stream.of(filters)
            .map(filter -> new MqttTopicSubscription(filter.text(), option))
            .toList(),
        MqttProperties.NO_PROPERTIES));
  }

  Future<Integer> unsubscribe(MqttFilter filter) {
    return request(client.unsubscribe(filter.text()));
  }

  private Future<Integer> request(Future<Integer> sent) {
    Promise<Integer> answer = Promise.promise();
    request = answer;
    sent.onFailure(problem -> abort(describe(problem)));
    return answer.future();
  }

  private void answered(int code) {
    Promise<Integer> answer = request;
    request = null;
    if (answer != null) {
      answer.complete(code);
    }
  }

  /** Sends a message with QoS 1, and completes with the broker's answer. It fails with an {@link IOException} if the connection ends first. */
  Future<MqttPubAckReasonCode> publish(
      String topic, Buffer body, boolean isRetained, MqttProperties properties) {
    int id = FIRST_PUBLISH_ID + Math.floorMod(publishCount++, FIRST_PUBLISH_ID);
    Promise<MqttPubAckReasonCode> answer = Promise.promise();
    publishes.put(id, answer);
    client
        .publish(id, topic, body, MqttQoS.AT_LEAST_ONCE, false, isRetained, properties)
        .onFailure(problem -> {
          if (!(problem instanceof MqttException)) {
            abort(describe(problem));
          } else if (publishes.remove(id, answer)) { // the client has not sent it
            answer.fail(problem);
          }
        });
    return answer.future();
  }

  /** Acknowledges a message of this connection. After its end, the broker sends that message again. */
  void acknowledge(int packetId) {
    if (isOpen()) {
      acknowledgements.add(packetId);
    }
  }

  private void sendAcknowledgement(int packetId) {
    if (isOpen()) {
      client
          .publishAcknowledge(packetId, MqttPubAckReasonCode.SUCCESS, MqttProperties.NO_PROPERTIES)
          .onFailure(problem -> abort(describe(problem)));
    }
  }

  /** Disconnects. With {@code endsSession}, the broker deletes the session and its queue. */
  Future<Void> close(boolean endsSession) {
    acknowledgements.flush();
    MqttProperties properties = new MqttProperties();
    if (endsSession) {
      properties.add(new MqttProperties.IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, 0));
    }
    return end("the bridge has closed the connection", properties);
  }

  /** Whether the bridge has ended it because the broker, or the link to it, was too slow. */
  boolean hasTimedOut() {
    return hasTimedOut;
  }

  private void timeOut(String reason) {
    hasTimedOut |= !closed.future().isComplete();
    abort(reason);
  }

  private void abort(String reason) {
    var _ = end(reason, MqttProperties.NO_PROPERTIES); // it never fails
  }

  private Future<Void> end(String reason, MqttProperties properties) {
    if (!closed.tryComplete(reason)) {
      return Future.succeededFuture();
    }
    acknowledgements.flush(); // this sends none, because the connection is closed
    List<Promise<?>> open = new ArrayList<>(publishes.values());
    publishes.clear();
    if (request != null) {
      open.add(request);
      request = null;
    }
    open.forEach(answer -> answer.fail(new IOException(reason)));
    if (isPaused && client.isConnected()) {
      client.resume(); // a paused socket would not see its own end
    }
    return client.disconnect(MqttDisconnectReasonCode.NORMAL, properties);
  }
}
