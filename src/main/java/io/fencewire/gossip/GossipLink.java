package io.fencewire.gossip;

import io.fencewire.bus.message.Holding.Traffic;
import io.fencewire.bus.message.LinkStatus;
import io.fencewire.bus.message.ServerCommand.Target;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The link to one other gossip instance: a peer's, over one generation of its connection, or
 * another one of this node, over the bus. It reads the cache at its own position, and decides for
 * each batch whether to push or announce it. No batch is copied into a queue.
 */
final class GossipLink {
  /** Consumed bytes are reported to the other end in steps of this size. */
  static final int TOLD_MIN = 8 * 1024;

  /** Bytes of one link that may wait for validation; beyond that it gets backpressure. */
  static final int VALIDATING_MAX = 256 * 1024;

  /** A batch longer than this is announced first, where it is not known yet whether it is wanted. */
  static final int TRIAL_MAX = 16 * 1024;

  /** Requested batches that are queued, and that are looked up in a turn. The rest waits. */
  static final int WANTED_MAX = 1_024;

  /** The upper bound of {@link #answerNanos}: a peer can fake its RTT. */
  private static final long ANSWER_MAX_NANOS = 4_000_000_000L;

  private static final int OVERTAKEN_MAX = 4_096;

  /**
   * Logs whose state is kept. The oldest is evicted, and starts with a trial if it is used again.
   */
  private static final int LOG_STATES_MAX = 16_384;

  private final @Nullable PeerConnection connection;
  private final @Nullable RoleInstance instance;
  private final GossipPort port;
  private final BatchCache cache;
  private final GossipCounters counters;
  private final Map<LogId, PeerLogState> logStates = new BoundedMap<>(LOG_STATES_MAX);
  private final SendWindow window = new SendWindow();
  private final GossipControlQueue control = new GossipControlQueue();
  private Lease lease = Lease.NONE;
  private @Nullable TopicFilter filter;
  private boolean live;

  // The first and the current read position in the cache.
  private long begunAt;
  private long cursor;

  // How far the cache was searched for light logs, beyond the cursor; and what was sent of it.
  private long ahead;
  private final TreeSet<Long> overtaken = new TreeSet<>();

  private final TreeMap<Long, CachedBatch> wanted =
      new TreeMap<>(); // by position: the oldest first
  private int looked;

  // By how many bytes new batches are ahead of requested ones, while both wait.
  private long newLead;

  // For each log, the rest of its latest request that did not fit into `wanted`.
  private final Map<LogState, LogRange> deferred = new BoundedMap<>(LOG_STATES_MAX);

  // Bytes received from the other end.
  private long brought;
  private long told;
  private long validatingBytes;
  private long heardAt;
  private long receivingAt;
  private long liveAt;
  private long repairedAt;

  /** The link to a peer. */
  GossipLink(
      PeerConnection connection, GossipPort port, BatchCache cache, GossipCounters counters) {
    this(connection, null, port, cache, counters);
  }

  /** The link to another instance of this node. */
  GossipLink(RoleInstance instance, GossipPort port, BatchCache cache, GossipCounters counters) {
    this(null, instance, port, cache, counters);
  }

  private GossipLink(
      @Nullable PeerConnection connection,
      @Nullable RoleInstance instance,
      GossipPort port,
      BatchCache cache,
      GossipCounters counters) {
    this.connection = connection;
    this.instance = instance;
    this.port = port;
    this.cache = cache;
    this.counters = counters;
  }

  // Who is at the other end.

  /** The generation, or null if it is no peer's. */
  @Nullable
  ConnectionToken token() {
    return connection == null ? null : connection.token();
  }

  @Nullable
  PeerId peer() {
    return connection == null ? null : connection.peer();
  }

  /** Whether it is another instance of this node, whose validation we trust. */
  boolean isOurs() {
    return instance != null;
  }

