package io.fencewire.service.blob;

import io.fencewire.common.Sha256;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The files of one blob: its hashes, and its content as it was published. The content is named {@code .partial} until all of
 * it is verified and fsynced. No file says which pieces a part has: they are found by their hashes, so a crash or a backup
 * can't make that wrong. The methods block, and may run at the same time for different pieces.
 */
final class BlobFile {
  static final String CONTENT = ".content";
  static final String PARTIAL = ".partial";
  static final String HASHES = ".hashes";

  private final StorageDirectory disk;
  private final BlobId id;
  private final String stem;
  private final BlobLayout layout;
  /** Only a hint for the name to try first, because a missing file costs an exception. */
  private final boolean isLikelyComplete;

  BlobFile(StorageDirectory disk, BlobEntry entry) {
    this.disk = disk;
    this.id = entry.id;
    this.stem = entry.stem;
    this.isLikelyComplete = entry.content != BlobEntry.Content.PARTIAL;
    this.layout = new BlobLayout(id.size());
  }

  /** Creates an empty part, over whatever is there. */
  void create() throws IOException {
    disk.delete(stem + CONTENT);
    disk.write(stem + PARTIAL, new byte[0]);
    disk.write(stem + HASHES, new byte[0]);
  }

  /**
   * Writes a piece if it has the right hash, and returns whether it has.
   *
   * @throws DamagedBlobException if the stored hashes are wrong, so that the piece can't be judged
   */
  boolean write(int piece, byte[] bytes) throws IOException {
    if (!matches(piece, bytes)) {
      for (int child = piece; child != 0; child = layout.parent(child)) {
        readVerified(layout.parent(child));
      }
      return false;
    }
    try (StorageDirectory.Output out =
        disk.update(stem + (layout.isChunk(piece) ? PARTIAL : HASHES))) {
      out.write(ByteBuffer.wrap(bytes), layout.offset(piece));
    } catch (NoSuchFileException deleted) {
      throw new DamagedBlobException(id);
    }
    return true;
  }

  private boolean matches(int piece, byte[] bytes) throws IOException {
    if (bytes.length != layout.length(piece)) {
      return false;
    }
    return piece == 0
        ? layout.root(bytes).equals(id.root())
        : hasHash(piece, ByteBuffer.wrap(bytes));
  }

  /** Whether these bytes have the stored hash of a piece other than the index. */
  boolean hasHash(int piece, ByteBuffer bytes) throws IOException {
    MessageDigest digest = Sha256.begin();
    digest.update(bytes);
    return Arrays.equals(
        digest.digest(), read(HASHES, BlobLayout.hashOffset(piece), BlobId.HASH_SIZE));
  }

  /** Reads a slice without verifying it. It may reach into the next chunks. */
  byte[] read(int piece, int offset, int length) throws IOException {
    byte[] bytes = readUpTo(piece, offset, length);
    if (bytes.length < length) {
      throw new DamagedBlobException(id);
    }
    return bytes;
  }

  /** Reads a whole piece, and throws a {@link DamagedBlobException} if it is wrong. */
  byte[] readVerified(int piece) throws IOException {
    byte[] bytes = read(piece, 0, layout.length(piece));
    if (!matches(piece, bytes)) {
      throw new DamagedBlobException(id);
    }
    return bytes;
  }

  private byte[] readUpTo(int piece, int offset, int length) throws IOException {
    long position = layout.offset(piece) + offset;
    if (!layout.isChunk(piece)) {
      return read(HASHES, position, length);
    }
    // A part may become complete at any moment, so the content is tried after it in any case.
    byte[] bytes = isLikelyComplete ? read(CONTENT, position, length) : new byte[0];
    bytes = bytes.length > 0 ? bytes : read(PARTIAL, position, length);
    return bytes.length > 0 ? bytes : read(CONTENT, position, length);
  }

