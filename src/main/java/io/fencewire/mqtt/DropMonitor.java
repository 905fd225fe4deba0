package io.fencewire.mqtt;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.mqtt.messages.MqttPublishMessage;
import io.vertx.mqtt.messages.codes.MqttPubAckReasonCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the messages that Mosquitto drops at a full queue, from its count of them.
 *
 * <p>That count begins again with each start of the broker, and some versions send it only when it changes. So the monitor publishes a
 * probe to the inbound sessions before they connect. A queue that has filled up in the bridge's absence drops the probe, and that is counted.
 */
final class DropMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(MqttBridge.class);

  static final MqttFilter PROBE = new MqttFilter("fencewire/probe");

  private static final MqttFilter DROPS = new MqttFilter("$SYS/broker/publish/messages/dropped");
  private static final int NOTICE_TICKS = 60;

  private final BridgeContext bridge;
  private boolean hasCount;
  private boolean awaitsFirstCount;
  private boolean isProbing;
  private boolean skipsProbe;
  private boolean isProbeAllowed;

  DropMonitor(BridgeContext bridge) {
    this.bridge = bridge;
  }

  /** Completes when the probe has ended. */
  Future<?> opened(BrokerConnection connection) {
    awaitsFirstCount = true;
    // If no count comes, for whatever reason, a tick says so.
    var _ = connection.subscribe(MqttSubscriptionOption.onlyFromQos(MqttQoS.AT_MOST_ONCE), DROPS);
    if (skipsProbe) {
      skipsProbe = false;
      return Future.succeededFuture();
    }
    isProbing = true;
    return probe(connection).andThen(answer -> {
      isProbing = false;
      // A broker may close the connection for a message that it refuses, also after its answer.
      skipsProbe = answer.failed() || answer.result().isError();
      isProbeAllowed = !skipsProbe;
      if (answer.result() == MqttPubAckReasonCode.NOT_AUTHORIZED) {
        LOG.warn(
            "MQTT bridge: the broker's access list forbids {}, so a stalled session, and drops during the bridge's absence, may go unnoticed",
            PROBE);
      }
    });
  }

  static Future<MqttPubAckReasonCode> probe(BrokerConnection connection) {
    return connection.publish(PROBE.text(), Buffer.buffer(), false, MqttProperties.NO_PROPERTIES);
  }

  /** Whether the broker has taken the last probe. */
  boolean isProbeAllowed() {
    return isProbeAllowed;
  }

  boolean isProbing() {
    return isProbing;
  }

  void received(MqttPublishMessage message) {
    String count = message.payload().toString().strip();
    if (count.matches("\\d{1,18}")) {
      long added =
          bridge.state().updateDrops(Long.parseLong(count), message.isRetain(), awaitsFirstCount);
      awaitsFirstCount = false;
      hasCount = true;
      if (added > 0) {
        bridge
            .losses()
            .add(
                LossReporter.Kind.BROKER_DROP,
                added,
                "the queue of one of its clients was full, and it does not count drops before its last start. Raise its max_queued_messages or max_queued_bytes");
      }
    }
  }

  void tick(BrokerConnection connection) {
    if (connection.ticks() == NOTICE_TICKS && !hasCount) {
      LOG.info(
          "MQTT bridge: the broker has sent nothing on {} yet. The node's health shows its drops only if it is Mosquitto, and its access list allows that topic",
          DROPS);
    }
  }
}
