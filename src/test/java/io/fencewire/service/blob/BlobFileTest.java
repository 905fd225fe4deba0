package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The layout and the files of a blob. */
class BlobFileTest {
  private static final int PIECE = BlobLayout.PIECE_BYTES;
  private static final PeerId AUTHOR = PeerId.of(new byte[PeerId.SIZE]);

  /** The value was computed from docs/internals/protocol.md with another program. */
  @Test
  void theRootIsThatOfTheProtocol() {
    BlobLayout layout = new BlobLayout(5);

    assertThat(layout.root(layout.hashes(Sha256.of("hello".getBytes(StandardCharsets.US_ASCII)))))
        .hasToString("d875c37f50e6b512a6edef6b529ba2ab2175fafcc165e689adaee778f56ff040");
  }

  @ParameterizedTest
  @ValueSource(
      longs = {0, 1, PIECE, PIECE + 1, 3_840L * PIECE, 3_840L * PIECE + 1, 4L << 30, BlobId.SIZE_MAX
      })
  void thePiecesFillBothFilesAndEachHasItsHashInItsParent(long size) {
    BlobLayout layout = new BlobLayout(size);
    long[] ends = new long[2];

    for (int piece = 0; piece < layout.pieces(); piece++) {
      int file = layout.isChunk(piece) ? 1 : 0;
      int parent = piece == 0 ? 0 : layout.parent(piece);
      long inParent = BlobLayout.hashOffset(piece) - layout.offset(parent);
      if (layout.offset(piece) != ends[file]
          || layout.length(piece) > PIECE
          || (piece > 0 && (inParent < 0 || inParent >= layout.length(parent)))) {
        throw new AssertionError("piece " + piece + " is misplaced");
      }
      ends[file] += layout.length(piece);
    }

    assertThat(ends).containsExactly(layout.hashBytes(), size);
    assertThat(layout.contentBytes(layout.allPieces())).isEqualTo(size);
  }

  @Test
  void aBlobWithPagesVerifiesEachLevel(@TempDir Path folder) throws IOException {
    BlobLayout layout = new BlobLayout(3_840L * PIECE + 3);
    byte[] last = {1, 2, 3};
    byte[] chunkHashes = new byte[layout.chunks() * BlobId.HASH_SIZE];
    Arrays.fill(chunkHashes, (byte) 7);
    System.arraycopy(
        Sha256.of(last), 0, chunkHashes, chunkHashes.length - BlobId.HASH_SIZE, BlobId.HASH_SIZE);
    byte[] hashes = layout.hashes(chunkHashes);
    BlobEntry entry =
        new BlobEntry(new BlobId("videos", AUTHOR, layout.size(), layout.root(hashes)));
    try (StorageDirectory disk = StorageDirectory.folder(folder)) {
      BlobFile file = new BlobFile(disk, entry);
      file.create();

      for (int piece : List.of(0, 2)) {
        byte[] bytes = Arrays.copyOfRange(
            hashes, (int) layout.offset(piece), (int) layout.offset(piece) + layout.length(piece));
        assertThat(file.write(piece, new byte[bytes.length])).isFalse();
        assertThat(file.write(piece, bytes)).isTrue();
      }
      assertThat(file.write(layout.pieces() - 1, new byte[] {1, 2, 4})).isFalse();
      assertThat(file.write(layout.pieces() - 1, last)).isTrue();
      assertThat(file.reopen(() -> false).stream()).containsExactly(0, 2, layout.pieces() - 1);

      // With a damaged page, an honest source must not be blamed.
      try (StorageDirectory.Output out = disk.update(entry.stem + BlobFile.HASHES)) {
        out.write(
            ByteBuffer.allocate(1).put(0, (byte) ~hashes[hashes.length - 1]), hashes.length - 1);
      }
      assertThatThrownBy(() -> file.write(layout.pieces() - 1, last))
          .isInstanceOf(DamagedBlobException.class);
    }
  }
}
