package io.fencewire.server;

import io.fencewire.bus.message.LinkStatus;
import io.fencewire.bus.message.ServerCommand.CloseConnection;
import io.fencewire.peer.Budget;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerOrigin;
import io.fencewire.peer.Role;
import io.fencewire.protocol.handshake.Handshake;
import io.fencewire.protocol.handshake.ProtocolSession;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.UplinkStatus;
import io.fencewire.server.exchange.ConnectionRequests;
import io.fencewire.server.exchange.ConnectionStreams;
import io.fencewire.server.flight.FlightEvent;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One connection and all its state: its timers, queues and counts end with it. Only the server's
 * event loop touches it, and its state only moves forward.
 */
final class ServerConnection {
  private static final long RELEASE_NANOS = 50_000_000L;

  private final SocketPort socket;
  private final ServerPort observer;
  private final Direction direction;
  private final boolean isEdge;
  private final boolean isOnDemand;
  private final ListenAddress remote;
  private final PeerOrigin origin;
  private final ConnectionDeadlines deadlines;
  private final SendQueue queue;
  private final ReceiveCredit credit;
  private final ReceiveRateLimiter rate;
  private final CongestionWindow window;
  private final PeerActivity activity;
  private final ReplyMonitor replies;
  private final ReceiveBuffer received;
  private final PendingQueries questions = new PendingQueries();
  private final ConnectionRoleAssignments leases = new ConnectionRoleAssignments();
  private final ConnectionRequests requests = new ConnectionRequests();
  private final ConnectionStreams streams;
  private final MemberGate.PeerMembership membership = new MemberGate.PeerMembership();
  private final Set<Role> awaited = EnumSet.noneOf(Role.class);
  private final Set<ConnectionToken> rivals = new LinkedHashSet<>();

  private ConnectionState state = ConnectionState.DIALING;
  private @Nullable PeerId expected;
  private boolean looks;
  private boolean mayCross;
  private boolean isUpgrade;
  private @Nullable Handshake handshake;
  private @Nullable PeerConnection facts;
  private ServerPort.@Nullable Ending ending;
  private @Nullable ServerConnection contender;
  private @Nullable ServerConnection incumbent;
  private @Nullable ProtocolSession protocol;
  private LinkStatus reported = LinkStatus.UNKNOWN;
  private @Nullable Long dialledAt;
  private @Nullable TopicFilter peerTopics;
  private @Nullable TopicFilter ownTopics;
  private UplinkStatus peerStatus = UplinkStatus.WORKING;
  private UplinkStatus ownStatus = UplinkStatus.WORKING;
  private long openedAt;
  private long exchangedAt;
  private long servedApplicationAt;
  private long lingerNanos;
  private boolean hasServedApplication;
  private long provenAt;
  private long handshakeDueAt;
  private long tokenAt;
  private long handshakeBytes;
  private long number;

  /** A connection to or from {@code remote}, which for an outbound one is the address dialled. */
  ServerConnection(
      SocketPort socket,
      ServerPort observer,
      Direction direction,
      ListenAddress remote,
      ServerOptions options,
      ByteBudget budget,
      Budget published,
      LocalPauseDetector pauses,
      RttProbeScheduler.Group probes) {
    this.socket = socket;
    this.observer = observer;
    this.direction = direction;
    this.isEdge = options.profile().isEdge();
    this.isOnDemand = options.areForGuests();
    this.remote = remote;
    this.origin = PeerOrigin.of(remote);
    this.streams =
        new ConnectionStreams(direction == Direction.OUTBOUND, options.entry().circuitsMax());
    this.deadlines = new ConnectionDeadlines(socket, note -> observer.note(this, note));
    this.queue = new SendQueue(options.queues(), budget);
    this.credit = new ReceiveCredit(options.queues());
    this.rate = new ReceiveRateLimiter(published);
    this.window = new CongestionWindow(probes);
    this.activity = new PeerActivity(pauses);
    this.replies = new ReplyMonitor(this, observer);
    this.received = new ReceiveBuffer(options.profile().protocol().limits(), options.queues());
  }

  ConnectionState state() {
    return state;
  }

  boolean is(ConnectionState expected) {
    return state == expected;
  }

