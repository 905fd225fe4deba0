package io.fencewire.storage.file;

import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Says which release may open a directory, and refuses what a newer one has written. The methods block. */
public final class DirectoryVersion {
  /** The file with the number of the oldest release that may open its directory. */
  public static final String NAME = "directory.version";

  /** The number of this release. */
  public static final int THIS_RELEASE = 7;

  /** The oldest release that reads what every directory holds. */
  public static final int BASELINE = 4;

  /** The size of a segment's header, which has the envelope of a snapshot file. */
  public static final int SEGMENT_HEADER_SIZE = 28;

  private DirectoryVersion() {}

  /** Gives a directory the baseline, unless it has a version. A failed write is retried. */
  public static void addTo(DirectoryGuard guard) throws IOException {
    if (read(guard) == null) {
      guard.snapshot(NAME).save(encode(BASELINE));
    }
  }

  /** Shuts older releases out. Call it just before storing something that they would misread. */
  public static void raise(DirectoryGuard guard, int release) throws IOException {
    SnapshotFile file = guard.snapshot(NAME);
    synchronized (file) {
      Long present = read(guard);
      if (present == null || present < release) {
        file.write(encode(release));
      }
    }
  }

  /** The version of a directory; null if it has none, or a damaged one. It refuses a newer one. */
  public static @Nullable Long read(DirectoryGuard guard) throws IOException {
    Long release = guard.snapshot(NAME).read(DirectoryVersion::decode);
    if (release != null) {
      refuseRelease(release);
    }
    return release;
  }

  private static byte[] encode(int release) {
    return StateFileCodec.finish(StateFileCodec.begin(FileKind.VERSION.magic()).u32(release));
  }

  private static long decode(byte[] file) throws WireException {
    return StateFileCodec.open(file, FileKind.VERSION.magic()).u32("release");
  }

  private static void refuseRelease(long release) throws NewerFormatException {
    if (release > THIS_RELEASE) {
      throw new NewerFormatException("a newer release has written this directory: its " + NAME
          + " asks for release " + release + " or later, and this is release " + THIS_RELEASE);
    }
  }

  /** Refuses a directory that is newer, or has a file of a newer format. It changes nothing. */
  public static void check(StorageDirectory disk) throws IOException {
    List<String> names = new ArrayList<>(disk.names());
    names.sort(Comparator.comparing(name -> !name.equals(NAME)));
    for (String name : names) {
      try {
        check(disk, name);
      } catch (NewerFormatException newer) {
        throw newer;
      } catch (IOException unreadable) {
        // Its user reads it again, and then reports the error or refuses the format.
      }
    }
  }

  private static void check(StorageDirectory disk, String name) throws IOException {
    FileKind kind = FileKind.of(name);
    if (kind == null || kind.layout() == FileKind.Layout.OTHER) {
      return;
    }
    if (kind.layout() == FileKind.Layout.RECORDS) {
      new RecordScanner(name, kind, disk.readAll(name)).scan();
      return;
    }
    byte[] header;
    try (StorageDirectory.Input file = disk.open(name)) {
      header = file.readAt(0, SEGMENT_HEADER_SIZE).array();
    }
    if (StateFileCodec.format(header, kind.magic()) > StateFileCodec.FORMAT) {
      refuseNewer(name, kind.magic(), kind == FileKind.SEGMENT ? header : disk.readAll(name));
    }
    if (kind == FileKind.VERSION) {
      try {
        refuseRelease(decode(StateFileCodec.withHeader(disk.readAll(name), kind.magic())));
      } catch (WireException damaged) {
        // The start sets it aside, and the formats of the other files decide.
      }
    }
  }

  /** Refuses an envelope whose checksum confirms a higher format. Without that, the number is damaged. */
  public static void refuseNewer(String name, String magic, byte[] envelope)
      throws NewerFormatException {
    long format = StateFileCodec.format(envelope, magic);
    if (format > StateFileCodec.FORMAT && StateFileCodec.hasChecksum(envelope)) {
      throw new NewerFormatException(name, format);
    }
  }
}
