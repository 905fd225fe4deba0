package io.fencewire.assembly;

import io.fencewire.bus.EventLoopRegistry;
import io.fencewire.options.ConfigurationException;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves a node's name, port and identity within one Vert.x. Vert.x itself would let two nodes
 * share them, and distribute connections and messages round-robin.
 */
public final class NodeReservations {
  private final LocalMap<String, String> taken;
  private final EventLoopRegistry loops;
  private String node;
  private final List<String> own = new ArrayList<>();

  public NodeReservations(Vertx vertx, String node) {
    this.taken = vertx.sharedData().getLocalMap("fencewire.reservations");
    this.loops = EventLoopRegistry.of(vertx);
    this.node = node;
  }

  /** Generates a random node name. */
  public static String drawName() {
    byte[] drawn = new byte[4];
    ThreadLocalRandom.current().nextBytes(drawn);
    return "node-" + HexFormat.of().formatHex(drawn);
  }

  /** The node's name. */
  public String node() {
    return node;
  }

  /** Reserves the name. If it is in use, a node that may be renamed gets a free one. */
  public void name(boolean mayRename) {
    if (!mayRename) {
      reserve(
          "name " + node,
          "node = " + node + " is wrong: a node of this name runs in this"
              + " Vert.x already; give each a name of its own");
      return;
    }
    while (taken.putIfAbsent("name " + node, node) != null) {
      node = drawName();
    }
    own.add("name " + node);
  }

  public void port(ListenAddress listen) {
    if (listen.port() != 0) {
      reserve(
          "port " + listen,
          "listen.port = " + listen.port() + " is wrong: %s of this Vert.x" + " listens at "
              + listen + "; name another port, or 0 for a free one");
    }
  }

  public void identity(PeerId identity) {
    reserve(
        "identity " + identity,
        "the identity " + identity.brief() + " is that of %s in this"
            + " Vert.x; give each node a key of its own, with another file in 'key' or none");
  }

  public void release() {
    if (!own.isEmpty()) { // else the name is another node's
      loops.remove(node);
    }
    own.forEach(taken::remove);
    own.clear();
  }

  /** Throws a {@link ConfigurationException} that names the current owner. */
  private void reserve(String what, String refusal) {
    String other = taken.putIfAbsent(what, node);
    if (other != null) {
      throw new ConfigurationException(refusal.replace("%s", "node '" + other + "'"));
    }
    own.add(what);
  }
}