  /** Whether it is PREPARING or LIVE: it has a token, a peer and a slot. */
  boolean isHeld() {
    return state == ConnectionState.PREPARING || state == ConnectionState.LIVE;
  }

  /** The one way to change the state. */
  void become(ConnectionState next, String why) {
    assert next.ordinal() > state.ordinal() : state + " can't become " + next + ": " + why;
    ConnectionState from = state;
    state = next;
    if (from == ConnectionState.HANDSHAKING) {
      socket.handshakeEnded();
    }
    observer.became(this, from, why);
  }

  /** The server's own number of it, from its first moment on. */
  long number() {
    return number;
  }

  /** Assigns its number, and records its start. */
  void begun(long drawn) {
    number = drawn;
    observer.note(this, new FlightEvent.Began(direction, remote));
  }

  SocketPort socket() {
    return socket;
  }

  Direction direction() {
    return direction;
  }

  ListenAddress remote() {
    return remote;
  }

  /** Where an inbound peer says that it listens. Behind an ingress that is not believed. */
  ListenAddress claimedAddress() {
    boolean isWebSocket = socket.path() == PathKind.WEB_SOCKET;
    return new ListenAddress(remote.ip(), isWebSocket ? 0 : handshake().proven().listenPort());
  }

  /** Where the peer comes from, as far as its address tells. */
  PeerOrigin origin() {
    return origin;
  }

  /** Its slot; {@code age} is how long it has held that. */
  PeerEvictionPolicy.Slot slot(boolean isSpared, long age) {
    return new PeerEvictionPolicy.Slot(
        number, origin, age, isSpared, activity.fastestNanos(), activity.servedAt());
  }

  /** The only identity that is accepted, beyond the rules for its address; null for any. */
  @Nullable
  PeerId expected() {
    return expected;
  }

  void expect(@Nullable PeerId peer) {
    expected = peer;
  }

  /** Whether the expected peer is likely to dial us at the same moment, as a neighbour on the LAN is. */
  boolean mayCross() {
    return mayCross;
  }

  void mayCross(boolean isLikely) {
    mayCross = isLikely;
  }

  /** Whether it is to replace a relayed connection, at an address that the peer has shared with this node alone. */
  boolean isUpgrade() {
    return isUpgrade;
  }

  void markAsUpgrade() {
    isUpgrade = true;
  }

  /** Whether this end has dialled. Both ends of a punched connection have, though one of them is inbound. */
  boolean wasDialled() {
    return direction == Direction.OUTBOUND || dialledAt != null;
  }

  /** Whether it closes as soon as the peer is authenticated. */
  boolean looks() {
    return looks;
  }

  void looks(boolean only) {
    looks = only;
  }

  ConnectionDeadlines deadlines() {
    return deadlines;
  }

  /** What waits to be written. */
  SendQueue queue() {
    return queue;
  }

  /** The bound on what the peer was sent and has not read. */
  CongestionWindow window() {
    return window;
  }

  /** The topics that the peer wants; null unless it is an edge node. */
  @Nullable
  TopicFilter peerTopics() {
    return peerTopics;
  }

  void peerTopics(TopicFilter filter) {
    peerTopics = filter;
  }

  /** The topics that the peer takes us to want; null for all. */
  @Nullable
  TopicFilter ownTopics() {
    return ownTopics;
  }

  void ownTopics(TopicFilter filter) {
    ownTopics = filter;
  }

  /** What the peer has last said of itself as an uplink. */
  UplinkStatus peerStatus() {
    return peerStatus;
  }

  void peerStatus(UplinkStatus status) {
    peerStatus = status;
  }

  /** What the peer was last told of this node as an uplink. */
  UplinkStatus ownStatus() {
    return ownStatus;
  }

  void ownStatus(UplinkStatus status) {
    ownStatus = status;
  }

  /** What gossip was last told of it. */
  LinkStatus reported() {
    return reported;
  }

  void reported(LinkStatus status) {
    reported = status;
  }

  ReceiveCredit credit() {
    return credit;
  }

  /** How much of what it sends may be handled. */
  ReceiveRateLimiter rate() {
    return rate;
  }

