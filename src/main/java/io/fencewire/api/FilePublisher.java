package io.fencewire.api;

import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.PermissionCheck;
import io.fencewire.api.file.FileSource;
import io.fencewire.bus.FileService;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.policy.Right;
import io.fencewire.protocol.wire.BlobId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes one file: first its content goes into the store, then its reference is published, and then its copies are awaited. */
final class FilePublisher {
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
    network
        .publishEncoded(topic, body, key != null, copies)
        .recover(
            problem -> problem instanceof NotReplicatedException lacking && lacking.id() != null
                ? upload.published(lacking.id()).compose(saved -> Future.failedFuture(problem))
                : Future.failedFuture(problem))
        .compose(message -> upload
            .published(message.id())
            .compose(saved -> awaitCopies(upload, message, reference, transfer)))
        .onComplete(result::tryComplete, result::tryFail);
    return result.future();
  }

  private Future<PublishedFile> awaitCopies(
      FileService.Upload upload,
      PublishResult message,
      FileReference reference,
      FileTransfer<PublishedFile> transfer) {
    if (copies == null) {
      return Future.succeededFuture(new PublishedFile(message.id(), reference, 0));
    }
    return upload
        .awaitCopies(
            copies, bytes -> transfer.advance(FileProgress.Phase.COPYING, bytes, reference.size()))
        .map(content -> {
          if (!content.problem().isEmpty()) {
            throw new NotReplicatedException(
                "message " + message.id() + " is published, but " + content.problem(),
                message.id(),
                content.copies(),
                1,
                0);
          }
          return new PublishedFile(
              message.id(), reference, Math.min(message.copies(), content.copies()));
        });
  }
}
