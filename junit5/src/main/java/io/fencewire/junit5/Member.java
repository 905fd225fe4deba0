package io.fencewire.junit5;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerEvent.Abandoned;
import io.fencewire.peer.PeerEvent.Connected;
import io.fencewire.peer.PeerEvent.Disconnected;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/** A node of a {@link Net} with a Vert.x of its own, and what it knows of its connections. */
final class Member {
  private final String name;
  private final FencewireOptions options;
  private final Runnable news;
  private final Map<Long, PeerId> sessions = new ConcurrentHashMap<>();
  private final Map<PeerId, String> endings = new ConcurrentHashMap<>();
  private final Set<Member> dialled = ConcurrentHashMap.newKeySet();
  private final Set<PeerId> refusals = ConcurrentHashMap.newKeySet();
  private final String storage;
  private volatile Preset preset;
  private volatile Vertx vertx;
  private volatile Detour transport;
  private volatile Node node;
  private volatile PeerId identity;
  private volatile int port;
  private volatile boolean runs;
  private volatile boolean hidden;
  private volatile boolean ignoresPolicy;
  private volatile CountDownLatch pause;

  /**
   * Creates a stopped node.
   *
   * @param key the key file, which keeps its identity across restarts
   * @param keepsMessages whether it persists its messages
   * @param news runs after each connection event
   */
  Member(String name, Path key, boolean keepsMessages, Runnable news) {
    this.name = name;
    // Short timeouts, so that a paused peer is disconnected within a test's wait.
    options = new FencewireOptions()
        .setName(name)
        .setKeyFile(key.toString())
        .set("heartbeat.interval", "500ms")
        .set("server.idleTimeout", "3s");
    storage = key + ".messages";
    if (keepsMessages) {
      options.setStorageDirectory(storage);
    }

    this.news = news;
  }

  /** Completes the options of a node with a preset. It gets a directory, and stays on loopback, where the kit controls its links. */
  void adaptPreset() {
    String given = options.toJson().getString("preset", "");
    preset = Stream.of(Preset.values())
        .filter(one -> one.name().equalsIgnoreCase(given))
        .findAny()
        .orElse(null);
    if (preset != null) {
      setUnlessGiven("storage", "directory", storage);
      setUnlessGiven("listen", "host", "127.0.0.1");
      setUnlessGiven("listen", "port", 0);
      setUnlessGiven("discovery", "direct", false);
    }
  }

  void setUnlessGiven(String group, String field, Object value) {
    JsonObject given = options.toJson().getJsonObject(group);
    if (given == null || given.getValue(field) == null) {
      options.set(group + "." + field, value);
    }
  }

  /** Null if it has none. */
  Preset preset() {
    return preset;
  }

  /** Whether its options let no peer dial it. */
  boolean hasNoInboundSlots() {
    return "0"
        .equals(options.toJson().getJsonObject("peers", new JsonObject()).getString("inbound"));
  }

  /** The options of each start. */
  FencewireOptions options() {
    return options;
  }

  Future<?> start(Detour.Signpost signpost) {
    transport = new Detour(signpost);
    vertx = Vertx.builder()
        .with(new VertxOptions().setEventLoopPoolSize(1))
        .withTransport(transport)
        .build();
    return Fencewire.start(vertx, options).map(started -> {
      if (ignoresPolicy) {
        freezePolicy(started);
      }
      started.network().onEvent(this::onEvent);
      identity = started.identity();
      port = Integer.parseInt(started.address().replaceFirst(".*:", ""));
      node = started;
      runs = true;
      return null;
    });
  }

  private void onEvent(PeerEvent event) {
    if (event instanceof Connected connected
        && !connected.connection().address().isThrough()) {
      sessions.put(connected.connection().session(), connected.connection().peer());
    } else if (event instanceof Disconnected gone) {
      sessions.remove(gone.connection().session());
      ended(gone.connection().peer(), gone.reason());
    } else if (event instanceof Abandoned gone) {
      ended(gone.peer(), gone.reason());
    }
    news.run();
  }

