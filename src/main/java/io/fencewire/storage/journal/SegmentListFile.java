package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.FileStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * The names and sizes of the segments and the state file at a clean stop. It shows a loss that leaves
 * no other trace. A running node has no such list, so its backup can't contradict one. The methods block.
 */
final class SegmentListFile {
  static final String NAME = "segments.state";

  private final DirectoryGuard guard;
  private final FileStore disk;

  SegmentListFile(DirectoryGuard guard) {
    this.guard = guard;
    this.disk = guard.disk();
  }

  /** Lists the files, after the journal's last write. */
  void save() throws IOException {
    ByteWriter out = StateFileCodec.begin(FileKind.SEGMENT_LIST.magic());
    sizes()
        .forEach((name, size) ->
            out.data(Bytes.wrap(name.getBytes(StandardCharsets.UTF_8))).u64(size));
    guard.snapshot(NAME).save(StateFileCodec.finish(out));
  }

  /** Reports the listed segments that are gone. {@link SegmentRecovery} reports one that has left its index. */
  void reportMissing() throws IOException {
    Map<String, Long> listed = guard.snapshot(NAME).read(SegmentListFile::decode);
    // Release 4 ignores the list. If that has merged or evicted segments, some file is new or has
    // another size.
    if (listed == null || !listed.entrySet().containsAll(sizes().entrySet())) {
      return;
    }
    for (String name : listed.keySet()) {
      SegmentInfo segment = SegmentInfo.of(name);
      if (segment != null && !disk.has(name) && !disk.has(segment.indexName())) {
        guard.damage().damaged(name, "it is missing, though it was there at the last stop");
      }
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
