package io.fencewire.journal;

import io.fencewire.wire.Batch;
import io.fencewire.wire.WireException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the batches of one topic, or of all, in the order in which they came to this node: what is
 * there when it begins. For one thread at a time.
 */
public final class TopicReader implements Closeable {
  private final Shelf shelf;
  private final byte @Nullable [] topic;
  private final Contents contents = new Contents();
  private final Contents older = new Contents();
  private final List<Lane> lanes = new ArrayList<>();

  /** The files of one row. */
  private static final class Lane {
    private final ArrayDeque<Volume> files = new ArrayDeque<>();
    private @Nullable SegmentReader reader;
    private @Nullable Stored next;
  }

  /**
   * Begins with the oldest.
   *
   * @param newest the last so many messages are enough; 0 for all
   * @param wants whether to read a file that has this of the topic; asked in their order
   */
  public TopicReader(DiskJournal journal, String topic, long newest, Predicate<Contents> wants)
      throws IOException {
    this.shelf = journal.shelf();
    this.topic = topic.getBytes(StandardCharsets.UTF_8);
    List<Volume> all = new ArrayList<>(shelf.volumes(topic));
    if (newest > 0) {
      all.sort(Comparator.comparingLong(file -> file.to));
      int first = all.size();
      for (long messages = 0; first > 0 && messages < newest; ) {
        messages += contentsOf(shelf, all.get(--first), topic).messages();
      }
      for (Volume file : all.subList(0, first)) {
        older.add(contentsOf(shelf, file, topic), null);
      }
      all = all.subList(first, all.size());
    }
    begin(topic, all, wants);
  }

  /** Begins with the oldest of these files. */
  TopicReader(Shelf shelf, @Nullable String topic, Collection<Volume> files) throws IOException {
    this.shelf = shelf;
    this.topic = topic == null ? null : topic.getBytes(StandardCharsets.UTF_8);
    begin(topic, files, some -> true);
  }

  private void begin(@Nullable String topic, Collection<Volume> files, Predicate<Contents> wants)
      throws IOException {
    for (Row row : Row.values()) {
      Lane lane = new Lane();
      lanes.add(lane);
      for (Volume file : files) {
        if (file.row == row && !shelf.retention().isExpired(file, file.to)) {
          Contents some = contentsOf(shelf, file, topic);
          if ((topic == null || !some.logs().isEmpty()) && wants.test(some)) {
            lane.files.add(file);
            contents.add(some, null);
          }
        }
      }
    }
    try {
      for (Lane lane : lanes) {
        lane.next = readOn(lane);
      }
    } catch (IOException problem) {
      close();
      throw problem;
    }
  }

  private static Contents contentsOf(Shelf shelf, Volume file, @Nullable String topic)
      throws IOException {
    Contents some = new Contents();
    try {
      some.add(shelf.contents(file), topic);
    } catch (NoSuchFileException gone) {
      // it had to make room
    }
    return some;
  }

  /** What is older than the newest messages that are enough. */
  public Contents older() {
    return older;
  }

  /** What it will give. */
  public Contents contents() {
    return contents;
  }

  /** The next one, or null at the end. */
  public @Nullable Stored next() throws IOException {
    Lane first = null;
    for (Lane lane : lanes) {
      if (lane.next != null
          && (first == null || first.next == null || lane.next.time() < first.next.time())) {
        first = lane;
      }
    }
    if (first == null) {
      return null;
    }
    Stored next = first.next;
    first.next = readOn(first);
    return next;
  }

  private @Nullable Stored readOn(Lane lane) throws IOException {
    while (!lane.files.isEmpty()) {
      Volume file = lane.files.element();
      SegmentReader reader = lane.reader;
      try {
        if (reader == null) {
          reader = shelf.read(file);
          lane.reader = reader;
        }
        while (reader.next()) {
          if (reader.isBatch(topic) && !shelf.retention().isExpired(file, reader.time())) {
            Batch batch = Batch.decode(reader.body());
            if (file.foreign == 0 || shelf.network().accepts(batch, reader.network())) {
              return new Stored(batch, reader.time());
            }
          }
        }
      } catch (NoSuchFileException gone) {
        // it had to make room
      } catch (WireException later) {
        continue; // a later version wrote it
      }
      if (reader != null) {
        reader.close();
      }
      lane.reader = null;
      lane.files.remove();
    }
    return null;
  }

  @Override
  public void close() throws IOException {
    for (Lane lane : lanes) {
      if (lane.reader != null) {
        lane.reader.close();
      }
      lane.reader = null;
      lane.files.clear();
    }
  }
}