  private void ended(PeerId peer, CloseReason reason) {
    endings.put(peer, "the last connection ended with " + reason + ": " + reason.meaning());
    if (reason == CloseReason.NOT_ADMITTED) {
      refusals.add(peer);
    }
  }

  /** Whether either has refused the other as no member, since {@link #forgetRefusals}. */
  boolean isRefused(Member other) {
    return refusals.contains(other.identity) || other.refusals.contains(identity);
  }

  void forgetRefusals() {
    refusals.clear();
  }

  /** From now on it keeps its policy, also after a restart. */
  void ignorePolicy() {
    freezePolicy(node);
    ignoresPolicy = true;
  }

  boolean ignoresPolicy() {
    return ignoresPolicy;
  }

  /** The kit's only use of internal classes: the API has no way to disobey the owner. */
  private void freezePolicy(Node running) {
    try {
      PolicyRegistry.ofNode(vertx, running.name()).freeze();
    } catch (IllegalAccessError notExported) {
      throw new IllegalStateException(
          "ignorePolicy needs Fencewire on the class path; in Surefire, set useModulePath to false",
          notExported);
    }
  }

  /** Dials another node, unless a dial is in flight. */
  void dial(Member other) {
    if (dialled.add(other)) {
      node.network().connect(other.node.address()).onComplete(dial -> {
        if (dial.failed()) {
          endings.put(other.identity, dial.cause().getMessage());
        }
        dialled.remove(other);
      });
    }
  }

  /** Whether both have the same connection. */
  boolean isConnected(Member other) {
    return !Collections.disjoint(sessions.keySet(), other.sessions.keySet());
  }

  /** Whether it lists a connection to the other node. False while it is paused. */
  boolean holds(Member other) {
    return pause == null && sessions.containsValue(other.identity);
  }

  /** Why it is not connected to the other, as far as it knows. */
  String ending(Member other) {
    return pause != null
        ? "it is paused"
        : endings.getOrDefault(other.identity, "no reason is known");
  }

  /** Completes when all its threads are blocked. */
  Future<Void> pause() {
    if (pause != null) {
      return Future.succeededFuture();
    }
    CountDownLatch end = new CountDownLatch(1);
    pause = end;
    for (int worker = 0; worker < VertxOptions.DEFAULT_WORKER_POOL_SIZE; worker++) {
      vertx.executeBlocking(() -> block(end), false);
    }
    return Future.all(transport.loops().stream()
            .map(loop -> Future.future(begun -> loop.execute(() -> {
              begun.complete();
              block(end);
            })))
            .toList())
        .mapEmpty();
  }

  private static Void block(CountDownLatch end) {
    try {
      end.await();
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
    return null;
  }

  void resume() {
    if (pause != null) {
      pause.countDown();
      pause = null;
    }
  }

  /** Marks it as killed, so that links refuse its connections. */
  void die() {
    runs = false;
  }

  /** Ends the node. */
  Future<Void> close() {
    runs = false;
    resume();
    return node == null ? Future.succeededFuture() : node.close();
  }

  /** Closes its Vert.x. The node must be closed first, or Vert.x warns of its last messages. */
  Future<Void> closeVertx() {
    Vertx ended = vertx;
    vertx = null;
    node = null;
    port = 0;
    sessions.clear();
    dialled.clear(); // dials in flight never complete
    return ended == null ? Future.succeededFuture() : ended.close(); // null if it was killed before
  }

  /** From now on nobody can dial it. */
  void hide() {
    hidden = true;
  }

  boolean isHidden() {
    return hidden;
  }

  boolean runs() {
    return runs;
  }

  Vertx vertx() {
    return vertx;
  }

  Node node() {
    return node;
  }

  boolean listensAt(SocketAddress told) {
    return told instanceof InetSocketAddress address && address.getPort() == port;
  }

  /** Where it listens; 0 if it does not. */
  int port() {
    return port;
  }

  @Override
  public String toString() {
    return name;
  }
}
