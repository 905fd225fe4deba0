package io.fencewire.journal;

import io.fencewire.basics.BoundedMap;
import io.fencewire.wire.Batch;
import io.fencewire.wire.ByteReader;
import io.fencewire.wire.ByteWriter;
import io.fencewire.wire.Bytes;
import io.fencewire.wire.WireException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of the journal: which there are, what is in them, and which has to go when there is no
 * room. May be used from any thread.
 */
final class Shelf {
  private static final Logger LOG = LoggerFactory.getLogger(Shelf.class);

  /** How many topics are known by name: the last ones. */
  private static final int TOPICS_MAX = 1_000;

  /** How many notes there are: the last ones. Each file begins with them, and has to have room. */
  private static final int NOTES_MAX = 10_000;

  private static final int BYTES_FOR_NOTE = 8 * 1024;

  /** Summaries deleted before a rewrite. On a full disk their blocks take the first copy. */
  private static final int SUMMARIES_FREED = 8;

  private final Disk disk;
  private final JournalOptions options;
  private final RetentionPolicy retention;
  private final NetworkFilter network;
  private final RandomGenerator random;
  private final FailureLog failures;
  private final TreeMap<Long, Volume> volumes = new TreeMap<>();
  private final Map<String, Bytes> notes;
  private final Map<String, Boolean> topics = new BoundedMap<>(TOPICS_MAX, true);
  private Consumer<String> topicListener = topic -> {};
  private long damaged;
  private long lastNumber;

  /** Finds what is there. */
  Shelf(
      Disk disk,
      JournalOptions options,
      RetentionPolicy retention,
      NetworkFilter network,
      RandomGenerator random,
      FailureLog failures)
      throws IOException {
    this.disk = disk;
    this.options = options;
    this.retention = retention;
    this.network = network;
    this.random = random;
    this.failures = failures;
    this.notes =
        new BoundedMap<>((int) Math.min(NOTES_MAX, options.keepBytes() / BYTES_FOR_NOTE), true);
    FolderRepair.run(disk);
    for (String name : disk.names()) {
      Volume volume = Volume.of(name);
      if (volume != null) {
        take(volume);
      }
    }
    if (retention.start(volumes.values())) {
      LOG.warn(
          "{}: by the clock, more than gossip.keepFor has passed between two runs. Older messages"
              + " are not delivered. The clock may be wrong, so they are deleted only later",
          disk);
    }
    long foreign = volumes.values().stream().mapToLong(one -> one.foreign).sum();
    if (foreign > 0) {
      LOG.warn(
          "{}: {} batches belong to another network and are not delivered. Check network.name, or"
              + " give each network its own gossip.folder",
          disk,
          foreign);
    }
    tidy();
  }

  RetentionPolicy retention() {
    return retention;
  }

  NetworkFilter network() {
    return network;
  }

  FailureLog failures() {
    return failures;
  }

  private void take(Volume volume) throws IOException {
    lastNumber = Math.max(lastNumber, volume.number);
    Contents contents = summary(volume);
    if (contents == null) {
      contents = scan(volume);
      writeSummary(volume, contents);
    }
    if (contents.logs().isEmpty() && contents.notes().isEmpty() && volume.foreign == 0) {
      remove(volume);
      return;
    }
    contents.topics().forEach(topic -> topics.put(topic, true));
    notes.putAll(contents.notes()); // each file begins with all that held then
    volume.close(contents);
    volumes.put(volume.number, volume);
  }

  // What is in a file.

  private Contents scan(Volume volume) throws IOException {
    Contents contents = new Contents();
    try (SegmentReader reader = read(volume)) {
      while (reader.next()) {
        note(reader, contents, volume);
      }
      volume.bytes = size(volume.name());
      damaged += reader.damaged();
    }
    return contents;
  }

  private void note(SegmentReader reader, Contents contents, Volume volume) {
    try {
      if (reader.isBatch(null)) {
        Batch batch = Batch.decode(reader.body());
        if (network.accepts(batch, reader.network())) {
          contents.add(batch);
        } else {
          volume.foreign++;
        }
      } else if (reader.kind() == Segment.NOTE) {
        contents.note(reader.body());
      } else {
        return;
      }
      volume.came(reader.time());
    } catch (WireException later) {
      // a later version wrote it
    }
  }

  private long size(String name) throws IOException {
    try (Disk.Input in = disk.open(name)) {
      return in.size();
    }
  }

  SegmentReader read(Volume volume) throws IOException {
    return new SegmentReader(disk.open(volume.name()));
  }

