package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.journal.BatchStore;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the catalogs of replicas: on connect, after a notice, for a round, and in rotation. */
final class CatalogFetcher {
  /** Logs that are known without a stored batch. Topics with a cursor may have as many again. */
  static final int UNSTORED_LOGS_MAX = 196_608;

  private static final int PAGES_MAX = 4_096;
  private static final int FAR_LISTINGS_MAX = 4;

  /** One replica without a connection is listed so often. */
  private static final long ROTATION_MILLIS = 15_000;

  /** Released nodes send no notices. */
  private static final long RELEASED_POLL_MILLIS = 15_000;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicaSet replicas;
  private final PullScheduler pulls;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final AckClient acks;

  private final TaskScheduler.Task task;
  private final Set<String> usedTopics = new LinkedHashSet<>();
  private long rotateAt = ROTATION_MILLIS;

  CatalogFetcher(
      TaskScheduler clock,
      LocalStore store,
      ReplicaSet replicas,
      PullScheduler pulls,
      GossipView gossip,
      ReplicationPort port,
      AckClient acks) {
    this.acks = acks;
    this.clock = clock;
    this.store = store;
    this.replicas = replicas;
    this.pulls = pulls;
    this.gossip = gossip;
    this.port = port;
    this.task = replicas.onChange(this::run);
  }

  /** A cursor has opened. */
  void use(String topic, boolean isTable) {
    boolean isNew = usedTopics.add(topic);
    for (ReplicaState replica : replicas.all()) {
      if (isTable) {
        replica.mergedTopics.remove(topic);
      }
      if (isNew && replica.isTruncated) {
        relist(replica);
      }
    }
  }

  /** This edge node wants more topics, which no listing has covered. */
  void relistAll() {
    for (ReplicaState replica : replicas.all()) {
      replica.lacksTopics = true;
      relist(replica);
    }
    task.soon();
  }

  /** The policy has changed, and may permit what it denied. */
  void relistDenied() {
    for (ReplicaState replica : replicas.all()) {
      if (!replica.denied.isEmpty()) {
        replica.denied.clear();
        replica.lacksTopics = true;
        relist(replica);
        task.soon();
      }
    }
  }

  private void relist(ReplicaState replica) {
    replica.isListed = false;
    replica.connectedTick = clock.tick();
    replica.listAt = 0;
  }

  /** A topic's last cursor has closed. */
  void release(String topic) {
    usedTopics.remove(topic);
  }

  /** A replica has changed. Gossip usually brings the change first, so the listing is delayed. */
  void noticed(ReplicaState replica) {
    long delay = Math.min(5_000, 1_000 + 100L * replicas.all().size());
    replica.isStale = true;
    replica.listAt = Math.min(replica.listAt, clock.now() + delay);
    replica.secondaries.values().forEach(this::noticed); // a notice names no store
    task.soon();
  }

  private void run() {
    rotate();
    long far = replicas.all().stream()
        .filter(one -> one.isListing && !one.isConnected() && !one.isDown())
        .count();
    for (ReplicaState replica : replicas.all()) {
      if (replica.isListing || !replicas.mayAsk(replica)) {
        continue;
      }
      long at = Math.max(replica.listAt, replica.retryAt);
      if (at > clock.now()) {
        task.at(at);
      } else if (replica.isConnected() || replica.isDown() || far++ < FAR_LISTINGS_MAX) {
        new CatalogRead(replica).ask(0);
      }
    }
  }

  private void rotate() {
    List<ReplicaState> far = replicas.all().stream()
        .filter(one -> !one.isConnected() && replicas.mayAsk(one))
        .toList();
    if (far.isEmpty()) {
      return;
    }
    if (clock.now() >= rotateAt) {
      rotateAt = clock.now() + ROTATION_MILLIS;
      far.stream()
          .filter(one -> one.retryAt <= clock.now() && replicas.needsPoll(one))
          .min(Comparator.comparingLong(one -> one.listingSince))
          .ifPresent(one -> one.listAt = 0);
    }
    task.at(rotateAt);
  }

