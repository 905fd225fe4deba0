package io.fencewire.server;

import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.handshake.HandshakeComputation;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;

/** One real {@link PeerServer} in a {@link ToyNetwork}, and a record of all it said. */
final class ToyServer implements ServerPort {
  private final ToyNetwork network;
  private final ListenAddress address;
  private final SigningIdentity identity;
  private final ServerId id;
  private final PeerServer server;
  private long lastTick;

  /** Where those whom it dials see it. */
  String ip = "127.0.0.1";

  /** Who else belongs to this node; null if nobody does. */
  ToyBus bus;

  /** Roles that don't answer when they are asked to prepare. */
  final Set<Role> silent = EnumSet.noneOf(Role.class);

  /** Whether gossip takes in what it is given. */
  boolean gossipTakes = true;

  /** Whether what handshakes have to prove waits in {@link #proofs}. */
  boolean busy;

  final Queue<Runnable> proofs = new ArrayDeque<>();
  final List<String> said = new ArrayList<>();
  final List<RoleInstance> shown = new ArrayList<>();
  final List<WireMessage> received = new ArrayList<>();
  final List<Ending> endings = new ArrayList<>();
  final List<Ending> strangers = new ArrayList<>();
  final List<Ending> refused = new ArrayList<>();

  ToyServer(ToyNetwork network, int number) {
    this(network, number, number, ServerOptions.at(new ListenAddress("127.0.0.1", 4000 + number)));
  }

  /** A server whose key is {@code key}, a second start of the same node if used twice. */
  ToyServer(ToyNetwork network, int number, int key, ServerOptions options) {
    this(network, number, identity(key), options);
  }

  ToyServer(ToyNetwork network, int number, SigningIdentity identity, ServerOptions options) {
    this.network = network;
    this.address = new ListenAddress("127.0.0.1", 4000 + number);
    this.identity = identity;
    this.id = new ServerId(number, number);
    this.lastTick = now();
    this.server = new PeerServer(
        options,
        new HandshakeSettings(identity, options.profile(), address.port(), NodeType.CLIENT),
        id,
        this,
        new Random(number),
        jvm(),
        now());
    begin(Role.HEARTBEAT, 1);
    begin(Role.GOSSIP, 1);
    network.listen(this);
  }

  /** What this server's clock says. */
  long now() {
    return network.now();
  }

  /** Each server has a JVM of its own. */
  String jvm() {
    return "jvm-" + id.low();
  }

  ServerId id() {
    return id;
  }

  ListenAddress address() {
    return address;
  }

  SigningIdentity identity() {
    return identity;
  }

  PeerServer server() {
    return server;
  }

  /** Dials and lets everything happen. */
  ServerConnection dial(ToyServer other) {
    ServerConnection connection = server.dial(other.address, now());
    network.settle();
    return connection;
  }

  /** The one connection that is PREPARING or LIVE. */
  ServerConnection only() {
    List<ServerConnection> held = server.table().listHeld();
    if (held.size() != 1) {
      throw new AssertionError("one connection was expected, not " + held);
    }
    return held.get(0);
  }

  Outcome publish(ConnectionToken token, Lease lease, long deadline) {
    WireMessage message = Batches.of(3);
    return send(new MessageSender.Permit(token, lease, deadline), message);
  }

  Outcome send(MessageSender.Permit permit, WireMessage message) {
    Outcome outcome = server.send(permit, message, Frame.encode(message), now());
    network.settle();
    return outcome;
  }

  /** An instance of a role says that it is there, from the same JVM. */
  void begin(Role role, long id) {
    server.present(new RoleInstance(role, id, jvm()), now());
  }

  /** A permit that an application would have. */
  MessageSender.Permit permit(ServerConnection connection) {
    return new MessageSender.Permit(connection.token(), Lease.NONE, now() + 5_000_000_000L);
  }

  /** The silent roles answer at last. */
  void rolesAnswer(ServerConnection connection) {
    silent.clear();
    for (Role role : List.of(Role.HEARTBEAT, Role.GOSSIP)) {
      server.prepared(connection.token(), role, connection.leases().lease(role), now());
    }
    network.settle();
  }

  ToyNetwork.ToySocket socketOf(ServerConnection connection) {
    return (ToyNetwork.ToySocket) connection.socket();
  }

  void tickIfDue() {
    if (now() - lastTick >= LocalPauseDetector.TICK_NANOS) {
      lastTick = now();
      server.tick(lastTick);
    }
  }

  @Override
  public SocketPort dial(ListenAddress to) {
    return network.connect(this, to);
  }

  @Override
  public void prove(ServerConnection connection, HandshakeComputation proof) {
    HandshakeComputation.Result result = proof.run();
    Runnable done = () -> server.proved(connection, result, now());
    if (busy) {
      proofs.add(done);
    } else {
      network.later(done);
    }
  }

  @Override
  public void prepare(Role role, ServerConnection connection) {
    Lease lease = connection.leases().lease(role);
    said.add("prepare " + role);
    network.later(() -> {
      if (!silent.contains(role)) {
        server.prepared(connection.token(), role, lease, now());
      }
    });
  }

  @Override
  public void entrusted(RoleInstance instance) {
    shown.add(instance);
  }

  @Override
  public void promoted(ServerConnection connection) {
    said.add("promoted " + connection.token().sequence());
    if (bus != null) {
      bus.gained(this, connection.facts());
    }
  }

  @Override
  public void ended(ServerConnection connection, boolean announced, Ending ending) {
    said.add((announced ? "ended " : "abandoned ") + connection.token().sequence());
    endings.add(ending);
    if (announced && bus != null) {
      bus.lost(this, connection.facts());
    }
  }

  @Override
  public void abandoned(ServerConnection connection, Ending ending) {
    said.add("turned away " + ending.reason());
    endings.add(ending);
  }

  @Override
  public void refused(ListenAddress remote, Ending ending) {
    refused.add(ending);
  }

  @Override
  public void twins(PeerId peer, ListenAddress one, ListenAddress other) {
    said.add("twins at " + one.ip() + " and " + other.ip());
  }

  @Override
  public void turnedAway(ServerConnection connection, Ending ending) {
    strangers.add(ending);
  }

  @Override
  public void dialSucceeded(ServerConnection connection) {
    said.add("dial succeeded");
  }

  @Override
  public void dialFailed(ServerConnection connection, Ending ending) {
    said.add("dial failed " + ending.reason());
  }

  @Override
  public void received(Role role, ServerConnection connection, WireMessage message) {
    received.add(message);
    if (role == Role.GOSSIP && gossipTakes) {
      long all = connection.credit().received();
      network.later(() -> server.taken(Map.of(connection.token(), all), now()));
    }
  }

  @Override
  public void askToYield(ConnectionToken weaker, PeerConnection stronger, long deadline) {
    said.add("yield " + weaker.sequence());
    bus.askToYield(weaker, stronger, deadline);
  }

  @Override
  public void became(ServerConnection connection, ConnectionState from, String why) {}

  /** The tokens of everything LIVE, oldest first. */
  List<ConnectionToken> live() {
    return server.table().listHeld().stream()
        .filter(c -> c.is(ConnectionState.LIVE))
        .map(ServerConnection::token)
        .sorted(Comparator.comparingLong(ConnectionToken::sequence))
        .toList();
  }

  private static SigningIdentity identity(int key) {
    byte[] seed = new byte[32];
    seed[0] = (byte) key;
    return Ed25519Identity.fromSeed(seed);
  }
}
