package io.fencewire.message;

import io.fencewire.message.Delivery.Position;
import io.fencewire.peer.Gap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the JVMs of a node tell each other about named readers. */
public sealed interface ReaderMessage extends BusRecord {
  /**
   * When a reader began that skips older messages.
   *
   * @param id the wall time in the JVM in which it began
   * @param age how many milliseconds ago that was; negative if unknown
   */
  record ReaderStart(long id, long age) {}

  /**
   * A reader's state in some logs. It has all gaps of the logs whose offsets it has.
   *
   * @param start null if the reader began with the oldest message
   */
  record ReaderProgress(
      String topic,
      String name,
      @Nullable ReaderStart start,
      List<Position> starts,
      List<Position> offsets,
      List<Gap> skipped)
      implements ReaderMessage {}

  /** Asks for one reader, or with an empty name for all. Answered with {@link ReaderList}. */
  record AskReaders(String topic, String name) implements ReaderMessage {}

  /** The whole state of some readers. */
  record ReaderList(List<ReaderProgress> readers) implements ReaderMessage {}

  /** Deletes a reader. Answered with an empty {@link ReaderList}. */
  record DeleteReader(String topic, String name) implements ReaderMessage {}
}