  /** The other instance, if it is one. */
  @Nullable
  RoleInstance instance() {
    return instance;
  }

  /** Where the other end's store is reached. */
  ReplicaAddress replica(PeerId self) {
    return new ReplicaAddress(
        Objects.requireNonNullElse(peer(), self), instance == null ? "" : instance.jvm());
  }

  /** Whether the other end knows only transactions and solutions. */
  boolean isPlain() {
    return connection != null && !connection.traits().hasExtensions();
  }

  /** Whether the other end understands topic filters. */
  boolean takesFilters() {
    return connection == null || MessageType.TOPICS.isIn(connection.traits().extensions());
  }

  /** The topics that the peer wants; null unless it is an edge node. */
  @Nullable
  TopicFilter filter() {
    return filter;
  }

  void setFilter(TopicFilter wanted) {
    filter = wanted;
  }

  boolean wants(String topic) {
    return filter == null || filter.matches(topic);
  }

  /** Whether it is a peer that forwards the batches of every topic. */
  boolean forwardsAll() {
    return !isOurs() && !isPlain() && filter == null;
  }

  /** What the server needs to know to write to it. */
  Target target() {
    return new Target(Objects.requireNonNull(token()), lease);
  }

  /** Under a new lease the server's byte count restarts. */
  void renew(Lease other) {
    if (!lease.equals(other)) {
      lease = other;
      window.restart();
    }
  }

  boolean isLive() {
    return live;
  }

  /** Makes the link live; it reads the cache from this position. */
  void begin(long position, long now) {
    heardAt = now;
    receivingAt = now;
    liveAt = now;
    repairedAt = now;
    window.begin(now);
    live = true;
    begunAt = position;
    cursor = position;
  }

  void end() {
    live = false;
    wanted.clear(); // an entry remembers the links that have sent it, and must not keep all this
    deferred.clear();
    logStates.clear();
  }

  // Input from the other end.

  private PeerLogState stateOf(LogId log) {
    return logStates.computeIfAbsent(log, PeerLogState::new);
  }

  /** The other end has these, and announces them from now on. */
  void has(LogRange range) {
    stateOf(range.log()).has(range.from(), range.to());
  }

  /** It has sent a batch of a topic that this edge node does not want. */
  void broughtUnwanted(Batch batch) {
    stateOf(batch.log()).setUnwanted(batch.topic());
    brought(batch.log(), batch.number());
  }

  boolean isUnwanted(LogId log) {
    PeerLogState known = logStates.get(log);
    return known != null && known.unwanted() != null;
  }

  /** Counts its offers of these topics again, and returns their logs. */
  List<LogId> reconsider(Predicate<String> isWanted) {
    List<LogId> logs = new ArrayList<>();
    logStates.forEach((log, known) -> {
      String topic = known.unwanted();
      if (topic != null && isWanted.test(topic)) {
        known.setUnwanted(null);
        logs.add(log);
      }
    });
    return logs;
  }

  /** It has sent this batch. */
  void brought(LogId log, long number) {
    stateOf(log).brought(number);
  }

  /** The last batch of a log that it may have; 0 if there is none. */
  long mayHaveTo(LogId log) {
    PeerLogState known = logStates.get(log);
    return known == null ? 0 : known.mayHaveTo();
  }

  /** The first batches from this one on that are missing here and that it may have; or null. */
  @Nullable
  LogRange offers(LogId log, long from, RepairScheduler.Missing missing) {
    PeerLogState known = logStates.get(log);
    return known == null ? null : known.offers(from, missing);
  }

  /** It does not have these, whatever it announced. */
  void lacks(LogRange range, RepairScheduler.Missing missing) {
    stateOf(range.log()).lacks(range.from(), range.to(), missing);
  }

  /** It gets this log from another node. */
  void stop(LogId log) {
    stateOf(log).stop();
  }

