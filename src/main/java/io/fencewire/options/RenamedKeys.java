package io.fencewire.options;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Refuses the keys and values that were renamed, with an error that says what to write. */
final class RenamedKeys {
  /** A key's old and new name, and the new spelling of each value that has changed. */
  record Rename(String oldName, String newName, Map<String, String> values) {
    Rename(String oldName, String newName) {
      this(oldName, newName, Map.of());
    }
  }

  static final List<Rename> ALL = List.of(
      new Rename("gossip.carry", "gossip.edge", Map.of("all", "false", "wanted", "true")),
      new Rename("gossip.folder", "storage.directory"),
      new Rename("gossip.give", "replication.rateLimit"),
      new Rename("gossip.journal", "cache.maxBytes"),
      new Rename("gossip.keep", "storage.maxBytes"),
      new Rename("gossip.keepFor", "storage.maxAge"),
      new Rename("gossip.latest", "tables.definitions"),
      new Rename("gossip.tables", "tables.maxBytes"),
      new Rename("gossip.validate", "gossip.validationTimeout"),
      new Rename("network.profile", "network.protocol", Map.of("private", "fencewire")),
      new Rename("peers.book", "peers.addressBook"),
      new Rename("peers.dialled", "peers.outbound"),
      new Rename("peers.listed", "peers.allowlist"),
      new Rename("reach.ask", "discovery.scope"),
      new Rename("reach.card", "discovery.advertise"),
      new Rename("reach.pass", "relay.rateLimit"),
      new Rename("refresh.interval", "peers.rotationInterval"),
      new Rename("roles", "components"),
      new Rename("server.dial", "server.connectTimeout"),
      new Rename("server.flush", "server.closeTimeout"),
      new Rename("server.pending", "server.maxHandshakes"),
      new Rename("server.queues", "server.totalQueueBytes"),
      new Rename("server.silence", "server.idleTimeout"),
      new Rename("server.stall", "server.writeTimeout"));

  private RenamedKeys() {}

  /** Throws one {@link IllegalArgumentException} that lists all old keys, variables and values. */
  static void refuse(JsonObject json, Map<String, String> environment) {
    Map<String, Object> fields = new HashMap<>();
    flatten("", json, fields);
    List<String> changes = new ArrayList<>();
    describe(fields, name -> name, changes);
    if (!environment.isEmpty()) {
      describe(environment, name -> OptionKey.variable(name), changes);
    }
    if (!changes.isEmpty()) {
      throw new IllegalArgumentException(
          "replace the old names in the configuration: " + String.join("; ", changes));
    }
  }

  /** The key that replaces this one, if it was renamed. */
  static Optional<String> newName(String oldName) {
    return ALL.stream()
        .filter(rename -> rename.oldName.equals(oldName))
        .map(Rename::newName)
        .findAny();
  }

  private static void flatten(String group, JsonObject json, Map<String, Object> fields) {
    for (Map.Entry<String, Object> field : json) {
      fields.put(group + field.getKey(), field.getValue());
      if (group.isEmpty() && field.getValue() instanceof JsonObject inner) {
        flatten(field.getKey() + ".", inner, fields);
      }
    }
  }

  /** It shows a value only if that must change too, because any other may be a secret. */
  private static void describe(
      Map<String, ?> source, UnaryOperator<String> spelling, List<String> changes) {
    for (Rename rename : ALL) {
      String oldName = spelling.apply(rename.oldName);
      String newName = spelling.apply(rename.newName);
      for (String name : List.of(oldName, newName)) {
        String value =
            source.get(name) instanceof String text ? text.strip().toLowerCase(Locale.ROOT) : "";
        String newValue = rename.values.get(value);
        if (newValue != null) {
          changes.add(name + " = " + value + " is now " + newName + " = " + newValue);
        } else if (name.equals(oldName) && source.containsKey(name)) {
          changes.add(name + " is now " + newName);
        }
      }
    }
  }
}
