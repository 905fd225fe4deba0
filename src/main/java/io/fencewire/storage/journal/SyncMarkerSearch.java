package io.fencewire.storage.journal;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Finds the sync marker of a segment whose header is damaged. Each record repeats it. */
final class SyncMarkerSearch {
  /** No segment is this large. */
  static final int BYTES_MAX = 32 << 20;

  /** Few other bytes look like a time below this, so few checksums are computed in vain. */
  private static final long TIME_MAX = 1L << 51;

  private SyncMarkerSearch() {}

  /**
   * The marker of most records whose checksums hold, or 0. No checksum covers a record's marker. At
   * a tie the later one wins, since it is further from the damage.
   */
  static int find(ByteBuffer file) {
    Map<Integer, Integer> votes = new HashMap<>();
    int best = 0;
    for (int at = SegmentWriter.HEADER_SIZE; at + SegmentWriter.RECORD < file.limit(); ) {
      if (isRecord(file, at)) {
        int marker = file.getInt(at);
        if (votes.merge(marker, 1, Integer::sum) >= votes.getOrDefault(best, 0)) {
          best = marker;
        }
        at += SegmentWriter.RECORD + file.getInt(at + 4);
      } else {
        at++;
      }
    }
    return best;
  }

  private static boolean isRecord(ByteBuffer file, int at) {
    int length = file.getInt(at + 4);
    long time = file.getLong(at + 12);
    int kind = file.get(at + SegmentWriter.RECORD - 1);
    return file.getInt(at) != 0
        && length > 0
        && length <= Math.min(SegmentWriter.BODY_MAX, file.limit() - at - SegmentWriter.RECORD)
        && -TIME_MAX < time
        && time < TIME_MAX
        && kind >= SegmentWriter.BATCH
        && kind <= SegmentWriter.MIXED_BATCH
        && file.getInt(at + 8) == SegmentWriter.crc(at, file, at, length);
  }
}
