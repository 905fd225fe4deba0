package io.fencewire.options;

import static io.fencewire.options.OptionType.choice;

import io.fencewire.gossip.GossipOptions.Carry;
import io.fencewire.server.ServerOptions.Time;
import java.util.Map;

/** The old names of configuration keys. They are released, so they work without a warning. */
final class KeyAliases {
  /** Each old key, by its new name. */
  private static final Map<String, OptionKey<?>> OLD = Map.ofEntries(
      alias("gossip.folder", OptionKeys.STORAGE_DIRECTORY),
      alias("gossip.keep", OptionKeys.STORAGE_MAX_BYTES),
      alias("gossip.keepFor", OptionKeys.STORAGE_MAX_AGE),
      alias("gossip.journal", OptionKeys.CACHE_MAX_BYTES),
      alias("gossip.give", OptionKeys.REPLICATION_RATE_LIMIT),
      alias("gossip.tables", OptionKeys.TABLES_MAX_BYTES),
      alias("gossip.latest", StorageKeys.TABLES),
      alias("gossip.carry", OptionKeys.GOSSIP_EDGE, choice(Carry.class), Carry.ALL),
      alias("gossip.validate", OptionKeys.GOSSIP_VALIDATION_TIMEOUT),
      alias("reach.pass", OptionKeys.RELAY_RATE_LIMIT),
      alias("reach.ask", OptionKeys.DISCOVERY_SCOPE),
      alias("reach.card", OptionKeys.DISCOVERY_ADVERTISE),
      alias("peers.dialled", OptionKeys.PEERS_OUTBOUND),
      alias("peers.listed", OptionKeys.PEERS_ALLOWLIST),
      alias("peers.book", OptionKeys.PEERS_ADDRESS_BOOK),
      alias("refresh.interval", OptionKeys.PEERS_ROTATION_INTERVAL),
      alias("roles", OptionKeys.COMPONENTS),
      alias(
          "network.profile",
          NetworkKeys.PROTOCOL,
          choice(NetworkProfile.class, NetworkProfile::oldName),
          NetworkProfile.FENCEWIRE),
      alias("server.silence", OptionKeys.of(Time.SILENCE)),
      alias("server.stall", OptionKeys.of(Time.STALL)),
      alias("server.dial", OptionKeys.of(Time.DIAL)),
      alias("server.flush", OptionKeys.of(Time.FLUSH)),
      alias("server.pending", OptionKeys.SERVER_MAX_HANDSHAKES),
      alias("server.queues", OptionKeys.SERVER_TOTAL_QUEUE_BYTES));

  private KeyAliases() {}

  /** The key with its old name and values, or the key itself if it was never renamed. */
  @SuppressWarnings("unchecked") // an alias has the type of its key
  static <T> OptionKey<T> old(OptionKey<T> key) {
    return (OptionKey<T>) OLD.getOrDefault(key.name(), key);
  }

  static boolean isRenamed(OptionKey<?> key) {
    return OLD.containsKey(key.name());
  }

  private static <T> Map.Entry<String, OptionKey<?>> alias(String old, OptionKey<T> key) {
    return Map.entry(
        key.name(),
        new OptionKey<>(old, key.kind(), key.otherwise(), key.documented(), key.meaning()));
  }

  /** An alias whose values are written differently. */
  private static <T> Map.Entry<String, OptionKey<?>> alias(
      String old, OptionKey<T> key, OptionType<T> kind, T otherwise) {
    return Map.entry(key.name(), OptionKey.of(old, kind, otherwise, key.meaning()));
  }
}
