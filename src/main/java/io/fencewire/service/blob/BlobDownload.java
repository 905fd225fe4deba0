package io.fencewire.service.blob;

import io.fencewire.api.FileTransferException;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Reads a range of one blob for an application, in order. Each chunk is verified as it leaves the disk. */
final class BlobDownload {
  /** The most chunks of one read. Their array stays below half of G1's smallest region. */
  private static final int CHUNKS_MAX = 4;

  /** If a chunk is damaged so often, the disk does not keep what it is given. */
  private static final int REPAIRS_MAX = 3;

  private final BlobContext node;
  private final BlobStore store;
  private final BlobEntry entry;
  private final BlobLayout layout;
  private final BlobFetch.Demand demand;
  private final long end;
  private final boolean isWhole;
  private long position;
  private int repairs;

  BlobDownload(
      BlobContext node,
      BlobStore store,
      BlobFetcher fetcher,
      BlobEntry entry,
      long offset,
      long length,
      long timeoutMillis) {
    this.node = node;
    this.store = store;
    this.entry = entry;
    this.layout = new BlobLayout(entry.id.size());
    this.position = offset;
    this.end = offset + length;
    this.isWhole = length == entry.id.size();
    this.demand = fetcher.demand(
        entry,
        length == 0 ? 0 : layout.pieceAt(offset),
        length == 0 ? 0 : layout.pieceAt(end - 1),
        BlobRetentionPolicy.Claim.APPLICATION,
        timeoutMillis);
  }

  /** Throws if the policy has revoked the blob. */
  static void checkNotRevoked(BlobContext node, BlobEntry entry) {
    if (entry.isRevoked(node.policy())) {
      throw new FileTransferException(
          FileTransferException.Reason.REVOKED,
          entry.id + " is revoked: its author has lost the right to publish it");
    }
  }

  /** The end comes when whole content is stored for good, so that neighbours find it there. */
  Future<byte[]> next() {
    checkNotRevoked(node, entry);
    if (position == end) {
      return (isWhole ? demand.awaitWhole() : Future.<Void>succeededFuture()).map(new byte[0]);
    }
    int first = layout.pieceAt(position);
    return demand.await(first).compose(stored -> {
      int last = first;
      while (last < layout.pieceAt(end - 1)
          && last - first + 1 < CHUNKS_MAX
          && demand.fetch().has(last + 1)) {
        last++;
      }
      long from = position;
      long to = Math.min(end, layout.offset(last) + layout.length(last));
      int[] checksums =
          IntStream.rangeClosed(first, last).map(demand.fetch()::checksumOf).toArray();
      return node.onDisk(() -> read(from, to, checksums))
          .compose(
              bytes -> {
                position = to;
                repairs = 0;
                node.downloadAdvanced(entry);
                return Future.succeededFuture(bytes);
              },
              this::recover);
    });
  }

  private byte[] read(long from, long to, int[] checksums) throws IOException {
    BlobFile file = store.file(entry);
    int first = layout.pieceAt(from);
    int last = first + checksums.length - 1;
    long start = layout.offset(first);
    byte[] chunks = file.read(first, 0, (int) (layout.offset(last) - start) + layout.length(last));
    for (int piece = first; piece <= last; piece++) {
      ByteBuffer chunk =
          ByteBuffer.wrap(chunks, (int) (layout.offset(piece) - start), layout.length(piece));
      int checksum = checksums[piece - first];
      if (checksum == 0 ? !file.hasHash(piece, chunk) : BlobFetch.checksum(chunk) != checksum) {
        throw new DamagedBlobException(entry.id);
      }
    }
    return to - from == chunks.length
        ? chunks
        : Arrays.copyOfRange(chunks, (int) (from - start), (int) (to - start));
  }

  private Future<byte[]> recover(Throwable problem) {
    if (problem instanceof DamagedBlobException && demand.fetch().failure() != null) {
      return Future.failedFuture(demand.fetch().failure()); // a purge has deleted it
    }
    if (!(problem instanceof DamagedBlobException) || ++repairs > REPAIRS_MAX) {
      return Future.failedFuture(node.diskFailure("read a file's content", problem));
    }
    demand.fetch().damaged(problem);
    return next();
  }

  BlobEntry entry() {
    return entry;
  }

  void close() {
    demand.release();
  }
}
