package io.fencewire.mqtt;

import io.vertx.core.net.TrustOptions;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The broker and the routes of an {@link MqttBridge}. They are copied when it starts. A wrong value throws an {@link
 * IllegalArgumentException} that says what is right.
 */
public final class MqttBridgeOptions {
  /** The default of {@link #setClientId}. */
  public static final String DEFAULT_CLIENT_ID = "fencewire";

  /** The most routes in each direction. */
  public static final int ROUTES_MAX = 16;

  private static final Pattern CLIENT_ID = Pattern.compile("[A-Za-z0-9_-]{1,40}");

  private final BrokerAddress broker;
  private final List<MqttRoute> inbound = new ArrayList<>();
  private final List<MqttRoute> outbound = new ArrayList<>();
  private String clientId = DEFAULT_CLIENT_ID;
  private @Nullable String user;
  private @Nullable String password;
  private @Nullable TrustOptions trust;
  private boolean isFromNow;

  /** Creates options without routes, for a broker such as {@code mqtt://127.0.0.1} or {@code mqtts://broker.example.org:8883}. */
  public MqttBridgeOptions(String brokerUrl) {
    this.broker = BrokerAddress.parse(given(brokerUrl, "the broker's URL"));
  }

  /** Copies options. */
  public MqttBridgeOptions(MqttBridgeOptions other) {
    this.broker = given(other, "options").broker;
    inbound.addAll(other.inbound);
    outbound.addAll(other.outbound);
    clientId = other.clientId;
    user = other.user;
    password = other.password;
    trust = other.trust == null ? null : other.trust.copy();
    isFromNow = other.isFromNow;
  }

  /**
   * Publishes the broker's messages that match a filter on a topic. Each message's MQTT topic becomes its key.
   *
   * @param filter such as {@code sensors/#}. It must not overlap with the filter of another route, in either direction
   * @param topic such as {@code readings/{name}}, in which {@code {name}} is this node's member name
   */
  public MqttBridgeOptions addInbound(String filter, String topic) {
    MqttRoute route = route(filter, topic, inbound);
    for (MqttRoute other : inbound) {
      if (other.filter().overlaps(route.filter())) {
        throw new IllegalArgumentException("the inbound filters " + other.filter() + " and "
            + route.filter() + " overlap, so a message would be published twice");
      }
    }
    outbound.forEach(other -> refuseLoop(route, other));
    inbound.add(route);
    return this;
  }

  /**
   * Sends the messages of a topic to the broker. Each message's key is its MQTT topic.
   *
   * @param topic such as {@code commands/{name}}. It can have only one outbound route
   * @param filter the keys that may be sent, such as {@code cmd/#}. A message with another key becomes a dead letter
   */
  public MqttBridgeOptions addOutbound(String topic, String filter) {
    MqttRoute route = route(filter, topic, outbound);
    if (outbound.stream().anyMatch(other -> other.topic().equals(topic))) {
      throw new IllegalArgumentException(
          "the topic " + MqttText.quoted(topic) + " has an outbound route already");
    }
    inbound.forEach(other -> refuseLoop(other, route));
    outbound.add(route);
    return this;
  }

  private static MqttRoute route(String filter, String topic, List<MqttRoute> others) {
    if (others.size() == ROUTES_MAX) {
      throw new IllegalArgumentException(
          "a bridge has at most " + ROUTES_MAX + " routes in each direction; use wider filters");
    }
    return new MqttRoute(new MqttFilter(given(filter, "filter")), given(topic, "topic"));
  }

  private static void refuseLoop(MqttRoute in, MqttRoute out) {
    if (in.filter().overlaps(out.filter())) {
      throw new IllegalArgumentException(
          "the inbound filter " + in.filter() + " and the outbound filter " + out.filter()
              + " overlap, so the bridge would receive its own messages");
    }
    if (in.topic().equals(out.topic())) {
      throw new IllegalArgumentException("the topic " + MqttText.quoted(in.topic())
          + " is in an inbound and an outbound route, so the bridge would read its own messages");
    }
  }

  /** Sets the user name and the password for the broker. By default the bridge is anonymous. */
  public MqttBridgeOptions setCredentials(String user, @Nullable String password) {
    if (given(user, "user").isEmpty() || !MqttText.isValid(user)) {
      throw new IllegalArgumentException(
          "the user " + MqttText.quoted(user) + " is empty, or has a control character");
    }
    // vertx-mqtt encodes a password with the default charset.
    if (password != null
        && !Arrays.equals(
            password.getBytes(Charset.defaultCharset()),
            password.getBytes(StandardCharsets.UTF_8))) {
      throw new IllegalArgumentException(
          "the password has characters beyond ASCII, so Java must be started with -Dfile.encoding=UTF-8");
    }
    this.user = user;
    this.password = password;
    return this;
  }

  /** Sets the certificates that an {@code mqtts://} broker is checked against, instead of the JVM's. */
  public MqttBridgeOptions setTrustOptions(TrustOptions certificates) {
    given(certificates, "trust options");
    if (!broker.isTls()) {
      throw new IllegalArgumentException(
          "certificates have no effect on " + broker + "; use mqtts://");
    }
    trust = certificates.copy();
    return this;
  }

  /**
   * Sets the prefix of the bridge's MQTT client ids. The broker keeps messages under those ids, so don't change it later.
   * Two bridges need different ones if they share a broker or a node.
   *
   * @param prefix 1 to 40 ASCII letters, digits, dashes or underscores
   */
  public MqttBridgeOptions setClientId(String prefix) {
    if (!CLIENT_ID.matcher(given(prefix, "client id")).matches()) {
      throw new IllegalArgumentException(
          "a client id has 1 to 40 ASCII letters, digits, dashes or underscores, not "
              + MqttText.quoted(prefix));
    }
    clientId = prefix;
    return this;
  }

  /** Whether a new outbound route skips its topic's history. By default it sends all messages that are retained and not expired. */
  public MqttBridgeOptions setFromNow(boolean fromNow) {
    isFromNow = fromNow;
    return this;
  }

  BrokerAddress broker() {
    return broker;
  }

  List<MqttRoute> inbound() {
    return inbound;
  }

  List<MqttRoute> outbound() {
    return outbound;
  }

  String clientId() {
    return clientId;
  }

  @Nullable
  String user() {
    return user;
  }

  @Nullable
  String password() {
    return password;
  }

  @Nullable
  TrustOptions trust() {
    return trust;
  }

  boolean isFromNow() {
    return isFromNow;
  }

  private static <T> T given(@Nullable T value, String what) {
    if (value == null) {
      throw new IllegalArgumentException(what + " must not be null");
    }
    return value;
  }
}
