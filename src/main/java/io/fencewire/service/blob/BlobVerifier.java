package io.fencewire.service.blob;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.FutureLoops;
import io.fencewire.service.blob.BlobEntry.Content;
import io.fencewire.service.blob.BlobEntry.Integrity;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Hashes stored content again, one blob at a time, and has damage repaired. The content can be read meanwhile. */
final class BlobVerifier {
  private final BlobContext node;
  private final BlobStore store;
  private final BlobFetcher fetcher;
  private final BlobReplicator replicator;
  private final DiskExecutor thread;
  private final Map<BlobEntry, Future<Void>> running = new HashMap<>();
  private final AtomicLong scannedPieces = new AtomicLong();

  BlobVerifier(BlobContext node, BlobStore store, BlobFetcher fetcher, BlobReplicator replicator) {
    this.node = node;
    this.store = store;
    this.fetcher = fetcher;
    this.replicator = replicator;
    this.thread = new DiskExecutor(node.vertx());
  }

  /**
   * Verifies all copies at a bounded rate. What another node waits for is verified at once, and cached content when it is
   * used. Each run begins elsewhere, so that short runs cover all.
   */
  Future<?> verifyCopies() {
    List<BlobEntry> copies =
        new ArrayList<>(store.all().stream().filter(entry -> entry.isWanted).toList());
    Collections.rotate(copies, Long.hashCode(node.wallMillis()));
    VerificationPace pace = new VerificationPace();
    return FutureLoops.forEach(copies, 1, entry -> {
      long pauseMillis = isDue(entry) ? pace.pauseMillisAfter(entry.id.size()) : 0;
      return verify(entry)
          .compose(checked -> pauseMillis == 0 || store.isClosed()
              ? Future.succeededFuture()
              : FutureLoops.delay(node.vertx(), pauseMillis));
    });
  }

  /** Completes when whole content is known to be intact, or has become a part. A read error counts as damage. */
  Future<Void> verify(BlobEntry entry) {
    if (!isDue(entry) || running.containsKey(entry)) {
      return running.getOrDefault(entry, Future.succeededFuture());
    }
    Future<Void> verified = thread
        .executeBlocking(
            () -> store.isClosed() ? new BitSet() : store.file(entry).scan(this::endsScan))
        .transform(scan -> {
          if (isDue(entry)) { // else it was evicted or replaced meanwhile
            if (new BlobLayout(entry.id.size()).allPieces().equals(scan.result())) {
              entry.integrity = Integrity.INTACT;
              store.changed(entry);
            } else {
              repair(entry, scan.failed() ? scan.cause() : new DamagedBlobException(entry.id));
            }
          }
          return Future.succeededFuture();
        });
    running.put(entry, verified);
    return verified.andThen(end -> running.remove(entry));
  }

  private boolean isDue(BlobEntry entry) {
    return entry.content == Content.COMPLETE
        && entry.integrity == Integrity.UNCHECKED
        && !store.isClosed();
  }

  private boolean endsScan() {
    scannedPieces.incrementAndGet();
    return store.isClosed();
  }

  /** Rises while any blob is being verified. */
  long progress() {
    return scannedPieces.get();
  }

  /** Fetches the damaged pieces of a copy again. */
  void repair(BlobEntry entry, Throwable damage) {
    BlobFetch fetch = fetcher.find(entry.id);
    if (fetch != null) {
      fetch.damaged(damage);
    } else if (entry.content == Content.COMPLETE) {
      node.failures().report("use a stored chunk", damage.getMessage() + ", and is fetched again");
    }
    if (entry.content == Content.COMPLETE) {
      store.setContent(entry, Content.PARTIAL);
    }
    replicator.check(entry);
  }
}
