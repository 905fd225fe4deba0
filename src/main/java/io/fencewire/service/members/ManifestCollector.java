package io.fencewire.service.members;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.bus.message.SyncMessage.TableName;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.SignatureCheck;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the batches that a new policy would make void, from the stores and open tables of other
 * nodes. It verifies each itself: a digest that a member merely reports could be of any batch. Of
 * two batches with one number, the first counts. It runs on the owner's context.
 */
final class ManifestCollector {
  /** The sync transport has a shorter timeout of its own. */
  private static final long TIMEOUT_MILLIS = 150_000;

  private static final int PULL_BYTES_MIN = 32 * 1024;
  private static final int PULL_BYTES_MAX = 256 * 1024;

  /** After a pull that was quicker than this, the next one is twice as large. */
  private static final long QUICK_NANOS = 4_000_000_000L;

  private static final int PULL_RANGES = 256;

  /** The limit of the ranges that one store may list. */
  private static final int LISTED_MAX = 1 << 20;

  private final Vertx vertx;
  private final NodeBus bus;
  private final PolicyState state;
  private final SignatureCheck check;
  private final Policy before;
  private final Policy after;
  private final int capacity;
  private final RangeMap<LogId> taken = new RangeMap<>();
  private final Set<LogId> unaffected = new HashSet<>();
  private final List<Bytes> digests = new ArrayList<>();
  private final Set<PeerId> authors = new LinkedHashSet<>();

  /** Collects at most {@code capacity} digests of batches that {@code before} permits. */
  ManifestCollector(
      Vertx vertx,
      NodeBus bus,
      PolicyState state,
      SignatureCheck check,
      Policy before,
      Policy after,
      int capacity) {
    this.vertx = vertx;
    this.bus = bus;
    this.state = state;
    this.check = check;
    this.before = before;
    this.after = after;
    this.capacity = capacity;
  }

  Manifest manifest() {
    return Manifest.of(digests);
  }

  /** The authors of the collected batches. */
  Set<PeerId> authors() {
    return authors;
  }

  /** Whether there were more batches than fit. */
  boolean isOverfull() {
    return digests.size() > capacity;
  }

  /**
   * Reads all stores of a node. It fails unless the node has accounted for all that it lists.
   *
   * @param deadline on the monotonic clock
   */
  Future<Void> collect(PeerId node, long deadline) {
    return new StoreRead(node, 0, deadline)
        .run()
        .compose(siblings ->
            FutureLoops.forEach(siblings, 1, store -> new StoreRead(node, store, deadline).run()));
  }

