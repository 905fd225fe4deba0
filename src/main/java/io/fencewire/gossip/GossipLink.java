package io.fencewire.gossip;

import io.fencewire.bus.message.Holding.Traffic;
import io.fencewire.bus.message.LinkStatus;
import io.fencewire.bus.message.ServerCommand.Target;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerOrigin;
import io.fencewire.peer.RoleInstance;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The link to one other gossip instance: a peer's, over one generation of its connection, or
 * another one of this node, over the bus. It holds what is known of the other end. Its {@link
 * BatchSender} sends the batches.
 */
final class GossipLink {
  /** Consumed bytes are reported to the other end in steps of this size. */
  static final int TOLD_MIN = 8 * 1024;

  /** Bytes of one link that may wait for validation; beyond that it gets backpressure. */
  static final int VALIDATING_MAX = 256 * 1024;

  /** The upper bound of {@link #answerNanos}: a peer can fake its RTT. */
  private static final long ANSWER_MAX_NANOS = 4_000_000_000L;

  /**
   * Logs whose state is kept. The oldest is evicted, and starts with a trial if it is used again.
   */
  static final int LOG_STATES_MAX = 16_384;

  private static final long HUB_REPEAT_NANOS = 30_000_000_000L;

  private final @Nullable PeerConnection connection;
  private final @Nullable RoleInstance instance;
  private final String subnet;
  private final GossipPort port;
  private final BatchSender sender;
  private final Map<LogId, PeerLogState> logStates = new LinkedHashMap<>();
  private final Map<String, ValidationPipeline.TopicBudget> slowTopics = new HashMap<>();
  private final SendWindow window;
  private final GossipControlQueue control = new GossipControlQueue();
  private Lease lease = Lease.NONE;
  private @Nullable Issuer issuer;
  private ReadScope scope = ReadScope.ALL;
  private @Nullable TopicFilter requested;
  private @Nullable TopicFilter filter;
  private boolean awaitsFilter;
  private boolean isUnused;
  private boolean takesLookups = true;
  private @Nullable LinkScheduler scheduler;
  private long number;
  private boolean hasEvicted;

