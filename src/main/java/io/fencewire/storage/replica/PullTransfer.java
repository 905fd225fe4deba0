package io.fencewire.storage.replica;

import io.fencewire.bus.message.CursorEvent.FromSnapshot;
import io.fencewire.bus.message.CursorEvent.RangesCovered;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.TableName;
import io.fencewire.bus.message.TableRevision;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.AddResult;
import io.fencewire.storage.journal.RetentionClass;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One pull: its request, the checks of its reply, and what the reply says about the replica. */
final class PullTransfer {
  /** What a listed batch that does not come costs its replica at least. */
  private static final long MISS_MILLIS = 100;

  /** If batches are larger than predicted, the rest is asked for again, up to this many requests. */
  private static final int REQUESTS_MAX = 3;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicaTopology topology;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final ReplicaState replica;

  /** Whether a log's validator has become slow. The rest of the reply is then dropped, and pulled again. */
  private final Predicate<LogIndex> hasBecomeSlow;

  private final List<LogRange> ranges = new ArrayList<>();
  private final Map<LogId, AskedLog> asked = new LinkedHashMap<>();
  private final Set<LogId> timedOut = new HashSet<>();
  private final Set<LogId> lackedSpace = new HashSet<>();
  private final Set<LogId> denied = new HashSet<>();
  private final Map<LogRange, FromSnapshot> masks = new HashMap<>();
  private final Map<RetentionClass, Long> ageLimits = new HashMap<>();
  private @Nullable RetentionClass retentionClass;
  private @Nullable TableCoverage table;
  private String topic = "";
  private long sentAt;
  private long sleptAtSend;
  private long millis;
  private long bytes;
  private int answers;
  private int expectedBytes;
  private int batchBytesMax;

  // A reply is held until the earlier pulls are handled. That of a cancelled pull is then dropped.
  private boolean isOldest;
  private boolean isCancelled;
  private @Nullable Runnable heldReply;

  /** Whether it should bring its ranges whole. They then shrink to what is still missing. */
  private boolean isBounded;

  private int requests;

  private record AskedLog(
      LogIndex log, LogIndex.Listing listing, RangeSet numbers, long latePass) {}

  PullTransfer(
      TaskScheduler clock,
      LocalStore store,
      ReplicaTopology topology,
      GossipView gossip,
      ReplicationPort port,
      ReplicaState replica,
      Predicate<LogIndex> hasBecomeSlow) {
    this.clock = clock;
    this.store = store;
    this.topology = topology;
    this.gossip = gossip;
    this.port = port;
    this.replica = replica;
    this.hasBecomeSlow = hasBecomeSlow;
  }

  /**
   * Adds ranges of a log. Returns false if they need a request of their own.
   *
   * @param forClass the retention class of a background pull; null for a cursor
   * @param forTable the table that wants a snapshot; null for the log
   */
  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  boolean add(
      LogIndex log,
      LogIndex.Listing listing,
      List<LogRange> wanted,
      @Nullable RetentionClass forClass,
      @Nullable TableCoverage forTable) {
    boolean fits = retentionClass == forClass
        && table == forTable
        && !asked.containsKey(log.id())
        && ranges.size() + wanted.size() <= SyncMessage.RANGES_MAX;
    if (!ranges.isEmpty() && !fits) {
      return false;
    }
    retentionClass = forClass;
    table = forTable;
    topic = log.topic().name;
    RangeSet numbers = new RangeSet();
    wanted.forEach(range -> numbers.add(range.from(), range.to()));
    asked.put(log.id(), new AskedLog(log, listing, numbers, log.latePass()));
    ranges.addAll(wanted);
    batchBytesMax = Math.max(batchBytesMax, log.batchBytes());
    return true;
  }

  /** The directory takes batches of this class up to this age. */
  void acceptAge(RetentionClass of, long ageMax) {
    ageLimits.merge(of, ageMax, Math::max);
  }

  int size() {
    return ranges.size();
  }

  List<LogIndex> logs() {
    return asked.values().stream().map(AskedLog::log).toList();
  }

  long sentAt() {
    return sentAt;
  }

  /** How long the reply took. */
  long millis() {
    return millis;
  }

  long bytes() {
    return bytes;
  }

  /** The number of batches and ranges in the reply. */
  int answers() {
    return answers;
  }

  boolean hasTimedOut(LogIndex log) {
    return timedOut.contains(log.id());
  }

  boolean lackedSpace(LogIndex log) {
    return lackedSpace.contains(log.id());
  }