  /** Whether it may have no other node that sends it this log. */
  boolean isFedByUs(LogState log) {
    return mode(log) != PeerLogState.Mode.ANNOUNCE;
  }

  private PeerLogState.Mode mode(LogState log) {
    return stateOf(log.id()).mode(log.isHeld() && log.heldSince() < begunAt);
  }

  /** It requests batches, and perhaps all that follow. */
  void wants(LogRange range, @Nullable LogState log, boolean follow, long now) {
    stateOf(range.log()).asks(range.from(), range.to(), follow);
    if (log != null) {
      enqueue(log, range, now);
    }
  }

  /** The first batch from this one on that it can request; or null. */
  @Nullable
  CachedBatch offeredFrom(LogState log, long number) {
    return log.heldFrom(Math.max(number, stateOf(log.id()).floor()));
  }

  /** Offers it no batch of this log that arrived here before that time. */
  void hideBefore(LogState log, long time) {
    long floor = log.seen() + 1;
    CachedBatch last = log.held(floor - 1);
    while (last != null && last.acceptedAt() - time >= 0) {
      last = log.held(--floor - 1);
    }
    stateOf(log.id()).setFloor(last == null ? 1 : floor);
  }

  private void enqueue(LogState log, LogRange range, long now) {
    CachedBatch next = offeredFrom(log, range.from());
    while (next != null && next.number() <= range.to()) {
      if (wanted.size() >= WANTED_MAX || looked++ >= WANTED_MAX) {
        deferred.put(log, new LogRange(range.log(), next.number(), range.to()));
        return;
      }
      if (!window.isInFlight(next.position(), now) && !next.withheldFrom().contains(this)) {
        wanted.put(next.position(), next);
      }
      next = log.heldFrom(next.number() + 1);
    }
  }

  /** Takes the next requested batch from the queue; null if there is none in this turn. */
  private Map.@Nullable Entry<Long, CachedBatch> nextWanted(long now) {
    while (wanted.isEmpty() && !deferred.isEmpty() && looked < WANTED_MAX) {
      LogState log = deferred.keySet().iterator().next();
      enqueue(log, Objects.requireNonNull(deferred.remove(log)), now);
    }
    return wanted.pollFirstEntry();
  }

  /** Records a stop request to it; returns whether it is the first. */
  boolean asksToStop(LogId log) {
    return stateOf(log).asksToStop();
  }

  /** We have asked it for this log again. */
  void resumed(LogId log) {
    stateOf(log).resumed();
  }

  /** Adjusts the number of its bytes that are being validated. */
  void addValidating(long bytes) {
    validatingBytes += bytes;
  }

  /** It has sent a message. */
  void heard(long now) {
    heardAt = now;
  }

  /** When it became live. */
  long liveAt() {
    return liveAt;
  }

  /** It has sent a requested batch. */
  void repaired(long now) {
    repairedAt = now;
  }

  /** When it last did, or else when it became live. */
  long repairedAt() {
    return repairedAt;
  }

  /** The timeout of a request to it, while it is silent. */
  long answerNanos() {
    return Math.min(ANSWER_MAX_NANOS, RepairScheduler.ANSWER_NANOS + 4 * rttNanos());
  }

  /** Whether it has sent a message, or a part of one, within that time. */
  boolean isSending(long now) {
    return Math.min(now - heardAt, now - receivingAt) < answerNanos();
  }

  /** Whether a message is arriving that takes long on this link. */
  boolean isSendingSlowly(long now) {
    return isSending(now) && receivingAt - heardAt > RepairScheduler.PUSH_TIMEOUT_NANOS;
  }

  /** Sets the total bytes received from it. */
  void brought(long bytes) {
    brought = Math.max(brought, bytes);
  }

  /** Adds to the bytes received from it. */
  void broughtMore(int bytes) {
    brought += bytes;
  }

  // Flow control.