  /** What is in a file. */
  Contents contents(Volume volume) throws IOException {
    synchronized (this) {
      if (volume.contents != null) {
        Contents copy = new Contents();
        copy.add(volume.contents, null);
        return copy;
      }
    }
    Volume copy = new Volume(volume.number, volume.row); // other threads use the original
    Contents known = summary(copy);
    return known != null ? known : scan(copy);
  }

  /** It is never forced: one that is missing or wrong is made again. */
  private void writeSummary(Volume volume, Contents contents) {
    ByteWriter out = new ByteWriter(4_096).u32(Segment.FORMAT).u64(volume.bytes);
    out.u64(volume.from).u64(volume.to);
    contents.encode(out);
    out.u64(volume.foreign).bytes(network.id());
    byte[] body = out.toArray();
    CRC32C crc = new CRC32C();
    crc.update(body);
    try {
      ByteWriter all =
          new ByteWriter(Integer.BYTES + body.length).u32(crc.getValue()).bytes(body);
      disk.write(volume.summary(), all.toArray());
    } catch (IOException full) {
      failures.report("write a segment summary", full);
    }
  }

  private @Nullable Contents summary(Volume volume) {
    if (!disk.has(volume.summary())) {
      return null;
    }
    try {
      byte[] all = disk.readAll(volume.summary());
      CRC32C crc = new CRC32C();
      crc.update(all, Integer.BYTES, all.length - Integer.BYTES);
      ByteReader in = new ByteReader(all, 0, all.length);
      long bytes = size(volume.name());
      if (in.u32("sum") != crc.getValue()
          || in.u32("format") != Segment.FORMAT
          || in.u64("size") != bytes) {
        return null;
      }
      long from = in.u64("first time");
      long to = in.u64("last time");
      Contents contents = Contents.decode(in);
      long foreign = in.u64("batches of other networks");
      if (!in.bytes(in.remaining(), "network").equals(network.id())) {
        return null;
      }
      volume.bytes = bytes;
      volume.from = from;
      volume.to = to;
      volume.foreign = foreign;
      return contents;
    } catch (NoSuchFileException deleted) {
      return null;
    } catch (IOException problem) {
      failures.report("read a segment summary", problem);
      return null;
    } catch (WireException | RuntimeException unreadable) {
      LOG.debug("{}: {} is made again", disk, volume.summary(), unreadable);
      return null;
    }
  }

  // What is being written.

  /** The number of the next file. */
  synchronized long next() {
    return ++lastNumber;
  }

  /** This has been forced to the disk, at the end of a file of so many bytes. */
  synchronized void has(Volume volume, List<Item> items, long bytes) {
    Contents contents = volume.contents;
    for (Item item : items) {
      volume.came(item.time());
      if (contents != null && item.batch() != null) {
        contents.add(item.batch());
        if (topics.put(item.batch().topic(), true) == null) {
          topicListener.accept(item.batch().topic());
        }
      } else if (contents != null) {
        contents.add(item.name(), item.note());
      }
    }
    volume.bytes = bytes;
    retention.written(volume);
    volumes.put(volume.number, volume);
  }

  /** It is written no more. */
  void close(Volume volume) {
    Contents contents;
    synchronized (this) {
      contents = volume.contents;
      if (contents == null) {
        return;
      }
      volume.close(contents);
    }
    writeSummary(volume, contents);
  }

  /** Files may have been deleted by somebody. */
  synchronized void look() {
    volumes.values().removeIf(one -> !disk.has(one.name()));
  }

  // Room.

  /** How many bytes there are. */
  synchronized long bytes() {
    return volumes.values().stream().mapToLong(one -> one.bytes).sum();
  }

  /** How many bytes there are of one row. */
  synchronized long bytes(Row row) {
    return volumes.values().stream()
        .filter(one -> one.row == row)
        .mapToLong(one -> one.bytes)
        .sum();
  }

  /** Deletes expired segments, then the oldest of the row that has more than its share. */
  void tidy() {
    try {
      for (Volume one : expired()) {
        if (!one.equals(lastNotes())) {
          remove(one);
        }
      }
      for (Volume oldest = surplus(); oldest != null; oldest = surplus()) {
        remove(oldest);
      }
    } catch (IOException problem) {
      failures.report("delete an old segment", problem);
    }
  }

  private synchronized List<Volume> expired() {
    return retention.deletable(volumes.descendingMap().values());
  }

  /** The segment with the current notes. It stays until there is a newer one. */
  private synchronized @Nullable Volume lastNotes() {
    return volumes.descendingMap().values().stream()
        .filter(one -> one.row == Row.WANTED)
        .findFirst()
        .orElse(null);
  }

  /** Whether expired messages stay on disk only for the notes in their segment. */
  synchronized boolean notesBlockExpiry() {
    Volume last = lastNotes();
    return last != null && last.hasMessages() && expired().contains(last);
  }

