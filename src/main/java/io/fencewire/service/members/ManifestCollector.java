package io.fencewire.service.members;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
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
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.EnrolledNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.RightLoss;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the batches that a manifest may list, from the stores and tables of other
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

  private final OwnerNode owner;
  private final Predicate<CatalogEntry> mayBeAffected;
  private final Predicate<Batch> isAffected;
  private final Predicate<Batch> isValid;
  private final Set<String> topics = new HashSet<>();
  private final RangeMap<LogId> taken = new RangeMap<>();
  private final RangeMap<LogId> evicted = RangeMap.bounded(LISTED_MAX);
  private final Set<LogId> unaffected = new HashSet<>();
  private final List<Bytes> digests = new ArrayList<>();
  private final Set<PeerId> authors = new LinkedHashSet<>();
  private final Map<PeerId, Set<PeerId>> authorsByIssuer = new HashMap<>();
  private final Map<PeerId, Issuer> grants = new HashMap<>();

  /**
   * Collects the valid batches of some logs.
   *
   * @param isAffected whether a batch is of such a log
   */
  ManifestCollector(
      OwnerNode owner,
      Predicate<CatalogEntry> mayBeAffected,
      Predicate<Batch> isAffected,
      Predicate<Batch> isValid) {
    this.owner = owner;
    this.mayBeAffected = mayBeAffected;
    this.isAffected = isAffected;
    this.isValid = isValid;
  }

  /** For the batches that one policy permits, and the next does not. The change is known to concern these enrolled nodes. */
  static ManifestCollector between(
      OwnerNode owner, Policy before, Policy after, List<EnrolledNode> enrolled) {
    boolean sparesOthers = RightLoss.sparesOthers(before, after, enrolled);
    Set<PeerId> meant = enrolled.stream().map(EnrolledNode::identity).collect(Collectors.toSet());
    return new ManifestCollector(
        owner,
        entry -> {
          PeerId author = entry.log().author();
          // If no invitation loses a right, the logs of a fleet's other devices need no pull.
          boolean isSpared = sparesOthers && !after.lists(author) && !meant.contains(author);
          return !isSpared
              && !after.permits(author, null, entry.topic())
              && (!before.lists(author) || before.permits(author, null, entry.topic()));
        },
        batch -> before.permits(batch) && !after.permits(batch),
        batch -> true);
  }

  /** One that only serves {@link #readHeld}. */
  static ManifestCollector ofNothing(OwnerNode owner) {
    return ofKept(owner, log -> false, batch -> false);
  }

  /** For some of the batches that only a manifest keeps valid. */
  static ManifestCollector ofKept(
      OwnerNode owner, Predicate<LogId> logs, Predicate<Batch> isMeant) {
    Authorizer policy = owner.state().current();
    return new ManifestCollector(
        owner,
        entry ->
            logs.test(entry.log()) && !policy.permits(entry.log().author(), null, entry.topic()),
        batch -> !policy.permits(batch) && isMeant.test(batch),
        batch -> !policy.isVoid(batch));
  }

  List<Bytes> digests() {
    return digests;
  }

  /** The void batches that nodes say they have evicted, after {@link #readHeld}. */
  RangeMap<LogId> evicted() {
    return evicted;
  }

  Set<String> topics() {
    return topics;
  }

  /** Whether it has a batch with this one's number. */
  boolean hasNumberOf(Batch batch) {
    return taken.get(batch.log()).has(batch.number());
  }

  /** The authors of the collected batches. */
  Set<PeerId> authors() {
    return authors;
  }

  /** The authors of the collected batches that carry a certificate of this invitation. */
  Set<PeerId> authors(PeerId invitation) {
    return authorsByIssuer.getOrDefault(invitation, Set.of());
  }

  /** The enroller's grant in the collected batches of an author; null if they have none. */
  @Nullable
  Issuer grantOf(PeerId author) {
    return grants.get(author);
  }

  /** Whether there were more batches than fit. */
  private boolean isOverfull() {
    return digests.size() > PolicyEditor.DIGESTS_MAX;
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

  /**
   * Reads the void batches in all stores of a node, once that has the owner's policy.
   *
   * @param taker returns whether it wants more of that log
   */
  Future<Void> readHeld(PeerId node, long deadline, Predicate<Batch> taker) {
    StoreRead first = new StoreRead(node, 0, deadline);
    return owner
        .publisher()
        .awaitCurrent(node)
        .compose(
            done -> first.send(new CatalogRequest(0, 0, 0, TopicFilter.NONE), CatalogPage.class))
        .compose(page -> FutureLoops.forEach(
            Stream.concat(Stream.of(page.store()), page.siblings().stream()).toList(), 1, store -> {
              StoreRead read = new StoreRead(node, store, deadline);
              return FutureLoops.repeat(() -> read.pullPage(PullRequest.HELD_BACK, taker));
            }));
  }

  private long now() {
    return owner.now();
  }

  private boolean mayBeAffected(CatalogEntry entry) {
    return !TopicMessage.isInternal(entry.topic()) && mayBeAffected.test(entry);
  }

  private Future<Void> verify(List<Batch> batches) {
    return owner
        .vertx()
        .executeBlocking(() -> batches.stream().allMatch(this::isAuthentic), false)
        .compose(areAuthentic -> areAuthentic
            ? Future.succeededFuture()
            : Future.failedFuture("it sent a batch with a wrong signature"));
  }

  private boolean isAuthentic(Batch batch) {
    return owner
            .check()
            .verify(batch.log().author(), owner.digest(batch).toArray(), batch.signature())
        && owner.state().hasAuthenticCertificate(batch);
  }

  /** Returns whether the log is affected. An honest author has one certificate in a log, so one batch shows that. */
  boolean take(Batch batch) {
    if (!isAffected.test(batch)) {
      if (taken.get(batch.log()).isEmpty()) {
        unaffected.add(batch.log());
      }
      return false;
    }
    if (!hasNumberOf(batch) && isValid.test(batch) && !isOverfull()) {
      taken.add(LogRange.of(batch));
      digests.add(owner.digest(batch));
      authors.add(batch.log().author());
      Issuer issuer = batch.issuer();
      if (issuer != null) {
        authorsByIssuer
            .computeIfAbsent(issuer.key(), none -> new LinkedHashSet<>())
            .add(batch.log().author());
      }
      if (issuer != null && issuer.isNamed()) {
        grants.put(batch.log().author(), issuer);
      }
      topics.add(batch.topic());
    }
    return true;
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
    private LogRange nextHeld = PullRequest.HELD_BACK_START;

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
          .compose(done ->
              FutureLoops.repeat(() -> pullPage(PullRequest.CLOSED_TABLES, this::takeClosed)))
          .compose(done -> unserved.stream()
              .filter(this::isLacking)
              .findFirst()
              .map(entry -> Future.<List<Long>>failedFuture(
                  "its table of '" + entry.topic() + "' is stale or full, and can't be read"))
              .orElseGet(() -> Future.succeededFuture(siblings)));
    }

    /** No catalog lists a closed table. */
    private boolean takeClosed(Batch batch) {
      return mayBeAffected(new CatalogEntry(
              batch.topic(), batch.log(), batch.time(), null, 0, List.of(LogRange.of(batch))))
          && take(batch);
    }

    private boolean isLacking(CatalogEntry entry) {
      RangeSet numbers = taken.get(entry.log());
      return !unaffected.contains(entry.log())
          && entry.ranges().stream()
              .anyMatch(range -> numbers.nextAbsent(range.from()) <= range.to());
    }

    private Future<Boolean> list(CatalogPage page) {
      if (store != 0 && page.store() != store) {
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
      if (isOverfull()) {
        return Future.failedFuture("it has more batches than the manifests can list");
      }
      if (ranges.isEmpty()) {
        return Future.succeededFuture(false);
      }
      long sentAt = now();
      return send(new PullRequest(ranges, pullBytes, Long.MAX_VALUE, table), PullReply.class)
          .compose(reply -> {
            growIfQuick(sentAt);
            List<Batch> batches = reply.batches().stream()
                .map(AgedBatch::batch)
                .filter(batch -> left.containsKey(batch.log()))
                .toList();
            return verify(batches).compose(verified -> {
              batches.forEach(ManifestCollector.this::take);
              Stream.of(
                      reply.absent().stream(),
                      reply.omitted().stream(),
                      batches.stream()
                          .map(batch -> new LogRange(batch.log(), batch.number(), batch.number())))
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

    private Future<Boolean> pullPage(TableName table, Predicate<Batch> taker) {
      long sentAt = now();
      return send(
              new PullRequest(List.of(nextHeld), pullBytes, Long.MAX_VALUE, table), PullReply.class)
          .compose(reply -> {
            growIfQuick(sentAt);
            List<Batch> batches = reply.batches().stream().map(AgedBatch::batch).toList();
            return verify(batches).compose(verified -> {
              reply.absent().forEach(evicted::add);
              LogRange asked = nextHeld;
              for (Batch batch : batches) {
                long next = !TopicMessage.isInternal(batch.topic()) && taker.test(batch)
                    ? Math.min(batch.number() + 1, LogRange.NUMBER_MAX)
                    : LogRange.NUMBER_MAX;
                nextHeld = new LogRange(batch.log(), next, next);
              }
              return batches.isEmpty()
                      || Comparator.comparing(LogRange::log)
                              .thenComparingLong(LogRange::from)
                              .compare(nextHeld, asked)
                          > 0
                  ? Future.succeededFuture(!batches.isEmpty())
                  : Future.failedFuture("its reply does not match the request");
            });
          });
    }

    private void growIfQuick(long sentAt) {
      if (now() - sentAt < QUICK_NANOS) {
        pullBytes = Math.min(PULL_BYTES_MAX, 2 * pullBytes);
      }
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
      NodeBus bus = owner.bus();
      return bus.askHere(
              bus.addresses().history(bus.jvm()),
              new SendRequest(new ReplicaAddress(node, ""), store, request),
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
