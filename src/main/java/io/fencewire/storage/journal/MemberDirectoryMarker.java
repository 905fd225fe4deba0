package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Marks and recognizes the directory of a private network's member. The methods block. */
public final class MemberDirectoryMarker {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDirectoryMarker.class);
  private static final String NAME = "private";
  private static final int SEGMENTS_MAX = 64;

  private MemberDirectoryMarker() {}

  /** A node starts on a full disk too, and retries the write. */
  public static void addTo(DirectoryGuard guard) {
    if (!guard.disk().has(NAME)) {
      guard.snapshot(NAME).save(new byte[0]);
    }
  }

  /**
   * The third release wrote no marker. There a certificate shows it, in a segment that is newer than
   * all of this open network.
   */
  public static boolean isIn(StorageDirectory disk, Bytes openNetwork) throws IOException {
    List<String> names = disk.names();
    if (names.contains(NAME)) {
      return true;
    }
    List<String> newest = names.stream()
        .filter(name -> SegmentInfo.of(name) != null)
        .sorted(Comparator.reverseOrder())
        .limit(SEGMENTS_MAX)
        .toList();
    for (String name : newest) {
      try (SegmentReader records = new SegmentReader(disk.open(name))) {
        while (records.next()) {
          Batch batch = records.batch();
          if (batch != null
              && (records.network() == null || openNetwork.equals(records.network()))) {
            return false;
          }
          if (batch != null && batch.issuer() != null) {
            return true;
          }
        }
      } catch (IOException problem) {
        LOG.warn("{}: failed to read the network of {}: {}", disk, name, problem.toString());
      }
    }
    return false;
  }
}
