package io.fencewire.assembly;

import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.blob.BlobCheck;
import io.fencewire.storage.copy.CopyFile;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.SnapshotFile;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Moves what release 5 knew of own files into {@link CopyFile}, before the ledger reads that. Release 5 counted lost files
 * in {@code blobs.state}, and named the holders of content only in the files' entries.
 *
 * <p>One atomic write does it, in a form that release 6 writes too. If it fails, the guard retries it, and meanwhile gives
 * the ledger the new content. {@code blobs.state} stays, and counts again only if the new file is lost.
 */
public final class FileLedgerMigration {
  private FileLedgerMigration() {}

  /** Blocks. */
  public static void run(DirectoryGuard guard) throws IOException {
    Map<String, Long> losses = Objects.requireNonNullElse(
        guard.snapshot("blobs.state").read(FileLedgerMigration::decodeLosses), Map.of());
    if (losses.isEmpty() && guard.disk().names().stream().noneMatch(FileKind.BLOB_ENTRY::matches)) {
      return;
    }
    SnapshotFile file = guard.snapshot(CopyFile.NAME);
    CopyFile saved;
    try {
      saved = file.read(CopyFile::decode);
    } catch (IOException unreadable) {
      if (losses.isEmpty()) {
        return; // the ledger reads it again, and asks the replicas for what it lacks
      }
      throw unreadable; // the ledger's next save would hide the losses
    }
    if (saved == null ? !losses.isEmpty() : !saved.hasFacts()) {
      file.save(CopyFile.withFiles(saved, BlobCheck.publishedFiles(guard), losses));
    }
  }

  private static Map<String, Long> decodeLosses(byte[] file) throws WireException {
    ByteReader in = StateFileCodec.open(file, FileKind.BLOB_LOSSES.magic());
    Map<String, Long> counts = new LinkedHashMap<>();
    while (in.remaining() > 0) {
      counts.put(TopicMessage.decode(in), in.u64("number of files"));
    }
    return counts;
  }
}
