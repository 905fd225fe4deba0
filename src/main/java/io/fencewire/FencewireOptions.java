package io.fencewire;

import io.fencewire.api.Discovery;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * What a node inside of an application is told. All of it can be left out: then the node has a name
 * and an identity that are drawn, a free port on loopback, and knows no other.
 *
 * <p>Every key of the configuration can be set, by {@link #set} or as JSON. What is wrong is an
 * {@link IllegalArgumentException} that names the key and what would be right, and changes nothing.
 */
public final class FencewireOptions {
  private final String drawn;
  private JsonObject keys;
  private NodeSettings settings;
  private Discovery discovery = () -> Future.succeededFuture(List.of());

  /** The defaults. */
  public FencewireOptions() {
    drawn = drawName();
    keys = new JsonObject()
        .put("node", drawn)
        .put("listen", new JsonObject().put("port", 0))
        .put("peers", new JsonObject().put("book", ""));
    settings = NodeSettings.read(keys);
  }

  /** The defaults, with these keys of the configuration instead of theirs. */
  public FencewireOptions(JsonObject configuration) {
    this();
    take(keys.copy().mergeIn(given(configuration, "configuration"), true));
  }

  /** The same once more. */
  public FencewireOptions(FencewireOptions other) {
    drawn = given(other, "set of options").drawn;
    keys = other.keys.copy();
    settings = other.settings;
    discovery = other.discovery;
  }

  /**
   * The node's name in this Vert.x. Its peers do not see it. Without one, each node that is started
   * with these options has a name of its own.
   */
  public FencewireOptions setName(@Nullable String name) {
    return set("node", name);
  }

  /** The name of the network; nodes of another one are refused. */
  public FencewireOptions setNetwork(@Nullable String name) {
    return set("network.name", name);
  }

  /** Where it listens; {@code 0.0.0.0} for all addresses of the machine, port 0 for a free one. */
  public FencewireOptions setListen(@Nullable String ip, int port) {
    return set("listen", new JsonObject().put("host", ip).put("port", port));
  }

  /**
   * Where other nodes are: {@code ip:port}, {@code [ipv6]:port} or {@code name:port}. One is
   * enough, for that one knows others. All addresses of a name are tried.
   */
  public FencewireOptions setBootstrap(String... addresses) {
    return set(
        "peers.bootstrap", new JsonArray(Arrays.asList(given(addresses, "list of addresses"))));
  }

  /** Where other nodes are, if that has to be looked up. */
  public FencewireOptions setDiscovery(Discovery discovery) {
    this.discovery = given(discovery, "discovery");
    return this;
  }

  /** The file that keeps its identity from one start to the next; made if there is none. */
  public FencewireOptions setKeyFile(@Nullable String path) {
    return set("key", path);
  }

  /**
   * Any key of the configuration, such as {@code peers.dialled}, or a group of them. Here and
   * elsewhere null stands for what the configuration has by default.
   */
  public FencewireOptions set(String key, @Nullable Object value) {
    given(key, "key");
    JsonObject wish = new JsonObject().put(key.substring(key.lastIndexOf('.') + 1), value);
    for (int dot = key.lastIndexOf('.'); dot >= 0; dot = key.lastIndexOf('.', dot - 1)) {
      int start = key.lastIndexOf('.', dot - 1) + 1;
      wish = new JsonObject().put(key.substring(start, dot), wish);
    }
    take(keys.copy().mergeIn(wish, true));
    return this;
  }

  /**
   * The keys that were set, as a configuration has them, and the name that the first node gets if
   * none was set.
   */
  public JsonObject toJson() {
    return keys.copy();
  }

  boolean wantsAdminPort() {
    return settings.wantsAdminPort();
  }

  private void take(JsonObject wished) {
    settings = NodeSettings.read(wished);
    keys = wished;
  }

  /** A name that no other node is likely to have. */
  static String drawName() {
    byte[] drawn = new byte[4];
    ThreadLocalRandom.current().nextBytes(drawn);
    return "node-" + HexFormat.of().formatHex(drawn);
  }

  /** An argument; null is none. */
  static <T> T given(@Nullable T value, String what) {
    if (value == null) {
      throw new IllegalArgumentException("null is no " + what);
    }
    return value;
  }

  /** Whether a node may have another name, if this one is taken. */
  boolean isNameDrawn() {
    return drawn.equals(keys.getString("node"));
  }

  boolean keepsKey() {
    return keys.containsKey("key");
  }

  Discovery discovery() {
    return discovery;
  }

  NodeOptions forNode() {
    return NodeOptions.of(settings);
  }
}
