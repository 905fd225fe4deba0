package io.fencewire.routers;

import static io.fencewire.routers.RouterKind.DROP;
import static io.fencewire.routers.RouterKind.NO_FILTER;
import static io.fencewire.routers.RouterKind.REJECT;
import static io.fencewire.routers.RouterKind.SAME_ROUTER;

import io.fencewire.routers.SiteNetwork.NodePair;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Attempts at a direct connection in unusual conditions, and after faults. */
final class PathFaultScenario {
  private static final long WAIT_MILLIS = 5_000;

  /** Covers a node's redial of the hub, and the first two backoffs of its attempts. */
  private static final long RECOVERY_SECONDS = 60;

  /** Covers the idle timeout of a connection that was opened on demand. */
  private static final long IDLE_SECONDS = 100;

  private final SiteNetwork sites;
  private final Report report = new Report();

  PathFaultScenario(SiteNetwork sites) {
    this.sites = sites;
  }

  /** Runs the case with this number, or all with 0. Returns whether all is as it should be. */
  boolean run(int only) {
    List<Runnable> cases = List.of(
        this::bothAtOnce,
        this::oneEndOff,
        this::edgeNodes,
        this::disconnected,
        this::hubKilled,
        this::mappingsForgotten,
        this::idleClose);
    (only == 0 ? cases : cases.subList(only - 1, only)).forEach(Runnable::run);
    return report.holds();
  }

  private void bothAtOnce() {
    for (RouterKind second : List.of(REJECT, SAME_ROUTER)) {
      sites.rebuild(DROP, second, false);
      int direct = 0;
      List<NodePair> pairs = sites.pairs(9);
      for (NodePair pair : pairs) {
        CompletableFuture<JsonObject> back = pair.right().upgrade(pair.left(), WAIT_MILLIS);
        List<JsonObject> paths = List.of(upgrade(pair), NodeProcess.await(back));
        if (paths.stream().allMatch(RoutedNode::isDirect)) {
          direct++;
        } else {
          report.say(paths);
        }
      }
      report.check(
          "both ends open a stream at once, " + second.label() + ": " + direct + " of 9 are direct",
          direct == pairs.size());
    }
  }

  private void oneEndOff() {
    Map<String, Object> off = Map.of("discovery.direct", false);
    sites.rebuild(DROP, SAME_ROUTER, false);
    for (NodePair pair : List.of(sites.pair(off, Map.of()), sites.pair(Map.of(), off))) {
      JsonObject path = NodeProcess.await(pair.left().upgrade(pair.right(), 1_000));
      report.check(
          "one end is off: " + path.getString("kind") + ", " + path.getString("reason"),
          path.getString("kind").equals("RELAYED")
              && path.getString("reason").contains("discovery.direct"));
    }
    report.check(
        "neither dials a private address", SiteNetwork.script("private-dials").equals("0"));
  }

  private void edgeNodes() {
    Map<String, Object> edge = Map.of("gossip.edge", true);
    for (RouterKind second : List.of(DROP, SAME_ROUTER)) {
      sites.rebuild(DROP, second, true);
      JsonObject path = upgrade(sites.pair(edge, edge));
      report.check(
          "edge nodes of a private network, " + second.label() + ": " + path,
          RoutedNode.isDirect(path));
    }
  }

  /** The second connection has the ports of the first, which the hosts and routers remember. */
  private void disconnected() {
    for (RouterKind kind : List.of(DROP, NO_FILTER)) {
      NodePair pair = direct(kind);
      pair.left().ask("drop", new JsonObject().put("peer", pair.right().identity()));
      within(RECOVERY_SECONDS, "direct again after a disconnect, " + kind.label(), pair);
    }
  }

  private void hubKilled() {
    sites.rebuild(DROP, DROP, false);
    List<NodePair> pairs = sites.pairs(9);
    pairs.forEach(pair -> NodeProcess.await(pair.left().isAnsweredBy(pair.right())));
    // The kill meets each attempt in another step.
    List<CompletableFuture<JsonObject>> attempts = pairs.stream()
        .map(pair -> {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
          return pair.left().upgrade(pair.right(), WAIT_MILLIS);
        })
        .toList();
    sites.killHub();
    sites.startHub();
    attempts.forEach(attempt -> report.say(NodeProcess.await(attempt)));
    within(
        RECOVERY_SECONDS,
        "all are direct after the hub was killed during their attempts",
        () -> pairs.stream().allMatch(pair -> RoutedNode.isDirect(upgrade(pair))));
  }

  private void mappingsForgotten() {
    for (RouterKind kind : List.of(DROP, REJECT)) {
      NodePair pair = direct(kind);
      SiteNetwork.script("connect", kind.label(), kind.label());
      within(
          RECOVERY_SECONDS,
          "a request is answered after both routers have restarted, " + kind.label(),
          () -> NodeProcess.await(pair.left().isAnsweredBy(pair.right())));
      within(RECOVERY_SECONDS, "and the path is direct", pair);
    }
  }

  private void idleClose() {
    NodePair pair = direct(DROP);
    within(
        IDLE_SECONDS,
        "an idle direct connection closes",
        () -> !RoutedNode.isDirect(pair.left().path(pair.right())));
    JsonObject path = upgrade(pair);
    report.check("the next stream makes another: " + path, RoutedNode.isDirect(path));
  }

  private NodePair direct(RouterKind kind) {
    NodePair pair = sites.pair(kind, kind);
    JsonObject path = upgrade(pair);
    if (!RoutedNode.isDirect(path)) {
      throw new IllegalStateException("the first attempt has failed: " + path);
    }
    return pair;
  }

  private static JsonObject upgrade(NodePair pair) {
    return NodeProcess.await(pair.left().upgrade(pair.right(), WAIT_MILLIS));
  }

  /** Checks that streams lead to a direct path in time, and prints each one that does not. */
  private void within(long seconds, String what, NodePair pair) {
    within(seconds, what, () -> {
      JsonObject path = upgrade(pair);
      if (!RoutedNode.isDirect(path)) {
        report.say(path);
      }
      return RoutedNode.isDirect(path);
    });
  }

  private void within(long seconds, String what, BooleanSupplier condition) {
    long begun = System.nanoTime();
    boolean holds = condition.getAsBoolean();
    while (!holds && System.nanoTime() - begun < TimeUnit.SECONDS.toNanos(seconds)) {
      Site.pause(1);
      holds = condition.getAsBoolean();
    }
    report.check(String.format("%s (%.1f s)", what, (System.nanoTime() - begun) / 1e9), holds);
  }
}
