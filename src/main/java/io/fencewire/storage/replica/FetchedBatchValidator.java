package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Validates fetched batches a few at a time, and hands on the results in their order. */
final class FetchedBatchValidator {
  /** More would queue up at a slow validator, and time out. */
  private static final int CONCURRENT_MAX = 8;

  private final GossipView gossip;
  private final PeerId from;
  private final List<AgedBatch> batches;
  private final BiPredicate<AgedBatch, GossipView.Validity> handler;
  private final Consumer<Boolean> done;
  private final Map<Integer, GossipView.Validity> results = new HashMap<>();
  private int started;
  private int handled;
  private boolean isAborted;

  /**
   * Does nothing before {@link #start}.
   *
   * @param handler returns false to drop the rest
   * @param done gets whether all were handled
   */
  FetchedBatchValidator(
      GossipView gossip,
      PeerId from,
      List<AgedBatch> batches,
      BiPredicate<AgedBatch, GossipView.Validity> handler,
      Consumer<Boolean> done) {
    this.gossip = gossip;
    this.from = from;
    this.batches = new ArrayList<>(batches);
    this.handler = handler;
    this.done = done;
  }

  void start() {
    if (isAborted || handled == batches.size()) {
      done.accept(!isAborted);
      return;
    }
    while (started < Math.min(batches.size(), handled + CONCURRENT_MAX)) {
      int index = started++;
      gossip.validate(batches.get(index).batch(), from, (judged, validity) -> {
        batches.set(index, new AgedBatch(judged, batches.get(index).age()));
        validated(index, validity);
      });
    }
  }

  private void validated(int index, GossipView.Validity validity) {
    if (isAborted) {
      return;
    }
    results.put(index, validity);
    while (!isAborted && results.containsKey(handled)) {
      isAborted =
          !handler.test(batches.get(handled), Objects.requireNonNull(results.remove(handled)));
      handled++;
    }
    start();
  }
}
