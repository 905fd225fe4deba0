package io.fencewire.app.devnet;

import io.fencewire.peer.Transport;
import io.fencewire.server.ServerOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options of a devnet. Errors name the command-line options that the values come from.
 *
 * @param nodes the number of nodes
 * @param hidden how many of them are not dialable, as if behind NAT
 * @param time how long messages are published
 * @param rate messages per second, over all nodes together
 * @param rotateEvery the rotation interval of every node
 * @param late the share of sends that are delayed at the sender, 0 to 1
 * @param transport the transport between the nodes
 * @param loops the servers per node, each with its own event loop
 * @param adminPort the dashboard's port, or {@link #NO_ADMIN}; a free port if it is in use
 * @param seed the random seed
 * @param input a file whose lines are published instead of numbered messages, or null
 * @param report the file for the JSON report, or null
 */
public record DevnetOptions(
    int nodes,
    int hidden,
    Duration time,
    int rate,
    Duration rotateEvery,
    double late,
    Transport transport,
    int loops,
    int adminPort,
    long seed,
    @Nullable Path input,
    @Nullable Path report) {
  /** No dashboard. */
  public static final int NO_ADMIN = -1;

  /** The message limit of a run. The ledger needs one bit per message and node. */
  private static final long ITEMS_MAX = 10_000_000;

  /** From this many nodes on each is told the defaults of the README. */
  private static final int USUAL_NODES = 12;

  /** How many peers each node of a smaller devnet dials. */
  static final int SMALL_DIALLED = 2;

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException with one line that names option, value and what would be right
   */
  public DevnetOptions {
    check(nodes >= 2 && nodes <= 200, "--nodes must be 2 to 200, not " + nodes);
    int hiddenMax = nodes * 3 / 4; // the others have to take them in
    check(
        hidden >= 0 && hidden <= hiddenMax,
        "--hidden must be 0 to " + hiddenMax + " of " + nodes + " nodes, not " + hidden);
    check(within(time, 1_000, 86_400_000), "--for must be 1s to 24h, not " + words(time));
    check(rate >= 1 && rate <= 10_000, "--rate must be 1 to 10000 a second, not " + rate);
    check(
        within(rotateEvery, 100, 3_600_000),
        "--rotate-every must be 100ms to 1h, not " + words(rotateEvery));
    check(late >= 0 && late <= 1, "--late must be 0% to 100%, not " + late * 100 + "%");
    int most = ServerOptions.LOOPS_MAX;
    check(loops >= 1 && loops <= most, "--loops must be 1 to " + most + ", not " + loops);
    long items = rate * time.toMillis() / 1_000;
    check(
        items <= ITEMS_MAX,
        "--rate x --for is " + items + " messages, and " + ITEMS_MAX
            + " is the limit: shorten --for");
  }

  /** Whether there are too few nodes for the usual peer counts. */
  boolean isSmall() {
    return nodes < USUAL_NODES;
  }

  /** How many peers are enough for a node; hidden ones have none among themselves. */
  int peersMin() {
    return Math.min(isSmall() ? SMALL_DIALLED : 3, hidden == 0 ? nodes - 1 : nodes - hidden);
  }

  /** Why these options keep nodes from rotating peers, if they do. */
  Optional<String> rotationObstacle() {
    int fullMeshMax = 2 * SMALL_DIALLED + 1;
    if (hidden == 0 && nodes <= fullMeshMax) {
      return Optional.of(
          nodes + " nodes all connect to each other, so no peer is spare; try --nodes 24");
    }
    return rotateEvery.compareTo(time) > 0
        ? Optional.of("--rotate-every is longer than --for; try --rotate-every 1s")
        : Optional.empty();
  }

  /** Whether nobody can dial the node with this number. The first ones are there for all. */
  boolean isHidden(int node) {
    return node >= nodes - hidden;
  }

  /** How long the nodes may take to find each other: longer if there are many, or over TLS. */
  Duration formsWithin() {
    boolean slow = nodes > 50 || transport == Transport.TLS;
    return Duration.ofSeconds(slow ? 20 : 10);
  }

  private static boolean within(Duration duration, long fromMillis, long toMillis) {
    return duration.toMillis() >= fromMillis && duration.toMillis() <= toMillis;
  }

  private static String words(Duration duration) {
    return duration.toMillis() + "ms";
  }

  private static void check(boolean right, String otherwise) {
    if (!right) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  /** The longest injected delay. It outlasts a rotation. */
  Duration delayMax() {
    return rotateEvery.multipliedBy(2);
  }
}
