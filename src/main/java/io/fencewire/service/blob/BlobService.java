package io.fencewire.service.blob;

import io.fencewire.api.FileTransferException;
import io.fencewire.bus.FileService;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.message.BlobMessage.FileCopies;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.service.blob.BlobEntry.Content;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The file service as applications call it. It moves each call to the service's context, and its result back. */
final class BlobService implements FileService {
  /** The most files that the applications publish and fetch at a time. */
  private static final int TRANSFERS_MAX = 1_024;

  private final BlobContext node;
  private final BlobStore store;
  private final BlobAllocator allocator;
  private final BlobFetcher fetcher;
  private final BlobReplicator replicator;
  private final BlobForwarder forwarder;
  private final LedgerClient ledger;
  private final BlobServer server;
  // Each has the promise that tells its caller of an abort.
  private final Map<BlobUpload, Promise<Throwable>> uploads = new LinkedHashMap<>();
  private final Map<BlobDownload, Promise<Throwable>> downloads = new LinkedHashMap<>();
  private boolean isStopped;

  BlobService(
      BlobContext node,
      BlobStore store,
      BlobAllocator allocator,
      BlobFetcher fetcher,
      BlobReplicator replicator,
      BlobForwarder forwarder,
      BlobServer server) {
    this.node = node;
    this.store = store;
    this.allocator = allocator;
    this.fetcher = fetcher;
    this.replicator = replicator;
    this.forwarder = forwarder;
    this.ledger = new LedgerClient(node);
    this.server = server;
  }

  /** Runs a task on the service's context. */
  <T> Future<T> call(Supplier<Future<T>> task) {
    Promise<T> result = Promise.promise();
    node.bus()
        .run(
            node.context(),
            () -> Future.succeededFuture()
                .compose(begun -> isStopped ? Future.failedFuture(node.stopped()) : task.get())
                .onComplete(result));
    return node.bus().toCaller(result.future());
  }

  private void checkLimits(String topic, boolean isNewEntry) {
    if (uploads.size() + downloads.size() >= TRANSFERS_MAX) {
      throw new FileTransferException(
          FileTransferException.Reason.QUOTA,
          "this node transfers " + TRANSFERS_MAX + " files, which is the limit; retry later");
    }
    String refusal = isNewEntry ? store.entryQuota().refusal(topic) : null;
    if (refusal != null) {
      throw new FileTransferException(FileTransferException.Reason.QUOTA, refusal);
    }
  }

  @Override
  public Future<Upload> upload(String topic, long size) {
    return call(() -> {
      checkLimits(topic, true);
      BlobId.checkSize(size);
      BlobUpload upload = new BlobUpload(node, store, allocator, topic);
      Promise<Throwable> abort = Promise.promise();
      uploads.put(upload, abort);
      return upload
          .begin(size)
          .onFailure(problem -> close(upload, problem))
          .map(new UploadHandle(upload, abort.future()));
    });
  }

  /** Never fails: the next start deletes a file that is left. */
  private Future<Void> close(BlobUpload upload, Throwable cause) {
    uploads.remove(upload);
    return upload.close(cause).otherwise(problem -> {
      if (!isStopped) {
        node.failures().report("delete an unfinished upload", problem);
      }
      return null;
    });
  }

  private final class UploadHandle implements Upload {
    private final BlobUpload upload;
    private final Future<Throwable> abort;

    private UploadHandle(BlobUpload upload, Future<Throwable> abort) {
      this.upload = upload;
      this.abort = abort;
    }

    @Override
    public Future<Throwable> aborted() {
      return node.bus().toCaller(abort);
    }

    @Override
    public Future<Void> append(byte[] bytes) {
      return call(() -> upload.append(bytes));
    }

    @Override
    public Future<BlobId> finish(String name) {
      return call(() -> upload.finish(name, fetcher));
    }

    @Override
    public Future<Void> published(MessageId id) {
      return call(() -> upload.published(id));
    }

    @Override
    public Future<Long> copiedBytes(MessageId id) {
      return call(() -> ledger.copiesOf(List.of(id)).map(all -> all.get(0).partBytes()));
    }

    @Override
    public void close() {
      node.bus().run(node.context(), () -> {
        var _ = BlobService.this.close(
            upload,
            new FileTransferException(
                FileTransferException.Reason.CANCELLED, "the publish was cancelled"));
      });
    }
  }

  @Override
  public Future<Download> download(
      BlobId id, String name, long offset, long length, long timeoutMillis) {
    return call(() -> {
      checkLimits(id.topic(), store.find(id) == null);
      BlobEntry entry = store.findOrAdd(id);
      BlobDownload.checkNotRevoked(node, entry);
      entry.name = entry.name.isEmpty() ? name : entry.name;
      BlobDownload download =
          new BlobDownload(node, store, fetcher, entry, offset, length, timeoutMillis);
      Promise<Throwable> abort = Promise.promise();
      downloads.put(download, abort);
      return Future.succeededFuture(new DownloadHandle(download, abort.future()));
    });
  }

  private final class DownloadHandle implements Download {
    private final BlobDownload download;
    private final Future<Throwable> abort;

    private DownloadHandle(BlobDownload download, Future<Throwable> abort) {
      this.download = download;
      this.abort = abort;
    }

    @Override
    public Future<Throwable> aborted() {
      return node.bus().toCaller(abort);
    }