  /** Updates the total bytes written to the other end. */
  void arrived(long bytes) {
    // An instance that has timed us out restarts its count.
    window.arrived(isOurs() ? bytes : Math.max(window.arrived(), bytes));
  }

  /** Takes what the server has measured. */
  void measured(LinkStatus status, long now) {
    window.measured(status);
    receivingAt = status.isReceiving() ? now : receivingAt;
  }

  long rttNanos() {
    return window.status().rttNanos();
  }

  long bytesPerSecond() {
    return window.status().bytesPerSecond();
  }

  /** How long the link takes for so many bytes. */
  long transferNanos(long bytes) {
    return window.transferNanos(bytes);
  }

  /** The same behind what it has queued. */
  long sendNanos(long bytes) {
    return window.transferNanos(window.queued() + bytes);
  }

  boolean hasRoom(long now) {
    return window.isOpen(now) && !window.isFull();
  }

  /** The total bytes of batches that the peer has read. */
  long deliveredBytes() {
    return window.status().delivered();
  }

  /** Whether the peer has read so many. The server does not report a last small step. */
  boolean hasDelivered(long total) {
    return deliveredBytes() + window.status().stepBytes() > total;
  }

  /** Adopts the server's byte counts. */
  void align(Traffic counted, long now) {
    brought = counted.brought(); // whatever of it has not come will not come
    told = 0;
    window.align(counted.queued(), counted.written(), now);
  }

  /**
   * The server could not write a batch. If its queue was full, the batch is retried after new ones.
   *
   * @param entry the batch, if it is still cached
   * @param forGood whether this peer can never get it; then it is kept for another
   */
  void refused(int size, @Nullable CachedBatch entry, boolean forGood, long now) {
    window.refused(size);
    if (!forGood) {
      window.block(now);
    }
    if (entry != null) {
      entry.takeBack();
      if (!forGood) {
        wanted.put(entry.position(), entry);
      }
    }
  }

  /** The server could not write the control message with this id. */
  void refusedControl(long name, boolean forGood, long now) {
    if (!forGood) {
      window.block(now);
      control.refused(name);
    }
  }

  // Announcements.

  /** Announces these logs immediately. */
  void announce(Stream<LogState> logs, long now) {
    logs.filter(log -> wants(log.topic())).forEach(log -> control.announce(log, now));
  }

  /** Announces this log again: control messages may have been lost. */
  void announceAgain(LogState log, long now) {
    if (!isPlain() && wants(log.topic())) {
      stateOf(log.id()).resumed();
      control.announceLater(log, now);
    }
  }

  /**
   * Of these announced batches, those that we have never announced to it are confirmed. That ends its
   * repeats.
   */
  void confirm(List<LogRange> held) {
    List<LogRange> ranges = new ArrayList<>();
    for (LogRange range : held) {
      PeerLogState known = stateOf(range.log());
      LogRange news = known.announcedTo() < range.to() ? known.toAnnounce(range, true) : null;
      if (news != null) {
        ranges.add(news);
      }
    }
    if (!ranges.isEmpty()) {
      hand(new HaveBatchesMessage(ranges));
    }
  }

  /** Sends a control message. */
  void hand(WireMessage message) {
    port.send(this, message, control.name(message));
  }

  // Batches that the SingleCopyScheduler withholds.

  void withhold(CachedBatch entry) {
    stateOf(entry.log().id()).withhold(entry.number());
  }

  boolean isWithheld(LogId log, long number) {
    PeerLogState known = logStates.get(log);
    return known != null && known.isWithheld(number);
  }

  /** Sends a withheld batch for the peer to forward. Returns the total bytes up to its end. */
  long carry(CachedBatch entry, long now) {
    entry.withheldFrom().remove(this);
    stateOf(entry.log().id()).release(entry.number());
    send(entry, now);
    control.announceLater(entry.log(), now);
    return window.sent();
  }

