package io.fencewire.bus;

import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Selects the node for a load-balanced request. Applications call it from any thread, in the JVM
 * where the node runs: a round trip on the bus would cost more than the request.
 */
public interface WorkerSelector extends Shareable {
  /**
   * A node, or the reason why there is none.
   *
   * @param isHere whether it is this node itself
   * @param isRestarting whether it has drained, and is not known to be back
   * @param slowMillis the delay after which a hedged request may be sent
   * @param ending receives the outcome of the request, if there is a node
   */
  record Choice(
      @Nullable PeerId peer,
      boolean isHere,
      boolean isRestarting,
      long slowMillis,
      @Nullable Failure failure,
      String why,
      Ending ending) {}

  /** Receives one choice. */
  interface Caller extends Consumer<Choice> {
    /** Whether its queued request should get no worker. Called under a lock, on any thread. */
    default boolean isCancelled() {
      return false;
    }
  }

  /** Receives the outcome of a request. */
  interface Ending {
    /**
     * The request has ended.
     *
     * @param failure null if it was answered
     * @param way the network's share of its time, in nanoseconds
     * @param isHandedBack whether the node refused it because it drains
     */
    void told(@Nullable Failure failure, long way, boolean isHandedBack);
  }

  /**
   * Selects a node, now or when one has capacity.
   *
   * @param without those that have the request already; then the choice is immediate
   * @param tries how many nodes have had it
   * @param age how long ago the application has made it, in nanoseconds: the oldest goes first
   * @param timeoutNanos the rest of the application's timeout, in nanoseconds
   */
  void choose(
      Service service,
      Collection<PeerId> without,
      int tries,
      long age,
      long timeoutNanos,
      Caller caller);

  /** Those of all nodes that run in this Vert.x, by the nodes' names. */
  static LocalMap<String, WorkerSelector> all(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.choosers");
  }
}