    @Override
    public Future<byte[]> next() {
      return call(() -> downloads.containsKey(download)
          ? download.next()
          : Future.failedFuture(new FileTransferException(
              FileTransferException.Reason.CANCELLED, "the fetch was cancelled")));
    }

    @Override
    public Future<Void> makeRoom(long bytes, LongSupplier freeBytes) {
      return call(() -> allocator.makeRoomFor(download.entry(), bytes, freeBytes));
    }

    @Override
    public void close() {
      node.bus().run(node.context(), () -> {
        downloads.remove(download);
        download.close();
        replicator.check(download.entry()); // it may have met damage
      });
    }
  }

  @Override
  public Future<List<Summary>> list(@Nullable String topic) {
    return call(() -> {
      List<BlobEntry> entries = store.all().stream()
          .filter(entry -> topic == null || entry.id.topic().equals(topic))
          .sorted(Comparator.comparingLong(entry -> -entry.timeMillis))
          .toList();
      Map<BlobEntry, MessageId> own = new LinkedHashMap<>();
      entries.stream()
          .filter(entry -> entry.isPublished)
          .forEach(entry -> entry.references.stream()
              .map(BlobEntry.Reference::id)
              .filter(id -> id.log().author().equals(node.self()))
              .forEach(id -> own.put(entry, id)));
      return ledger.copiesOf(List.copyOf(own.values())).map(all -> {
        Map<BlobEntry, FileCopies> copies = new HashMap<>();
        own.keySet().forEach(entry -> copies.put(entry, all.get(copies.size())));
        return entries.stream().map(entry -> summary(entry, copies.get(entry))).toList();
      });
    });
  }

  private Summary summary(BlobEntry entry, @Nullable FileCopies copies) {
    BlobFetch fetch = entry.content == Content.COMPLETE ? null : fetcher.find(entry.id);
    String problem = Stream.of(
            fetch == null ? "" : fetch.problem(),
            replicator.problem(entry),
            copies == null ? forwarder.problem(entry) : copies.problem())
        .filter(text -> !text.isEmpty())
        .findFirst()
        .orElse("");
    return new Summary(
        entry.id,
        entry.name,
        entry.timeMillis,
        state(entry, fetch != null),
        entry.content == Content.COMPLETE
            ? entry.id.size()
            : fetch == null ? 0 : fetch.storedBytes(),
        copies == null ? entry.holders.size() : copies.copies(),
        copies == null ? entry.isHeld : copies.isUncopied(),
        fetch == null ? Map.of() : fetch.receivedBySource(),
        problem);
  }

  private State state(BlobEntry entry, boolean isFetching) {
    if (entry.isRevoked(node.policy())) {
      return State.REVOKED;
    } else if (entry.content == Content.COMPLETE) {
      return State.STORED;
    } else if (isFetching) {
      return State.FETCHING;
    } else if (entry.isWanted) {
      return State.WAITING;
    }
    return entry.content == Content.PARTIAL ? State.PARTIAL : State.ABSENT;
  }

  /** For health: the copies that this node wants and can't store. */
  Future<String> refusals() {
    return call(() -> Future.succeededFuture(HealthRegistry.summary(replicator.refusals())));
  }

  @Override
  public Future<Usage> usage() {
    return call(() -> Future.succeededFuture(usageNow()));
  }

  @Override
  public boolean isDurable() {
    return node.journal() != null;
  }

  Usage usageNow() {
    return new Usage(
        node.settings().storage().fileBytes(),
        allocator.usedBytes(),
        store.size(),
        fetcher.all().stream()
            .filter(fetch -> fetch.entry.content != Content.COMPLETE)
            .count(),
        fetcher.fetchedBytes(),
        server.servedBytes(),
        fetcher.corruptPieces());
  }

  @Override
  public Future<Void> purge(String topic) {
    return call(() -> {
      Predicate<BlobId> isOnTopic = id -> id.topic().equals(topic);
      Throwable cause = new FileTransferException(
          FileTransferException.Reason.CANCELLED, "topic '" + topic + "' was purged on this node");
      List<BlobEntry> purged =
          store.all().stream().filter(entry -> isOnTopic.test(entry.id)).toList();
      purged.forEach(BlobEntry::drop);
      return endTransfers(topic::equals, cause).compose(ended -> {
        // A fetch that has begun since then would use a deleted entry. Its caller gets the cause.
        var _ = fetcher.endAll(isOnTopic, cause);
        return Future.all(purged.stream().map(store::remove).toList()).mapEmpty();
      });
    });
  }

  private Future<?> endTransfers(Predicate<String> topics, Throwable cause) {
    List<Future<Void>> ends = new ArrayList<>();
    new LinkedHashMap<>(uploads).forEach((upload, abort) -> {
      if (topics.test(upload.topic())) {
        ends.add(close(upload, cause));
        abort.tryComplete(cause);
      }
    });
    downloads.forEach((download, abort) -> {
      if (topics.test(download.entry().id.topic())) {
        abort.tryComplete(cause);
      }
    });
    ends.add(fetcher.endAll(id -> topics.test(id.topic()), cause));
    return Future.join(ends);
  }

  /** Fails all transfers. Completes when they have left the disk. */
  Future<?> stop() {
    isStopped = true;
    replicator.stop();
    forwarder.stop();
    return endTransfers(topic -> true, node.stopped());
  }
}