  /** The largest expected batch size of its logs. */
  int batchBytesMax() {
    return batchBytesMax;
  }

  int expectedBytes() {
    return expectedBytes;
  }

  boolean has(LogIndex log) {
    return asked.containsKey(log.id());
  }

  /**
   * The first batch from this one on that this pull does not bring. It is {@link RangeSet#NONE} if
   * the reply may end anywhere, or if the batch is not in it: a log is fetched in order.
   */
  long continuation(LogIndex log, long from) {
    AskedLog known = asked.get(log.id());
    if (known == null || known.numbers.isEmpty()) {
      return from;
    }
    return isBounded && known.numbers.has(from) ? known.numbers.last() + 1 : RangeSet.NONE;
  }

  /** Whether it has failed, or brought less than later pulls rely on. */
  boolean hasEndedEarly() {
    return answers == 0 || (isBounded && (!ranges.isEmpty() || !lackedSpace.isEmpty()));
  }

  void cancel() {
    isCancelled = true;
  }

  boolean isCancelled() {
    return isCancelled;
  }

  /** All earlier pulls are handled. */
  void becomeOldest() {
    isOldest = true;
    Runnable reply = heldReply;
    heldReply = null;
    if (reply != null) {
      reply.run();
    }
  }

  /** A bounded pull asks for half of the limit. The rest is for batches larger than predicted. */
  void send(int bytesMax, boolean isPipelined, Runnable done) {
    isBounded = isPipelined && table == null && bound(bytesMax / 2 / ranges.size());
    expectedBytes = isBounded ? bytesMax / 2 : bytesMax;
    request(bytesMax, done);
  }

  private void request(int bytesMax, Runnable done) {
    sentAt = clock.now();
    sleptAtSend = store.sleeps().sleptNanos();
    requests++;
    answers = 0;
    bytes = 0;
    long ageMax = retentionClass == null
        ? Long.MAX_VALUE
        : ageLimits.getOrDefault(retentionClass, Long.MAX_VALUE);
    PullRequest request = new PullRequest(
        List.copyOf(ranges),
        bytesMax,
        ageMax,
        table == null ? null : new TableName(topic, table.name()));
    port.send(new SendRequest(replica.address(), replica.store(), request), answer -> {
      millis = clock.now() - sentAt;
      heldReply = () -> handle(request, answer, done);
      if (isOldest) {
        becomeOldest();
      }
    });
  }

  /** Cuts each log's range to about this size. Returns false if the sizes can't be predicted. */
  private boolean bound(int share) {
    if (ranges.size() > asked.size()
        || logs().stream().anyMatch(log -> log.batchBytes() == 0 || log.batchBytes() > 2 * share)) {
      return false;
    }
    ranges.replaceAll(range -> {
      AskedLog known = asked(range.log());
      long count = Math.min(
          range.to() - range.from() + 1, Math.round((double) share / known.log.batchBytes()));
      known.numbers.remove(range.from() + count, range.to());
      return new LogRange(range.log(), range.from(), range.from() + count - 1);
    });
    return true;
  }

  private void handle(PullRequest request, SyncReply answer, Runnable done) {
    if (isCancelled) {
      done.run();
    } else if (answer instanceof SyncFailure failure
        && failure.kind() == FailureKind.TOO_LONG
        && request.bytesMax() > PullPipeline.WINDOW_MIN) {
      done.run(); // the replica is not blamed: the next pull asks for less
    } else if (answer instanceof PullReply reply && isAnswer(request, reply)) {
      answers = reply.batches().size() + reply.absent().size() + reply.omitted().size();
      noteSizes(reply);
      noteMasks(reply);
      new FetchedBatchValidator(
              clock,
              gossip,
              replica.peer(),
              reply.batches(),
              (one, validity) -> take(withWait(one), validity),
              isWhole -> {
                if (isWhole) {
                  takeRanges(reply);
                }
                if (isWhole && isBounded && keepRest(reply) && requests < REQUESTS_MAX) {
                  request(request.bytesMax(), done);
                } else {
                  done.run();
                }
              })
          .start();
    } else {
      failed(
          answer instanceof SyncFailure failure
              ? failure
              : new SyncFailure(FailureKind.TEMPORARY, "its reply does not match the request"));
      done.run();
    }
  }

