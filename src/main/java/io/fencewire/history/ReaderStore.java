package io.fencewire.history;

import io.fencewire.basics.Sha256;
import io.fencewire.journal.BookmarkFile;
import io.fencewire.journal.BookmarkFile.Place;
import io.fencewire.journal.Disk;
import io.fencewire.journal.FailureLog;
import io.fencewire.message.Delivery.Position;
import io.fencewire.message.ReaderMessage.ReaderProgress;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.wire.WireException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One named reader's state, and its two files if the node has a folder. An offset behind a gap stays
 * in memory until the gap is durable. Thread-safe.
 */
final class ReaderStore {
  static final String SAVE = "save a reader's offset";

  private static final Logger LOG = LoggerFactory.getLogger(ReaderStore.class);
  private static final String STATE_ENDING = ".cursor";

  private final String topic;
  private final String name;
  private final @Nullable Disk disk;
  private final @Nullable BookmarkFile file;
  private final ReaderState state;
  private final FailureLog failures;
  // Held during an fsync, which must not block put.
  private final Object saveLock = new Object();
  private final Set<LogId> changedLogs = new LinkedHashSet<>();
  // The logs with a gap that is not durable, and the version that has it.
  private final Map<LogId, Long> unsavedGaps = new HashMap<>();
  private final Map<LogId, Position> deferred = new LinkedHashMap<>();
  private long version;
  private long savedVersion;
  private boolean isAnnounced = true;
  private boolean isClosed;

  private ReaderStore(
      String topic,
      String name,
      @Nullable Disk disk,
      @Nullable BookmarkFile file,
      ReaderState state,
      FailureLog failures) {
    this.topic = topic;
    this.name = name;
    this.disk = disk;
    this.file = file;
    this.state = state;
    this.failures = failures;
  }

  /** Creates a reader. It exists once its offset file does, so that comes last. Blocks. */
  static ReaderStore create(
      @Nullable Disk disk, ReaderProgress first, long wallMillis, FailureLog failures)
      throws IOException {
    ReaderState state = new ReaderState(first.start(), wallMillis);
    first.starts().forEach(state::moveStart);
    first.skipped().forEach(state.skipped()::add);
    first.offsets().forEach(state::advance);
    BookmarkFile file = null;
    if (disk != null) {
      String stem = stem(first.topic(), first.name());
      if (state.isFromNow() || !first.skipped().isEmpty() || disk.has(stem + STATE_ENDING)) {
        disk.replace(stem + STATE_ENDING, state.encode());
      }
      Map<LogId, Place> offsets = new LinkedHashMap<>();
      first.offsets().forEach(one -> offsets.put(one.log(), new Place(one.batch(), one.message())));
      file =
          new BookmarkFile(disk, stem + BookmarkFile.ENDING, first.topic(), first.name(), offsets);
    }
    ReaderStore store = new ReaderStore(first.topic(), first.name(), disk, file, state, failures);
    first.starts().forEach(start -> store.changedLogs.add(start.log()));
    store.isAnnounced = false;
    return store;
  }

  /** Opens the reader of this offset file. Blocks. */
  static ReaderStore load(Disk disk, String fileName, FailureLog failures)
      throws IOException, WireException {
    String stateFile = fileName.replace(BookmarkFile.ENDING, STATE_ENDING);
    ReaderState state = loadState(disk, stateFile);
    BookmarkFile file = new BookmarkFile(disk, fileName);
    file.places()
        .forEach((log, place) -> state.advance(new Position(log, place.batch(), place.message())));
    return new ReaderStore(file.topic(), file.name(), disk, file, state, failures);
  }

  private static ReaderState loadState(Disk disk, String fileName) throws IOException {
    try {
      if (disk.has(fileName)) {
        return ReaderState.decode(disk.readAll(fileName));
      }
    } catch (WireException damaged) {
      LOG.warn(
          "{}: {} is damaged, so its reader forgets its start and its gaps: {}",
          disk,
          fileName,
          damaged.getMessage());
    }
    return new ReaderState(null, 0);
  }

