package io.fencewire.refresh;

import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.peer.ServerId;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.wire.TopicFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** One refresher, a clock moved by hand, and the connections that its server shows. */
final class Stage {
  static final long SECOND = 1_000_000_000L;
  static final ServerId SERVER = new ServerId(7, 7);
  static final ListenAddress SELF = ListenAddress.parse("127.0.0.1:4130");

  /** A peer that does not say where it listens: its port is 0. */
  static final int NO_LISTENER = -5000;

  final LanPeerTable lan = new LanPeerTable();
  final PeerSelector refresh;
  final List<Holding> held = new ArrayList<>();
  long now = 5 * SECOND;
  private long sequence;

  Stage(RefreshOptions options, long seed) {
    refresh = new PeerSelector(options, lan, new SplittableRandom(seed), line -> {}, now);
  }

  /** So many peers to dial, and a rotation every 100 s or so. */
  static RefreshOptions options(int dialled) {
    return options(dialled, Duration.ofSeconds(100));
  }

  static RefreshOptions options(int dialled, Duration interval) {
    return new RefreshOptions(dialled, interval, List.of(), List.of(), null, false);
  }

  static RefreshOptions options(
      int dialled, List<? extends DialTarget> bootstrap, List<? extends DialTarget> trusted) {
    List<TrustedPeer> named =
        trusted.stream().map(address -> new TrustedPeer(address, null)).toList();
    return new RefreshOptions(
        dialled, Duration.ofSeconds(100), List.copyOf(bootstrap), named, null, false);
  }

  static ListenAddress address(int number) {
    return new ListenAddress("127.0.0.1", 5000 + number);
  }

  static PeerId id(int number) {
    byte[] id = new byte[PeerId.SIZE];
    id[30] = (byte) (number >> 8);
    id[31] = (byte) number;
    return PeerId.of(id);
  }

  static PeerConnection connection(long sequence, int number) {
    return connection(sequence, number, address(number), Direction.OUTBOUND);
  }

  static PeerConnection connection(
      long sequence, int number, ListenAddress address, Direction direction) {
    return new PeerConnection(
        new ConnectionToken(SERVER, sequence),
        id(number),
        address,
        direction,
        new PeerTraits(NodeType.CLIENT, 17, HandshakeSettings.EXTENSION_VERSION),
        sequence);
  }

  /** Shows a LIVE connection from now on, for which we dialled this peer. */
  ConnectionToken live(int number) {
    return hold(number, ConnectionState.LIVE, false);
  }

  /** Shows a LIVE connection from now on, for which this peer dialled us; it names its address. */
  ConnectionToken inbound(int number) {
    return inbound(number, address(number));
  }

  ConnectionToken inbound(int number, ListenAddress claimed) {
    return at(number, claimed, Direction.INBOUND);
  }

  ConnectionToken at(int number, ListenAddress address, Direction direction) {
    PeerConnection connection = connection(++sequence, number, address, direction);
    held.add(new Holding(connection, ConnectionState.LIVE, Lease.NONE, false));
    return connection.token();
  }

  /** Shows a LIVE connection of this edge node, whose peer may be an edge node too. */
  ConnectionToken asEdge(int number, boolean isPeerEdge) {
    return asEdge(number, isPeerEdge ? TopicFilter.NONE : null);
  }

  ConnectionToken asEdge(int number, @Nullable TopicFilter peerTopics) {
    return asEdge(number, Direction.OUTBOUND, peerTopics, TopicFilter.NONE);
  }

  ConnectionToken asEdge(
      int number, Direction direction, @Nullable TopicFilter peerTopics, TopicFilter ownTopics) {
    PeerConnection connection = connection(++sequence, number, address(number), direction);
    held.add(new Holding(
        connection,
        ConnectionState.LIVE,
        Lease.NONE,
        false,
        null,
        new Holding.Traffic(0, 0, 0),
        List.of(),
        peerTopics,
        ownTopics));
    return connection.token();
  }

  ConnectionToken hold(int number, ConnectionState state, boolean busy) {
    PeerConnection connection = connection(++sequence, number);
    held.add(new Holding(connection, state, Lease.NONE, busy));
    return connection.token();
  }

  void gone(ConnectionToken token) {
    held.removeIf(one -> one.connection().token().equals(token));
  }

  /** The book knows this peer. */
  void know(int... numbers) {
    for (int number : numbers) {
      refresh.book().learn(address(number), address(number).network(), now);
    }
  }

  PeerSelector.Actions tick() {
    return refresh.tick(List.of(new Snapshot(SERVER, "", SELF, List.of(), held, now)), now);
  }

  PeerSelector.Actions tickAfter(long seconds) {
    now += seconds * SECOND;
    return tick();
  }

  /** Lets time pass in which every dial reaches a peer and every close is carried out. */
  void live(int ticks, long secondsEach) {
    for (int i = 0; i < ticks; i++) {
      PeerSelector.Actions plan = tickAfter(secondsEach);
      plan.dials().forEach(this::dialed);
      plan.closes().forEach(close -> gone(close.token()));
    }
  }

  /** The dial led to a LIVE connection, which is shown from now on. */
  ConnectionToken dialed(DialTarget address) {
    int number = address.port() - 5000;
    ConnectionToken token = live(number);
    met(address, number, token);
    return token;
  }

  /** The dial has found this peer, which holds that connection. */
  void met(DialTarget address, int number, ConnectionToken token) {
    refresh.dialed(address, ConnectAnswer.live(connection(token.sequence(), number), now), ++now);
  }

  /** The dial came to nothing. */
  void refused(DialTarget address, @Nullable CloseReason refusal, ListenAddress... others) {
    refresh.dialed(
        address,
        new ConnectAnswer(Outcome.WRITTEN, null, null, refusal, "", List.of(others), 0, now),
        now);
  }
}
