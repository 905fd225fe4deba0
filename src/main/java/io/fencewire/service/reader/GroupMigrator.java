package io.fencewire.service.reader;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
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
  /** With this start, release 5 marks a reader that stays only for its dead letters. Its generation is no seek's. */
  private static final ReaderStart REPLACED = new ReaderStart(-1, -1);

  /** Completes with the number of readers that were taken over. */
  Future<Integer> adopt(String selector, String name) {
    readers.markGroup(selector, name);
    return readers
        .loadIfUnnamed(selector, name)
        .compose(loaded -> predecessors(selector, name).isEmpty()
            ? Future.succeededFuture()
            : sync.fetch(selector, name)) // another JVM may have done it
        .compose(fetched -> {
          List<ReaderStore> earlier = predecessors(selector, name);
          return earlier.isEmpty() ? Future.succeededFuture(0) : takeOver(selector, name, earlier);
        })
        .onSuccess(count -> setRoles(selector, name));
  }

  private void setRoles(String selector, String name) {
    for (ReaderStore one : named(name).toList()) {
      if (one.topic().equals(selector)) {
        one.setRole(ReaderRole.GROUP);
      } else if (one.role() == ReaderRole.GROUP) {
        one.setRole(ReaderRole.FORMER_GROUP);
      }
    }
  }

  private Stream<ReaderStore> named(String name) {
    return readers.stores().stream().filter(one -> one.name().equals(name));
  }

  /** The group's other readers that share a topic with it; none if its topic or pattern has not changed. */
  private List<ReaderStore> predecessors(String selector, String name) {
    ReaderStore own = readers.find(selector, name);
    boolean hasChanged = own == null
        || isReplaced(own)
        || own.role() == ReaderRole.FORMER_GROUP
        || named(name).anyMatch(one -> !one.equals(own) && one.role() == ReaderRole.GROUP);
    return named(name)
        .filter(
            one -> hasChanged && !one.equals(own) && !isReplaced(one) && !readers.isRunning(one))
        .filter(ReaderStore::mayBeOfGroup)
        .filter(one -> TopicSelector.of(one.topic()).overlaps(TopicSelector.of(selector)))
        .toList();
  }

  private static boolean isReplaced(ReaderStore store) {
    return store.query(state -> state.hasStart(REPLACED));
  }

  private static long generation(ReaderStore store) {
    return store.query(ReaderState::generation);
  }

  private Future<Set<LogId>> logsOf(String selector) {
    return ends.apply(selector)
        .map(last -> last.stream().map(Position::log).collect(Collectors.toSet()));
  }

  /**
   * A change raises no generation. Hubs and JVMs change one after the other, and may leave out steps, so their offsets
   * must still merge.
   */
  private Future<Integer> takeOver(String selector, String name, List<ReaderStore> earlier) {
    ReaderStore own = readers.find(selector, name);
    List<ReaderStore> sources = Stream.concat(earlier.stream(), Stream.ofNullable(own))
        .sorted(Comparator.comparingLong(one -> isReplaced(one) ? 1 : -generation(one)))
        .toList();
    long generation = sources.stream()
        .mapToLong(one -> generation(one) + (isReplaced(one) ? 1 : 0))
        .max()
        .orElseThrow();
    Future<GroupSuccession> gathered =
        logsOf(selector).map(logs -> new GroupSuccession(selector, name, logs));
    for (ReaderStore one : sources) {
      gathered = gathered.compose(next -> logsOf(one.topic()).map(logs -> {
        next.add(one.progress(wallMillis.getAsLong()), logs);
        return next;
      }));
    }
    return gathered
        .compose(next -> readers
            .merge(next.toProgress(generation))
            .compose(store -> readers.flush(store).map(store))
            .compose(store -> Future.all(earlier.stream()
                .map(one -> retire(one, store, next.leavesGapsIn(one.topic())))
                .toList())))
        .map(earlier.size());
  }

  private Future<Void> retire(ReaderStore old, ReaderStore successor, boolean hasGapsLeft) {
    if (!hasGapsLeft
        && old.withLetters(DeadLetterQueue::letters).stream()
            .allMatch(one -> successor.reads(old.topicOf(one)))) {
      return readers.delete(old.topic(), old.name());
    }
    return readers.handOver(old, successor);
  }
}
