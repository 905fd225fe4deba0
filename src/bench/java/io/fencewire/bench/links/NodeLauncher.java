package io.fencewire.bench.links;

import static io.fencewire.bench.links.MeasureClock.require;
import static io.fencewire.bench.links.MeasureClock.sleep;
import static io.fencewire.bench.links.MeasureClock.until;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Starts the public nodes and home nodes of one run. */
final class NodeLauncher {
  /** The emulator refuses dials to this port of a home host. */
  private static final int PORT = 4130;

  private static final int WEB_SOCKET_PORT = 4140;

  /** Networks start one at a time, because handshakes take processor time. */
  private static final Object STARTUP = new Object();

  private final Vertx vertx;
  private final AccessLinks links;
  private final FailureCounter failures;
  private final FigureList figures;
  private final List<Node> publicNodes = new ArrayList<>();

  NodeLauncher(Vertx vertx, AccessLinks links, FailureCounter failures, FigureList figures) {
    this.vertx = vertx;
    this.links = links;
    this.failures = failures;
    this.figures = figures;
  }

  List<Node> startPublic(int count) {
    return startPublic(count, options -> options);
  }

  /** Starts a full mesh of public nodes. Failures during its start are not counted. */
  List<Node> startPublic(int count, UnaryOperator<FencewireOptions> configure) {
    synchronized (STARTUP) {
      for (int i = 1; i <= count; i++) {
        Node node = start(links.publicIp(i), configure);
        publicNodes.forEach(
            other -> until(10, node.network().connect(other.address())::isComplete));
        publicNodes.add(node);
      }
    }
    require(
        60,
        () -> publicNodes.stream().allMatch(node -> peers(node) == count - 1),
        "the public nodes are not connected");
    sleep(2);
    failures.clear();
    return List.copyOf(publicNodes);
  }

  Node startHome(int host) {
    return startHome(host, options -> options);
  }

  Node startHome(int host, UnaryOperator<FencewireOptions> configure) {
    return start(links.ip(host), configure);
  }

  Node joinHome(int host) {
    return joinHome(host, options -> options);
  }

  /** Starts a home node, and waits until it is connected to the public nodes. */
  Node joinHome(int host, UnaryOperator<FencewireOptions> configure) {
    long before = links.bytes(host);
    Node node = startHome(host, configure);
    until(40, () -> peers(node) >= publicNodes.size());
    int peers = peers(node);
    if (peers == 0) {
      throw new IllegalStateException("the home node has no peer after 40 s");
    }
    if (links.bytes(host) - before < 500) {
      throw new IllegalStateException("the node does not dial from its listen address");
    }
    if (peers < publicNodes.size()) {
      figures.put("peers", peers);
    }
    sleep(2);
    return node;
  }

  /** The number of live connections. */
  static int peers(Node node) {
    sleep(.02); // callers poll, which must not load the node
    return (int) node.network().peers().otherwise(List.of()).await().stream()
        .filter(peer -> peer.state().name().equals("LIVE"))
        .count();
  }

  private Node start(String ip, UnaryOperator<FencewireOptions> configure) {
    FencewireOptions options = new FencewireOptions().setListen(ip, PORT);
    if (!publicNodes.isEmpty()) {
      String first = publicNodes.get(0).address();
      options.setBootstrap(
          LinkSettings.WEB_SOCKET
              ? "ws://" + first.replace(":" + PORT, ":" + WEB_SOCKET_PORT)
              : first);
    } else if (LinkSettings.WEB_SOCKET) {
      options.set("webSocket.port", WEB_SOCKET_PORT);
    }
    LinkSettings.applyTo(options);
    Node node = Fencewire.start(vertx, configure.apply(options)).await();
    node.network()
        .handle("echo", request -> Future.succeededFuture(request.body()))
        .await();
    node.network().onEvent(failures::onEvent);
    return node;
  }
}