  /** One listing, from its first page to its last. */
  private final class CatalogRead {
    private final ReplicaState replica;
    private final long tick = clock.tick();
    private final @Nullable TopicFilter filter = gossip.filter();
    private final List<String> topics;
    private final List<String> tableTopics;
    private long epoch;
    private long since;
    private long firstSequence = -1;
    private long rangesMax;
    private int pages;

    private CatalogRead(ReplicaState replica) {
      this.replica = replica;
      epoch = replica.epoch;
      since =
          (replica.isTruncated && !replica.isListed) || replica.lacksTopics ? 0 : replica.sequence;
      boolean mayBeReleased = !replica.isListed || replica.kind == StoreKind.RELEASED;
      boolean isAll =
          !replica.isListed || replica.dueTopics.isEmpty() || clock.now() >= replica.pollAt;
      topics = mayBeReleased ? List.copyOf(isAll ? usedTopics : replica.dueTopics) : List.of();
      tableTopics = topics.stream().filter(this::needsSnapshot).toList();
      if (isAll) {
        replica.pollAt = clock.now() + RELEASED_POLL_MILLIS + 100L * topics.size();
      }
      replica.mergedTopics.addAll(tableTopics);
      replica.dueTopics.clear();
      replica.isListing = true;
      replica.listingSince = clock.now();
      replica.listAt = Long.MAX_VALUE;
    }

    private boolean needsSnapshot(String name) {
      TopicIndex topic = store.findTopic(name);
      return topic != null && !topic.tables().isEmpty() && !replica.mergedTopics.contains(name);
    }

    private void ask(long after) {
      long sentAt = clock.now();
      CatalogRequest request = new CatalogRequest(epoch, since, after, filter);
      port.send(
          new SendRequest(replica.address, replica.store, request, topics, tableTopics), reply -> {
            if (replica.isRemoved || replica.isReplaced) {
              replica.isListing = false;
              replicas.changed();
            } else if (reply instanceof CatalogPage page && ++pages <= PAGES_MAX) {
              take(page, sentAt);
            } else {
              failed(
                  reply instanceof SyncFailure failure
                      ? failure
                      : new SyncFailure(
                          FailureKind.TEMPORARY, "its catalog is malformed or too long"),
                  sentAt);
            }
          });
    }

    private void take(CatalogPage page, long sentAt) {
      if (replica.primary != null && page.store() != replica.store) {
        replica.primary.listAt = 0;
        failed(new SyncFailure(FailureKind.TEMPORARY, "the store's JVM does not run"), sentAt);
        return;
      }
      if (page.store() != replica.store && replica.kind == StoreKind.FOLDER) {
        replicas.retireListings(replica);
      }
      if (page.epoch() != epoch || firstSequence < 0) {
        since = page.epoch() == epoch ? since : 0;
        epoch = page.epoch();
        firstSequence = page.sequence();
        replica.isTruncated &= since > 0;
        replica.sequence = since;
      }
      if (page.store() != replica.store && !replica.isConnected()) {
        acks.checkStore(replica.address.peer());
      }
      replica.store = page.store();
      replica.kind = page.kind();
      replica.isMirrored = page.isMirrored();
      rangesMax = replicas.rangesMax(replica);
      page.entries().forEach(this::take);
      if (page.next() == 0) {
        finish(page);
      } else {
        // A page must be worth its time, or an endless catalog would hold every round.
        long ranges = page.entries().stream()
            .mapToLong(entry -> 1 + entry.ranges().size())
            .sum();
        long allowed = replica.isTruncated ? 0 : 10 * ranges;
        replica.score.waste(Math.max(0, clock.now() - sentAt - allowed), clock.now());
        ask(page.next());
      }
      replicas.changed();
    }

