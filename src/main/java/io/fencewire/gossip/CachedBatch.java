package io.fencewire.gossip;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.SleepLedger;
import java.util.ArrayList;
import java.util.List;

/** An accepted batch and its position in the {@link BatchCache}. */
final class CachedBatch {
  /** The resolution of the age that is sent with it. */
  private static final long AGE_STEP_MILLIS = 50;

  /** The memory overhead of a batch; and of a log's first batch, including the log. */
  private static final int OVERHEAD = 256;

  private static final int LOG_OVERHEAD = 1_024;

  private final LogState log;
  private final Batch batch;
  private final long position;
  private final long acceptedAt;
  private final List<GossipLink> holders;
  private final Use use;
  private final List<WireMessage> items;
  private final int cost;
  private RetentionClass retention;
  private long order;
  private Batch passed;
  private boolean handedOver;
  private long sharedAt;
  private List<GossipLink> scheduled = List.of();
  private List<GossipLink> withheldFrom = List.of();

  /** Who gets an accepted batch. */
  enum Use {
    /** Subscribers and peers. */
    ALL,
    /** Only peers with extensions: all others have had the same content from another log. */
    PEERS,
    /** Only peers: subscribers have had the same content before an author vouched for it. */
    VOUCHED,
    /** Only subscribers: it is not validated, and peers may disconnect us for it. */
    SUBSCRIBERS;

    boolean isForSubscribers() {
      return this == ALL || this == SUBSCRIBERS;
    }

    /** Whether peers without extensions get it, if it is anything that they know. */
    boolean isForPlainPeers() {
      return this == ALL || this == VOUCHED;
    }
  }

  /**
   * Creates an entry.
   *
   * @param items what peers without extensions are sent for it; of most topics nothing
   * @param retention the retention class whose quota it uses
   */
  CachedBatch(
      LogState log,
      Batch batch,
      long position,
      long acceptedAt,
      List<GossipLink> holders,
      Use use,
      List<WireMessage> items,
      RetentionClass retention) {
    this.retention = retention;
    this.log = log;
    this.batch = batch;
    this.position = position;
    this.acceptedAt = acceptedAt;
    this.sharedAt = acceptedAt;
    this.holders = new ArrayList<>(holders);
    this.use = use;
    this.items = items;
    this.cost = batch.size() + (log.isHeld() ? OVERHEAD : LOG_OVERHEAD);
    this.passed = batch;
  }

  LogState log() {
    return log;
  }

  Batch batch() {
    return batch;
  }

  /** The batch to forward now, with its current age. All links share one object in a turn. */
  Batch passedOn(long now, SleepLedger sleeps) {
    long age = batch.age() + (now - acceptedAt) / 1_000_000;
    long withSleep = sleeps.ageToSend(batch, age);
    if (withSleep > age || age - passed.age() > AGE_STEP_MILLIS) {
      passed = passed.aged(withSleep);
    }
    return passed;
  }

  /** When it was published, by the age that the forwarding nodes reported. */
  long publishedAt() {
    return acceptedAt - batch.age() * 1_000_000;
  }

  /** Sets its key in the topic's arrival order. */
  void setOrder(long key) {
    order = key;
  }

  long order() {
    return order;
  }

  /** The batch as the local store gives it out. */
  StoredBatch stored(long now) {
    return new StoredBatch(batch, (now - publishedAt()) / 1_000_000, order);
  }

  RetentionClass retention() {
    return retention;
  }

  /** Its topic has come into use. */
  void isWanted() {
    retention = RetentionClass.WANTED;
  }

  /** Its size in the cache, in bytes. */
  int cost() {
    return cost;
  }

  long number() {
    return batch.number();
  }

  long position() {
    return position;
  }

  long acceptedAt() {
    return acceptedAt;
  }

  /** Whether some of its messages were not accepted. No peer gets it then. */
  boolean isMixed() {
    return !batch.verdicts().isEmpty();
  }

  Use use() {
    return use;
  }

  List<WireMessage> items() {
    return items;
  }

  /** Whether a peer has sent it, or a server has it for one. */
  boolean isHandedOver() {
    return handedOver || !holders.isEmpty();
  }

  /** Whether it is the first or the last of its log, and has gone to no peer. */
  boolean isUnsentEnd() {
    return !isHandedOver() && (number() == 1 || number() == log.seen());
  }

  void handOver() {
    handedOver = true;
  }

  /** Records a send to a peer. Only the first counts for {@link #wasSharedBefore}, or a repeated batch would never get old. */
  void markSent(long now) {
    sharedAt = isHandedOver() ? sharedAt : now;
    handOver();
  }

  /** Whether it had come from a peer, or had been sent to one, before that time. */
  boolean wasSharedBefore(long time) {
    return isHandedOver() && sharedAt - time < 0;
  }

  /** The server's send queue was full. */
  void takeBack() {
    handedOver = false;
  }

  /** The links that must neither push nor announce it yet. See {@link SingleCopyScheduler}. */
  List<GossipLink> withheldFrom() {
    return withheldFrom;
  }

  void withholdFrom(List<GossipLink> links) {
    withheldFrom = new ArrayList<>(links);
    scheduled = links;
  }

  /** Whether that scheduler decides when this link gets it. */
  boolean wasWithheldFrom(GossipLink link) {
    return scheduled.contains(link);
  }

  /** Whether this link has sent it, and so does not need it. */
  boolean cameFrom(GossipLink link) {
    return holders.contains(link);
  }

  /** Whether its author or an edge node has sent it. Then this may be the only full node that has it. */
  boolean cameFromAuthorOrEdge() {
    return holders.stream()
        .anyMatch(link -> link.filter() != null || log.id().author().equals(link.peer()));
  }

  /** This link has sent it, too. */
  void alsoFrom(GossipLink link) {
    if (!holders.contains(link)) {
      holders.add(link);
    }
  }
}
