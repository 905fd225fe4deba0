package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.SendRequest;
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
        replica.source().tableOpened(topic);
      }
      if (isNew && replica.catalog().isTruncated()) {
        replica.catalog().invalidated();
      }
    }
  }

  /** This edge node wants more topics, which no listing has covered. */
  void relistAll() {
    for (ReplicaState replica : replicas.all()) {
      replica.catalog().widened();
    }
    task.soon();
  }

  /** The policy has changed, and may permit what it denied. */
  void relistDenied() {
    for (ReplicaState replica : replicas.all()) {
      if (replica.policyChanged()) {
        task.soon();
      }
    }
  }

  /** A topic's last cursor has closed. */
  void release(String topic) {
    usedTopics.remove(topic);
  }

  /** A replica has changed. Gossip usually brings the change first, so the listing is delayed. */
  void noticed(ReplicaState replica) {
    long delay = Math.min(5_000, 1_000 + 100L * replicas.all().size());
    replica.catalog().noticed();
    replica.catalog().requestedBy(clock.now() + delay);
    replica.secondaries().forEach(this::noticed); // a notice names no store
    task.soon();
  }

  private void run() {
    rotate();
    long far = replicas.all().stream()
        .filter(one -> one.catalog().isReading() && !one.isConnected() && !one.isDown())
        .count();
    for (ReplicaState replica : replicas.all()) {
      if (replica.catalog().isReading() || !replicas.mayAsk(replica)) {
        continue;
      }
      long at = Math.max(replica.catalog().dueAt(), replica.retryAt());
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
          .filter(one -> one.retryAt() <= clock.now() && replicas.needsPoll(one))
          .min(Comparator.comparingLong(one -> one.catalog().readSince()))
          .ifPresent(one -> one.catalog().requested());
    }
    task.at(rotateAt);
  }

  /** One listing, from its first page to its last. */
  private final class CatalogRead {
    private final ReplicaState replica;

    private final @Nullable TopicFilter filter = gossip.filter();
    private final CatalogSource.TopicPoll poll;
    private long epoch;
    private long since;
    private long firstSequence = -1;
    private long rangesMax;
    private int pages;

    private CatalogRead(ReplicaState replica) {
      this.replica = replica;
      epoch = replica.catalog().epoch();
      since = replica.catalog().readBegan();
      poll = replica
          .source()
          .readBegan(!replica.catalog().isListed(), usedTopics, this::hasTable, clock.now());
    }

    private boolean hasTable(String name) {
      TopicIndex topic = store.findTopic(name);
      return topic != null && !topic.tables().isEmpty();
    }

    private void ask(long after) {
      long sentAt = clock.now();
      CatalogRequest request = new CatalogRequest(epoch, since, after, filter);
      port.send(
          new SendRequest(
              replica.address(), replica.store(), request, poll.topics(), poll.tableTopics()),
          reply -> {
            if (!replica.isActive()) {
              replica.catalog().readAborted();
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
      ReplicaState primary = replica.primary();
      if (primary != null && page.store() != replica.store()) {
        primary.catalog().requested();
        failed(new SyncFailure(FailureKind.TEMPORARY, "the store's JVM does not run"), sentAt);
        return;
      }
      if (page.store() != replica.store() && replica.source().isPersistent()) {
        replicas.retireListings(replica);
      }
      boolean hasRestarted = page.store() != replica.store() || page.epoch() != epoch;
      if (page.epoch() != epoch || firstSequence < 0) {
        since = page.epoch() == epoch ? since : 0;
        epoch = page.epoch();
        firstSequence = page.sequence();
        replica.catalog().pagesBegan(since);
      }
      if (hasRestarted && !replica.isConnected()) {
        acks.checkStore(replica.peer());
      }
      replica.pageArrived(page);
      rangesMax = replicas.rangesMax(replica);
      page.entries().forEach(this::take);
      if (page.next() == 0) {
        finish(page);
      } else {
        // A page must be worth its time, or an endless catalog would hold every round.
        long ranges = page.entries().stream()
            .mapToLong(entry -> 1 + entry.ranges().size())
            .sum();
        long allowed = replica.catalog().isTruncated() ? 0 : 10 * ranges;
        replica.score().waste(Math.max(0, clock.now() - sentAt - allowed), clock.now());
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
      if (entry.table() == null) {
        replica.logListed(log.id, ranges);
      }
      log.list(new LogIndex.Listing(replica, epoch, entry.table(), entry.revision(), ranges, 0));
      log.holeTick = clock.tick();
      BatchStore disk = store.disk();
      if (disk != null
          && store.isOwn(log)
          && entry.table() == null
          && !replica.source().isMemoryOnly()) {
        disk.markReplicated(log.id, ranges.copy());
      }
      if (store.isOwn(log) && replica.source().isPersistent() && !replica.isOwnJvm()) {
        acks.sawStore(replica.peer());
      }
      pulls.check(log);
      store.touch(log);
    }

    private boolean hasSpace(CatalogEntry entry, boolean isKnown) {
      boolean isUsed = usedTopics.contains(entry.topic());
      int factor = isUsed ? 2 : 1;
      if (replica.catalog().ranges() < factor * rangesMax
          && (isKnown || store.unstoredLogs() < factor * UNSTORED_LOGS_MAX)) {
        return true;
      }
      String cause = "the catalog of " + replica.peer() + " exceeds the limits of the index";
      if (!replica.catalog().isTruncated()) {
        replica.catalog().truncated();
        port.report("read a replica's catalog", cause);
      }
      if (isUsed) {
        store.topic(entry.topic()).report(cause);
      }
      return false;
    }

    private void finish(CatalogPage last) {
      if (replica.catalog().epoch() != epoch && replica.catalog().epoch() != 0) {
        replicas.dropListings(replica, epoch);
      }
      if (since != 0 && (replica.isDown() || !replica.catalog().isListed())) {
        wakeCursors();
      }
      replica.listingEnded(epoch, firstSequence, replicas.hasLinks());
      if (replica.origin() == ReplicaState.Origin.NODE && !replica.isDown()) {
        replicas.setSecondaries(replica, last.siblings());
      }
      if (!replica.source().hasNotices() && replica.isConnected()) {
        replica.catalog().requestedBy(replica.source().pollAt());
      } else if (last.sequence() != firstSequence) {
        noticed(replica);
      }
    }

    /** The replica is back. Its unchanged logs are on no page, and cursors may have given them up. */
    private void wakeCursors() {
      usedTopics.stream()
          .flatMap(topic -> store.logs(topic).stream())
          .filter(log -> log.listings.stream()
              .anyMatch(one ->
                  one.replica() == replica && !one.ranges().minus(log.stored).isEmpty()))
          .forEach(store::touch);
    }

    private void failed(SyncFailure failure, long sentAt) {
      replica.source().readFailed(poll);
      replica.listingFailed(failure.kind(), sentAt);
      if (!replica.isDown() && (failure.kind() == FailureKind.READ_ERROR || replica.isSuspect())) {
        port.report("read a replica's catalog", replica.peer() + ": " + failure.cause());
      }
      replicas.changed();
    }
  }
}