  private long now() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
  }

  private boolean mayBeAffected(CatalogEntry entry) {
    PeerId author = entry.log().author();
    return !TopicMessage.isInternal(entry.topic())
        && !after.permits(author, null, entry.topic())
        && (!before.lists(author) || before.permits(author, null, entry.topic()));
  }

  private boolean isAuthentic(Batch batch) {
    return check.verify(
            batch.log().author(), batch.digest(before.network().id()), batch.signature())
        && state.hasAuthenticCertificate(batch);
  }

  /** An honest author has one certificate in a log, so one batch shows whether the log is affected. */
  private void take(Batch batch) {
    RangeSet numbers = taken.get(batch.log());
    if (!before.permits(batch) || after.permits(batch)) {
      if (numbers.isEmpty()) {
        unaffected.add(batch.log());
      }
    } else if (!numbers.has(batch.number())) {
      taken.add(LogRange.of(batch));
      byte[] digest = batch.digest(before.network().id());
      if (state.current().manifests().values().stream().noneMatch(kept -> kept.has(digest))) {
        digests.add(Bytes.wrap(digest));
      }
      authors.add(batch.log().author());
    }
  }

  /** The catalog of one store, and the pulls from it. */
  private final class StoreRead {
    private final PeerId node;
    private final long deadline;
    // What is left to pull: of the logs, and of each table.
    private final Map<Optional<TableName>, Map<LogId, RangeSet>> listed = new LinkedHashMap<>();
    private final List<CatalogEntry> unserved = new ArrayList<>();
    private long store;
    private long listedRanges;
    private int pullBytes = PULL_BYTES_MIN;
    private CatalogRequest nextPage = new CatalogRequest(0, 0, 0);
    private List<Long> siblings = List.of();

    private StoreRead(PeerId node, long store, long deadline) {
      this.node = node;
      this.store = store;
      this.deadline = deadline;
    }

    /** Completes with the stores of the node's other JVMs. */
    private Future<List<Long>> run() {
      return FutureLoops.repeat(() -> send(nextPage, CatalogPage.class).compose(this::list))
          .compose(done -> FutureLoops.forEach(
              List.copyOf(listed.entrySet()),
              1,
              source ->
                  FutureLoops.repeat(() -> pull(source.getKey().orElse(null), source.getValue()))))
          .compose(done -> unserved.stream()
              .filter(this::isLacking)
              .findFirst()
              .map(entry -> Future.<List<Long>>failedFuture(
                  "its table of '" + entry.topic() + "' is stale or full, and can't be read"))
              .orElseGet(() -> Future.succeededFuture(siblings)));
    }

    private boolean isLacking(CatalogEntry entry) {
      RangeSet numbers = taken.get(entry.log());
      return !unaffected.contains(entry.log())
          && entry.ranges().stream()
              .anyMatch(range -> numbers.nextAbsent(range.from()) <= range.to());
    }

    private Future<Boolean> list(CatalogPage page) {
      if (!page.kind().listsAllTopics() || (store != 0 && page.store() != store)) {
        return Future.failedFuture("its store does not run");
      }
      store = page.store();
      siblings = page.siblings();
      nextPage = new CatalogRequest(page.epoch(), 0, page.next());
      for (CatalogEntry entry : page.entries()) {
        if (mayBeAffected(entry) && entry.revision() == CatalogEntry.NOT_SERVED) {
          unserved.add(entry);
        } else if (mayBeAffected(entry)) {
          RangeSet numbers = listed
              .computeIfAbsent(
                  Optional.ofNullable(entry.table())
                      .map(name -> new TableName(entry.topic(), name)),
                  none -> new LinkedHashMap<>())
              .computeIfAbsent(entry.log(), none -> new RangeSet());
          entry.ranges().forEach(range -> numbers.add(range.from(), range.to()));
        }
        listedRanges += mayBeAffected(entry) ? 1 + entry.ranges().size() : 0;
      }
      return listedRanges > LISTED_MAX
          ? Future.failedFuture("it lists more than " + LISTED_MAX + " ranges")
          : Future.succeededFuture(page.next() != 0);
    }

    private Future<Boolean> pull(@Nullable TableName table, Map<LogId, RangeSet> left) {
      List<LogRange> ranges = nextRanges(left);
      if (ranges.isEmpty() || isOverfull()) {
        return Future.succeededFuture(false);
      }
      long sentAt = now();
      return send(new PullRequest(ranges, pullBytes, Long.MAX_VALUE, table), PullReply.class)
          .compose(reply -> {
            if (now() - sentAt < QUICK_NANOS) {
              pullBytes = Math.min(PULL_BYTES_MAX, 2 * pullBytes);
            }
            List<Batch> batches = reply.batches().stream()
                .map(AgedBatch::batch)
                .filter(batch -> left.containsKey(batch.log()))
                .toList();
            return vertx
                .executeBlocking(
                    () -> batches.stream().allMatch(ManifestCollector.this::isAuthentic), false)
                .compose(areAuthentic -> {
                  if (!areAuthentic) {
                    return Future.failedFuture("it sent a batch with a wrong signature");
                  }
                  batches.forEach(ManifestCollector.this::take);
                  Stream.of(
                          reply.absent().stream(),
                          reply.omitted().stream(),
                          batches.stream()
                              .map(batch ->
                                  new LogRange(batch.log(), batch.number(), batch.number())))
                      .flatMap(Function.identity())
                      .forEach(range -> left.getOrDefault(range.log(), new RangeSet())
                          .remove(range.from(), range.to()));
                  return left.getOrDefault(ranges.get(0).log(), new RangeSet())
                          .has(ranges.get(0).from())
                      ? Future.failedFuture("its reply does not match the request")
                      : Future.succeededFuture(true);
                });
          });
    }

    /** The first ranges of the next logs. */
    private List<LogRange> nextRanges(Map<LogId, RangeSet> left) {
      List<LogRange> ranges = new ArrayList<>();
      Iterator<Map.Entry<LogId, RangeSet>> logs = left.entrySet().iterator();
      while (logs.hasNext() && ranges.size() < PULL_RANGES) {
        Map.Entry<LogId, RangeSet> log = logs.next();
        RangeSet numbers = log.getValue();
        numbers.removeAll(taken.get(log.getKey()));
        if (numbers.isEmpty() || unaffected.contains(log.getKey())) {
          logs.remove();
        } else {
          numbers.all().entrySet().stream()
              .limit(Math.max(1, (PULL_RANGES - ranges.size()) / left.size()))
              .forEach(run -> ranges.add(new LogRange(log.getKey(), run.getKey(), run.getValue())));
        }
      }
      return ranges;
    }

    private <T extends SyncReply> Future<T> send(SyncRequest request, Class<T> type) {
      if (now() - deadline > 0) {
        return Future.failedFuture("its messages did not come in time");
      }
      return bus.askHere(
              bus.addresses().history(bus.jvm()),
              new SendRequest(new ReplicaAddress(node, ""), store, request, List.of(), List.of()),
              TIMEOUT_MILLIS,
              SyncReply.class)
          .compose(reply -> type.isInstance(reply)
              ? Future.succeededFuture(type.cast(reply))
              : Future.failedFuture(
                  reply instanceof SyncFailure failure
                      ? failure.cause()
                      : "its reply is of another kind"));
    }
  }
}
