package io.fencewire.sim;

import io.fencewire.gossip.GossipOptions;
import io.fencewire.options.GroupSpec;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.reach.ReachOptions;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;

/** The configuration of a simulated node: the keys that a user would write. The product parses them. */
final class HostConfiguration {
  /** The {@code network.name} of all open networks. LAN discovery refuses the default. */
  static final String NETWORK = "simulated";

  /** The id of that network. */
  static final Bytes OPEN_NETWORK = plain("any", 0).options().gossip().network();

  private JsonObject keys = new JsonObject();
  private boolean isRelay = true;

  /** The simulator has no disk for an address book, so that stays in memory. */
  HostConfiguration(String node) {
    set("node", node).set("peers.addressBook", "");
  }

  /** A node of an open network without a preset. It listens at its host's address, and dials nobody. */
  static HostConfiguration plain(String node, int address) {
    return new HostConfiguration(node)
        .set("network.name", NETWORK)
        .set("listen.host", SimNet.ip(address))
        .set("peers.outbound", 0);
  }

  /** Sets a key, such as {@code peers.outbound}. */
  HostConfiguration set(String key, Object value) {
    String[] names = key.split("\\.", -1);
    Object nested = value;
    for (int level = names.length - 1; level >= 0; level--) {
      nested = JsonObject.of(names[level], nested);
    }
    keys = keys.copy().mergeIn((JsonObject) nested, true);
    return this;
  }

  /** Sets a key to the addresses of these hosts. */
  HostConfiguration setHosts(String key, IntStream addresses) {
    return set(
        key,
        new JsonArray(
            addresses.mapToObj(host -> SimNet.address(host).toString()).toList()));
  }

  /** Makes {@link #scaledDown} turn relaying off. The keys refuse that for a gateway, but a faulty one may do it. */
  void stopRelaying() {
    isRelay = false;
  }

  NodeOptions options() {
    return NodeOptions.of(NodeSettings.read(keys));
  }

  /**
   * The options with another cache, store and groups. The keys can't make those smaller than 1 MiB, and a schedule of one feature
   * needs them far smaller, to fill them in seconds.
   */
  NodeOptions scaledDown(long cacheBytes, JournalOptions journal, List<GroupSpec> groups) {
    NodeOptions parsed = options();
    GossipOptions gossip = parsed.gossip();
    ReachOptions reach = parsed.reach();
    return new NodeOptions(
        parsed.node(),
        parsed.roles(),
        parsed.key(),
        parsed.server(),
        parsed.heartbeat(),
        new GossipOptions(
            cacheBytes,
            gossip.validate(),
            gossip.form(),
            gossip.network(),
            gossip.linger(),
            gossip.carry(),
            gossip.validationRetry(),
            gossip.deduplicates(),
            gossip.prefersGateway()),
        parsed.refresh(),
        new ReachOptions(
            reach.ask(),
            isRelay ? reach.passBytes() : 0,
            reach.card(),
            reach.circuits(),
            reach.circuitsPerPeer(),
            reach.isGateway(),
            reach.usesLan(),
            reach.sharesAddresses()),
        journal,
        parsed.drain(),
        parsed.member(),
        parsed.isWitness(),
        groups,
        parsed.mqtt());
  }

  @Override
  public String toString() {
    return keys.encode();
  }
}