  /** Deletes the files of a closed reader. Blocks. */
  static void delete(Disk disk, String topic, String name) throws IOException {
    for (String ending : List.of(BookmarkFile.ENDING, STATE_ENDING)) {
      disk.delete(stem(topic, name) + ending);
      disk.forceNames();
    }
  }

  private static String stem(String topic, String name) {
    return HexFormat.of()
        .formatHex(Sha256.of((topic + "\0" + name).getBytes(StandardCharsets.UTF_8)), 0, 16);
  }

  String topic() {
    return topic;
  }

  String name() {
    return name;
  }

  /** Reads from the state. */
  synchronized <R> R query(Function<ReaderState, R> query) {
    return query.apply(state);
  }

  synchronized void put(Position offset) {
    changedLogs.add(offset.log());
    advance(offset);
  }

  private void advance(Position offset) {
    if (state.advance(offset)) {
      if (unsavedGaps.containsKey(offset.log())) {
        deferred.put(offset.log(), offset);
      } else {
        write(offset);
      }
    }
  }

  private void write(Position offset) {
    try {
      if (file != null) {
        file.put(offset.log(), new Place(offset.batch(), offset.message()));
      }
    } catch (IOException problem) {
      failures.report(SAVE, problem);
    }
  }

  synchronized void skip(Gap gap) {
    if (state.skipped().add(gap) && disk != null) {
      unsavedGaps.put(gap.log(), ++version);
    }
  }

  synchronized void moveStart(Position start) {
    if (state.moveStart(start)) {
      changedLogs.add(start.log());
      version++;
    }
  }

  /** Takes in what another JVM knows. */
  synchronized void merge(ReaderProgress other, long wallMillis) {
    if (state.mergeStart(other.start(), other.starts(), wallMillis)) {
      version++;
    }
    other.skipped().forEach(this::skip);
    other.offsets().forEach(this::advance);
  }

  synchronized ReaderProgress progress(long wallMillis) {
    return state.progress(topic, name, null, wallMillis);
  }

  /** What the reader has done since the last call; null if nothing. */
  synchronized @Nullable ReaderProgress takeChanges(long wallMillis) {
    if (isAnnounced && changedLogs.isEmpty()) {
      return null;
    }
    ReaderProgress changes = state.progress(topic, name, changedLogs, wallMillis);
    changedLogs.clear();
    isAnnounced = true;
    return changes;
  }

  synchronized boolean hasUnsavedGaps() {
    return !isClosed && !unsavedGaps.isEmpty();
  }

  synchronized boolean isDirty() {
    return file != null && !isClosed && (version != savedVersion || file.isDirty());
  }

  /** Makes the state durable, then the offsets. Blocks. */
  void save() throws IOException {
    synchronized (saveLock) {
      if (disk != null && file != null && isDirty()) {
        try {
          saveState(disk);
        } finally {
          file.force();
        }
      }
    }
  }

  private void saveState(Disk folder) throws IOException {
    long saving;
    byte[] content;
    List<Position> offsets;
    synchronized (this) {
      if (version == savedVersion) {
        return;
      }
      saving = version;
      content = state.encode();
      offsets = List.copyOf(deferred.values());
    }
    folder.replace(stem(topic, name) + STATE_ENDING, content);
    synchronized (this) {
      savedVersion = saving;
      unsavedGaps.values().removeIf(gapVersion -> gapVersion <= saving);
      offsets.stream().filter(one -> unsavedGaps.containsKey(one.log())).forEach(this::write);
      deferred.values().stream()
          .filter(one -> !unsavedGaps.containsKey(one.log()))
          .forEach(this::write);
      deferred.keySet().retainAll(unsavedGaps.keySet());
    }
  }

  /** Saves, unless the reader is being deleted, and closes the files. Blocks. */
  void close(boolean isKept) throws IOException {
    synchronized (saveLock) {
      try (file) {
        if (isKept) {
          save();
        }
      } finally {
        synchronized (this) {
          isClosed = true;
        }
      }
    }
  }
}
