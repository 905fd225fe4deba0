package io.fencewire.service.blob;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The running fetches. All who want one blob share one fetch, so its chunks are requested once. */
final class BlobFetcher {
  private final BlobContext node;
  private final BlobStore store;
  private final BlobAllocator allocator;
  private final BlobClient client;
  private final Map<BlobId, BlobFetch> running = new LinkedHashMap<>();
  // The fetches that have ended, and still have a task on the disk.
  private final Map<BlobId, Future<Void>> ending = new LinkedHashMap<>();
  private long fetchedBytes;
  private long corruptPieces;

  BlobFetcher(BlobContext node, BlobStore store, BlobAllocator allocator, BlobClient client) {
    this.node = node;
    this.store = store;
    this.allocator = allocator;
    this.client = client;
  }

  /** Adds a demand for a range of pieces, and starts the fetch if none runs. */
  BlobFetch.Demand demand(
      BlobEntry entry, int from, int to, BlobRetentionPolicy.Claim claim, long timeoutMillis) {
    BlobFetch fetch = running.get(entry.id);
    if (fetch == null) {
      fetch = new BlobFetch(node, store, allocator, client, this, entry);
      running.put(entry.id, fetch);
      store.acquire(entry);
      fetch.start(ending.getOrDefault(entry.id, Future.succeededFuture()));
    }
    return fetch.demand(from, to, claim, timeoutMillis);
  }

  /** The same for all pieces. */
  BlobFetch.Demand demandAll(BlobEntry entry, BlobRetentionPolicy.Claim claim, long timeoutMillis) {
    return demand(entry, 0, new BlobLayout(entry.id.size()).pieces() - 1, claim, timeoutMillis);
  }

  @Nullable
  BlobFetch find(BlobId id) {
    return running.get(id);
  }

  List<BlobFetch> all() {
    return List.copyOf(running.values());
  }

  /** Ends a fetch, and fails its waits. */
  void end(BlobFetch fetch, Throwable cause) {
    BlobId id = fetch.entry.id;
    if (running.remove(id, fetch)) {
      // It is listed first, because a failed waiter may start the next fetch at once.
      Promise<Void> ended = Promise.promise();
      ending.put(id, ended.future());
      fetch.end(cause).onComplete(idle -> {
        ending.remove(id, ended.future());
        store.release(fetch.entry);
        ended.complete();
      });
    }
  }

  /** Ends the fetches of some blobs. Completes when they have left the disk. */
  Future<Void> endAll(Predicate<BlobId> matches, Throwable cause) {
    all().stream()
        .filter(fetch -> matches.test(fetch.entry.id))
        .forEach(fetch -> end(fetch, cause));
    return Future.join(ending.entrySet().stream()
            .filter(one -> matches.test(one.getKey()))
            .map(Map.Entry::getValue)
            .toList())
        .mapEmpty();
  }

  void countFetched(int bytes) {
    fetchedBytes += bytes;
  }

  void countCorrupt(BlobId id, PeerId source) {
    corruptPieces++;
    node.failures()
        .report("use a fetched chunk", source.brief() + " has sent corrupt data for " + id);
  }

  long fetchedBytes() {
    return fetchedBytes;
  }

  long corruptPieces() {
    return corruptPieces;
  }
}
