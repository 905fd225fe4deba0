package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.SectionDigest;
import io.fencewire.bus.message.SyncMessage.SectionSkip;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.journal.BatchStore;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One listing, from its first page to its last. */
final class CatalogRead {
  /** Logs that are known without a stored batch. Topics with a cursor may have as many again. */
  static final int UNSTORED_LOGS_MAX = 196_608;

  private static final int PAGES_MAX = 4_096;

  /** What all reads of a node share. */
  record Context(
      ReplicaContext node,
      StoreWatcher acks,
      Set<String> usedTopics,
      Consumer<ReplicaState> noticed) {}

  private final Context shared;
  private final ReplicaContext node;
  private final LocalStore store;
  private final ReplicaState replica;

  private final @Nullable TopicFilter filter;
  private long epoch;
  private long since;
  private long firstSequence = -1;
  private long rangesMax;
  private int pages;
  private List<SectionSkip> skips = List.of();

  CatalogRead(Context shared, ReplicaState replica) {
    this.shared = shared;
    this.node = shared.node;
    this.store = node.store();
    this.filter = node.topology().topicsToList(replica);
    this.replica = replica;
    epoch = replica.catalog().epoch();
    since = replica.catalog().readBegan();
  }

  void start() {
    ask(CatalogRequest.DIGESTS);
  }

