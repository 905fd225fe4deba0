package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The names and sizes of the segments and the state file at a clean stop. It shows a loss that leaves
 * no other trace. A running node has no such list, so its backup can't contradict one. The methods block.
 */
final class SegmentListFile {
  static final String NAME = "segments.state";

  private final DirectoryGuard guard;
  private final StorageDirectory disk;

  SegmentListFile(StorageDirectory disk, DirectoryGuard guard) {
    this.guard = guard;
    this.disk = disk;
  }

  /** Lists the files, after the journal's last write. */
  void save() throws IOException {
    ByteWriter out = StateFileCodec.begin(FileKind.SEGMENT_LIST.magic());
    sizes()
        .forEach((name, size) ->
            out.data(Bytes.wrap(name.getBytes(StandardCharsets.UTF_8))).u64(size));
    guard.snapshot(NAME).save(StateFileCodec.finish(out));
  }

  /** Reports the listed segments that are gone or shorter. {@link SegmentRecovery} reports those that have an index. */
  void reportLost() throws IOException {
    Map<String, Long> listed = guard.snapshot(NAME).read(SegmentListFile::decode);
    if (listed == null) {
      return;
    }
    Map<String, Long> present = sizes();
    List<String> lost = new ArrayList<>();
    listed.forEach((name, size) -> {
      SegmentInfo segment = SegmentInfo.of(name);
      if (segment != null && present.getOrDefault(name, 0L) < size && !hasIndex(segment)) {
        lost.add(name);
        present.remove(name);
      }
    });
    // Release 4 ignores the list. After its merges and evictions, another file has changed too.
    boolean isCurrent = listed.entrySet().containsAll(present.entrySet());
    for (String name : lost) {
      String problem = disk.has(name) ? "it is truncated" : "it is missing";
      if (isCurrent) {
        guard.damage().damaged(name, problem + SegmentScan.NO_INDEX);
      } else {
        guard
            .damage()
            .outdated(name, problem + ", and other files have changed, as after a rollback");
      }
    }
  }

  private boolean hasIndex(SegmentInfo segment) {
    try (StorageDirectory.Input file = disk.open(segment.indexName())) {
      return IndexFile.readSummary(file, segment, null, false) != null;
    } catch (IOException unreadable) {
      return false;
    }
  }

  void delete() throws IOException {
    if (disk.has(NAME)) {
      guard.snapshot(NAME).delete();
    }
  }

  private Map<String, Long> sizes() throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    for (String name : disk.names()) {
      if (FileKind.SEGMENT.matches(name) || FileKind.STORE_STATE.matches(name)) {
        sizes.put(name, disk.size(name));
      }
    }
    return sizes;
  }

  private static Map<String, Long> decode(byte[] file) throws WireException {
    ByteReader in = StateFileCodec.open(file, FileKind.SEGMENT_LIST.magic());
    Map<String, Long> sizes = new TreeMap<>();
    while (in.remaining() > 0) {
      sizes.put(new String(in.data("name").toArray(), StandardCharsets.UTF_8), in.u64("size"));
    }

    return sizes;
  }
}