    private void take(CatalogEntry entry) {
      TopicIndex topic = store.findTopic(entry.topic());
      boolean isKnown = topic != null && topic.logs.containsKey(entry.log());
      if (entry.topic().startsWith(TopicMessage.OF_NODES)
          || (entry.ranges().isEmpty() ? !isKnown : !hasSpace(entry, isKnown))) {
        return;
      }
      LogIndex log = store.log(entry.topic(), entry.log(), entry.time());
      RangeSet ranges = new RangeSet();
      entry.ranges().forEach(range -> ranges.add(range.from(), range.to()));
      RangeSet denied = entry.table() == null ? replica.denied.get(log.id) : null;
      if (denied != null) {
        denied.removeAll(denied.minus(ranges));
        ranges.removeAll(denied);
      }
      log.list(new LogIndex.Listing(replica, epoch, entry.table(), entry.revision(), ranges, 0));
      log.holeTick = clock.tick();
      BatchStore disk = store.disk();
      if (disk != null
          && store.isOwn(log)
          && entry.table() == null
          && replica.kind != StoreKind.MEMORY) {
        disk.markReplicated(log.id, ranges.copy());
      }
      if (store.isOwn(log)
          && replica.kind == StoreKind.FOLDER
          && replica.address.jvm().isEmpty()) {
        acks.sawStore(replica.address.peer());
      }
      pulls.check(log);
      store.touch(log);
    }

    private boolean hasSpace(CatalogEntry entry, boolean isKnown) {
      boolean isUsed = usedTopics.contains(entry.topic());
      int factor = isUsed ? 2 : 1;
      if (replica.listedRanges < factor * rangesMax
          && (isKnown || store.unstoredLogs() < factor * UNSTORED_LOGS_MAX)) {
        return true;
      }
      String cause =
          "the catalog of " + replica.address.peer() + " exceeds the limits of the index";
      if (!replica.isTruncated) {
        replica.isTruncated = true;
        port.report("read a replica's catalog", cause);
      }
      if (isUsed) {
        store.topic(entry.topic()).report(cause);
      }
      return false;
    }

    private void finish(CatalogPage last) {
      if (replica.epoch != epoch && replica.epoch != 0) {
        replicas.dropListings(replica, epoch);
      }
      if (replica.isDown()
          ? replica.retryAt <= clock.now() && replicas.hasLinks()
          : !replica.isListed) {
        replica.up();
      }
      replica.epoch = epoch;
      replica.sequence = firstSequence;
      replica.listedTick = tick;
      replica.isListed = tick > replica.connectedTick;
      replica.lacksTopics &= !replica.isListed;
      replica.isListing = false;
      replica.isStale &= replica.listAt != Long.MAX_VALUE;
      if (replica.primary == null && replica.address.jvm().isEmpty() && !replica.isDown()) {
        replicas.setSecondaries(replica, last.siblings());
      }
      if (last.kind() == StoreKind.RELEASED && replica.isConnected()) {
        replica.listAt = Math.min(replica.listAt, replica.pollAt);
      } else if (last.sequence() != firstSequence) {
        noticed(replica);
      }
    }

    private void failed(SyncFailure failure, long sentAt) {
      replica.isListing = false;
      replica.isUnsupported = failure.kind() == FailureKind.UNSUPPORTED;
      replica.dueTopics.addAll(topics);
      tableTopics.forEach(replica.mergedTopics::remove);
      replica.failed(failure.kind(), sentAt);
      if (replica.wasUpWithin(ReplicaState.GRACE_MILLIS)) {
        replica.listAt = 0;
      }
      if (!replica.isDown()
          && (failure.kind() == FailureKind.READ_ERROR || replica.score.isSuspect(clock.now()))) {
        port.report("read a replica's catalog", replica.address.peer() + ": " + failure.cause());
      }
      replicas.changed();
    }
  }
}
