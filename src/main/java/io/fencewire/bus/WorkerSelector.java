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
 * Chooses the node for a request that any may answer. Applications call it from any thread, in the
 * JVM where the node runs: a round trip on the bus would cost more than the request.
 */
public interface WorkerSelector extends Shareable {
  /**
   * A node, or the reason why there is none.
   *
   * @param isHere whether it is this node itself
   * @param isRestarting whether it has drained, and is not known to be back
   * @param slowMillis after so long another one may be asked as well
   * @param ending is told what became of the request, if there is a node
   */
  record Choice(
      @Nullable PeerId peer,
      boolean isHere,
      boolean isRestarting,
      long slowMillis,
      @Nullable Failure failure,
      String why,
      Ending ending) {}

  /** What became of a request. */
  interface Ending {
    /**
     * The request has ended.
     *
     * @param failure null if it was answered
     * @param way how much of the time its bytes were under way, in nanoseconds
     * @param isHandedBack whether the node refused it because it drains
     */
    void told(@Nullable Failure failure, long way, boolean isHandedBack);
  }

  /**
   * Chooses one, now or when one has room.
   *
   * @param without those that have the request already; then the answer comes at once
   * @param tries how many nodes have had it
   * @param age how long ago the application has made it, in nanoseconds: the oldest goes first
   * @param timeoutNanos how long the application still waits for its answer, in nanoseconds
   */
  void choose(
      Service service,
      Collection<PeerId> without,
      int tries,
      long age,
      long timeoutNanos,
      Consumer<Choice> asker);

  /** Those of all nodes that run in this Vert.x, by the nodes' names. */
  static LocalMap<String, WorkerSelector> all(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.choosers");
  }
}
