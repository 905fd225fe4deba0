package io.fencewire.gossip;

import io.fencewire.bus.message.Holding.Traffic;
import io.fencewire.bus.message.ServerCommand.Target;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The way to one other gossip: that of a peer, by one generation of its connection, or another
 * instance of this node, by the bus. It reads the journal at its own pace, and decides of each batch
 * whether the other end is sent it or told of it. Nothing is queued here.
 */
final class GossipLink {
  /** The other end is told how much was taken in whenever it is this much more. */
  static final int TOLD_MIN = 8 * 1024;

  /** Bytes of one link that may wait for their signature and their validator. */
  static final int JUDGING_MAX = 256 * 1024;

  /** A batch longer than this is announced first, where it is not known yet whether it is wanted. */
  static final int TRIAL_MAX = 16 * 1024;

  /** Requested batches that are queued, and that are looked up in a turn. The rest waits. */
  static final int WANTED_MAX = 1_024;

  /** How much more than {@link SendWindow#BYTES_MAX} may be on its way for light logs. */
  private static final int AHEAD_BYTES = 64 * 1024;

  private static final int OVERTAKEN_MAX = 4_096;

  /**
   * Logs whose ways are remembered; the oldest goes, and has to find its way again if it is in use.
   */
  private static final int TERMS_MAX = 16_384;

  private final @Nullable PeerConnection connection;
  private final @Nullable RoleInstance instance;
  private final GossipPort port;
  private final BatchCache journal;
  private final GossipCounters tally;
  private final Map<LogId, PeerLogState> terms = new BoundedMap<>(TERMS_MAX);
  private final SendWindow window = new SendWindow();
  private final ControlQueue words = new ControlQueue();
  private Lease lease = Lease.NONE;
  private boolean live;

  // Where it began to read the journal, and how far it has read.
  private long begunAt;
  private long cursor;

  // How far the journal was searched for light logs, beyond the cursor; and what was sent of it.
  private long ahead;
  private final TreeSet<Long> overtaken = new TreeSet<>();

  private final TreeMap<Long, CachedBatch> wanted =
      new TreeMap<>(); // by position: the oldest first
  private int looked;

  // For each log, the rest of its latest request that had no room in `wanted`.
  private final Map<LogState, LogRange> deferred = new BoundedMap<>(TERMS_MAX);

  // What the other end has brought, in bytes.
  private long brought;
  private long told;
  private long judging;
  private long heardAt;
  private long liveAt;
  private long repairedAt;

  /** The link to a peer. */
  GossipLink(PeerConnection connection, GossipPort port, BatchCache journal, GossipCounters tally) {
    this(connection, null, port, journal, tally);
  }

  /** The link to another instance of this node. */
  GossipLink(RoleInstance instance, GossipPort port, BatchCache journal, GossipCounters tally) {
    this(null, instance, port, journal, tally);
  }

