package io.fencewire.mqtt;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.MqttProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.vertx.core.buffer.Buffer;
import io.vertx.mqtt.messages.MqttPublishMessage;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Converts between an MQTT message and an envelope. docs/reference/mqtt.md has the table. */
final class MqttMessageMapper {
  private static final String RETAIN = "mqtt-retain";
  private static final String CONTENT_TYPE = "mqtt-content-type";
  private static final String RESPONSE_TOPIC = "mqtt-response-topic";
  private static final String CORRELATION_DATA = "mqtt-correlation-data";

  /** Precedes the URL-encoded name of a user property that can't be a header's name, such as {@code fw-version}. */
  private static final String ESCAPED = "mqtt-property-";

  private static final Pattern HEADER_NAME = Pattern.compile("(?i)(?!fw-|mqtt-)[ -~]+");
  private static final Duration TIME_TO_LIVE_MAX = Duration.ofDays(30);

  /** One more than a message may have. The publish then refuses it, and thousands of properties take no memory meanwhile. */
  private static final int PROPERTIES_MAX = 65;

  private MqttMessageMapper() {}

  /** Converts a received message. The limits on headers are checked when it is published. */
  static Envelope<Buffer> toEnvelope(MqttPublishMessage message) {
    Envelope<Buffer> envelope = Envelope.of(message.payload()).setKey(message.topicName());
    if (message.isRetain()) {
      envelope.addHeader(RETAIN, "true");
    }
    MqttProperties properties = message.properties();
    if (properties.isEmpty()) {
      return envelope;
    }
    if (properties.getProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL)
        instanceof IntegerProperty seconds) {
      Duration time =
          Duration.ofMillis(Math.max(1, Integer.toUnsignedLong(seconds.value()) * 1_000));
      // A shorter time would lose a message that is still wanted.
      envelope.setTimeToLive(time.compareTo(TIME_TO_LIVE_MAX) > 0 ? null : time);
    }
    if (properties.getProperty(MqttProperties.CONTENT_TYPE) instanceof StringProperty type) {
      envelope.addHeader(CONTENT_TYPE, type.value());
    }
    if (properties.getProperty(MqttProperties.RESPONSE_TOPIC) instanceof StringProperty topic) {
      envelope.addHeader(RESPONSE_TOPIC, topic.value());
    }
    if (properties.getProperty(MqttProperties.CORRELATION_DATA) instanceof BinaryProperty data) {
      envelope.addHeader(CORRELATION_DATA, Base64.getEncoder().encodeToString(data.value()));
    }
    var pairs = properties.getProperties(MqttProperties.USER_PROPERTY);
    for (MqttProperty<?> property : pairs.subList(0, Math.min(pairs.size(), PROPERTIES_MAX))) {
      if (property instanceof UserProperty user) {
        String name = user.value().key;
        envelope
            .headers()
            .add(
                HEADER_NAME.matcher(name).matches()
                    ? name
                    : ESCAPED + URLEncoder.encode(name, StandardCharsets.UTF_8),
                user.value().value);
      }
    }
    return envelope;
  }

  /** The least number of bytes that a received message takes. */
  static int size(MqttPublishMessage message, Envelope<Buffer> envelope) {
    int size = message.payload().length() + message.topicName().length();
    if (!message.properties().isEmpty()) {
      for (Map.Entry<String, String> header : envelope.headers()) {
        size += header.getKey().length() + header.getValue().length();
      }
    }
    return size;
  }

  static boolean isRetained(Envelope<Buffer> message) {
    return "true".equalsIgnoreCase(message.headers().get(RETAIN));
  }

  /**
   * The properties of a message that is sent now.
   *
   * @throws IllegalArgumentException if MQTT can't carry one of its headers
   */
  static MqttProperties toProperties(Message<Envelope<Buffer>> message) {
    MqttProperties properties = new MqttProperties();
    Duration remaining = message.body().remainingTimeToLive();
    if (remaining != null) {
      properties.add(new IntegerProperty(
          MqttProperties.PUBLICATION_EXPIRY_INTERVAL, (int) Math.max(1, remaining.toSeconds())));
    }
    properties.add(new UserProperty("fw-id", message.id().toString()));
    for (Map.Entry<String, String> header : message.body().headers()) {
      try {
        addHeader(properties, header.getKey(), header.getValue());
      } catch (IllegalArgumentException wrong) {
        throw new IllegalArgumentException(
            "MQTT can't carry its header " + MqttText.quoted(header.getKey()) + ": "
                + wrong.getMessage(),
            wrong);
      }
    }
    return properties;
  }

  private static void addHeader(MqttProperties properties, String name, String value) {
    String lowerCase = name.toLowerCase(Locale.ROOT);
    switch (lowerCase) {
      case RETAIN -> {} // a flag of the packet
      case CONTENT_TYPE ->
        properties.add(new StringProperty(MqttProperties.CONTENT_TYPE, valid(value)));
      case RESPONSE_TOPIC -> {
        if (value.isEmpty() || MqttText.hasWildcard(value)) {
          throw new IllegalArgumentException("it must be a topic without wildcards");
        }
        properties.add(new StringProperty(MqttProperties.RESPONSE_TOPIC, valid(value)));
      }
      case CORRELATION_DATA ->
        properties.add(new BinaryProperty(MqttProperties.CORRELATION_DATA, base64(value)));
      default ->
        properties.add(new UserProperty(
            valid(
                lowerCase.startsWith(ESCAPED)
                    ? URLDecoder.decode(name.substring(ESCAPED.length()), StandardCharsets.UTF_8)
                    : name),
            valid(value)));
    }
  }

  private static byte[] base64(String value) {
    try {
      return Base64.getDecoder().decode(value);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException("it must be in Base64", wrong);
    }
  }

  private static String valid(String text) {
    if (!MqttText.isValid(text)) {
      throw new IllegalArgumentException("it has a control character, such as a line end");
    }
    return text;
  }
}
