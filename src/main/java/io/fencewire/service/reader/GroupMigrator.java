package io.fencewire.service.reader;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Moves a consumer group's offsets and dead letters to the reader of its new topic or pattern. The new reader is durable
 * before an earlier one is touched, so a crash loses nothing.
 */
record GroupMigrator(
    ReaderRegistry readers,
    ReaderSync sync,
    Function<String, Future<List<Position>>> ends,
    LongSupplier wallMillis) {
  /** The start of a reader that stays only for its dead letters. It skips nothing, and marks its offsets as outdated. */
  private static final ReaderStart REPLACED = new ReaderStart(-1, -1);

  /** Completes with the number of readers that were taken over. */
  Future<Integer> adopt(String selector, String name) {
    readers.markGroup(selector, name);
    if (predecessors(selector, name).isEmpty()) {
      return Future.succeededFuture(0);
    }
    return readers
        .loadIfUnnamed(selector, name)
        .compose(loaded -> sync.fetch(selector, name)) // another JVM may have done it
        .compose(fetched -> {
          List<ReaderStore> earlier = predecessors(selector, name);
          return earlier.isEmpty() ? Future.succeededFuture(0) : takeOver(selector, name, earlier);
        });
  }

  /** The readers of that name that share a topic with it; none if it has current offsets of its own. */
  private List<ReaderStore> predecessors(String selector, String name) {
    ReaderStore own = readers.find(selector, name);
    return own != null && !isReplaced(own)
        ? List.of()
        : readers.stores().stream()
            .filter(one -> one.name().equals(name) && !isReplaced(one) && !readers.isRunning(one))
            .filter(one -> TopicSelector.of(one.topic()).overlaps(TopicSelector.of(selector)))
            .toList();
  }

  private static boolean isReplaced(ReaderStore store) {
    return store.query(state -> state.hasStart(REPLACED));
  }

  private Future<Integer> takeOver(String selector, String name, List<ReaderStore> earlier) {
    Future<GroupSuccession> gathered = ends.apply(selector)
        .map(last -> new GroupSuccession(selector, name, last, readers.newOrigin()));
    for (ReaderStore one : earlier) {
      gathered = gathered.compose(next -> ends.apply(one.topic()).map(last -> {
        next.add(one.progress(wallMillis.getAsLong()), last);
        return next;
      }));
    }
    ReaderStore own = readers.find(selector, name);
    long latest = Stream.concat(earlier.stream(), Stream.ofNullable(own))
        .mapToLong(one -> one.query(ReaderState::generation))
        .max()
        .orElseThrow();
    // Hubs change one after the other. They must reach the same generation, or the idle one's
    // offsets would replace the others.
    long generation =
        readers.hasStandbys(name) ? latest + 1 : Math.max(wallMillis.getAsLong(), latest + 1);
    List<Position> former =
        own == null ? List.of() : own.progress(wallMillis.getAsLong()).starts();
    return gathered
        .compose(next -> readers.merge(next.toProgress(generation, former)))
        .compose(store -> readers.flush(store).map(store))
        .compose(
            store -> Future.all(earlier.stream().map(one -> retire(one, store)).toList()))
        .map(earlier.size());
  }

  private Future<Void> retire(ReaderStore old, ReaderStore successor) {
    int lettersLeft = old.withLetters(letters -> {
      letters.letters().stream()
          .filter(one -> successor.reads(old.topicOf(one)))
          .forEach(letters::delete);
      return letters.size();
    });
    if (lettersLeft == 0) {
      return readers.delete(old.topic(), old.name());
    }
    ReaderProgress last = old.progress(wallMillis.getAsLong());
    old.seek(
        REPLACED,
        Stream.concat(last.starts().stream(), last.offsets().stream()).toList(),
        wallMillis.getAsLong());
    return readers.flush(old);
  }
}
