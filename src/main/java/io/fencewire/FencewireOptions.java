package io.fencewire;

import io.fencewire.api.Discovery;
import io.fencewire.assembly.NodeReservations;
import io.fencewire.common.EnumNames;
import io.fencewire.options.DataDirectory;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.options.ProxyOptionsConverter;
import io.fencewire.server.net.HandshakeWarmUp;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.ProxyOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The configuration of an embedded node. Everything is optional. By default the node has a random
 * name and identity, a free port on loopback, and no bootstrap peers.
 *
 * <p>Every configuration key can be set, with {@link #set} or as JSON. An invalid value changes
 * nothing, and throws an {@link IllegalArgumentException} that names the key and the valid values.
 *
 * <pre>{@code
 * FencewireOptions options = new FencewireOptions()
 *     .setPreset(Preset.HUB)
 *     .setDataDirectory("/var/lib/hub")
 *     .setInvitation(invitation)
 *     .set("storage.maxAge", "30d");
 * Fencewire.start(vertx, options).onFailure(problem -> log("not started: " + problem));
 * }</pre>
 */
public final class FencewireOptions {
  private final String drawn;
  private JsonObject keys;
  private NodeSettings settings;
  private @Nullable Discovery discovery;
  private boolean isBookSet;
  private boolean isPortSet;

  /** Creates the default options. */
  public FencewireOptions() {
    LoggerFactory.getILoggerFactory(); // SLF4J warns if two threads log during its set-up
    HandshakeWarmUp.begin(); // the earliest sign that a node will start
    drawn = NodeReservations.drawName();
    keys = new JsonObject()
        .put("node", drawn)
        .put("listen", new JsonObject().put("port", 0))
        .put("peers", new JsonObject().put("addressBook", ""));
    settings = NodeSettings.read(keys);
  }

  /** Creates the default options, overridden by these configuration keys. */
  public FencewireOptions(JsonObject configuration) {
    this();
    take(given(configuration, "configuration"));
  }

  /** Creates a copy. */
  public FencewireOptions(FencewireOptions other) {
    drawn = given(other, "options").drawn;
    keys = other.keys.copy();
    settings = other.settings;
    discovery = other.discovery;
    isBookSet = other.isBookSet;
    isPortSet = other.isPortSet;
  }

  /** Sets what the node is. With a {@linkplain #setDataDirectory data directory} and an invitation, it then has safe defaults. */
  public FencewireOptions setPreset(@Nullable Preset preset) {
    return set("preset", preset == null ? null : EnumNames.of(preset));
  }

  /** Sets the directory for the node's key, membership, messages and address book. It is created if it is missing. */
  public FencewireOptions setDataDirectory(@Nullable String path) {
    return set("data", path);
  }

  /**
   * Sets the node's name in this Vert.x. Peers do not see it. By default, each node that is started
   * with these options gets a unique name.
   */
  public FencewireOptions setName(@Nullable String name) {
    return set("node", name);
  }

  /** Sets the network name. Nodes of another network are refused. */
  public FencewireOptions setNetwork(@Nullable String name) {
    return set("network.name", name);
  }

  /**
   * Joins a private network. The invitation names the network and its bootstrap peers. With a key
   * file it is needed only once: the node stays a member, also without this option.
   *
   * @throws IllegalArgumentException if it is null or empty, as an unset variable is. The node would be open
   */
  public FencewireOptions setInvitation(String invitation) {
    if (given(invitation, "invitation").isBlank()) {
      throw new IllegalArgumentException("the invitation is empty");
    }
    return set("network.invitation", invitation);
  }

  /**
   * Has the node get its name with a one-time code. Its invitation is then that of the factory image.
   *
   * @throws IllegalArgumentException if the code is null or empty, as an unset variable is
   */
  public FencewireOptions setEnrolCode(String code) {
    if (given(code, "code").isBlank()) {
      throw new IllegalArgumentException("the enrolment code is empty");
    }
    return set("network.enrolCode", code);
  }

  /** Has the node get its name from the callback of an enroller, which gets this data. It applies to the first of these that works. */
  public FencewireOptions setEnrollers(List<String> names, String data) {
    return set("network.enrollers", new JsonArray(List.copyOf(given(names, "names"))))
        .set("network.enrolData", given(data, "data"));
  }

  /** Has the node run the enroller with this key, which {@link NetworkOwner#addEnroller} has returned. */
  public FencewireOptions setEnrollerKey(String key) {
    return set("network.enrollerKey", given(key, "key"));
  }

  /** Sets the listen address: {@code 0.0.0.0} for all interfaces, port 0 for a free port. */
  public FencewireOptions setListen(@Nullable String ip, int port) {
    return set("listen", new JsonObject().put("host", ip).put("port", port));
  }

  /**
   * Sets the bootstrap peers: {@code ip:port}, {@code [ipv6]:port} or {@code name:port}. One is
   * enough, because nodes exchange addresses. All addresses of a host name are tried.
   */
  public FencewireOptions setBootstrap(String... addresses) {
    return set("peers.bootstrap", new JsonArray(Arrays.asList(given(addresses, "addresses"))));
  }

  /**
   * Sets whether this node is a site's device with failover. It is an edge node that uses one gateway, and dials the hubs
   * only while it has none. Name the gateways in {@code peers.trusted}, or let the node discover them.
   */
  public FencewireOptions setPreferGateway(boolean prefers) {
    return set("peers.preferGateway", prefers);
  }

  /**
   * Sets the proxy through which the node dials. By default, local IP addresses bypass it: see {@code proxy.bypass}. A
   * connect timeout other than the default becomes {@code server.connectTimeout}.
   */
  public FencewireOptions setProxy(ProxyOptions proxy) {
    set("proxy", ProxyOptionsConverter.keys(given(proxy, "proxy")));
    Duration timeout = ProxyOptionsConverter.connectTimeout(proxy);
    return timeout == null ? this : set("server.connectTimeout", timeout.toMillis() + "ms");
  }

  /** Sets a source of peer addresses that are looked up at run time. */
  public FencewireOptions setDiscovery(Discovery discovery) {
    this.discovery = given(discovery, "discovery");
    return this;
  }

  /**
   * Sets whether the node finds the nodes of its network on the LAN, without any address. It then
   * listens at all addresses by default. An open network needs a {@linkplain #setNetwork name} for that.
   */
  public FencewireOptions setLanDiscovery(boolean isEnabled) {
    return set("discovery.lan", isEnabled);
  }

  /**
   * Sets whether the node shares its addresses with a relayed peer, so that they can connect directly: on their LAN, over IPv6, or by
   * hole punching. Both ends need it. The node then listens at all addresses by default.
   */
  public FencewireOptions setDirectConnections(boolean isEnabled) {
    return set("discovery.direct", isEnabled);
  }

  /**
   * Sets the key file, which keeps the identity across restarts. It is created if it is missing.
   */
  public FencewireOptions setKeyFile(@Nullable String path) {
    return set("key", path);
  }

  /** Sets the directory in which messages are persisted. Without one they are in memory only. */
  public FencewireOptions setStorageDirectory(@Nullable String path) {
    return set("storage.directory", path);
  }

  /**
   * Sets any configuration key, such as {@code peers.outbound}, or a group of keys. Here and in the
   * other setters, null means the configuration's default.
   */
  public FencewireOptions set(String key, @Nullable Object value) {
    given(key, "key");
    JsonObject wish = new JsonObject().put(key.substring(key.lastIndexOf('.') + 1), value);
    for (int dot = key.lastIndexOf('.'); dot >= 0; dot = key.lastIndexOf('.', dot - 1)) {
      int start = key.lastIndexOf('.', dot - 1) + 1;
      wish = new JsonObject().put(key.substring(start, dot), wish);
    }
    take(wish);
    return this;
  }

  /**
   * Returns the keys that were set, as a JSON configuration. If no name was set, it has the name
   * that the first node gets.
   */
  public JsonObject toJson() {
    // Two defaults of an embedded node give way: a hub needs its known port, and a data directory
    // has an address book.
    JsonObject json = keys.copy();
    if (!isPortSet
        && settings.text("preset").equals(EnumNames.of(Preset.HUB))
        && json.getValue("listen") instanceof JsonObject listen) {
      listen.putNull("port");
    }
    if (!isBookSet
        && settings.isSet("data")
        && json.getValue("peers") instanceof JsonObject peers) {
      peers.putNull("addressBook");
    }
    return json;
  }

  boolean wantsAdminPort() {
    return settings.wantsAdminPort();
  }

  private void take(JsonObject overrides) {
    JsonObject wished = keys.copy().mergeIn(overrides, true);
    settings = NodeSettings.read(wished);
    keys = wished;
    isBookSet |=
        overrides.getValue("peers") instanceof JsonObject peers && peers.containsKey("addressBook");
    isPortSet |=
        overrides.getValue("listen") instanceof JsonObject listen && listen.containsKey("port");
  }

  /** Returns the argument, or throws if it is null. */
  static <T> T given(@Nullable T value, String what) {
    if (value == null) {
      throw new IllegalArgumentException(what + " must not be null");
    }
    return value;
  }

  /** Whether the name was generated, so that the node may take another if it is in use. */
  boolean isNameDrawn() {
    return drawn.equals(keys.getString("node"));
  }

  /** Whether the application has chosen a file for the address book, or none. */
  boolean isBookSet() {
    return isBookSet;
  }

  boolean keepsKey() {
    return keys.containsKey("key") || settings.isSet("data");
  }

  boolean hasPreset() {
    return settings.hasPreset();
  }

  @Nullable
  Discovery discovery() {
    return discovery;
  }

  /** The options of a node that is about to start. Blocks, because it creates the data directory. */
  NodeOptions forNode() {
    NodeSettings all =
        hasPreset() || settings.isSet("data") ? NodeSettings.read(toJson()) : settings;
    if (keepsKey()) {
      all = all.withStoredMembership();
    } else if (hasPreset() && all.isSet("storage.directory")) {
      Path key = Path.of(all.text("storage.directory"), DataDirectory.EMBEDDED_KEY);
      all = all.withFlag("preset", "key", key.toString()).withStoredMembership();
    }
    NodeOptions options = NodeOptions.of(all);
    DataDirectory.create(all);
    return options;
  }
}