  private void ask(long after) {
    long sentAt = node.clock().now();
    CatalogRequest request = new CatalogRequest(epoch, since, after, filter, skips);
    node.port().send(new SendRequest(replica.address(), replica.store(), request), reply -> {
      if (!replica.isActive()) {
        replica.catalog().readAborted();
        node.replicas().changed();
      } else if (reply instanceof CatalogPage page && ++pages <= PAGES_MAX) {
        take(page, sentAt);
      } else {
        failed(
            reply instanceof SyncFailure failure
                ? failure
                : new SyncFailure(FailureKind.TEMPORARY, "its catalog is malformed or too long"),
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
    if (page.store() != replica.store() && replica.isPersistent()) {
      node.replicas().retireListings(replica);
    }
    boolean hasRestarted = page.store() != replica.store() || page.epoch() != epoch;
    if (page.epoch() != epoch || firstSequence < 0) {
      since = page.epoch() == epoch ? since : 0;
      epoch = page.epoch();
      firstSequence = page.sequence();
      skips = List.of();
      replica.catalog().pagesBegan(since);
    }
    if (hasRestarted && !replica.isConnected()) {
      shared.acks.checkStore(replica.peer());
    }
    replica.pageArrived(page);
    rangesMax = 0;
    page.entries().forEach(entry -> take(entry, false));
    if (pages == 1 && !page.digests().isEmpty()) {
      skips = page.digests().stream().map(this::compare).toList();
      ask(0);
    } else if (page.next() == 0) {
      finish(page);
    } else {
      // A page must be worth its time, or an endless catalog would hold every round.
      long ranges =
          page.entries().stream().mapToLong(entry -> 1 + entry.ranges().size()).sum();
      long allowed = replica.catalog().isTruncated() ? 0 : 10 * ranges;
      replica
          .score()
          .waste(
              Math.max(0, node.clock().now() - sentAt - allowed), node.clock().now());
      ask(page.next());
    }
    node.replicas().changed();
  }

  /** Takes this store's own entries in place of the equal ones. */
  private SectionSkip compare(SectionDigest digest) {
    CatalogSection section = digest.section();
    if (!isNeeded(section)) {
      replica.catalog().sectionSkipped(section);
      return new SectionSkip(section, -1);
    }
    CatalogDigests own = new CatalogDigests(digest.salt());
    boolean isWanted = filter == null || filter.matches(section.topic());
    comparableLogs(section.topic()).stream()
        .filter(log -> isWanted || store.isOwn(log))
        .forEach(log -> own.add(log, replica.isOwnJvm()));
    long equal = own.equalBuckets(digest);
    for (CatalogEntry entry : own.entries(section, equal)) {
      take(
          new CatalogEntry(
              entry.topic(),
              entry.log(),
              entry.time(),
              entry.table(),
              digest.traits(),
              entry.ranges()),
          true);
    }
    return new SectionSkip(section, equal);
  }

  /** An edge node that does not read a topic has only its own logs of it, or those of its site. All others would just make the digests differ. */
  private Collection<LogIndex> comparableLogs(String name) {
    TopicIndex topic = store.findTopic(name);
    TopicFilter wanted = node.topology().topicsToNotify(replica.peer());
    if (topic == null || wanted == null || wanted.matches(name)) {
      return store.logs(name);
    }
    Set<LogIndex> logs = new LinkedHashSet<>(topic.logsOf(replica.peer()));
    replica.catalog().logs().stream().filter(log -> log.topic().equals(topic)).forEach(logs::add);
    return logs;
  }

  private boolean isNeeded(CatalogSection section) {

    return section.table() == null
        || store.backlogs().refuses(section.topic())
        || store.cursors(section.topic()).stream()
            .anyMatch(cursor -> cursor.section().equals(section.table()));
  }

  /** A hub would otherwise hold a listing for each edge node and each log of a table. */
  private boolean isRedundant(LogIndex log, LogIndex.Listing listing) {
    return listing.table() != null
        && node.topology().isOfFleet(replica)
        && log.topic().logs.size() >= SectionDigest.BUCKETS
        && !LogEndFetcher.TABLE.equals(listing.table())
        && log.topic().tables().stream()
            .allMatch(table -> !table.name().equals(listing.table())
                || table.hasApplied(log.id(), listing.ranges()));
  }

  private void take(CatalogEntry entry, boolean isEqual) {
    TopicIndex topic = store.findTopic(entry.topic());
    boolean isKnown = topic != null && topic.logs.containsKey(entry.log());
    if (entry.topic().startsWith(TopicMessage.OF_NODES)
        || !node.gossip().readScope().allows(entry.log(), entry.topic())
        || (entry.ranges().isEmpty() ? !isKnown : !hasSpace(entry, isKnown))) {
      return;
    }
    LogIndex log = store.log(entry.topic(), entry.log(), entry.time());
    log.introduced(replica.isOwnJvm() ? null : replica.peer());
    RangeSet ranges = new RangeSet();
    entry.ranges().forEach(range -> ranges.add(range.from(), range.to()));
    if (entry.table() == null) {
      replica.logListed(log.id(), ranges);
    }
    LogIndex.Listing listing =
        new LogIndex.Listing(replica, epoch, entry.table(), entry.revision(), ranges, 0);
    if (isRedundant(log, listing)) {
      log.skip(listing);
    } else {
      log.list(listing);
    }
    for (TableCoverage table :
        entry.table() == null ? List.<TableCoverage>of() : log.topic().tables()) {
      if (table.name().equals(entry.table())) {
        table.fillHole(log, ranges);
        if (isEqual && table.fingerprint(log.id()) == CatalogDigests.fingerprint(log, entry)) {
          table.markEqual(log, listing);
        }
      }
    }
    log.holesChanged(node.clock().tick());
    BatchStore disk = store.disk();
    if (disk != null
        && store.isOwn(log)
        && entry.table() == null
        && !replica.isExpelled()
        && !replica.isMemoryOnly()) {
      disk.markReplicated(log.id(), ranges.copy());
    }
    if (store.isOwn(log) && replica.isPersistent() && !replica.isOwnJvm()) {
      shared.acks.sawStore(replica.peer());
    }
    node.pulls().check(log);
    node.replicas().listed(replica, log);
    store.touch(log);
  }

  private boolean hasSpace(CatalogEntry entry, boolean isKnown) {
    List<TopicCursor> cursors = store.cursors(entry.topic());
    int factor = cursors.isEmpty() ? 1 : 2;
    long ranges = replica.catalog().ranges();
    // Finding the limit visits all replicas, so a small catalog does without.
    if (rangesMax == 0 && ranges >= ReplicaSet.RANGES_OF_ANY) {
      rangesMax = node.replicas().rangesMax(replica);
    }
    if ((rangesMax == 0 || ranges < factor * rangesMax)
        && (isKnown || store.unstoredLogs() < factor * UNSTORED_LOGS_MAX)) {
      return true;
    }
    String cause = "the catalog of " + replica.peer() + " exceeds the limits of the index";
    if (!replica.catalog().isTruncated()) {
      replica.catalog().truncated();
      node.port().report("read a replica's catalog", cause);
    }
    cursors.forEach(cursor -> cursor.report(cause));
    return false;
  }

  private void finish(CatalogPage last) {
    if (replica.catalog().epoch() != epoch && replica.catalog().epoch() != 0) {
      node.replicas().dropListings(replica, epoch);
    }
    if (since != 0 && (replica.isDown() || !replica.catalog().isListed())) {
      wakeCursors();
    }
    replica.listingEnded(epoch, firstSequence, node.replicas().hasLinks());
    if (replica.origin() == ReplicaState.Origin.NODE && !replica.isDown()) {
      node.replicas().setSecondaries(replica, last.siblings());
    }
    if (last.sequence() != firstSequence) {
      shared.noticed.accept(replica);
    }
  }

  /** The replica is back. Its unchanged logs are on no page, and cursors may have given them up. */
  private void wakeCursors() {
    shared.usedTopics.stream()
        .flatMap(topic -> store.select(topic).stream())
        .filter(log -> log.listings().stream()
            .anyMatch(one ->
                one.replica() == replica && !one.ranges().minus(log.stored()).isEmpty()))
        .forEach(store::touch);
  }

  private void failed(SyncFailure failure, long sentAt) {
    replica.listingFailed(failure.kind(), sentAt);
    if (!replica.isDown()
        && (failure.kind() == FailureKind.READ_ERROR
            || replica.isSuspect()
            || (failure.kind() == FailureKind.DENIED && replica.keepsFailing()))) {
      node.port().report("read a replica's catalog", replica.peer() + ": " + failure.cause());
    }
    node.replicas().changed();
  }
}
