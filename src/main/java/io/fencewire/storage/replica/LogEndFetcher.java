package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.TableName;
import io.fencewire.peer.LogId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Fetches the signed batches that prove where evicted logs end. Each replica has one request at a time. */
public final class LogEndFetcher {
  /** Ends are listed and pulled as a table of this name. */
  public static final String TABLE = "\0end";

  private static final int LOGS_MAX = 256;

  /** What a reply without a proof costs its replica at least. */
  private static final long MISS_MILLIS = 100;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicaSet replicas;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final TaskScheduler.Task task;
  private final Map<ReplicaState, Map<LogId, LogIndex>> demanded = new LinkedHashMap<>();
  private final Set<ReplicaState> busy = new HashSet<>();

  public LogEndFetcher(
      TaskScheduler clock,
      LocalStore store,
      ReplicaSet replicas,
      GossipView gossip,
      ReplicationPort port) {
    this.clock = clock;
    this.store = store;
    this.replicas = replicas;
    this.gossip = gossip;
    this.port = port;
    this.task = clock.task(this::run);
  }

  /**
   * Asks for a listed end from this batch on that is not proven here. Returns whether to wait for it.
   * A waiting cursor calls again, which retries a failed request.
   */
  public boolean demand(LogIndex log, long from) {
    boolean isListed = false;
    for (LogIndex.Listing listing : log.listings()) {
      ReplicaState replica = listing.replica();
      if (TABLE.equals(listing.table())
          && listing.ranges().last() >= Math.max(from, log.highest() + 1)) {
        isListed |= CompletenessPolicy.counts(replica, log.id().author());
        if (!busy.contains(replica)
            && !replica.isDown()
            && replicas.mayAsk(replica)
            && replica.retryAt() <= clock.now()) {
          demanded.computeIfAbsent(replica, none -> new LinkedHashMap<>()).put(log.id(), log);
          task.soon();
        }
      }
    }
    return isListed;
  }

  /** The same for an end that a gateway of this hub lists. Other hubs and sites learn of it only here. */
  boolean demandFromGateway(LogIndex log) {
    return hasGatewayEnd(log) && demand(log, 1);
  }

  private boolean hasGatewayEnd(LogIndex log) {
    return log.listings().stream()
        .anyMatch(
            one -> TABLE.equals(one.table()) && replicas.topology().forwardsForSite(one.replica()));
  }

  private void run() {
    demanded.forEach((replica, logs) -> new EndPull(replica, logs).send());
    demanded.clear();
  }

  private final class EndPull {
    private final ReplicaState replica;
    private final Map<LogId, LogIndex> logs;
    private final Map<LogId, LogRange> asked = new LinkedHashMap<>();
    private final long sentAt = clock.now();
    private int open = 1;
    private boolean hasProof;

    private EndPull(ReplicaState replica, Map<LogId, LogIndex> logs) {
      this.replica = replica;
      this.logs = logs;
    }

    private void send() {
      // The replica ignores the topic, so the logs of a pattern share one request.
      String topic = logs.values().iterator().next().topic().name;
      logs.values().stream()
          .limit(LOGS_MAX)
          .forEach(log ->
              asked.put(log.id(), new LogRange(log.id(), 1, Math.max(1, log.lastKnown()))));
      logs.keySet().retainAll(asked.keySet());
      PullRequest request = new PullRequest(
          List.copyOf(asked.values()), Batch.SIZE_MAX, Long.MAX_VALUE, new TableName(topic, TABLE));
      busy.add(replica);
      port.send(new SendRequest(replica.address(), replica.store(), request), this::handle);
    }

    private void handle(SyncReply answer) {
      if (!(answer instanceof PullReply reply)) {
        busy.remove(replica);
        replica.failed(
            answer instanceof SyncFailure failure ? failure.kind() : FailureKind.TEMPORARY, sentAt);
        replica.catalog().requested();
        replicas.changed();
        return;
      }
      for (AgedBatch one : reply.batches()) {
        LogIndex log = logs.remove(one.batch().log());
        if (log != null) {
          open++;
          gossip.verify(one.batch(), isSigned -> take(log, one, isSigned));
        }
      }
      for (LogRange absent : reply.absent()) {
        LogIndex log = logs.remove(absent.log());
        if (log != null) {
          unlist(log);
        }
      }
      finishOne();
    }

    private void take(LogIndex log, AgedBatch end, boolean isSigned) {
      Batch batch = end.batch();
      if (!isSigned || !batch.topic().equals(log.topic().name)) {
        replica.score().waste(ReplicaReputation.WASTE_MAX, clock.now());
        port.report(
            "fetch the end of a log",
            replica.peer() + " sent a batch with a wrong signature or topic");
      } else if (gossip.authorizer().judge(batch) == Authorizer.Verdict.VALID) {
        hasProof = true;
        store.proveEnd(batch, end.age());
        store.sleeps().arrived(batch);
        BatchStore disk = store.disk();
        if (disk != null && hasGatewayEnd(log)) {
          disk.keepEnd(batch, end.age());
        }
        if (log.highest() >= log.lastKnown()) {
          finishOne();
          return; // the listing stays, so that the proof can be found again once the log is
          // forgotten
        }
      } else {
        replica.batchDenied(log.id(), batch.number()); // the next policy has it listed again
      }
      unlist(log);
      finishOne();
    }

    private void unlist(LogIndex log) {
      log.unlist(replica, TABLE, Objects.requireNonNull(asked.get(log.id())));
      store.touch(log);
    }

    private void finishOne() {
      if (--open == 0) {
        busy.remove(replica);
        if (!hasProof) {
          replica.score().waste(Math.max(MISS_MILLIS, clock.now() - sentAt), clock.now());
        }
        replicas.changed();
      }
    }
  }
}
