package io.fencewire.options;

import io.fencewire.mqtt.MqttBridgeOptions;
import io.fencewire.peer.Role;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys of the MQTT bridge; listed by {@link OptionKeys}. The bridge's own options check their values. */
final class MqttKeys {
  private static final OptionType<String> FILTER =
      OptionType.text("an MQTT filter such as sensors/#", "(?s).+");
  private static final OptionType<String> TOPIC =
      OptionType.text("a topic such as readings/{name}", "(?s).+");

  record Route(String filter, String topic) {}

  static final OptionKey<String> BROKER = new OptionKey<>(
      "mqtt.broker",
      OptionType.checked("a URL such as mqtt://127.0.0.1", MqttBridgeOptions::new),
      all -> "",
      "none",
      "the MQTT 5 broker that the node bridges to: `mqtt://host:port`, or `mqtts://host:port` for TLS");
  static final OptionKey<String> USER = new OptionKey<>(
      "mqtt.user",
      OptionType.checked("a user name", text -> text),
      all -> "",
      "none",
      "the bridge's user name at the broker");
  static final OptionKey<String> PASSWORD_FILE = new OptionKey<>(
      "mqtt.passwordFile",
      OptionType.fileOrNone(),
      all -> "",
      "none",
      "the file with the password of `mqtt.user`, on one line. It is read at the start");
  static final OptionKey<String> CA_FILE = new OptionKey<>(
      "mqtt.caFile",
      OptionType.fileOrNone(),
      all -> "",
      "none",
      "the PEM certificates that an `mqtts://` broker is checked against, instead of the JVM's. It is read at the start");
  static final OptionKey<String> CLIENT_ID = OptionKey.of(
      "mqtt.clientId",
      OptionType.checked(
          "a prefix such as fencewire",
          text -> new MqttBridgeOptions("localhost").setClientId(text)),
      MqttBridgeOptions.DEFAULT_CLIENT_ID,
      "the prefix of the bridge's client ids. The broker keeps messages under those ids, so don't change it later");
  static final OptionKey<List<Route>> IN = OptionKey.of(
      "mqtt.in",
      routes("a list such as [{\"filter\": \"sensors/#\", \"topic\": \"readings/{name}\"}]"),
      List.of(),
      "routes from the broker to the network, such as `[{\"filter\": \"sensors/#\", \"topic\": \"readings/{name}\"}]`");
  static final OptionKey<List<Route>> OUT = OptionKey.of(
      "mqtt.out",
      routes("a list such as [{\"topic\": \"commands/{name}\", \"filter\": \"cmd/#\"}]"),
      List.of(),
      "routes from the network to the broker, such as `[{\"topic\": \"commands/{name}\", \"filter\": \"cmd/#\"}]`");
  static final OptionKey<Boolean> FROM_NOW = OptionKey.of(
      "mqtt.fromNow",
      OptionType.flag(),
      false,
      "whether a new route of `mqtt.out` skips its topic's history");

  private MqttKeys() {}

  static List<OptionKey<?>> all() {
    return List.of(BROKER, USER, PASSWORD_FILE, CA_FILE, CLIENT_ID, IN, OUT, FROM_NOW);
  }

  private static OptionType<List<Route>> routes(String form) {
    return RuleList.kind(
        form,
        MqttBridgeOptions.ROUTES_MAX,
        List.of("filter", "topic"),
        (entry, earlier) ->
            new Route(entry.required("filter", FILTER), entry.required("topic", TOPIC)),
        route -> JsonObject.of("filter", route.filter, "topic", route.topic),
        entry -> Optional.empty());
  }

  /** The bridge that this JVM runs; null if it runs none. */
  static @Nullable MqttSettings settings(NodeSettings all) {
    if (all.get(BROKER).isEmpty()) {
      Optional<OptionKey<?>> orphan = Stream.<OptionKey<?>>of(IN, OUT)
          .filter(key -> !List.of().equals(all.get(key)))
          .findFirst();
      if (orphan.isPresent()) {
        throw all.wrong(orphan.get(), "it needs mqtt.broker");
      }
      return null;
    }
    if (all.get(IN).isEmpty() && all.get(OUT).isEmpty()) {
      throw all.wrong(BROKER, "it needs a route in mqtt.in or mqtt.out");
    }
    if (all.get(OptionKeys.STORAGE_DIRECTORY).isEmpty()
        || !all.get(OptionKeys.COMPONENTS).contains(Role.GOSSIP)) {
      throw all.wrong(
          BROKER,
          "the bridge acknowledges only what is on disk, so this JVM needs data or storage.directory, and the component gossip");
    }
    if (!all.get(OptionKeys.GOSSIP_REQUIRE_DISK) && !all.get(IN).isEmpty()) {
      throw all.wrong(
          OptionKeys.GOSSIP_REQUIRE_DISK,
          "mqtt.in would acknowledge messages that are not on disk; leave it out");
    }
    if (!all.get(PASSWORD_FILE).isEmpty() && all.get(USER).isEmpty()) {
      throw all.wrong(PASSWORD_FILE, "it needs mqtt.user");
    }
    MqttBridgeOptions bridge = new MqttBridgeOptions(all.get(BROKER)).setFromNow(all.get(FROM_NOW));
    check(all, CLIENT_ID, () -> bridge.setClientId(all.get(CLIENT_ID)));
    check(
        all, IN, () -> all.get(IN).forEach(route -> bridge.addInbound(route.filter, route.topic)));
    check(
        all,
        OUT,
        () -> all.get(OUT).forEach(route -> bridge.addOutbound(route.topic, route.filter)));
    return new MqttSettings(
        bridge, all.get(USER), path(all.get(PASSWORD_FILE)), path(all.get(CA_FILE)));
  }

  private static void check(NodeSettings all, OptionKey<?> key, Runnable setter) {
    try {
      setter.run();
    } catch (IllegalArgumentException wrong) {
      throw all.wrong(key, String.valueOf(wrong.getMessage()));
    }
  }

  private static @Nullable Path path(String file) {
    return file.isEmpty() ? null : Path.of(file);
  }
}
