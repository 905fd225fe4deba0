package io.fencewire.service.blob;

import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads stored files while the file service does not run, as for {@code fencewire check}. */
public final class BlobCheck {
  private BlobCheck() {}

  /**
   * Reports the damage of an entry and of its content to the guard. An unfinished fetch is no damage. Blocks.
   *
   * @return the file's topic; null if the entry is unreadable
   */
  public static @Nullable String run(StorageDirectory disk, DirectoryGuard guard, String name)
      throws IOException {
    BlobEntry entry = guard.snapshot(name).read(BlobEntry::decode);
    if (entry == null) {
      return null;
    }
    String content = entry.stem + BlobFile.CONTENT;
    if (disk.has(content)) {
      BlobLayout layout = new BlobLayout(entry.id.size());
      BitSet intact = new BlobFile(disk, entry).scan(() -> false);
      if (intact.nextClearBit(0) < layout.firstChunk()) {
        guard
            .damage()
            .damaged(entry.stem + BlobFile.HASHES, "the hashes of " + entry.id + " are wrong");
      } else if (intact.cardinality() < layout.pieces() && disk.has(content)) {
        guard
            .damage()
            .damaged(
                content,
                (layout.pieces() - intact.cardinality()) + " of the " + layout.chunks()
                    + " chunks of " + entry.id + " are wrong");
      }
    } else if (BlobFile.wasWhole(entry.stem, disk::has) && !disk.has(content)) {
      guard.damage().damaged(content, "the content of " + entry.id + " is missing");
    }
    return entry.id.topic();
  }

  /** The message of each file that was published here, with the holders of its content. Blocks. */
  public static Map<MessageId, Set<PeerId>> publishedFiles(DirectoryGuard guard)
      throws IOException {
    Map<MessageId, Set<PeerId>> holders = new HashMap<>();
    for (String name : guard.disk().names()) {
      BlobEntry entry =
          FileKind.BLOB_ENTRY.matches(name) ? guard.snapshot(name).read(BlobEntry::decode) : null;
      if (entry != null && entry.isPublished) {
        entry.references.forEach(one -> holders.put(one.id(), entry.holders));
      }
    }
    return holders;
  }

  /** Reports content that has no entry. */
  public static void checkEntry(StorageDirectory disk, DirectoryGuard guard, String name) {
    if (name.endsWith(BlobFile.CONTENT) && !disk.has(name.replace(BlobFile.CONTENT, ".blob"))) {
      guard
          .damage()
          .outdated(
              name,
              "its .blob file is missing; the next start rebuilds that from the file's message");
    }
  }
}
