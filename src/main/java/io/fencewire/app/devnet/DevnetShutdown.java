package io.fencewire.app.devnet;

import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Shuts a run down: drains every server, then checks every role for leaks.
 *
 * @param mishaps receives a description of each failure
 */
record DevnetShutdown(Vertx vertx, List<DevnetNode> nodes, Consumer<String> mishaps) {
  /** Generous, for a busy machine. */
  private static final long DRAIN_MILLIS = 20_000;

  private static final long QUIET_MILLIS = 20_000;
  private static final long POLL_MILLIS = 100;

  /** Lets all nodes collect their receipts, while each still has peers. */
  Future<Void> linger() {
    return onAll(DevnetNode::linger, "did not collect its receipts");
  }

  /** Drains all servers concurrently; completes when they are empty or time out. */
  Future<Void> drain() {
    return onAll(node -> node.drain(DRAIN_MILLIS), "was not drained");
  }

  private Future<Void> onAll(Function<DevnetNode, Future<Void>> step, String failure) {
    List<Future<Void>> done = new ArrayList<>();
    for (DevnetNode node : nodes) {
      done.add(step.apply(node).otherwise(problem -> {
        mishaps.accept(node.name() + " " + failure + ": " + problem.getMessage());
        return null;
      }));
    }
    return Future.join(done).mapEmpty();
  }

  /** Polls the metrics until no role holds resources, or until the timeout. */
  Future<CounterTotals> totals() {
    return ask(System.nanoTime() + QUIET_MILLIS * 1_000_000);
  }

  private Future<CounterTotals> ask(long deadline) {
    List<Future<Map<Role, RoleStats>>> asked =
        nodes.stream().map(DevnetNode::stats).toList();
    return Future.join(asked).transform(all -> {
      CounterTotals totals = CounterTotals.of(
          asked.stream().filter(Future::succeeded).map(Future::result).toList());
      boolean quiet = all.succeeded() && totals.leakedConnections() + totals.leakedTimers() == 0;
      if (quiet || System.nanoTime() - deadline >= 0) {
        reportUnresponsive(asked);
        return Future.succeededFuture(totals);
      }
      return vertx.timer(POLL_MILLIS, TimeUnit.MILLISECONDS).compose(waited -> ask(deadline));
    });
  }

  private void reportUnresponsive(List<Future<Map<Role, RoleStats>>> asked) {
    for (int i = 0; i < asked.size(); i++) {
      if (asked.get(i).failed()) {
        mishaps.accept(nodes.get(i).name() + " did not report its metrics: "
            + asked.get(i).cause().getMessage());
      }
    }
  }
}
