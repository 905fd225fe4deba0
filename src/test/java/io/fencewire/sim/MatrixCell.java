package io.fencewire.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;

/** One combination that {@link MatrixSchedule} tests. */
public record MatrixCell(
    ConsumerKind consumer, Place consumerPlace, Place authorPlace, Loss loss, Author author) {
  /** All without failover. A seed selects the cell at its index, modulo their number. */
  public static final List<MatrixCell> ALL =
      cells((consumer, author) -> !consumer.failsOver() && !author.failsOver());

  /** Those with a device that fails over. They have seeds of their own, so that recorded seeds keep their cells. */
  public static final List<MatrixCell> FAILOVER = cells((consumer, author) -> consumer.failsOver()
      ? author == Place.EDGE || (author.failsOver() && author != consumer)
      : consumer == Place.HUB && author.failsOver());

  /** How the application receives. */
  public enum ConsumerKind {
    /** A live subscription. */
    SUBSCRIBER,
    /** A replay from the start. */
    REPLAY,
    /** A durable reader. */
    READER,
    /** A table, with a key for each message. */
    TABLE,
    /** An instance of a consumer group. The group's reader always runs on a hub. */
    GROUP
  }

  /** The kind of node on which an application runs. */
  public enum Place {
    /** It carries all topics, and is behind NAT. */
    FULL,
    /** It carries all topics, and can be dialled. */
    HUB,
    /** An edge node that dials hubs. */
    EDGE,
    /** A site's gateway. */
    GATEWAY,
    /** An edge node that reaches only its gateway. */
    DEVICE,
    /** A device that reaches only its two gateways. The first may be lost for good. */
    DUAL,
    /** A device whose gateway dies, so that it dials the hubs. The gateway may return. */
    FALLBACK;

    boolean failsOver() {
      return this == DUAL || this == FALLBACK;
    }
  }

  /** How messages get lost, so that only their author has them. */
  public enum Loss {
    /** The nodes in between expire them while the consumer is away. */
    EXPIRY,
    /** The nodes in between evict them while the consumer is away. */
    EVICTION,
    /** The nodes in between return to a backup or an empty disk while the consumer is away. */
    RESTORE,
    /** The consumer's node returns to a backup or an empty disk, after the others have expired them. */
    ROLLBACK,
    /** The author restarts twice while the nodes in between are down or have full disks. */
    OUTAGE
  }

  /** Where the author is when the consumer needs the lost messages. */
  public enum Author {
    /** It can be reached. */
    ONLINE,
    /** It is away, and returns after the consumer has passed the hole. */
    RETURNING
  }

  /** The cell that this seed runs. */
  public static MatrixCell ofSeed(long seed) {
    return ALL.get(Math.floorMod(seed, ALL.size()));
  }

  private static List<MatrixCell> cells(BiPredicate<Place, Place> hasPlaces) {
    List<MatrixCell> cells = new ArrayList<>();
    for (ConsumerKind consumer : ConsumerKind.values()) {
      for (Place consumerPlace : Place.values()) {
        for (Place authorPlace : Place.values()) {
          for (Loss loss : Loss.values()) {
            for (Author author : Author.values()) {
              cells.add(new MatrixCell(consumer, consumerPlace, authorPlace, loss, author));
            }
          }
        }
      }
    }
    // A subscription ends with its process and stores nothing, so a rollback takes nothing from it.
    cells.removeIf(cell -> cell.consumer == ConsumerKind.SUBSCRIBER && cell.loss == Loss.ROLLBACK);
    cells.removeIf(cell -> !hasPlaces.test(cell.consumerPlace, cell.authorPlace));
    return List.copyOf(cells);
  }

  /** For example {@code reader@device/from-edge/expiry/returning}. */
  @Override
  public String toString() {
    return "%s@%s/from-%s/%s/%s"
        .formatted(consumer, consumerPlace, authorPlace, loss, author)
        .toLowerCase(Locale.ROOT);
  }
}