  /** Returns fewer bytes if the file is short or missing. */
  private byte[] read(String suffix, long position, int length) throws IOException {
    try (StorageDirectory.Input in = disk.open(stem + suffix)) {
      ByteBuffer bytes = in.readAt(position, length);
      int start = bytes.arrayOffset() + bytes.position();
      return bytes.remaining() == bytes.array().length
          ? bytes.array()
          : Arrays.copyOfRange(bytes.array(), start, start + bytes.remaining());
    } catch (NoSuchFileException missing) {
      return new byte[0];
    }
  }

  /**
   * Finds the intact pieces. It changes nothing.
   *
   * @param isCancelled ends it early, with a part of the result
   */
  BitSet scan(BooleanSupplier isCancelled) throws IOException {
    BitSet intact = new BitSet();
    for (int piece = 0; piece < layout.pieces() && !isCancelled.getAsBoolean(); piece++) {
      if (piece == 0 || intact.get(layout.parent(piece))) {
        intact.set(piece, matches(piece, readUpTo(piece, 0, layout.length(piece))));
      }
    }
    return intact;
  }

  /** Makes it a part that can be written, and returns the intact pieces. Damaged hashes are rebuilt from intact content. */
  BitSet reopen(BooleanSupplier isCancelled) throws IOException {
    boolean wasComplete = disk.has(stem + CONTENT);
    if (wasComplete) {
      disk.rename(stem + CONTENT, stem + PARTIAL);
    }
    for (String suffix : List.of(HASHES, PARTIAL)) {
      if (!disk.has(stem + suffix)) {
        disk.write(stem + suffix, new byte[0]);
      }
    }
    BitSet intact = scan(isCancelled);
    boolean lacksHashes = intact.nextClearBit(0) < layout.firstChunk();
    return wasComplete && lacksHashes && rebuildHashes(isCancelled) ? layout.allPieces() : intact;
  }

  private boolean rebuildHashes(BooleanSupplier isCancelled) throws IOException {
    ByteWriter chunks = new ByteWriter(layout.chunks() * BlobId.HASH_SIZE);
    for (int piece = layout.firstChunk(); piece < layout.pieces(); piece++) {
      if (isCancelled.getAsBoolean()) {
        return false;
      }
      chunks.bytes(Sha256.of(readUpTo(piece, 0, layout.length(piece))));
    }
    byte[] hashes = layout.hashes(chunks.toArray());
    boolean isIntact = layout.root(hashes).equals(id.root());
    if (isIntact) {
      disk.write(stem + HASHES, hashes);
    }
    return isIntact;
  }

  /** Fsyncs a part. */
  void fsync() throws IOException {
    for (String suffix : List.of(HASHES, PARTIAL)) {
      try (StorageDirectory.Output out = disk.update(stem + suffix)) {
        out.fsync();
      }
    }
  }

  /** All pieces are written. When this returns, they survive a power cut. */
  void finish() throws IOException {
    fsync();
    disk.rename(stem + PARTIAL, stem + CONTENT);
    disk.fsyncDirectory();
  }

  /** Takes over a fsynced file that has the whole content. */
  void adopt(String name, byte[] hashes) throws IOException {
    disk.replace(stem + HASHES, hashes);
    disk.rename(name, stem + CONTENT);
    disk.delete(stem + PARTIAL);
    disk.fsyncDirectory();
  }

  /** Whether these files show that the content was whole. A fetch creates the hashes last, and a deletion removes them first. */
  static boolean wasWhole(String stem, Predicate<String> exists) {
    return exists.test(stem + CONTENT)
        || (exists.test(stem + HASHES) && !exists.test(stem + PARTIAL));
  }

  void delete() throws IOException {
    delete(disk, stem);
  }

  static void delete(StorageDirectory disk, String stem) throws IOException {
    for (String suffix : List.of(HASHES, CONTENT, PARTIAL)) {
      disk.delete(stem + suffix);
    }
  }
}