  /** Removes the reply's batches from the ranges. Returns whether the rest is worth a request. */
  private boolean keepRest(PullReply reply) {
    for (AgedBatch one : reply.batches()) {
      asked(one.batch().log()).numbers.remove(0, one.batch().number());
    }
    ranges.removeIf(range -> asked(range.log()).numbers.isEmpty());
    ranges.replaceAll(
        range -> new LogRange(range.log(), asked(range.log()).numbers.next(1), range.to()));
    return !ranges.isEmpty()
        && reply.absent().isEmpty()
        && reply.omitted().isEmpty()
        && lackedSpace.isEmpty();
  }

  /** A few batches say little about a log, so the reply's largest counts as one more of each. */
  private void noteSizes(PullReply reply) {
    List<Batch> batches = reply.batches().stream().map(AgedBatch::batch).toList();
    int largest = batches.stream().mapToInt(Batch::size).max().orElse(0);
    batches.stream()
        .collect(Collectors.groupingBy(Batch::log, Collectors.summarizingInt(Batch::size)))
        .forEach((id, sizes) -> {
          sizes.accept(largest);
          asked(id).log.pulled((int) sizes.getAverage());
        });
  }

  private void noteMasks(PullReply reply) {
    Compaction compaction = reply.compaction();
    for (int i = 0; compaction != null && i < reply.batches().size(); i++) {
      masks.put(
          rangeOf(reply.batches().get(i)),
          new FromSnapshot(compaction.horizon(), compaction.masks().get(i)));
    }
  }

  /** Whether all of it was asked for, once, and the first batch is accounted for. */
  private boolean isAnswer(PullRequest request, PullReply reply) {
    List<LogRange> named =
        Stream.concat(reply.absent().stream(), reply.omitted().stream()).toList();
    boolean mayOmit = table != null || request.ageMax() != Long.MAX_VALUE;
    if (!named.stream().allMatch(this::isAsked) || (!mayOmit && !reply.omitted().isEmpty())) {
      return false;
    }
    Map<LogId, Long> last = new HashMap<>();
    for (AgedBatch one : reply.batches()) {
      Batch batch = one.batch();
      Long before = last.put(batch.log(), batch.number());
      if (!isAsked(rangeOf(one)) || (before != null && before >= batch.number())) {
        return false;
      }
    }
    return Stream.concat(named.stream(), reply.batches().stream().map(PullTransfer::rangeOf))
        .anyMatch(this::isFirst);
  }

  private static LogRange rangeOf(AgedBatch one) {
    return new LogRange(one.batch().log(), one.batch().number(), one.batch().number());
  }

  private boolean isAsked(LogRange range) {
    AskedLog known = asked.get(range.log());
    return known != null && known.numbers.nextAbsent(range.from()) > range.to();
  }

  private boolean isFirst(LogRange range) {
    return range.log().equals(ranges.get(0).log())
        && range.from() == ranges.get(0).from();
  }

  private AskedLog asked(LogId id) {
    return Objects.requireNonNull(asked.get(id));
  }

  /** Takes one validated batch. Returns false if the rest of the reply is dropped. */
  private boolean take(AgedBatch one, GossipView.Validity validity) {
    Batch batch = one.batch();
    LogIndex log = asked(batch.log()).log;
    LogIndex bound = store.signedLog(log.id());
    if (validity == GossipView.Validity.FORGED
        || !batch.topic().equals(log.topic().name)
        || (bound != null && !bound.topic().name.equals(batch.topic()))) {
      unlist(new LogRange(log.id(), 1, Math.max(batch.number(), log.lastKnown())));
      replica.score().waste(ReplicaReputation.WASTE_MAX, clock.now());
      replica.failed(FailureKind.TEMPORARY, sentAt);
      port.report(
          "fetch messages", replica.peer() + " sent a batch with a wrong signature or topic");
      return false;
    }
    Authorizer.Verdict verdict = gossip.authorizer().judge(batch); // it may have changed since
    if (verdict == Authorizer.Verdict.VOID) {
      deny(log, one);
      return true;
    }
    if (verdict == Authorizer.Verdict.UNDECIDED || validity == GossipView.Validity.DENIED) {
      timedOut.add(log.id()); // cursors wait for it
      return false;
    }
    if (validity == GossipView.Validity.TIMED_OUT) {
      timedOut.add(log.id());
      port.report(
          "validate a fetched batch",
          "the validator of '" + batch.topic() + "' timed out or failed");
      log.topic().report("the validator timed out or failed; validation is retried");
      return false;
    }
    bytes += batch.size();
    replica.score().delivered(log.id().author());
    if (validity == GossipView.Validity.REFUSED) {
      store.refuse(batch);
    } else if (table != null) {
      table.merge(log, batch, masks.getOrDefault(rangeOf(one), FromSnapshot.WHOLE));
    } else {
      AddResult result =
          store.writer().addFetched(one, topology.keepsHistory(), topology.answersFor(replica));
      if (result == AddResult.LATER) {
        lackedSpace.add(log.id());
      } else if (result == AddResult.TOO_OLD) {
        log.markTooOld(replica, batch.number());
      }
    }
    return !hasBecomeSlow.test(log);
  }