  /** What has arrived and is not handled yet. */
  ReceiveBuffer received() {
    return received;
  }

  /** The handshake that runs on this connection. */
  Handshake handshake() {
    return Objects.requireNonNull(handshake, "no handshake yet");
  }

  void begin(Handshake begun) {
    handshake = begun;
  }

  /** What the peer has shown in a private network. */
  MemberGate.PeerMembership membership() {
    return membership;
  }

  /** Whether the peer is authenticated. */
  boolean isProven() {
    return handshake != null && handshake.isProven();
  }

  /** The peer's identity, if known: TLS authenticates it before the handshake does. */
  @Nullable
  PeerId shown() {
    if (isProven()) {
      return handshake().proven().peer();
    }
    return socket.greeted();
  }

  /** When its handshake times out, without the allowance for a policy. */
  long handshakeDueAt() {
    return handshakeDueAt;
  }

  void handshakeDueAt(long deadline) {
    handshakeDueAt = deadline;
  }

  /** When both sides of the handshake were done, here. */
  long provenAt() {
    return provenAt;
  }

  void provenAt(long now) {
    provenAt = now;
  }

  /** What the other roles are told; only for a connection that has a token. */
  PeerConnection facts() {
    return Objects.requireNonNull(facts, "no token yet");
  }

  boolean hasToken() {
    return facts != null;
  }

  ConnectionToken token() {
    return facts().token();
  }

  /** Its role instances and their leases. */
  ConnectionRoleAssignments leases() {
    return leases;
  }

  /** The roles that have not set up their state yet. */
  Set<Role> awaited() {
    return awaited;
  }

  /** The newer connection of the same peer that waits for this one to be probed. */
  @Nullable
  ServerConnection contender() {
    return contender;
  }

  /** Makes a newer connection wait, or, with null, ends its wait. */
  void contender(@Nullable ServerConnection newer) {
    if (contender != null) {
      contender.incumbent = null;
    }
    contender = newer;
    if (newer != null) {
      newer.incumbent = this;
    }
  }

  /** The older connection of the same peer whose probe this one waits for. */
  @Nullable
  ServerConnection incumbent() {
    return incumbent;
  }

  /** The weaker connections of the same peer, on siblings, that wait for this one to be probed. */
  Set<ConnectionToken> rivals() {
    return rivals;
  }

  /** Whether the next message may be taken from what has arrived. */
  boolean mayTake() {
    return switch (state) {
      case DIALING, CLOSED -> false;
      case HANDSHAKING -> incumbent == null && !handshake().isProving();
      case PREPARING -> !received.isFull() && !rate.isPaused();
      case LIVE -> !credit.isPaused() && !rate.isPaused();
      case CLOSING -> true;
    };
  }

  /** How long the peer has kept us waiting. */
  PeerActivity activity() {
    return activity;
  }

  /** Whether the peer answers. */
  ReplyMonitor replies() {
    return replies;
  }

  /** Pauses or resumes the socket, as {@link #mayTake} says. */
  void adjustReading(long now) {
    boolean wanted = mayTake();
    if (wanted == activity.isReading() || is(ConnectionState.CLOSED)) {
      return;
    }
    if (wanted) {
      activity.resumeReading(now);
      socket.resume();
    } else {
      activity.pauseReading(now);
      socket.pause();
    }
  }

  /** What the protocol of its network says about it; only for a connection that has a token. */
  ProtocolSession protocol() {
    return Objects.requireNonNull(protocol, "no protocol yet");
  }

  /**
   * Something of a request or a stream came or went. After internal traffic the dialling end of an
   * on-demand connection waits less: it alone knows that no reply is still on its way. A device behind
   * a gateway is the exception, because it soon needs its hub again.
   */
  void exchanged(long now, boolean isInternal) {
    boolean isToHub = (isEdge || !membership.ownScope().isAll())
        && peerTopics == null
        && membership.scope().isAll()
        && remote.isThrough();
    long linger = isInternal && !isToHub && facts().direction() == Direction.OUTBOUND
        ? ConnectionPromoter.INTERNAL_IDLE_NANOS
        : ConnectionPromoter.IDLE_NANOS;
    lingerNanos = lingerNanos == 0 ? linger : Math.max(linger, idleAt() - now);
    exchangedAt = now;
    hasServedApplication |= !isInternal;
    servedApplicationAt = isInternal ? servedApplicationAt : now;
  }

