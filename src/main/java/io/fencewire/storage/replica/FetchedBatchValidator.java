package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.replica.GossipView.Validity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Validates fetched batches in a sliding window, and hands on the results in their order. */
public final class FetchedBatchValidator {
  /** More would queue up at a slow validator, and time out. */
  private static final int CONCURRENT_MAX = 8;

  /** The window for batches that need only a signature check. It keeps the threads busy. */
  private static final int AHEAD_MAX = 256;

  /** After a failure, the rest is still validated for this long. Else each failure would wait out its retries in turn. */
  private static final long LOOK_AHEAD_MILLIS = 1_000;

  /** So many batches in a row without any verdict suggest an outage. The rest then keeps its retry period. */
  private static final int OUTAGE_BATCHES = 4;

  private final TaskScheduler clock;
  private final GossipView gossip;
  private final PeerId from;
  private final List<AgedBatch> batches;
  private final BiPredicate<AgedBatch, Validity> handler;
  private final Consumer<Boolean> done;
  private final Map<Integer, Validity> results = new HashMap<>();
  private int started;
  private int handled;
  private boolean isAborted;
  private boolean isLookingAhead;
  private long lookAheadUntil;
  private int failedInARow;

  /**
   * Does nothing before {@link #start}.
   *
   * @param handler returns false to drop the rest
   * @param done gets whether all were handled
   */
  public FetchedBatchValidator(
      TaskScheduler clock,
      GossipView gossip,
      PeerId from,
      List<AgedBatch> batches,
      BiPredicate<AgedBatch, Validity> handler,
      Consumer<Boolean> done) {
    this.clock = clock;
    this.gossip = gossip;
    this.from = from;
    this.batches = new ArrayList<>(batches);
    this.handler = handler;
    this.done = done;
  }

  public void start() {
    if (isAborted || handled == batches.size()) {
      done.accept(!isAborted && !isLookingAhead);
      return;
    }
    while (started < batches.size() && mayStartNext()) {
      int index = started++;
      gossip.validate(batches.get(index).batch(), from, (judged, validity) -> {
        batches.set(index, new AgedBatch(judged, batches.get(index).age()));
        validated(index, validity);
      });
    }
  }

  /** The window grows with the batches handled, so a reply of forgeries costs only the first few checks. */
  private boolean mayStartNext() {
    int open = started - handled;
    return open < CONCURRENT_MAX
        || (open < Math.min(AHEAD_MAX, handled * CONCURRENT_MAX)
            && !isLookingAhead
            && gossip.mayValidateAhead(batches.get(started).batch().topic()));
  }

  private void validated(int index, Validity validity) {
    if (isAborted) {
      return;
    }
    results.put(index, validity);
    while (!isAborted && results.containsKey(handled)) {
      isAborted = !take(batches.get(handled), Objects.requireNonNull(results.remove(handled)));
      handled++;
    }
    start();
  }

  /** Returns whether to go on. */
  private boolean take(AgedBatch batch, Validity validity) {
    failedInARow =
        batch.batch().verdicts().failedCount() == batch.batch().count() ? failedInARow + 1 : 0;
    if (isLookingAhead) {
      return failedInARow < OUTAGE_BATCHES
          && validity != Validity.TIMED_OUT
          && validity != Validity.FORGED
          && clock.now() < lookAheadUntil;
    }
    if (validity != Validity.FAILED) {
      return handler.test(batch, validity);
    }
    isLookingAhead = !handler.test(batch, Validity.TIMED_OUT);
    lookAheadUntil = clock.now() + LOOK_AHEAD_MILLIS;
    return true;
  }
}
