package io.fencewire.service.reader;

import io.fencewire.bus.message.Letter;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.SnapshotFile;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.LetterMarker;
import io.fencewire.storage.journal.OffsetFile;
import io.fencewire.storage.journal.ReaderName;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds, loads and deletes the files of a directory's readers. Whatever is damaged or missing of a
 * reader's files, it repeats messages and is never a new one. The methods block.
 */
public final class ReaderDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(ReaderDirectory.class);
  private static final String CURSOR_ENDING = ".cursor";

  private final StorageDirectory disk;
  private final DirectoryGuard guard;

  // The stems of files that no longer name their reader. They wait until an application uses that
  // name.
  private final Set<String> unnamed = new ConcurrentSkipListSet<>();

  /**
   * What a reader's files hold.
   *
   * @param offsets null if that file must be replaced
   */
  record SavedReader(
      ReaderState state,
      boolean isCursorLost,
      @Nullable OffsetFile offsets,
      DeadLetterFile letterFile,
      Letter.Changes letters) {}

  public ReaderDirectory(StorageDirectory disk, DirectoryGuard guard) {
    this.disk = disk;
    this.guard = guard;
  }

  /** Refuses offset files of a newer format. It changes nothing. */
  public static void refuseNewer(StorageDirectory disk) throws IOException {
    for (String file : disk.names()) {
      ReaderName reader = FileKind.OFFSETS.matches(file) ? nameOf(disk, file) : null;
      if (reader != null) {
        new OffsetFile(disk, file, reader).close();
      }
    }
  }

  /** Whether this is one of a reader's three files. */
  public static boolean isReaderFile(String file) {
    return Stream.of(FileKind.OFFSETS, FileKind.CURSOR, FileKind.LETTERS)
        .anyMatch(kind -> kind.matches(file));
  }

  private static String stemOf(String file) {
    return file.substring(0, file.indexOf('.'));
  }

  /** The reader of one of those files; null if its offset file does not say. */
  public static @Nullable ReaderName nameOf(StorageDirectory disk, String file) throws IOException {
    String offsets = stemOf(file) + OffsetFile.ENDING;
    return disk.has(offsets) ? ReaderName.of(stemOf(file), disk.readAll(offsets)) : null;
  }

  /** The name of each reader's offset file, also if only its other files are left. */
  public List<String> offsetFiles() throws IOException {
    return disk.names().stream()
        .filter(ReaderDirectory::isReaderFile)
        .map(file -> stemOf(file) + OffsetFile.ENDING)
        .distinct()
        .toList();
  }

  /** The reader of an offset file. If that is unknown, it reports the damage and returns null. */
  @Nullable
  ReaderName identify(String file) throws IOException {
    ReaderName reader = nameOf(disk, file);
    if (reader == null) {
      unnamed.add(stemOf(file));
      guard
          .damage()
          .damaged(
              file,
              (disk.has(file)
                      ? "it no longer names its reader"
                      : "it is missing, though its reader has other files")
                  + "; that reader is listed again once it is used. If it is obsolete, delete "
                  + stemOf(file) + ".*");
    }
    return reader;
  }

  /** Whether this reader has files that {@link #identify} could not assign. It does not block. */
  boolean isUnnamed(ReaderName reader) {
    return !unnamed.isEmpty() && unnamed.contains(reader.stem());
  }

  /** The registry has loaded this reader. */
  void markNamed(ReaderName reader) {
    unnamed.remove(reader.stem());
  }

  /** Reads the files of an offset file's reader, only to report their damage. */
  public void check(String file) throws IOException {
    ReaderName reader = identify(file);
    if (reader != null) {
      load(reader);
    }
  }

  SavedReader load(ReaderName reader) throws IOException {
    String fileName = reader.stem() + OffsetFile.ENDING;
    OffsetFile file = disk.has(fileName) ? new OffsetFile(disk, fileName, reader) : null;
    boolean hadCursor = hasCursor(reader) || (file != null && file.hasCursor());
    if (hadCursor && !hasCursor(reader)) {
      guard
          .damage()
          .damaged(
              reader.stem() + CURSOR_ENDING,
              "it is missing, with the start and the gaps of " + reader);
    }
    ReaderState cursor = cursor(reader).read(ReaderState::decode);
    boolean isCursorLost = hadCursor && cursor == null;
    long generation =
        isCursorLost && file != null && file.damage().isEmpty() ? file.generation() : 0;
    ReaderState state = cursor != null ? cursor : new ReaderState(generation, null, 0);
    DeadLetterFile letterFile = letters(reader.stem());
    Letter.Changes letters = letterFile.read(
        TopicSelector.isPattern(reader.topic()), file != null && !file.markers().isEmpty());
    boolean isUsable = file != null && isIntact(reader, file, state);
    // Offsets from before a seek are ignored. Without a seek, another generation is damage.
    if (file != null && (state.generation() == file.generation() || state.generation() == 0)) {
      isUsable &= restoreOffsets(reader, file, state, letterFile, letters);
    }
    if (!isUsable) {
      state.forgetFinished();
    }
    return new SavedReader(state, isCursorLost, isUsable ? file : null, letterFile, letters);
  }

  /** A seek writes the cursor file first, so that never has the lower generation. */
  private boolean isIntact(ReaderName reader, OffsetFile file, ReaderState state) {
    String damage =
        file.damage().isEmpty() && Long.compareUnsigned(file.generation(), state.generation()) > 0
            ? "offsets after a seek that no cursor file confirms"
            : file.damage();
    if (!damage.isEmpty() && !isUnnamed(reader)) {
      guard.damage().damaged(reader.stem() + OffsetFile.ENDING, reader + " has " + damage);
    }
    return damage.isEmpty();
  }

  /** Returns false if the offsets go back, because they have passed a dead letter that is lost. */
  private boolean restoreOffsets(
      ReaderName reader,
      OffsetFile file,
      ReaderState state,
      DeadLetterFile letterFile,
      Letter.Changes saved) {
    DeadLetterQueue letters = new DeadLetterQueue(0);
    letters.merge(saved);
    List<LetterMarker> markers = file.markers();
    List<LetterMarker> missing = markers.stream()
        .filter(one -> !letters.knows(one.message(), one.origin(), one.serial()))
        .toList();
    boolean areAllMarked = !markers.isEmpty()
        && markers.size() < LetterMarker.COUNT_MAX
        && file.damage().isEmpty()
        && letters.markersBeside(markers).isEmpty();
    if (!missing.isEmpty() && letterFile.isMissing() && !letterFile.needsRepair()) {
      guard
          .damage()
          .damaged(
              reader.stem() + DeadLetterFile.ENDING,
              "it is missing, with dead letters of " + reader);
    } else if (!missing.isEmpty() && !letterFile.needsRepair()) {
      guard
          .damage()
          .outdated(
              reader.stem() + DeadLetterFile.ENDING,
              reader + " lacks " + missing.size()
                  + " dead letters, as after a restore; it goes back to their messages");
    }
    if (missing.size() >= LetterMarker.COUNT_MAX
        || (letterFile.hasLostRecords() && !areAllMarked)) {
      return false; // a letter of any log may be lost
    }
    state.restore(file.archive());
    file.offsets().forEach(state::advance);
    missing.forEach(marker -> state.rewind(marker.before()));
    return missing.isEmpty();
  }

  StorageDirectory disk() {
    return disk;
  }

  boolean hasCursor(ReaderName reader) {
    return disk.has(reader.stem() + CURSOR_ENDING);
  }

  SnapshotFile cursor(ReaderName reader) {
    return guard.snapshot(reader.stem() + CURSOR_ENDING);
  }

  DeadLetterFile letters(String stem) {
    return new DeadLetterFile(new AppendFile(disk, guard, stem + DeadLetterFile.ENDING));
  }

  /** Deletes the files of a closed reader. The one with its name goes last, so a crash leaves it listed. */
  void delete(ReaderName reader) throws IOException {
    try {
      letters(reader.stem()).delete();
    } finally {
      cursor(reader).delete();
    }
    disk.fsyncDirectory();
    disk.delete(reader.stem() + OffsetFile.ENDING);
    disk.fsyncDirectory();
    unnamed.remove(reader.stem());
    guard.quarantine().erase(file -> isReaderFile(file) && stemOf(file).equals(reader.stem()));
  }

  /** Deletes the dead letters of unknown readers, and those that are set aside and may be of this topic. */
  void purge(String topic, List<ReaderName> known) throws IOException {
    Map<String, Boolean> readsTopic = new HashMap<>();
    known.forEach(
        reader -> readsTopic.put(reader.stem(), TopicSelector.of(reader.topic()).matches(topic)));
    for (String file : disk.names()) {
      if (FileKind.LETTERS.matches(file) && !readsTopic.containsKey(stemOf(file))) {
        LOG.warn("{}: the purge of '{}' deletes {}, whose reader is lost", disk, topic, file);
        if (unnamed.contains(stemOf(file))) { // its offsets have passed those letters
          disk.replace(stemOf(file) + OffsetFile.ENDING, new byte[0]);
        }
        letters(stemOf(file)).delete();
      }
    }
    guard
        .quarantine()
        .erase(
            file -> FileKind.LETTERS.matches(file) && readsTopic.getOrDefault(stemOf(file), true));
  }
}
