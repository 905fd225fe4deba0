package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.Budget;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.file.WriteMonitor;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Answers the pulls of other stores in their order, within {@code replication.rateLimit}. */
public final class PullServer {
  /** Up to this length the queue takes a peer's first pull. Refusals make a replica a suspect. */
  private static final int PEERS_MAX = 1_024;

  private static final int QUEUED_MAX = 128;
  private static final int QUEUED_PER_PEER = 8;
  private static final int READS_MAX = 2;
  private static final long MILLI = 1_000_000;

  /** A read that takes longer hangs. Its pull is then refused, so that the asker turns to another store. */
  private static final long HUNG_MILLIS = WriteMonitor.STALLED_NANOS / MILLI;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicationPort port;
  private final long bytesPerSecond;
  private final Budget rate;
  private final TaskScheduler.Task task;
  private final ArrayDeque<QueuedPull> queue = new ArrayDeque<>();
  private final List<Read> reads = new ArrayList<>();

  private record QueuedPull(ReplicaAddress from, PullRequest request, Consumer<SyncReply> reply) {}

  /** A pull that is being served. */
  private static final class Read {
    private final QueuedPull pull;
    private final long hungAt;
    private boolean isRefused;

    private Read(QueuedPull pull, long hungAt) {
      this.pull = pull;
      this.hungAt = hungAt;
    }
  }

  public PullServer(
      TaskScheduler clock, LocalStore store, ReplicationPort port, long bytesPerSecond) {
    this.clock = clock;
    this.store = store;
    this.port = port;
    this.bytesPerSecond = bytesPerSecond;
    this.rate = new Budget(bytesPerSecond, 1);
    this.task = clock.task(this::run);
  }

  public void serve(ReplicaAddress from, PullRequest request, Consumer<SyncReply> reply) {
    long queued = queue.stream().filter(pull -> pull.from.equals(from)).count();
    if (queue.size() >= (queued == 0 ? PEERS_MAX : QUEUED_MAX) || queued >= QUEUED_PER_PEER) {
      reply.accept(new SyncFailure(FailureKind.TEMPORARY, "the replica's pull queue is full"));
    } else {
      queue.add(new QueuedPull(from, request, reply));
      task.soon();
    }
  }

  private void run() {
    beginReads();
    refuseHungReads();
  }

  private void refuseHungReads() {
    SyncFailure hangs = new SyncFailure(FailureKind.READ_ERROR, "its disk hangs");
    for (Read read : List.copyOf(reads)) {
      if (clock.now() < read.hungAt) {
        task.at(read.hungAt);
      } else if (!read.isRefused) {
        read.isRefused = true;
        read.pull.reply.accept(hangs);
      }
    }
    while (!queue.isEmpty()
        && reads.size() == READS_MAX
        && reads.stream().allMatch(read -> read.isRefused)) {
      queue.remove().reply.accept(hangs);
    }
  }

  private void beginReads() {
    while (!queue.isEmpty() && reads.size() < READS_MAX) {
      if (rate.isOver(clock.now() * MILLI)) {
        task.at(rate.freeAt() / MILLI + 1);
        return;
      }
      // Replies shrink as the queue grows, so that each peer gets one before its timeout.
      long share = Math.min(SyncMessage.PULL_BYTES, bytesPerSecond / Math.max(4, queue.size()));
      QueuedPull pull = queue.remove();
      PullRequest asked = pull.request;
      PullRequest request = new PullRequest(
          asked.ranges(),
          (int) Math.max(1, Math.min(share, asked.bytesMax())),
          asked.ageMax(),
          asked.table());
      Read read = new Read(pull, clock.now() + HUNG_MILLIS);
      reads.add(read);
      if (request.table() == null) {
        readLogs(request, reply -> finish(read, reply));
      } else if (request.table().name().equals(LogEndFetcher.TABLE)) {
        finish(read, readEnds(request));
      } else {
        port.readTable(request, reply -> finish(read, reply));
      }
    }
  }

  private void finish(Read read, SyncReply reply) {
    QueuedPull pull = read.pull;
    reads.remove(read);
    task.soon();
    if (read.isRefused) {
      return;
    }
    if (reply instanceof PullReply given && !pull.from.isOwnJvm()) {
      rate.take(
          given.batches().stream().mapToLong(one -> one.batch().size()).sum(), clock.now() * MILLI);
    }
    pull.reply.accept(reply instanceof PullReply all ? withVerdicts(all, pull) : reply);
  }

