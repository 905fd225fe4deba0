package io.fencewire.service.blob;

import io.fencewire.api.FileTransferException;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.common.Sha256;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.StorageDirectory;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One file that this node publishes. It stores and hashes the bytes, and keeps the blob until the publish has ended. */
final class BlobUpload {
  /** The suffix of a file that is still being written. A start deletes those. */
  static final String SUFFIX = ".upload";

  private final BlobContext node;
  private final BlobStore store;
  private final BlobAllocator allocator;

  private final String topic;
  private final String file;
  private final BlobAllocator.Reservation reservation;
  private final MessageDigest chunk = Sha256.begin();
  private final ByteWriter chunkHashes = new ByteWriter(1024);
  private Future<?> step = Future.succeededFuture();
  private @Nullable BlobEntry entry;

  private @Nullable Throwable end;
  private long announcedSize;
  private long size;

  BlobUpload(BlobContext node, BlobStore store, BlobAllocator allocator, String topic) {
    this.node = node;
    this.store = store;
    this.allocator = allocator;

    this.topic = topic;
    this.file =
        HexFormat.of().toHexDigits(RuntimeEnvironment.of(node.vertx()).random().nextLong())
            + SUFFIX;
    this.reservation = allocator.reservation();
  }

  String topic() {
    return topic;
  }

  /** Runs a step unless the upload has ended. A close waits for it. */
  private <T> Future<T> step(Supplier<Future<T>> task) {
    if (end != null) {
      return Future.failedFuture(end);
    }
    Future<T> next = task.get()
        .transform(done -> end != null
            ? Future.failedFuture(end)
            : done.failed()
                ? Future.failedFuture(node.diskFailure("write a file's content", done.cause()))
                : Future.succeededFuture(done.result()));
    step = next;
    return next;
  }

  Future<Void> begin(long expectedSize) {
    announcedSize = expectedSize;
    return step(() -> allocator
        .check(topic, expectedSize)
        .compose(fits -> node.inOrder(() -> store.disk().write(file, new byte[0]))));
  }

  private Future<Void> reserve(long total) {
    BlobId.checkSize(total);
    return total <= reservation.unlistedBytes
        ? Future.succeededFuture()
        : allocator.grow(reservation, topic, total, announcedSize);
  }

  Future<Void> append(byte[] bytes) {
    long position = size;
    return step(() -> reserve(position + bytes.length)
        .compose(reserved -> node.onDisk(() -> write(bytes, position)))
        .map(written -> {
          size = written;

          return null;
        }));
  }

  private long write(byte[] bytes, long position) throws IOException {
    for (int done = 0; done < bytes.length; ) {
      int room = BlobLayout.PIECE_BYTES - (int) ((position + done) % BlobLayout.PIECE_BYTES);
      int count = Math.min(room, bytes.length - done);
      chunk.update(bytes, done, count);
      done += count;
      if (count == room) {
        chunkHashes.bytes(chunk.digest());
      }
    }
    long next = position + bytes.length;
    try (StorageDirectory.Output out = store.disk().update(file)) {
      out.write(ByteBuffer.wrap(bytes), position);
      if (next / BlobFetch.FSYNC_BYTES > position / BlobFetch.FSYNC_BYTES) {
        out.fsync();
      }
    }
    return next;
  }

  /** The content replaces what the node has of that blob, because that may be damaged. */
  Future<BlobId> finish(String name, BlobFetcher fetcher) {
    return step(() -> {
      if (size % BlobLayout.PIECE_BYTES != 0) {
        chunkHashes.bytes(chunk.digest());
      }
      BlobLayout layout = new BlobLayout(size);
      byte[] hashes = layout.hashes(chunkHashes.toArray());
      BlobEntry own = store.findOrAdd(new BlobId(topic, node.self(), size, layout.root(hashes)));
      store.acquire(own);
      entry = own;
      Future<Void> idle = own.content == BlobEntry.Content.COMPLETE
          ? Future.succeededFuture()
          : fetcher.endAll(
              own.id::equals,
              new FileTransferException(
                  FileTransferException.Reason.CANCELLED,
                  own.id + " is being published again; retry"));
      return idle.compose(ended -> node.onDisk(this::fsync))
          .compose(synced -> node.inOrder(() -> store.file(own).adopt(file, hashes)))
          .compose(adopted -> {
            reservation.release();
            store.setVerified(own);
            own.name = name;
            own.timeMillis = node.wallMillis();
            own.deliveredMillis = 0;
            store.noteArrival(own);
            own.want();
            own.isPublished = true;
            own.holders.clear(); // they may have evicted an earlier copy
            return store.save(own).map(own.id);
          });
    });
  }

  private String fsync() throws IOException {
    try (StorageDirectory.Output out = store.disk().update(file)) {
      out.fsync();
    }
    return file;
  }

  Future<Void> published(MessageId message) {
    BlobEntry own = Objects.requireNonNull(entry);
    store.addReference(own, new BlobEntry.Reference(message, 0, Bytes.EMPTY, null));
    return step(() -> store.save(own));
  }

  /** Fails what follows with this cause. Completes when it has left the disk. */
  Future<Void> close(Throwable cause) {
    if (end != null) {
      return Future.succeededFuture();
    }
    end = cause;

    return step.transform(last -> {
      reservation.release();
      if (entry != null) {
        store.release(entry);
      }
      return node.inOrder(() -> store.disk().delete(file));
    });
  }
}