  /** Whether an on-demand connection may make room for another. A new one first gets time for its request. */
  boolean isReleasable(long now) {
    return isOnDemand
        && is(ConnectionState.LIVE)
        && !isExchanging()
        && queue.bytes() == 0
        && now - exchangedAt
            >= (hasServedApplication ? RELEASE_NANOS : ConnectionPromoter.INTERNAL_IDLE_NANOS);
  }

  /** Whether a close would hardly meet a request on its way. */
  boolean isIdle(long now) {
    return !isExchanging()
        && queue.bytes() == 0
        && (!hasServedApplication || now - servedApplicationAt >= ConnectionPromoter.IDLE_NANOS);
  }

  /** When a request or a stream last came or went. */
  long exchangedAt() {
    return exchangedAt;
  }

  /** Whether it ends when it is idle. */
  boolean isOnDemand() {
    return isOnDemand;
  }

  /** When an on-demand connection ends unless it is used again. */
  long idleAt() {
    return exchangedAt + lingerNanos;
  }

  /** When the socket was open. */
  long openedAt() {
    return openedAt;
  }

  void opened(long now) {
    openedAt = now;
  }

  void dialled(long now) {
    dialledAt = now;
  }

  /** How long its dial took, which is a round trip; 0 if it is inbound. */
  long dialNanos() {
    return dialledAt == null ? 0 : openedAt - dialledAt;
  }

  /**
   * Assigns its token once the peer is authenticated and admitted. Returns the handshake's
   * duration.
   */
  long named(PeerConnection told, ProtocolSession spoken, long now) {
    facts = told;
    protocol = spoken;
    tokenAt = now;
    handshakeBytes = received.fed();
    window.measured(provenAt - openedAt);
    if (told.traits().hasExtensions()) {
      received.acceptFragments();
      peerTopics = handshake().isEdge() ? TopicFilter.NONE : null;
      ownTopics = isEdge ? TopicFilter.NONE : null;
    }
    return now - openedAt;
  }

  boolean hasReceivedAfterHandshake() {
    return received.fed() > handshakeBytes;
  }

  /** How long it has had its token. */
  long age(long now) {
    return now - tokenAt;
  }

  /** Its unanswered pings and peer requests. */
  PendingQueries questions() {
    return questions;
  }

  /** Requests of applications, and of the peer. */
  ConnectionRequests requests() {
    return requests;
  }

  /** Streams between applications and the peer. */
  ConnectionStreams streams() {
    return streams;
  }

  /** Whether a request or a stream is open. */
  boolean isExchanging() {
    return requests.open() + streams.open() > 0;
  }

  /**
   * Whether bytes are queued for the peer, or its messages are not taken in yet, or it is in use.
   */
  boolean isBusy(long now) {
    return queue.bytes() > 0 || credit.open() > 0 || isInUse(now);
  }

  /**
   * Whether housekeeping has to wait for a request or a stream. Those of our applications count
   * while they are open. Those of the peer count only in its first minutes, or an untrusted peer
   * could hold its slot with them.
   */
  boolean isInUse(long now) {
    return isUsedByUs()
        || ((requests.isOpenByApplication() || streams.isOpenByPeer())
            && age(now) < CloseConnection.PEERS_USE_NANOS);
  }

  /** Whether a request or a stream of our applications is open. */
  boolean isUsedByUs() {
    return requests.isOpenByUs() || streams.isOpenByUs();
  }

  /** Why it ends, once that is known. */
  ServerPort.Ending ending() {
    return Objects.requireNonNull(ending, "not closed yet");
  }

  void ending(ServerPort.Ending why) {
    ending = why;
  }

  /** Direction, address and, once there is one, token: for logs. */
  @Override
  public String toString() {
    String name = facts == null ? "" : " " + facts.peer().brief() + " " + facts.token();
    String member = membership.name().isEmpty() ? "" : " (" + membership.name() + ")";
    return direction + " " + remote + name + member;
  }
}