  /** Another JVM gets a mixed batch with its verdicts. For another node it is absent, also from a table. */
  private PullReply withVerdicts(PullReply all, QueuedPull pull) {
    List<AgedBatch> batches = new ArrayList<>();
    List<Bytes> masks = new ArrayList<>();
    RangeMap<LogId> withheld = new RangeMap<>();
    Compaction compaction = all.compaction();
    for (int i = 0; i < all.batches().size(); i++) {
      Batch batch = store.verdicts().apply(all.batches().get(i).batch());
      if (pull.from.isOwnJvm() || batch.verdicts().isEmpty()) {
        batches.add(new AgedBatch(
            batch, store.sleeps().ageToSend(batch, all.batches().get(i).age())));
        masks.add(compaction == null ? Bytes.EMPTY : compaction.masks().get(i));
      } else {
        withheld.add(LogRange.of(batch));
      }
    }
    if (withheld.isEmpty()) {
      return new PullReply(batches, all.absent(), all.omitted(), compaction);
    }
    all.absent().forEach(withheld::add);
    LogId first = pull.request.ranges().get(0).log();
    return new PullReply(
        batches,
        limit(withheld.list(LogRange::new), first),
        limit(RangeMap.of(all.omitted()).without(withheld, LogRange::new), first),
        compaction == null ? null : new Compaction(compaction.horizon(), masks));
  }

  /** A reply must account for the start of the first log. The rest can be asked for again. */
  private static List<LogRange> limit(List<LogRange> ranges, LogId first) {
    return ranges.stream()
        .sorted(Comparator.comparing(range -> !range.log().equals(first)))
        .limit(SyncMessage.RANGES_MAX / 2)
        .toList();
  }

  private void readLogs(PullRequest request, Consumer<SyncReply> reply) {
    List<LogRange> onDisk = request.ranges().stream()
        .filter(range -> {
          long first = firstStored(range);
          return first <= range.to() && store.inMemory(range.log(), first) == null;
        })
        .toList();
    if (onDisk.isEmpty()) {
      reply.accept(assemble(request, List.of()));
    } else {
      int bytes = (int) Math.max(
          1, (long) request.bytesMax() * onDisk.size() / request.ranges().size());
      store.read(
          onDisk,
          bytes,
          read -> reply.accept(assemble(request, read)),
          cause ->
              reply.accept(new SyncFailure(FailureKind.READ_ERROR, "it could not read its disk")));
    }
  }

  private PullReply readEnds(PullRequest request) {
    BatchStore disk = store.disk();
    PullReply reply = new PullReply(new ArrayList<>(), new ArrayList<>(), List.of(), null);
    long bytes = 0;
    for (int i = 0; i < request.ranges().size() && bytes < request.bytesMax(); i++) {
      LogRange range = request.ranges().get(i);
      StoredBatch end = disk == null ? null : disk.end(range.log());
      if (end == null || end.batch().number() < range.from() || end.batch().number() > range.to()) {
        reply.absent().add(range);
      } else {
        reply.batches().add(new AgedBatch(end.batch(), end.age()));
        bytes += end.batch().size();
      }
    }
    return reply;
  }

  private long firstStored(LogRange range) {
    LogIndex log = store.signedLog(range.log());
    return log == null ? RangeSet.NONE : log.stored().next(range.from());
  }

  private PullReply assemble(PullRequest request, List<StoredBatch> fromDisk) {
    Map<LogId, Map<Long, StoredBatch>> read = new HashMap<>();
    fromDisk.forEach(one -> read.computeIfAbsent(one.batch().log(), none -> new HashMap<>())
        .put(one.batch().number(), one));
    PullReply reply = new PullReply(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), null);
    long share = Math.max(1, request.bytesMax() / Math.max(1, request.ranges().size()));
    long bytes = 0;
    for (LogRange range : request.ranges()) {
      if (bytes < request.bytesMax()) {
        bytes += append(
            range,
            Math.min(share, request.bytesMax() - bytes),
            request.ageMax(),
            read.getOrDefault(range.log(), Map.of()),
            reply);
      }
    }
    return reply;
  }

  /** Accounts for a prefix of a range: what is absent, then what is too old, then batches. */
  private long append(
      LogRange range, long bytesMax, long ageMax, Map<Long, StoredBatch> read, PullReply reply) {
    long first = firstStored(range);
    if (first > range.from()) {
      reply.absent().add(new LogRange(range.log(), range.from(), Math.min(range.to(), first - 1)));
    }
    long afterOld = first;
    long bytes = 0;
    for (long number = first; number <= range.to() && bytes < bytesMax; number++) {
      StoredBatch next =
          read.containsKey(number) ? read.get(number) : store.inMemory(range.log(), number);
      if (next == null) {
        break;
      }
      bytes += next.batch().size();
      if (number == afterOld && next.age() > ageMax) {
        afterOld++;
      } else {
        reply.batches().add(new AgedBatch(next.batch(), next.age()));
      }
    }
    if (afterOld > first) {
      reply.omitted().add(new LogRange(range.log(), first, afterOld - 1));
    }
    return bytes;
  }
}