  /** The replica is not blamed: it may have another policy. Another one may have a valid batch. */
  private void deny(LogIndex log, AgedBatch one) {
    bytes += one.batch().size();
    denied.add(log.id());
    if (table != null) {
      table.deny(log, asked(log.id()).listing, rangeOf(one));
    } else {
      replica.batchDenied(log.id(), one.batch().number());
      unlist(rangeOf(one));
    }
  }

  private void takeRanges(PullReply reply) {
    replica.pullEnded();
    long revision = table == null ? 0 : asked(ranges.get(0).log()).listing.revision();
    List<LogRange> lacking = TableRevision.isLacking(revision) ? reply.absent() : List.of();
    for (LogRange range : reply.absent()) {
      AskedLog known = asked(range.log());
      if (table != null && !lacking.isEmpty()) {
        table.cover(known.log, known.listing, range);
      } else if (table == null || !table.rememberHole(known.log, known.listing, range)) {
        unlist(range);
      }
    }
    // An honest replica may have evicted the start of a range, but then it sends what follows.
    LogId first = ranges.get(0).log();
    if (lacking.isEmpty()
        && reply.absent().stream().anyMatch(this::isFirst)
        && reply.batches().stream().noneMatch(one -> one.batch().log().equals(first))) {
      replica.score().waste(Math.max(MISS_MILLIS, millis), clock.now());
    }
    TableCoverage cursor = table;
    for (LogRange range : reply.omitted()) {
      AskedLog known = asked(range.log());
      if (cursor == null) {
        if (known.latePass == known.log.latePass()) { // else the age limit is outdated
          known.log.markTooOld(replica, range.to());
          store.writer().markExpired(known.log, range);
        }
      } else if (denied.contains(range.log())) {
        cursor.deny(known.log, known.listing, range);
      } else {
        cursor.cover(known.log, known.listing, range);
      }
    }
    List<LogRange> covered =
        reply.omitted().stream().filter(range -> !denied.contains(range.log())).toList();
    if (cursor != null && !(covered.isEmpty() && lacking.isEmpty())) {
      Compaction compaction = reply.compaction();
      cursor.send(new RangesCovered(
          covered,
          compaction == null ? Compaction.NO_HORIZON : compaction.horizon(),
          TableRevision.keyTag(revision),
          lacking));
    }
  }

  private void unlist(LogRange range) {
    LogIndex log = asked(range.log()).log;
    log.unlist(replica, table == null ? null : table.name(), range);
    log.holesChanged(clock.tick());
    if (topology.isListedByGossip(replica) || log.topic().hasManyLogs()) {
      replica.catalog().requested(); // an eviction has caused no notice
    }
  }

  private void failed(SyncFailure failure) {
    TableCoverage cursor = table;
    if (cursor != null && failure.kind() == FailureKind.NOT_SERVED) {
      asked.values().forEach(one -> cursor.markNotServed(one.log, one.listing));
      replica.score().waste(Math.max(MISS_MILLIS, millis), clock.now());
      return;
    }
    replica.failed(failure.kind(), sentAt);
    if (replica.isDown()) {
      replica.catalog().requested(); // it has something that we lack, so it is tried again
      if (!replica.score().hasDelivered(ranges.get(0).log().author())) {
        replica.score().requestFailed(sentAt, CompletenessPolicy.GRACE_MILLIS / 3, clock.now());
      }
    } else if (failure.kind() == FailureKind.READ_ERROR || !replica.isTrusted()) {
      String cause = "peer " + replica.peer() + " lists messages, but " + failure.cause();
      port.report("fetch messages", cause);
      logs().stream().map(log -> log.topic()).distinct().forEach(one -> one.report(cause));
    }
  }

  /** A batch has aged while its reply waited for earlier pulls and for the validator. */
  private AgedBatch withWait(AgedBatch one) {
    long age = one.age() + clock.now() - (sentAt + millis);
    return new AgedBatch(one.batch(), store.sleeps().addSleep(one.batch(), age, sleptAtSend));
  }
}
