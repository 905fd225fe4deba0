package io.fencewire.service.reader;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.AskChangedEnds;
import io.fencewire.bus.message.SyncMessage.ChangedEnds;
import io.fencewire.peer.LogId;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Sums the lag of the running readers for a gauge. It visits only the logs that have changed, or in which a reader was behind. */
public final class LagCounter {
  private final Function<AskChangedEnds, Future<ChangedEnds>> store;
  private Map<ReaderStore, Progress> readers = Map.of();

  /** What is known of one reader in one generation. */
  private static final class Progress {
    private final long generation;
    private final Map<LogId, Position> behind = new HashMap<>();
    private long epoch;
    private long sequence;

    private Progress(long generation) {
      this.generation = generation;
    }
  }

  public LagCounter(Function<AskChangedEnds, Future<ChangedEnds>> store) {
    this.store = store;
  }

  Future<Long> count(List<ReaderStore> running) {
    Map<ReaderStore, Progress> before = readers;
    readers = new HashMap<>();
    List<Future<Long>> lags = running.stream()
        .map(reader -> {
          long generation = reader.query(ReaderState::generation);
          Progress known = before.get(reader);
          Progress progress =
              known != null && known.generation == generation ? known : new Progress(generation);
          readers.put(reader, progress);
          return store
              .apply(new AskChangedEnds(reader.topic(), progress.epoch, progress.sequence))
              .map(changed -> lag(reader, progress, changed));
        })
        .toList();
    return Future.all(lags).map(all -> lags.stream().mapToLong(Future::result).sum());
  }

  private static long lag(ReaderStore reader, Progress progress, ChangedEnds changed) {
    if (changed.epoch() != progress.epoch) {
      progress.behind.clear();
    }
    progress.epoch = changed.epoch();
    progress.sequence = changed.sequence();
    changed.ends().forEach(end -> progress.behind.put(end.log(), end));
    return reader.query(state -> {
      progress.behind.values().removeIf(end -> state.lag(List.of(end)) == 0);
      return state.lag(List.copyOf(progress.behind.values()));
    });
  }
}