  /**
   * A batch is withheld no longer. Returns whether the peer is sent a copy.
   *
   * @param isForwarded whether the peer is known to get such batches from another node
   */
  boolean release(CachedBatch entry, boolean isForwarded, long now) {
    entry.withheldFrom().remove(this);
    if (!live) {
      return false;
    }
    PeerLogState known = stateOf(entry.log().id());
    known.release(entry.number());
    control.announceLater(entry.log(), now);
    boolean isSent = !known.has(entry.number())
        && (known.hasAskedFor(entry.number())
            || (!isForwarded && mode(entry.log()) != PeerLogState.Mode.ANNOUNCE));
    if (isSent) {
      wanted.put(entry.position(), entry);
    }
    return isSent;
  }

  /** Whether the peer wrote this log, and may withhold from us what it has not announced. */
  boolean mayWithhold(LogId log) {
    return live && takesFilters() && log.author().equals(peer()) && mayHaveTo(log) > 0;
  }

  /** Whether a batch that was withheld waits to be sent after all. */
  boolean hasReleased() {
    return wanted.values().stream().anyMatch(entry -> entry.wasWithheldFrom(this));
  }

  // Sending batches.

  /** Queues what was published before it connected and was sent to no peer yet. */
  void wantsUnheard() {
    CachedBatch entry = cache.from(0);
    while (entry != null && entry.position() < cursor) {
      if (!entry.isHandedOver()
          && entry.use().isForPlainPeers()
          && !entry.items().isEmpty()) {
        wanted.put(entry.position(), entry);
      }
      entry = cache.from(entry.position() + 1);
    }
  }

  /** Whether it has not read the cache up to this position. */
  boolean isBehind(long position) {
    return cursor < position;
  }

  /** Sends new and requested batches, in equal shares of bytes, until the window is full. */
  void turn(long now) {
    looked = 0;
    if (brought - told >= TOLD_MIN && validatingBytes < VALIDATING_MAX) {
      told = brought;
      port.taken(this, brought); // beyond its validation quota, it gets backpressure
    }
    if (!live || !window.isOpen(now)) {
      return;
    }
    if (cursor < cache.end() || !wanted.isEmpty() || !deferred.isEmpty()) {
      send(now);
      looked = 0;
    }
    control.turn(range -> stateOf(range.log()).toAnnounce(range, false), this::hand, now);
  }

  private void send(long now) {
    if (isOurs()) {
      window.align(
          window.arrived(), window.arrived(), now); // no server lists what the bus has lost
    }
    if (ahead >= cursor) { // it was behind: a long batch would fill the window
      lookAhead(now);
    }
    boolean more = true;
    while (more && !window.isFull()) {
      long before = window.sent();
      boolean hasNew = cursor < cache.end();
      Map.Entry<Long, CachedBatch> asked = hasNew && newLead <= 0 ? null : nextWanted(now);
      if (asked == null) {
        more = readOn(now) || hasNew;
        newLead = Math.min(newLead, 0) + window.sent() - before;
      } else if (cache.at(asked.getKey()) != null) {
        send(asked.getValue(), now);
        if (asked.getKey() >= cursor && overtaken.size() < OVERTAKEN_MAX) {
          overtaken.add(asked.getKey());
        }
        newLead = Math.max(0, newLead) - (window.sent() - before);
      }
    }
    if (cursor < cache.end()) {
      lookAhead(now);
    }
  }

  /** Pushes, announces or skips the next batch of the cache. */
  private boolean readOn(long now) {
    CachedBatch entry = cache.from(cursor);
    if (entry == null) {
      cursor = cache.end();
      return false;
    }
    cursor = entry.position() + 1;
    if (!overtaken.isEmpty() && overtaken.remove(entry.position())) {
      return true;
    }
    pass(entry, now);
    return true;
  }

