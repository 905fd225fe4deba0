package io.fencewire.storage.cursor;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AskOffsets;
import io.fencewire.bus.message.SyncMessage.AskOffsetsAtTime;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.LogEnds;
import io.fencewire.bus.message.SyncMessage.OffsetsAtTime;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the offsets of a reader's seek among the stored batches, so that its lag is right at once. */
public final class SeekResolver {
  private final ReplicaContext node;
  private final Consumer<SyncMessage> reply;

  /** Reads the first batch of a log from a number on, in memory or on disk. */
  private interface BatchSource<E extends Exception> {
    @Nullable
    StoredBatch from(LogId log, long number) throws E;
  }

  public SeekResolver(ReplicaContext node, Consumer<SyncMessage> reply) {
    this.node = node;
    this.reply = reply;
  }

  /** For a pattern, only the topic of the message has offsets. */
  public void find(AskOffsets ask) {
    LogIndex log = node.store().signedLog(ask.id().log());
    boolean isSelected = log != null && TopicSelector.of(ask.topic()).matches(log.topic().name);
    ReplayStart.at(
        node,
        log != null && isSelected ? log.topic().name : ask.topic(),
        ask.id(),
        starts -> refine(starts, stored -> false, found -> new LogEnds(found.starts())),
        this::failed);
  }

  public void find(AskOffsetsAtTime ask) {
    long since = node.clock().now() - ask.ageMillis();
    refine(
        node.store().select(ask.topic()).stream()
            .map(log -> log.endPublishedAt() < since && log.endTime() < ask.time()
                ? log.end()
                : new Position(log.id(), 1, 1))
            .toList(),
        stored -> isOld(stored, ask),
        found -> found);
  }

  /** Its age and its author's clock must agree, unless that clock has dated it in the future. */
  private static boolean isOld(StoredBatch stored, AskOffsetsAtTime ask) {
    long time = stored.batch().time();
    return stored.age() > ask.ageMillis()
        && (time < ask.time() || time > ask.time() + ask.ageMillis());
  }

  private void refine(
      List<Position> starts,
      Predicate<StoredBatch> isOld,
      Function<OffsetsAtTime, SyncMessage> toReply) {
    BatchSource<RuntimeException> memory = node.gossip()::heldFrom;
    List<Position> inMemory = passOld(starts, isOld, memory);
    BatchStore disk = node.store().disk();
    Consumer<OffsetsAtTime> finish = found -> reply.accept(toReply.apply(new OffsetsAtTime(
        found.starts(), earliest(found.firstNew(), firstBatches(found.starts(), memory)))));
    if (disk == null) {
      finish.accept(new OffsetsAtTime(inMemory, List.of()));
      return;
    }
    BatchSource<IOException> source = (log, number) ->
        disk.read(List.of(new LogRange(log, number, LogRange.NUMBER_MAX)), 1).stream()
            .findFirst()
            .orElse(null);
    node.port()
        .readDisk(
            () -> {
              List<Position> onDisk = passOld(inMemory, isOld, source);
              return new OffsetsAtTime(onDisk, firstBatches(onDisk, source));
            },
            finish,
            this::failed);
  }

  private static <E extends Exception> List<Position> firstBatches(
      List<Position> starts, BatchSource<E> source) throws E {
    List<Position> found = new ArrayList<>();
    for (Position start : starts) {
      StoredBatch stored = start.batch() > LogRange.NUMBER_MAX
          ? null
          : source.from(start.log(), Math.max(1, start.batch()));
      if (stored != null) {
        found.add(
            new Position(start.log(), stored.batch().number(), stored.batch().first()));
      }
    }
    return found;
  }

  private static List<Position> earliest(List<Position> some, List<Position> others) {
    Map<LogId, Position> first = new LinkedHashMap<>();
    Stream.concat(some.stream(), others.stream())
        .forEach(next -> first.merge(
            next.log(), next, (one, other) -> one.batch() <= other.batch() ? one : other));
    return List.copyOf(first.values());
  }

  private static <E extends Exception> List<Position> passOld(
      List<Position> starts, Predicate<StoredBatch> isOld, BatchSource<E> source) throws E {
    List<Position> moved = new ArrayList<>();
    for (Position start : starts) {
      moved.add(passOld(start, isOld, source));
    }
    return moved;
  }

  /** An exponential search. It also fills in a message number that is unknown. */
  private static <E extends Exception> Position passOld(
      Position start, Predicate<StoredBatch> isOld, BatchSource<E> source) throws E {
    Position at = start;
    for (long step = 1; step > 0; ) {
      long number = Math.max(1, at.batch()) + step - 1;
      StoredBatch stored = number > LogRange.NUMBER_MAX ? null : source.from(at.log(), number);
      if (stored != null && isOld.test(stored)) {
        Batch batch = stored.batch();
        at = new Position(at.log(), batch.number() + 1, batch.first() + batch.count());
        step *= 2;
      } else if (stored != null && at.message() == 0 && stored.batch().number() == at.batch()) {
        return new Position(at.log(), at.batch(), stored.batch().first());
      } else {
        step /= 2;
      }
    }
    return at;
  }

  private void failed(String cause) {
    reply.accept(new SyncFailure(FailureKind.TEMPORARY, cause));
  }
}
