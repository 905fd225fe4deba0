package io.fencewire.service.reader;

import io.fencewire.bus.message.Letter;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.LogRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Makes a discard hold for a message, and not only for one dead letter. Two hubs that can't reach each other may each
 * make a letter of the same message, under different keys. A mark is the removal of a key that both derive from the
 * message, so it is saved and replicated like any removal. It ends with the next seek, after which the message may fail again.
 */
final class DiscardMarks {
  /** A second mark with this generation outlasts each seek. It removes no letter, and serves only traces. */
  static final long ANY_GENERATION = -1;

  private DiscardMarks() {}

  /** Marks the messages of letters that an operator discards. */
  static void add(DeadLetterQueue queue, List<Letter> discarded, long generation) {
    queue.merge(new Letter.Changes(
        List.of(),
        discarded.stream()
            .map(Letter::id)
            .filter(id -> id.number() <= LogRange.NUMBER_MAX)
            .flatMap(id -> LongStream.of(generation, ANY_GENERATION)
                .mapToObj(one -> new Letter.KeyRange(origin(id, one), id.number(), id.number())))
            .toList()));
  }

  /** Removes the letters of marked messages. */
  static void apply(DeadLetterQueue queue, long generation) {
    RangeMap<Long> removed = new RangeMap<>();
    queue
        .some(Set.of(), true)
        .removed()
        .forEach(keys -> removed.add(keys.origin(), keys.from(), keys.to()));
    if (!removed.isEmpty()) {
      queue.letters().stream()
          .filter(one -> removed.has(origin(one.id(), generation), one.id().number()))
          .forEach(queue::delete);
    }
  }

  /** Whether a message is marked, so that a trace does not call it handled. */
  static boolean has(DeadLetterQueue queue, MessageId id, long generation) {
    long origin = origin(id, generation);
    return queue.some(Set.of(), true).removed().stream()
        .anyMatch(keys ->
            keys.origin() == origin && keys.from() <= id.number() && id.number() <= keys.to());
  }

  private static long origin(MessageId id, long generation) {
    ByteBuffer parts =
        ByteBuffer.wrap(new ByteWriter(48).log(id.log()).u64(generation).toArray());
    long hash = 0;
    while (parts.hasRemaining()) {
      hash = (hash + parts.getLong()) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 32;
    }
    return hash;
  }
}