  /** Sends light logs first, so that a busy author can't starve the others at a slow peer. */
  private void lookAhead(long now) {
    while (!overtaken.isEmpty() && overtaken.first() < cursor) {
      overtaken.pollFirst();
    }
    ahead = Math.max(ahead, cursor);
    while (ahead < cache.end() && !window.isOverfull() && overtaken.size() < OVERTAKEN_MAX) {
      CachedBatch entry = cache.from(ahead);
      if (entry == null || (newLead > 0 && !wanted.isEmpty())) {
        return;
      }
      ahead = entry.position() + 1;
      if (wants(entry.log().topic()) && !overtaken.contains(entry.position())) {
        overtake(entry, now);
      }
    }
  }

  /** A batch never overtakes one of its own log: the hole would stall the peer's subscribers. */
  private void overtake(CachedBatch entry, long now) {
    PeerLogState known = stateOf(entry.log().id());
    if (known.isLight(now) && known.skippedPosition() < cursor) {
      long before = window.sent();
      overtaken.add(entry.position());
      pass(entry, now);
      newLead = Math.min(newLead, 0) + window.sent() - before;
    } else {
      known.skip(entry.position());
      if (known.isLight(now) && !isPlain()) {
        control.announceLater(entry.log(), now);
      }
    }
  }

  private void pass(CachedBatch entry, long now) {
    boolean isUnvalidated = entry.use() == CachedBatch.Use.SUBSCRIBERS && !isOurs();
    if (isUnvalidated || entry.cameFrom(this)) {
      return;
    }
    if (isPlain()) {
      if (entry.use().isForPlainPeers()) {
        send(entry, now);
      } else {
        entry.handOver(); // it has had the same from another log
      }
      return;
    }
    LogState log = entry.log();
    if (!wants(log.topic())) {
      return;
    }
    PeerLogState known = stateOf(log.id());
    if (known.has(entry.number()) || entry.wasWithheldFrom(this)) {
      return;
    }
    if (log.isAhead(entry.number())) {
      control.announceLater(log, now);
      return;
    }
    PeerLogState.Mode mode = mode(log);
    boolean ours = log.introducer() == null; // no other node can bring it
    boolean isAuthor = log.id().author().equals(peer());
    boolean trial =
        mode == PeerLogState.Mode.TRIAL && !isAuthor && (ours || entry.batch().size() <= TRIAL_MAX);
    if (mode == PeerLogState.Mode.PUSH || trial || known.hasAskedFor(entry.number())) {
      send(entry, now);
      if (!isLone(entry)) { // a sent batch may be lost; for a lone one the repeats suffice
        control.announceLater(log, now);
      }
    } else if (isAuthor ? known.mayReport(now) : mode == PeerLogState.Mode.TRIAL) {
      control.announce(log, now);
    } else {
      control.announceLater(log, now);
    }
  }

  private static boolean isLone(CachedBatch entry) {
    if (entry.number() < entry.log().seen()) {
      return false; // it fills a hole, of which the peer may have been told
    }
    CachedBatch before = entry.log().held(entry.number() - 1);
    return before == null
        ? entry.number() == 1
        : entry.acceptedAt() - before.acceptedAt() > GossipControlQueue.ANNOUNCE_NANOS;
  }

  private void send(CachedBatch entry, long now) {
    wanted.remove(entry.position());
    for (WireMessage message : isPlain() ? entry.items() : List.of(entry.passedOn(now))) {
      int size = Frame.length(message);
      counters.add(GossipCounter.PUSHED);
      stateOf(entry.log().id()).sent(size, bytesPerSecond(), now);
      port.send(this, message, entry.position());
      window.sent(entry.position(), size, now);
    }
    if (!isOurs()) {
      entry.handOver();
    }
  }

  /** When {@link #turn} is due next; null if nothing is scheduled. */
  @Nullable
  Long deadline() {
    Long free = window.blockedUntil();
    return free == null ? control.deadline() : free;
  }

  @Override
  public String toString() {
    return String.valueOf(connection == null ? instance : connection.token());
  }
}
