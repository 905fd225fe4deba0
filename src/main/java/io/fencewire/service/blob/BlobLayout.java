package io.fencewire.service.blob;

import io.fencewire.common.Sha256;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Divides a blob into pieces, each of which fits one reply and is verified by one hash.
 *
 * <p>Piece 0 is the index, which the root covers. It lists the hashes of the chunks. If those don't fit one piece,
 * they form pages, and the index lists the hashes of the pages. The pages follow the index, and the chunks follow the
 * pages. So in the index and the pages together, the hash of piece n is at place n - 1.
 */
record BlobLayout(long size) {
  /** The size of a chunk, and the greatest size of any piece. */
  static final int PIECE_BYTES = 120 * 1024;

  private static final int HASH = BlobId.HASH_SIZE;
  private static final int PAGE_HASHES = PIECE_BYTES / HASH;
  private static final byte[] DOMAIN = "fencewire file 1\n".getBytes(StandardCharsets.US_ASCII);

  int chunks() {
    return (int) ((size + PIECE_BYTES - 1) / PIECE_BYTES);
  }

  private int pages() {
    return chunks() <= PAGE_HASHES ? 0 : (chunks() + PAGE_HASHES - 1) / PAGE_HASHES;
  }

  /** The number of the first chunk. The pieces before it hold hashes. */
  int firstChunk() {
    return 1 + pages();
  }

  int pieces() {
    return firstChunk() + chunks();
  }

  boolean isChunk(int piece) {
    return piece >= firstChunk();
  }

  /** The chunk that has this byte of the content. */
  int pieceAt(long position) {
    return firstChunk() + (int) (position / PIECE_BYTES);
  }

  /** Where a chunk starts in the content, or another piece in the hashes. */
  long offset(int piece) {
    if (isChunk(piece)) {
      return (long) (piece - firstChunk()) * PIECE_BYTES;
    }
    return piece == 0 ? 0 : (long) pages() * HASH + (long) (piece - 1) * PIECE_BYTES;
  }

  int length(int piece) {
    if (piece == 0) {
      return HASH * (pages() == 0 ? chunks() : pages());
    }
    return (int) Math.min(PIECE_BYTES, (isChunk(piece) ? size : hashBytes()) - offset(piece));
  }

  /** The size of the index and the pages together. */
  long hashBytes() {
    return hashOffset(pieces());
  }

  /** Where the hash of a piece other than the index is. */
  static long hashOffset(int piece) {
    return (long) (piece - 1) * HASH;
  }

  /** The piece that has the hash of this one, which is not the index. */
  int parent(int piece) {
    return isChunk(piece) && pages() > 0 ? 1 + (piece - firstChunk()) / PAGE_HASHES : 0;
  }

  /** The bytes of content in these pieces. */
  long contentBytes(BitSet pieces) {
    long chunks = (long) pieces.cardinality() - pieces.get(0, firstChunk()).cardinality();
    int last = pieces() - 1;
    return chunks * PIECE_BYTES
        - (isChunk(last) && pieces.get(last) ? PIECE_BYTES - length(last) : 0);
  }

  BitSet allPieces() {
    BitSet all = new BitSet();
    all.set(0, pieces());
    return all;
  }

  /** The index and the pages, for the hashes of all chunks. */
  byte[] hashes(byte[] chunkHashes) {
    ByteWriter out = new ByteWriter((int) hashBytes());
    for (int page = 0; page < pages(); page++) {
      int from = page * PIECE_BYTES;
      out.bytes(Sha256.of(Arrays.copyOfRange(chunkHashes, from, from + length(1 + page))));
    }
    return out.bytes(chunkHashes).toArray();
  }

  /** The root of a blob whose hashes start with this index. */
  Bytes root(byte[] hashes) {
    MessageDigest digest = Sha256.begin();
    digest.update(DOMAIN);
    digest.update(new ByteWriter(Long.BYTES).u64(size).toArray());
    digest.update(hashes, 0, length(0));
    return Bytes.wrap(digest.digest());
  }
}