  private synchronized @Nullable Volume surplus() {
    if (bytes() <= options.keepBytes()) {
      return null;
    }
    Row row =
        bytes(Row.FETCHED) > 0 ? Row.FETCHED : Row.tooLarge(bytes(Row.OTHERS), options.keepBytes());
    Volume lastNotes = lastNotes();
    return volumes.values().stream()
        .filter(one -> one.row == row && one.contents == null && !one.equals(lastNotes))
        .findFirst()
        .orElse(null);
  }

  /** A segment that can't be deleted stays listed, so that it is tried again. */
  void remove(Volume volume) throws IOException {
    Volume listed;
    synchronized (this) {
      listed = volumes.remove(volume.number);
    }
    try {
      disk.delete(volume.summary());
      disk.delete(volume.name());
    } catch (IOException problem) {
      synchronized (this) {
        volumes.compute(volume.number, (number, none) -> listed);
      }
      throw problem;
    }
  }

  /** Removes a topic from all closed segments. Those with the least to keep go first, to free space. */
  void delete(String topic) throws IOException {
    List<Volume> affected;
    synchronized (this) {
      topics.remove(topic);
      affected = volumes.values().stream()
          .filter(
              one -> one.contents == null && (one.mayHave(topic) || one.isTorn || one.foreign > 0))
          .toList();
    }
    Map<Volume, Long> toCopy = new LinkedHashMap<>(); // with the number of messages that stay
    for (Volume one : affected) {
      try {
        Contents all = contents(one);
        if (one.foreign == 0 && !one.equals(lastNotes()) && all.topics().equals(List.of(topic))) {
          remove(one);
        } else {
          Contents deleted = new Contents();
          deleted.add(all, topic);
          toCopy.put(one, one.foreign + all.messages() - deleted.messages());
        }
      } catch (NoSuchFileException problem) {
        requireGone(one, problem);
      }
    }
    for (Volume one : toCopy.keySet().stream().limit(SUMMARIES_FREED).toList()) {
      disk.delete(one.summary());
    }
    for (Volume one : toCopy.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList()) {
      try {
        deleteFrom(one, topic);
      } catch (NoSuchFileException problem) {
        requireGone(one, problem);
      } finally {
        disk.delete(one.name() + Volume.DRAFT);
      }
    }
    disk.forceNames();
  }

  private void requireGone(Volume volume, NoSuchFileException problem) throws NoSuchFileException {
    if (disk.has(volume.name())) {
      throw problem;
    }
  }

  private void deleteFrom(Volume volume, String topic) throws IOException {
    String draft = volume.name() + Volume.DRAFT;
    Volume after = new Volume(volume.number, volume.row);
    Contents left = new Contents();
    byte[] utf8 = topic.getBytes(StandardCharsets.UTF_8);
    try (SegmentReader reader = read(volume);
        Segment copy = new Segment(disk.create(draft), volume.number, mark())) {
      while (reader.next()) {
        if (!reader.isBatch(utf8)) {
          ByteReader in = reader.body();
          byte[] body = in.array(in.remaining(), "body");
          copy.put(reader.kind(), reader.time(), body.length, out -> out.put(body));
          note(reader, left, after);
        }
      }
      copy.force();
      after.bytes = copy.size();
    } catch (WireException impossible) {
      throw new IOException(impossible);
    }
    after.close(left);
    after.isBackdated = volume.isBackdated;
    after.writtenUptimeMillis = volume.writtenUptimeMillis;
    synchronized (this) {
      if (!volumes.containsKey(volume.number)) {
        return; // it had to make room
      }
      disk.delete(volume.summary());
      disk.rename(draft, volume.name());
      volumes.put(volume.number, after);
    }
    writeSummary(after, left);
  }

  int mark() {
    return random.nextInt() | 1;
  }

  // What there is.

  /** How many bytes were damaged at the start. */
  long damaged() {
    return damaged;
  }

  /** Tells the topics of which there is something, and each new one. */
  synchronized void onTopic(Consumer<String> listener) {
    topicListener = listener;
    topics.keySet().forEach(listener);
  }

  /** The last word on each name. */
  synchronized Map<String, Bytes> notes() {
    notes.values().removeIf(note -> note.size() == 0);
    return new LinkedHashMap<>(notes);
  }

  synchronized void note(String name, Bytes note) {
    notes.put(name, note);
  }

  /** The files that may have this topic, or all if that is null; the oldest first. */
  synchronized List<Volume> volumes(@Nullable String topic) {
    return volumes.values().stream()
        .filter(one -> topic == null || one.mayHave(topic))
        .toList();
  }
}
