package io.fencewire.server;

import io.fencewire.bus.message.SiblingMessage;
import io.fencewire.peer.Budget;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.aleo.AleoProtocol;
import io.fencewire.protocol.handshake.FencewireProtocol;
import io.fencewire.protocol.handshake.HandshakeComputation;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.handshake.NetworkProtocol;
import io.fencewire.protocol.handshake.ProtocolFamily;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireMessage;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one peer server: it is called with an event and the time, and acts through
 * its ports.
 *
 * <p>A connection passes, in this order: {@link HandshakeDriver};
 * {@link DuplicateConnectionResolver} if the peer has another connection;
 * {@link ConnectionPromoter} to LIVE; {@link MessageReceiver}, {@link MessageSender} and
 * {@link ExchangeRouter}; {@link TimeoutHandler}; {@link ConnectionCloser}.
 *
 * <p>Every method that changes state runs as one {@link #turn}.
 */
final class PeerServer {
  private final ServerOptions options;
  private final ServerPort port;
  private final NetworkProtocol protocol;
  private final ConnectionTable table;
  private final LocalPauseDetector pauses;
  private final ServerCounters counters = new ServerCounters();
  private final ByteBudget budget;
  private final Budget published = ReceiveRateLimiter.ofAll();
  private final AdmissionControl admission;
  private final RoleInstances instances;
  private final SiblingConnections siblings;
  private final PeerTakeover takeover;
  private final DialRules dials;
  private final MessageSender sender;
  private final RttProbeScheduler.Group probes = new RttProbeScheduler.Group();
  private final MemberGate members;
  private final ExchangeRouter exchanges;
  private final ConnectionCloser closer;
  private final DuplicateConnectionResolver duplicates;
  private final ConnectionPromoter promoter;
  private final HandshakeDriver handshakes;
  private final MessageReceiver receiver;
  private final TimeoutHandler timeouts;
  private final ServerShutdown shutdown;
  private boolean inTurn;

  /**
   * A server that has nothing yet.
   *
   * @param random for nonces: a secure source, outside of tests
   * @param jvm the name of the JVM it runs in
   */
  PeerServer(
      ServerOptions options,
      HandshakeSettings settings,
      ServerId serverId,
      ServerPort port,
      RandomGenerator random,
      String jvm,
      long now) {
    ServerOptions.Times times = options.times();
    this.options = options;
    this.port = port;
    this.protocol = settings.profile().protocol() == ProtocolFamily.ALEO
        ? new AleoProtocol(settings, options.queues().outboundBytes())
        : new FencewireProtocol(settings.ping());
    this.table = new ConnectionTable(serverId);
    this.pauses = new LocalPauseDetector(now);
    this.budget = new ByteBudget(options.queues().totalBytes());
    this.instances = new RoleInstances(jvm, pauses);
    this.siblings = new SiblingConnections(times.snapshot().toNanos(), pauses, counters);
    this.admission =
        new AdmissionControl(options, table, siblings, serverId.high() ^ serverId.low());
    this.takeover = new PeerTakeover(
        siblings,
        new OrphanedPeerRedialer(serverId, options.access()::isTrusted, counters),
        pauses,
        jvm);
    this.dials = new DialRules(table, siblings, admission, protocol);
    this.sender = new MessageSender(table, port, counters, times.stallNanos());
    this.members = new MemberGate(sender);
    this.exchanges = new ExchangeRouter(table, sender, members, port, counters);
    this.closer = new ConnectionCloser(
        table,
        sender,
        port,
        counters,
        new ReferralSelector(table, siblings, random),
        // Only Fencewire peers say whether they have enough others.
        protocol instanceof FencewireProtocol && !options.areForGuests() && options.inboundMax() > 0
            ? new StrandedPeerDetector()
            : null,
        exchanges,
        times.flush().toNanos());
    this.duplicates = new DuplicateConnectionResolver(
        options.areForGuests(),
        settings,
        random,
        times,
        table,
        siblings,
        closer,
        sender,
        port,
        new DuplicateKeyDetector());
    Set<Role> prepared = options.purpose() == ServerOptions.Purpose.RELAYED
        ? EnumSet.of(Role.HEARTBEAT)
        : EnumSet.of(Role.HEARTBEAT, Role.GOSSIP);
    this.promoter = new ConnectionPromoter(
        options.areForGuests(),
        prepared,
        table,
        instances,
        duplicates,
        protocol,
        port,
        counters,
        times);
    this.handshakes = new HandshakeDriver(
        settings, random, times, admission, members, duplicates, promoter, closer, sender, port);
    this.receiver = new MessageReceiver(
        handshakes, duplicates, closer, exchanges, members, sender, port, counters);
    this.timeouts =
        new TimeoutHandler(times, closer, promoter, duplicates, receiver, exchanges, sender);
    this.shutdown = new ServerShutdown(table, closer, takeover);
  }

  /**
   * The one way in: does something, then what has waited for it, and writes what all of that has
   * queued. So no caller has to remember either. A turn within a turn is a part of it.
   */
  private <T> T turn(long now, Supplier<T> event) {
    if (inTurn) {
      return event.get();
    }
    inTurn = true;
    try {
      applyPolicy(now); // before any batch that gossip has accepted under it
      T result = event.get();
      applyPolicy(now);
      settle(now);
      sender.flush(now);
      return result;
    } finally {
      inTurn = false;
    }
  }

  /** Passes a new policy on. A peer that it excludes gets it too, and is closed. */
  private void applyPolicy(long now) {
    if (members.takeChanged()) {
      for (ServerConnection connection : table.listHeld()) {
        members.sendPolicy(connection);
        String refusal = members.refusal(connection);
        if (refusal != null) {
          closer.close(connection, CloseReason.NOT_ADMITTED, refusal, now);
        } else {
          members.noteTopics(connection);
          exchanges.revoke(connection);
        }
        if (members.updateScopes(connection) && connection.queue().hasWaitingData()) {
          // Queued frames don't show their topics, and one may be half sent.
          closer.close(
              connection,
              CloseReason.NO_REASON_GIVEN,
              "it has lost a right to read, and data was queued for it",
              now);
          connection.queue().dropData();
        }
      }
    }
  }

  private void settle(long now) {
    List<ServerConnection> freed = closer.takeFreed();
    List<ServerConnection> promoted = promoter.takePromoted();
    while (!freed.isEmpty() || !promoted.isEmpty()) {
      for (ServerConnection connection : freed) {
        handshakes.decide(connection, now); // its older rival has ended
        receiver.drain(connection, now);
      }
      for (ServerConnection connection : promoted) {
        sender.report(connection, false);
        receiver.drain(connection, now); // what came before it was LIVE
      }
      freed = closer.takeFreed();
      promoted = promoter.takePromoted();
    }
  }

  private void turn(long now, Runnable event) {
    turn(now, () -> {
      event.run();
      return true;
    });
  }

  // What happens on the sockets.

  /** A socket was accepted; null if it was refused and is closed already. */
  @Nullable
  ServerConnection accepted(SocketPort socket, ListenAddress remote, long now) {
    counters.count(ServerCounters.Event.ACCEPTED);
    CloseReason refusal =
        shutdown.hasBegun() ? CloseReason.SHUTDOWN : admission.atAccept(remote, now);
    if (refusal == CloseReason.TOO_MANY_ATTEMPTS) {
      port.refused(
          remote, new ServerPort.Ending(refusal, CloseOrigin.SERVER, "see server.attempts"));
      socket.refuse();
    } else if (refusal != null) {
      socket.close();
    }
    if (refusal != null) {
      counters.closed(refusal);
      return null;
    }
    ServerConnection connection = open(socket, Direction.INBOUND, remote);
    turn(now, () -> handshakes.begin(connection, now));
    return connection;
  }

  /** Counts and logs the sockets that were closed at their accept. */
  void refused(long count, ListenAddress last) {
    counters.refusedAtAccept(count);
    port.refused(
        last,
        new ServerPort.Ending(
            CloseReason.PENDING_FULL, CloseOrigin.SERVER, "the handshake threads are busy"));
  }

  /** Dials an address, with the default timeout; {@link #refusalToDial} is asked before. */
  ServerConnection dial(ListenAddress address, long now) {
    return dial(address, null, dialNanos(), now);
  }

  /** How long a dial may take until there is an open socket. */
  long dialNanos() {
    return options.times().dial().toNanos();
  }

  /**
   * Dials an address, and gives up after {@code timeout} nanoseconds without an open socket.
   *
   * @param expected the only identity that is accepted there, if the address alone permits others
   */
  ServerConnection dial(ListenAddress address, @Nullable PeerId expected, long timeout, long now) {
    return dial(port.dial(address), Direction.OUTBOUND, address, expected, timeout, now);
  }

  /** The same with a socket that is being opened. It is inbound if the peer dials too, and begins the handshake. */
  ServerConnection dial(
      SocketPort socket,
      Direction direction,
      ListenAddress address,
      @Nullable PeerId expected,
      long timeout,
      long now) {
    counters.count(ServerCounters.Event.DIALLED);
    protocol.dialled(address, now);
    ServerConnection connection = open(socket, direction, address);
    connection.expect(expected);
    connection.dialled(now);
    connection.deadlines().set(TimeoutKind.DIAL, now + timeout);
    return connection;
  }

  /** Why an address can't be dialled now, or null if it can. */
  @Nullable
  CloseReason refusalToDial(ListenAddress address, long now) {
    return shutdown.hasBegun() ? CloseReason.SHUTDOWN : dials.refusal(address, now);
  }

  /** What is known of an address before it is dialled. */
  DialRules dials() {
    return dials;
  }

  private ServerConnection open(SocketPort socket, Direction direction, ListenAddress remote) {
    ServerConnection connection = new ServerConnection(
        socket, port, direction, remote, options, budget, published, pauses, probes);
    socket.ownedBy(connection);
    table.add(connection);
    return connection;
  }

  /** The socket of a dial is open. */
  void opened(ServerConnection connection, long now) {
    turn(now, () -> handshakes.begin(connection, now));
  }

  /** A queued handshake has its turn. Returns whether it goes on. */
  boolean dequeued(ServerConnection connection, long now) {
    return turn(now, () -> handshakes.dequeued(connection, now));
  }

  /** Bytes have arrived. */
  void received(ServerConnection connection, byte[] bytes, long now) {
    if (!connection.is(ConnectionState.CLOSED)) {
      turn(now, () -> receiver.received(connection, bytes, now));
    }
  }

  /** The costly part of a step of a handshake is done, or can't be. */
  void proved(ServerConnection connection, HandshakeComputation.Result result, long now) {
    turn(now, () -> {
      handshakes.proved(connection, result, now);
      receiver.drain(connection, now);
    });
  }

  /** The enrolment service has replied to a step; with nothing if it has failed. */
  void enrolmentReplied(ServerConnection connection, Bytes body, long now) {
    turn(now, () -> handshakes.enrolmentReplied(connection, body, now));
  }

  /** The write in flight has left for the kernel. */
  void written(ServerConnection connection, long now) {
    turn(now, () -> {
      sender.written(connection);
      exchanges.written(connection, now);
    });
  }

  /** A part of a long write has left for the kernel. */
  void progressed(ServerConnection connection, long now) {
    connection.activity().progressed(now);
  }

  /** The socket has ended, or could not be opened. */
  void socketClosed(ServerConnection connection, CloseReason reason, String why, long now) {
    var ending = new ServerPort.Ending(reason, CloseOrigin.SOCKET, why);
    turn(now, () -> {
      receiver.releaseHeldGossip(connection);
      closer.close(connection, ending, now);
    });
  }

  /** The connection's timer has fired. */
  void wake(ServerConnection connection, long now) {
    turn(now, () -> timeouts.wake(connection, now));
  }

  // What is asked about connections.

  /** Writes a message, if the permit still holds; {@code frame} is its encoding. */
  Outcome send(MessageSender.Permit permit, WireMessage message, byte[] frame, long now) {
    return turn(now, () -> sender.send(permit, message, frame, now));
  }

  /** Does several things as one turn, with one write for each socket. */
  void sendAll(long now, Runnable sends) {
    turn(now, sends);
  }

  /** Writes the ping that suits the peer, if the permit still holds. */
  Outcome ping(MessageSender.Permit permit, long nonce, long now) {
    return turn(now, () -> sender.ping(permit, nonce, now));
  }

  /** The time since there was traffic in both directions; the maximum if the permit is void. */
  long idleNanos(MessageSender.Permit permit, long now) {
    ServerConnection connection = table.at(permit.token());
    return connection == null || table.admit(permit, now) != Outcome.WRITTEN
        ? Long.MAX_VALUE
        : Math.max(0, connection.activity().idleNanos(now));
  }

  /** Closes one generation, if the permit still holds. */
  Outcome close(MessageSender.Permit permit, CloseReason reason, long now) {
    return turn(now, () -> closer.close(permit, reason, now));
  }

  /** Closes a peer's connection through this relay, if it is idle. Returns whether it was. */
  boolean release(PeerId peer, PeerId relay, long now) {
    ServerConnection held = table.of(peer);
    return held != null
        && held.remote().isThrough(relay)
        && turn(now, () -> closer.release(held, now));
  }

  /** Whether requests are open, or bytes of streams under way. */
  boolean isExchanging() {
    return exchanges.isUnderWay();
  }

  /** Does something about requests or streams, as one turn. */
  void exchange(long now, Consumer<ExchangeRouter> event) {
    turn(now, () -> event.accept(exchanges));
  }

  /** Refuses an identity for a while and closes what it holds. */
  void ban(PeerId peer, long nanos, long now) {
    admission.ban(peer, now + nanos);
    ServerConnection held = table.of(peer);
    if (held != null) {
      var ending = new ServerPort.Ending(CloseReason.BANNED, CloseOrigin.COMMAND, "");
      turn(now, () -> closer.close(held, ending, now));
    }
  }

  /** The identities that it refuses, and for how many nanoseconds more. */
  Map<PeerId, Long> bans(long now) {
    return admission.bans(now);
  }

  /** Another server of the node has these bans; what was said here of one of those peers stands. */
  void share(Map<PeerId, Long> left, long now) {
    left.forEach((peer, nanos) -> {
      if (!admission.isBanned(peer, now)) {
        ban(peer, nanos, now);
      }
    });
  }

  /** Only these identities are listed from now on; peers that are not are closed. */
  void list(Set<PeerId> identities, long now) {
    admission.list(identities);
    turn(
        now,
        () -> table.listHeld().stream()
            .filter(held -> !admission.mayConnect(held.facts().peer()))
            .forEach(held -> closer.close(held, CloseReason.NOT_ADMITTED, "", now)));
  }

  /** The network is private. To be called before the first connection. */
  void authorize(PolicyState state) {
    members.enable(state);
  }

  /** The policy has changed. */
  void policyChanged(long now) {
    turn(now, () -> {});
  }

  /** An application says which blocks there are; answers what is wrong with them, or nothing. */
  String tellBlocks(@Nullable AleoBlockLocators blocks, long now) {
    return protocol.tellBlocks(blocks, now);
  }

  /** No application listens to what this peer asked. */
  void unheard(ServerConnection connection, WireMessage request) {
    connection.protocol().drop(request);
    counters.count(ServerCounters.Event.REQUESTS_UNHEARD);
  }

  // The other roles.

  /** An instance of a role says that it is there. */
  void present(RoleInstance instance, long now) {
    if (instances.heard(instance, now)) {
      reassign(instance.role(), now);
      port.entrusted(instance);
    }
  }

  /** An instance of a role is gone. */
  void gone(RoleInstance instance, long now) {
    if (instances.left(instance)) {
      reassign(instance.role(), now);
    }
  }

  private void reassign(Role role, long now) {
    turn(now, () -> promoter.reassign(role, now).forEach(port::entrusted));
  }

  /** A role is prepared for a connection. */
  void prepared(ConnectionToken token, Role role, Lease lease, long now) {
    turn(now, () -> promoter.prepared(token, role, lease, now));
  }

  /** Gossip has taken in so many bytes from these connections, in all. */
  void taken(Map<ConnectionToken, Long> bytes, long now) {
    turn(
        now,
        () -> bytes.forEach((token, total) -> {
          ServerConnection connection = table.at(token);
          if (connection != null) {
            connection.credit().taken(total);
            receiver.drain(connection, now);
          }
        }));
  }

  /** The instances of roles that there are. */
  RoleInstances instances() {
    return instances;
  }

  // The other servers of the node.

  /**
   * Another server of the node says something.
   *
   * @return whether it was unknown: then it may not know what is held here
   */
  boolean heard(SiblingMessage said, long now) {
    boolean unknown = siblings.heard(said.serverId(), said.reading(), now);
    turn(now, () -> {
      if (said instanceof SiblingMessage.Gained gained) {
        duplicates.gained(gained.connection(), now);
      } else if (said instanceof SiblingMessage.Lost lost) {
        duplicates.lost(lost.token(), lost.peer());
      } else if (said instanceof SiblingMessage.Holds holds) {
        duplicates.holds(holds.serverId(), holds.home().jvm(), holds.connections(), now);
      } else if (said instanceof SiblingMessage.HandsOver handsOver) {
        takeover.handedOver(handsOver.serverId(), handsOver.connections(), now);
      } else if (said instanceof SiblingMessage.Bans bans) {
        share(bans.left(), now);
      }
    });
    return unknown;
  }

  /** Whether this server of the node has been heard of lately. */
  boolean knows(ServerId server) {
    return siblings.ids().contains(server);
  }

  /** The other servers of the node that have been heard of lately. */
  List<ServerId> siblings() {
    return siblings.ids();
  }

  /** Closes one generation in favour of another server's, if the deadline is not over. */
  Outcome giveWay(ConnectionToken weaker, PeerConnection stronger, long deadline, long now) {
    return turn(now, () -> duplicates.giveWay(weaker, stronger, deadline, now));
  }

  // Time.

  /**
   * Should come every {@link LocalPauseDetector#TICK_NANOS}. Roles that have been silent for too long are
   * gone.
   */
  void tick(long now) {
    pauses.tick(now);
    for (RoleInstance silent : instances.takeSilent(now)) {
      counters.count(ServerCounters.Event.INSTANCES_LOST);
      reassign(silent.role(), now);
    }
  }

  /** These JVMs are there. What ran in others is gone, and the peers of its servers are dialled. */
  void presentJvms(Set<String> jvms, long now) {
    for (RoleInstance instance : instances.all()) {
      if (!jvms.contains(instance.jvm())) {
        gone(instance, now);
      }
    }
    for (ListenAddress address : takeover.toDial(jvms, now)) {
      if (refusalToDial(address, now) == null) {
        dial(address, now);
      }
    }
  }

  /**
   * Closes some of what is LIVE, to be taken over by other JVMs; dials and accepts no more.
   *
   * @return what was closed; empty when no connection, or no other JVM, is left
   */
  List<PeerConnection> handOver(int most, long now) {
    return turn(now, () -> shutdown.handOver(most, now));
  }

  /** Closes every connection; dials and accepts no more. */
  void closeAll(long now) {
    turn(now, () -> shutdown.closeAll(now));
  }

  /** Whether it dials and accepts no more. */
  boolean isStopping() {
    return shutdown.hasBegun();
  }

  // What there is.

  ConnectionTable table() {
    return table;
  }

  ServerCounters counters() {
    return counters;
  }

  /** What the server and the protocol of its network have counted, by name. */
  Map<String, Long> counted() {
    Map<String, Long> all = new HashMap<>(counters.list());
    all.putAll(protocol.counters());
    return all;
  }

  /** The height that our Pings name. */
  long height(long now) {
    return protocol.height(now);
  }

  /** What the connections are for. */
  ServerOptions.Purpose purpose() {
    return options.purpose();
  }

  /** How many peers that dial us may be connected. */
  int places() {
    return options.inboundMax();
  }

  /** Bytes that wait in all queues. */
  long queuedBytes() {
    return budget.used();
  }
}