  private GossipLink(
      @Nullable PeerConnection connection,
      @Nullable RoleInstance instance,
      GossipPort port,
      BatchCache journal,
      GossipCounters tally) {
    this.connection = connection;
    this.instance = instance;
    this.port = port;
    this.journal = journal;
    this.tally = tally;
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

  /** Whether it is another instance of this node, whose judgement is ours. */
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

  /** Whether the other end knows transactions and solutions alone. */
  boolean isPlain() {
    return connection != null && !connection.traits().hasExtensions();
  }

  /** What the server needs to know to write to it. */
  Target target() {
    return new Target(Objects.requireNonNull(token()), lease);
  }

  /** Under another lease the server counts anew. */
  void renew(Lease other) {
    if (!lease.equals(other)) {
      lease = other;
      window.restart();
    }
  }

  boolean isLive() {
    return live;
  }

  /** It may be written to from now on; it reads the journal from here on. */
  void begin(long position, long now) {
    heardAt = now;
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
    terms.clear();
  }

  // What the other end has said.

  private PeerLogState terms(LogId log) {
    return terms.computeIfAbsent(log, PeerLogState::new);
  }

  /** The other end has these, and announces them from now on. */
  void has(LogRange range) {
    terms(range.log()).has(range.from(), range.to());
  }

  private boolean isKnownThere(LogRange range) {
    PeerLogState known = terms.get(range.log());
    return known != null && known.has(range.from()) && known.has(range.to());
  }

  /** It has brought this batch. */
  void brought(LogId log, long number) {
    terms(log).brought(number);
  }

  /** The last batch of a log that it may have; 0 if there is none. */
  long mayHaveTo(LogId log) {
    PeerLogState known = terms.get(log);
    return known == null ? 0 : known.mayHaveTo();
  }

  /** The first batches from this one on that are missing here and that it may have; or null. */
  @Nullable
  LogRange offers(LogId log, long from, RepairScheduler.Missing missing) {
    PeerLogState known = terms.get(log);
    return known == null ? null : known.offers(from, missing);
  }

  /** It does not have these, whatever it said. */
  void lacks(LogRange range, RepairScheduler.Missing missing) {
    terms(range.log()).lacks(range.from(), range.to(), missing);
  }

  /** It gets this log from another node. */
  void stop(LogId log) {
    terms(log).stop();
  }

  /** Whether it may have no other node that sends it this log. */
  boolean isFedByUs(LogState log) {
    return way(log) != PeerLogState.Way.ANNOUNCE;
  }

  private PeerLogState.Way way(LogState log) {
    return terms(log.id()).way(log.isHeld() && log.heldSince() < begunAt);
  }

  /** It asks for batches, and perhaps for all that follow. */
  void wants(LogRange range, @Nullable LogState log, boolean follow, long now) {
    terms(range.log()).asks(range.from(), range.to(), follow);
    if (log != null) {
      enqueue(log, range, now);
    }
  }

  private void enqueue(LogState log, LogRange range, long now) {
    CachedBatch next = log.heldFrom(range.from());
    while (next != null && next.number() <= range.to()) {
      if (wanted.size() >= WANTED_MAX || looked++ >= WANTED_MAX) {
        deferred.put(log, new LogRange(range.log(), next.number(), range.to()));
        return;
      }
      if (!window.isFlying(next.position(), now)) {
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

  /** It is to be asked to stop; answers whether it was not asked yet. */
  boolean asksToStop(LogId log) {
    return terms(log).asksToStop();
  }

  /** We have asked it for this log again. */
  void resumed(LogId log) {
    terms(log).resumed();
  }

  /** This many more of its bytes are being judged; fewer, if negative. */
  void judging(long bytes) {
    judging += bytes;
  }

  /** It has said something. */
  void heard(long now) {
    heardAt = now;
  }

  /** When it became live. */
  long liveAt() {
    return liveAt;
  }

  /** It has brought a batch that it was asked for. */
  void repaired(long now) {
    repairedAt = now;
  }

  /** When it last did, or else when it became live. */
  long repairedAt() {
    return repairedAt;
  }

  /** When it last said something. */
  long heardAt() {
    return heardAt;
  }

  /** It has brought so many bytes, in all. */
  void brought(long bytes) {
    brought = Math.max(brought, bytes);
  }

  /** It has brought so many bytes more. */
  void broughtMore(int bytes) {
    brought += bytes;
  }

  // What has become of what it was sent.

  /** How many bytes, in all, have left for the other end. */
  void arrived(long bytes) {
    // An instance that has taken us for gone counts anew.
    window.arrived(isOurs() ? bytes : Math.max(window.arrived(), bytes));
  }

  /** What a server says that it has counted for us. */
  void align(Traffic counted, long now) {
    brought = counted.brought(); // whatever of it has not come will not come
    told = 0;
    window.align(counted.queued(), counted.written(), now);
  }

  /**
   * The server could not write a batch. If there was no room it comes again, behind what is new.
   *
   * @param entry the batch, if the journal still has it
   * @param forGood whether this peer can't be given it at all; then it is kept for another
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

  /** The server could not write the word of this name. */
  void refusedWord(long name, boolean forGood, long now) {
    if (!forGood) {
      window.block(now);
      words.refused(name);
    }
  }

  // What it is told.

  /** The other end is told at once what there is of these logs. */
  void tell(Stream<LogState> logs, long now) {
    logs.forEach(log -> words.tell(log, now));
  }

  /** Words of ours may have been lost: the other end is told of this log again. */
  void tellAgain(LogState log, long now) {
    if (!isPlain()) {
      terms(log.id()).resumed();
      words.tellLater(log, now);
    }
  }

  /** Writes a message that belongs to no place in the journal. */
  void hand(WireMessage message) {
    port.send(this, message, words.name(message));
  }

  // What it is sent.

  /** It gets what was published before it came and no peer has got yet. */
  void wantsUnheard() {
    CachedBatch entry = journal.from(0);
    while (entry != null && entry.position() < cursor) {
      if (!entry.isHandedOver()
          && entry.use().isForPlainPeers()
          && !entry.items().isEmpty()) {
        wanted.put(entry.position(), entry);
      }
      entry = journal.from(entry.position() + 1);
    }
  }

  /** Whether it has not read the journal up to this position. */
  boolean isBehind(long position) {
    return cursor < position;
  }

  /** Sends on, first what is new and then what was asked for, as long as there is room. */
  void turn(long now) {
    looked = 0;
    if (brought - told >= TOLD_MIN && judging < JUDGING_MAX) {
      told = brought;
      port.taken(this, brought); // with more to judge than its share, it has to wait
    }
    if (!live || !window.isOpen(now)) {
      return;
    }
    if (cursor < journal.end() || !wanted.isEmpty() || !deferred.isEmpty()) {
      send(now);
      looked = 0;
    }
    words.turn(this::isKnownThere, this::hand, now);
  }

  private void send(long now) {
    if (isOurs()) {
      window.align(
          window.arrived(), window.arrived(), now); // no server lists what the bus has lost
    }
    if (ahead >= cursor) { // it was behind: a long batch would leave no room for the others
      lookAhead(now);
    }
    boolean more = true;
    while (more && !window.isFull(0)) {
      boolean news = readOn(now);
      Map.Entry<Long, CachedBatch> asked = nextWanted(now);
      if (asked != null && journal.at(asked.getKey()) != null) {
        send(asked.getValue(), now);
      }
      more = news || asked != null;
    }
    if (cursor < journal.end()) {
      lookAhead(now);
    }
  }

  /** The next batch of the journal: pushed, announced later, or known there. */
  private boolean readOn(long now) {
    CachedBatch entry = journal.from(cursor);
    if (entry == null) {
      cursor = journal.end();
      return false;
    }
    cursor = entry.position() + 1;
    if (!overtaken.isEmpty() && overtaken.remove(entry.position())) {
      return true;
    }
    pass(entry, now);
    return true;
  }

  /** An author with much to say must not keep a slow peer from hearing the others. */
  private void lookAhead(long now) {
    while (!overtaken.isEmpty() && overtaken.first() < cursor) {
      overtaken.pollFirst();
    }
    ahead = Math.max(ahead, cursor);
    while (ahead < journal.end()
        && !window.isFull(AHEAD_BYTES)
        && overtaken.size() < OVERTAKEN_MAX) {
      CachedBatch entry = journal.from(ahead);
      if (entry == null) {
        return;
      }
      ahead = entry.position() + 1;
      if (terms(entry.log().id()).isLight(now)) {
        overtaken.add(entry.position());
        pass(entry, now);
      }
    }
  }

  private void pass(CachedBatch entry, long now) {
    boolean unjudged = entry.use() == CachedBatch.Use.SUBSCRIBERS && !isOurs();
    if (unjudged || entry.cameFrom(this)) {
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
    PeerLogState known = terms(log.id());
    if (known.has(entry.number())) {
      return;
    }
    if (log.isAhead(entry.number())) {
      words.tellLater(log, now);
      return;
    }
    PeerLogState.Way way = way(log);
    boolean ours = log.introducer() == null; // no other node can bring it
    boolean trial = way == PeerLogState.Way.TRIAL && (ours || entry.batch().size() <= TRIAL_MAX);
    if (way == PeerLogState.Way.PUSH || trial || known.hasAskedFor(entry.number())) {
      send(entry, now);
      words.tellLater(log, now);
    } else if (way == PeerLogState.Way.TRIAL) {
      words.tell(log, now);
    } else {
      words.tellLater(log, now);
    }
  }

  private void send(CachedBatch entry, long now) {
    wanted.remove(entry.position());
    for (WireMessage message : isPlain() ? entry.items() : List.of(entry.passedOn(now))) {
      int size = Frame.length(message);
      tally.add(GossipCounter.PUSHED);
      terms(entry.log().id()).sent(size, now);
      port.send(this, message, entry.position());
      window.sent(entry.position(), size, now);
    }
    if (!isOurs()) {
      entry.handOver();
    }
  }

  /** When it has something to say by itself; null if it has not. */
  @Nullable
  Long deadline() {
    Long free = window.blockedUntil();
    return free == null ? words.deadline() : free;
  }

  @Override
  public String toString() {
    return String.valueOf(connection == null ? instance : connection.token());
  }
}
