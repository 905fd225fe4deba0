package io.fencewire.api;

import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.PermissionCheck;
import io.fencewire.api.file.FileSource;
import io.fencewire.bus.FileService;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.peer.MessageId;
import io.fencewire.policy.Right;
import io.fencewire.protocol.wire.BlobId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes one file: first its content goes into the store, then its reference is published, and then its copies are awaited. */
final class FilePublisher {
  private static final long PROGRESS_MILLIS = 200;

  private final PeerNetwork network;
  private final String topic;
  private final FileSource source;
  private final String name;
  private final @Nullable String key;
  private final JsonObject metadata;
  private final long announcedSize;
  private final @Nullable AwaitCopies copies;
  private long storedBytes;

  FilePublisher(
      PeerNetwork network, String topic, FilePublishOptions options, Supplier<FileSource> source) {
    this.network = network;
    this.topic = topic;
    this.key = options.key();
    this.metadata = options.metadata();
    this.announcedSize = options.size();
    this.copies = options.copies() == null ? null : options.copies().toCommand(null);
    this.source = source.get();
    this.name = Objects.requireNonNullElse(options.name(), this.source.name());
  }

  Future<PublishedFile> run(FileTransfer<PublishedFile> transfer) {
    transfer.onCancel(() -> source.interrupt(FileTransfer.cancellation()));
    return Future.succeededFuture()
        .compose(begun -> {
          PermissionCheck.require(network.bus(), Right.PUBLISH, topic);
          return source.open();
        })
        .compose(found -> {
          long size = announcedSize > 0 ? announcedSize : found;
          return FileTopic.service(network).upload(topic, size).compose(upload -> {
            transfer.onCancel(upload::close);
            upload.aborted().onSuccess(source::interrupt);
            return store(upload, size, transfer)
                .compose(id -> publish(upload, id, transfer))
                .andThen(end -> upload.close());
          });
        })
        .eventually(source::close);
  }

  private Future<BlobId> store(
      FileService.Upload upload, long size, FileTransfer<PublishedFile> transfer) {
    transfer.advance(FileProgress.Phase.STORING, 0, size);
    return FutureLoops.repeat(() -> source.next().compose(bytes -> {
          storedBytes += bytes.length;
          if (size > 0 && (bytes.length == 0 ? storedBytes < size : storedBytes > size)) {
            throw new IllegalArgumentException("the file should have " + size + " bytes, and has "
                + (bytes.length == 0 ? "only " + storedBytes : "more"));
          }
          return bytes.length == 0
              ? Future.succeededFuture(false)
              : upload.append(bytes).map(appended -> {
                transfer.advance(FileProgress.Phase.STORING, storedBytes, size);
                return true;
              });
        }))
        .compose(stored -> upload.finish(name));
  }

  private Future<PublishedFile> publish(
      FileService.Upload upload, BlobId id, FileTransfer<PublishedFile> transfer) {
    transfer.checkNotCancelled();
    FileReference reference =
        new FileReference(name, id.size(), id.root().toString(), id.author(), metadata);
    Buffer body = EnvelopeCodec.withHeaders(FileReference.codec())
        .encode(Envelope.of(reference).setKey(key));
    if (copies != null) {
      transfer.advance(FileProgress.Phase.COPYING, 0, id.size());
    }
    Promise<PublishedFile> result = Promise.promise();
    transfer.onCancel(() -> result.tryFail(FileTransfer.cancellation()));
    upload.aborted().onSuccess(result::tryFail);
    Promise<Void> saved = Promise.promise();
    AtomicBoolean isPublished = new AtomicBoolean();
    network
        .publishEncoded(topic, body, key != null, copies, message -> {
          isPublished.set(true);
          upload.published(message).onComplete(saved);
          followCopies(upload, message, id.size(), transfer, result.future());
        })
        .transform(end -> (isPublished.get() ? saved.future() : Future.<Void>succeededFuture())
            .compose(done -> end.succeeded()
                ? Future.succeededFuture(end.result())
                : Future.failedFuture(end.cause())))
        .map(message -> {
          if (copies != null) {
            transfer.advance(FileProgress.Phase.COPYING, id.size(), id.size());
          }
          return new PublishedFile(message.id(), reference, message.copies());
        })
        .onComplete(result::tryComplete, result::tryFail);
    return result.future();
  }

  /** Reports how the copies advance, until the result is there. A failed question is repeated. */
  private void followCopies(
      FileService.Upload upload,
      MessageId message,
      long size,
      FileTransfer<PublishedFile> transfer,
      Future<?> result) {
    if (copies != null && !result.isComplete()) {
      network
          .vertx()
          .setTimer(
              PROGRESS_MILLIS,
              due -> upload.copiedBytes(message).onComplete(bytes -> {
                if (bytes.succeeded()
                    && bytes.result() > transfer.progress().bytes()
                    && !result.isComplete()) {
                  transfer.advance(
                      FileProgress.Phase.COPYING, Math.min(size, bytes.result()), size);
                }
                followCopies(upload, message, size, transfer, result);
              }));
    }
  }
}
