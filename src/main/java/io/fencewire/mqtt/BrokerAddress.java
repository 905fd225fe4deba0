package io.fencewire.mqtt;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where an MQTT broker listens. */
record BrokerAddress(String host, int port, boolean isTls) {
  private static final Pattern FORM =
      Pattern.compile("(?:([A-Za-z]+)://)?(?:\\[([0-9A-Fa-f:.]+)]|([\\w.-]+))(?::(\\d{1,5}))?/?");
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost\\.?|127(\\.\\d+){3}|[0:]+:0*1");

  /** Parses a URL. Without a scheme it is plain TCP, and the schemes of other MQTT clients are accepted too. */
  static BrokerAddress parse(String text) {
    if (text.contains("@")) { // the text is not repeated, because it may have a password
      throw new IllegalArgumentException(
          "the broker's URL must not have a user or a password; they have settings of their own");
    }
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "the broker's URL must be like mqtt://127.0.0.1 or mqtts://broker.example.org:8883, not "
              + MqttText.quoted(text));
    }
    String scheme = parts.group(1) == null ? "mqtt" : parts.group(1).toLowerCase(Locale.ROOT);
    boolean isTls = switch (scheme) {
      case "mqtt", "tcp" -> false;
      case "mqtts", "ssl", "tls" -> true;
      default ->
        throw new IllegalArgumentException(
            "the bridge speaks mqtt:// and mqtts://, not " + scheme + "://");
    };
    int port = parts.group(4) != null ? Integer.parseInt(parts.group(4)) : isTls ? 8883 : 1883;
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("the broker's port must be 1 to 65535, not " + port);
    }
    return new BrokerAddress(parts.group(2) != null ? parts.group(2) : parts.group(3), port, isTls);
  }

  /** Whether it names another broker on each machine. */
  boolean isLoopback() {
    return LOOPBACK.matcher(host).matches();
  }

  @Override
  public String toString() {
    return (isTls ? "mqtts://" : "mqtt://") + (host.contains(":") ? "[" + host + "]" : host) + ":"
        + port;
  }
}