  // Bytes received from the other end.
  private long brought;
  private long told;
  private long validatingBytes;
  private long heardAt;
  private long receivingAt;
  private boolean isResponsive = true;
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
    this.subnet = connection == null || connection.isRelayed() || !isInbound()
        ? ""
        : PeerOrigin.of(connection.address()).network();
    this.window = new SendWindow();
    this.sender = new BatchSender(this, window, control, port, cache, counters);
  }

  BatchSender sender() {
    return sender;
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

  boolean isInbound() {
    return connection != null && connection.direction() == Direction.INBOUND;
  }

  /** The subnet from which the peer has dialled. All peers behind relays have the same. */
  String subnet() {
    return subnet;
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

  /** Whether it is a peer with extensions, and so neither a plain one nor another instance. */
  boolean isFencewirePeer() {
    return !isOurs() && !isPlain();
  }

  /** The key that has signed the peer's certificate; null if it has none. */
  @Nullable
  Issuer issuer() {
    return issuer;
  }

  void setIssuer(@Nullable Issuer key) {
    issuer = key;
  }

  /** What the other end may read. */
  ReadScope scope() {
    return scope;
  }

  void setScope(ReadScope next) {
    wake();
    scope = next;
    control.retain(this::mayRead);
    setFilter(requested);
  }

  boolean mayRead(LogState log) {
    return scope.allows(log.id(), log.topic());
  }

  /** The topics that the peer has asked for; null unless it says that it is an edge node. */
  @Nullable
  TopicFilter requested() {
    return requested;
  }

  /** The topics that the peer wants and may read; null unless it is an edge node, or restricted. */
  @Nullable
  TopicFilter filter() {
    return filter;
  }

  void setFilter(@Nullable TopicFilter wanted) {
    requested = wanted;
    filter = scope.limit(wanted);
    if (scheduler != null) {
      scheduler.put(this);
    }
  }

  /** Whether the peer is an edge node whose first filter has not arrived. */
  boolean awaitsFilter() {
    return awaitsFilter;
  }

  void setAwaitsFilter(boolean value) {
    awaitsFilter = value;
  }

  /** Whether this device or gateway keeps the link in reserve. Neither end then pushes or announces messages. */
  boolean isUnused() {
    return isUnused;
  }

  void setUnused(boolean value) {
    isUnused = value;
    if (scheduler != null) {
      scheduler.put(this); // a link in reserve takes no lookups
    }
  }

  boolean wants(String topic) {
    return !isUnused
        && (filter == null
            || (TopicMessage.isInternal(topic) ? takesLookups : filter.matches(topic)));
  }

  /** If this node is a hub, an edge peer gets its lookups as requests. */
  void withholdLookups(boolean isHub) {
    takesLookups = !isHub || !isFencewirePeer();
  }

  /** Whether it is a peer that forwards the batches of every topic. */
  boolean forwardsAll() {
    return !isOurs() && !isPlain() && filter == null && !isUnused;
  }

  /** Whether the other end serves this node as its gateway. */
  boolean isToGateway() {
    return filter != null && filter.isOfGateway();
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
    return scheduler != null;
  }

  /** It may have work in this turn. */
  void wake() {
    if (scheduler != null) {
      scheduler.wake(this);
    }
  }

  /** Makes the link live; it reads the cache from this position. */
  void begin(LinkScheduler turns, long position, long now) {
    heardAt = now;
    receivingAt = now;
    liveAt = now;
    repairedAt = now;
    window.begin(now);
    scheduler = turns;
    number = turns.nextNumber();
    logStates.keySet().forEach(log -> turns.addLog(this, log));
    sender.begin(position);
    turns.put(this);
  }

  /** It is higher for a link that has become live later. */
  long number() {
    return number;
  }

  void end() {
    logStates.keySet().forEach(this::unlist);
    scheduler = null;
    sender.end(); // an entry remembers the links that have sent it, and must not keep all this
    logStates.clear();
  }

  // Input from the other end.

  PeerLogState stateOf(LogId log) {
    PeerLogState known = logStates.get(log);
    if (known != null) {
      return known;
    }
    if (logStates.size() == LOG_STATES_MAX) {
      LogId oldest = logStates.keySet().iterator().next();
      logStates.remove(oldest);
      unlist(oldest);
      hasEvicted = true;
    }
    PeerLogState added = new PeerLogState(log);
    logStates.put(log, added);
    if (scheduler != null) {
      scheduler.addLog(this, log);
    }
    return added;
  }

  private void unlist(LogId log) {
    if (scheduler != null) {
      scheduler.removeLog(this, log);
    }
  }

  /** At least those of these logs that either end has named. */
  List<LogState> namedOf(LogRegistry logs) {
    return hasEvicted
        ? List.copyOf(logs.all())
        : logStates.keySet().stream().map(logs::get).filter(Objects::nonNull).toList();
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

  /** The last batch of a log that either end has named; 0 if there is none. */
  long lastTold(LogId log) {
    PeerLogState known = logStates.get(log);
    return known == null ? 0 : known.lastTold();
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
    return sender.mode(log) != PeerLogState.Mode.ANNOUNCE;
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
    wake();
  }

  boolean isValidationFull() {
    return validatingBytes >= VALIDATING_MAX;
  }

  /** By topic, the budgets of its batches that wait for a slow validator. */
  Map<String, ValidationPipeline.TopicBudget> slowTopics() {
    return slowTopics;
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

  boolean isResponsive() {
    return isResponsive;
  }

  void setResponsive(boolean responsive) {
    isResponsive = responsive;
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

  /** The bytes of batches that were sent, and that the other end may not have read. */
  long undeliveredBytes() {
    return Math.max(0, window.sent() - (isOurs() ? window.arrived() : deliveredBytes()));
  }

  /** Whether the peer has read so many. The server does not report a last small step. */
  boolean hasDelivered(long total) {
    return deliveredBytes() + window.status().stepBytes() > total;
  }

  /** Adopts the server's byte counts. Returns whether they show a loss. */
  boolean align(Traffic counted, long now) {
    boolean hasLostInput = brought < counted.brought();
    long sent = window.sent();
    brought = counted.brought(); // whatever of it has not come will not come
    told = 0;
    window.align(counted.queued(), counted.written(), now);
    return hasLostInput || window.sent() < sent;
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
    wake();
  }

  /** Announces this log again: control messages may have been lost. */
  void announceAgain(LogState log, long now) {
    if (!isPlain()
        && wants(log.topic())
        && !sender.isStandbyFor(log, now)
        && !repeatsLater(log, now)) {
      stateOf(log.id()).resumed();
      control.announceLater(log, now);
      wake();
    }
  }

  /** A hub forwards one batch after another from different devices. An early repeat would follow each. */
  private boolean repeatsLater(LogState log, long now) {
    CachedBatch last = log.held(log.seen());
    return !takesLookups
        && forwardsAll()
        && log.introducer() != null
        && now - log.activeAt() < HUB_REPEAT_NANOS
        && last != null
        && BatchSender.isLone(last);
  }

  /** The primary hub has this own log up to that batch. If this is a standby hub, it is told later. */
  void postpone(LogState log, long number, long now) {
    if (sender.isStandbyFor(log, now)
        && !sender.wasDirectLately(now)
        && lastTold(log.id()) > 0
        && number >= log.seen()
        && control.postpone(log, now)) {
      stateOf(log.id()).postponed(number);
      wake();
    }
  }

  /** Announces which of these batches it was never told of. The peer then stops repeating them. */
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

  /** Whether the {@link SingleCopyScheduler} withholds this batch from it. */
  boolean isWithheld(LogId log, long number) {
    PeerLogState known = logStates.get(log);
    return known != null && known.isWithheld(number);
  }

  /** Whether the peer wrote this log, and may withhold from us what it has not announced. */
  boolean mayWithhold(LogId log) {
    return isLive() && !isPlain() && log.author().equals(peer()) && mayHaveTo(log) > 0;
  }

  /** Reports consumed bytes, and sends the batches and control messages that are due. */
  void turn(long now) {
    sender.beginTurn();
    if (brought - told >= TOLD_MIN && validatingBytes < VALIDATING_MAX) {
      told = brought;
      port.taken(this, brought); // beyond its validation quota, it gets backpressure
    }
    if (!isLive() || !window.isOpen(now)) {
      return;
    }
    sender.turn(now);
    control.turn(range -> stateOf(range.log()).toAnnounce(range, false), this::hand, now);
  }

  /** When {@link #turn} is due next; null if nothing is scheduled. */
  @Nullable
  Long deadline() {
    Long free = window.blockedUntil();
    return free != null ? free : control.deadline();
  }

  @Override
  public String toString() {
    return String.valueOf(connection == null ? instance : connection.token());
  }
}
