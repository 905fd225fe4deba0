package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage;
import java.util.ArrayDeque;
import java.util.stream.Stream;

/**
 * The pulls in flight to one replica. A long reply takes two round trips, so several are needed to
 * fill a distant link. Their replies are handled in the order of the requests.
 */
final class PullPipeline {
  static final int WINDOW_MIN = 32 * 1024;

  /** A replica queues eight. The fragments of seven leave the application some of its 64 requests. */
  private static final int PULLS_MAX = 7;

  private static final int WINDOW_MAX = PULLS_MAX * SyncMessage.PULL_BYTES / 2;

  /** The window is what the replica delivers in this time. */
  private static final long WINDOW_MILLIS = 6_000;

  /** A reply that takes longer halves the window. */
  private static final long SLOW_MILLIS = 8_000;

  /** After this time without a reply, other sources are asked too. */
  private static final long OVERDUE_MILLIS = 30_000;

  private static final int GROWTH_MAX = 8;

  /** A reply that ends early wastes those behind it. Pulls are serial for this many full replies. */
  private static final int SERIAL_PULLS = 16;

  private final ArrayDeque<PullTransfer> transfers = new ArrayDeque<>();
  private final int replyBytesMax;
  private int window = 2 * WINDOW_MIN;
  private int rangesMax = 64;
  private int serialPulls;

  /** A reply is no larger than the message cache. So pulls scale down with simulated nodes. */
  PullPipeline(long cacheBytes) {
    this.replyBytesMax = (int) Math.min(cacheBytes, SyncMessage.PULL_BYTES);
  }

  int window() {
    return window;
  }

  /** How many ranges a pull should name. A pipelined one needs space for a batch of each. */
  int rangesMax(PullTransfer transfer) {
    return isPipelined() && transfer.batchBytesMax() > 0
        ? Math.max(1, Math.min(rangesMax, replyBytes() / 2 / transfer.batchBytesMax()))
        : rangesMax;
  }

  boolean isEmpty() {
    return transfers.isEmpty();
  }

  long overdueAt() {
    return transfers.isEmpty() ? Long.MAX_VALUE : transfers.element().sentAt() + OVERDUE_MILLIS;
  }

  /** The expected bytes of the replies in flight. */
  long bytesInFlight() {
    return transfers.stream().mapToLong(PullTransfer::expectedBytes).sum();
  }

  /** Whether a pull may follow those in flight. */
  boolean hasRoom() {
    return isPipelined()
        && transfers.size() < PULLS_MAX
        && bytesInFlight() + replyBytes() / 2 <= window;
  }

  /** One pull at a time fills a narrow link. */
  private boolean isPipelined() {
    return serialPulls == 0 && window >= replyBytesMax / 8;
  }

  private int replyBytes() {
    return Math.min(window, replyBytesMax);
  }

  Stream<LogIndex> logs() {
    return transfers.stream().flatMap(transfer -> transfer.logs().stream());
  }

  /** Whether a pull in flight names this log. */
  boolean has(LogIndex log) {
    return transfers.stream().anyMatch(transfer -> transfer.has(log));
  }

  /**
   * The first batch that a further pull may ask for, if a cursor or the store lacks this one. If no
   * pull in flight brings it, the pipeline has to drain first.
   */
  long continuation(LogIndex log, long lacked) {
    long next = lacked;
    for (PullTransfer transfer : transfers) {
      next = transfer.continuation(log, next);
    }
    return next;
  }

  /** Sends a pull. {@code done} runs when its reply is handled. */
  void send(PullTransfer transfer, Runnable done) {
    int sentWindow = window;
    long bytesAhead = bytesInFlight();
    transfers.add(transfer);
    transfer.send(replyBytes(), isPipelined(), () -> {
      transfers.remove();
      adapt(transfer, sentWindow, bytesAhead);
      done.run();
      handleOldest();
    });
    handleOldest();
  }

  private void handleOldest() {
    if (!transfers.isEmpty()) {
      transfers.element().becomeOldest();
    }
  }

  private void adapt(PullTransfer transfer, int sentWindow, long bytesAhead) {
    if (transfer.isCancelled()) {
      return;
    }
    if (transfer.hasEndedEarly()) {
      serialPulls = SERIAL_PULLS;
      transfers.forEach(PullTransfer::cancel);
    } else if (serialPulls > 0 && transfer.bytes() > transfer.expectedBytes() / 2) {
      serialPulls--;
    }
    if (transfer.answers() == 0 && transfer.millis() > OVERDUE_MILLIS) {
      window = WINDOW_MIN;
    } else if (transfer.answers() == 0) {
      window = Math.max(WINDOW_MIN, replyBytes() / 2);
    } else if (transfer.millis() > SLOW_MILLIS) {
      window = Math.max(WINDOW_MIN, Math.min(window, sentWindow / 2));
    } else if (transfer.bytes() > transfer.expectedBytes() / 8) {
      long bytes = bytesAhead + Math.max(transfer.bytes(), transfer.expectedBytes());
      long wanted = bytes * WINDOW_MILLIS / Math.max(WINDOW_MILLIS / GROWTH_MAX, transfer.millis());
      window = (int) Math.max(window, Math.min(WINDOW_MAX, wanted));
    }
    // Ranges that the reply has no space for only make the request longer.
    rangesMax = Math.max(16, Math.min(SyncMessage.RANGES_MAX, 2 * transfer.answers()));
  }
}
