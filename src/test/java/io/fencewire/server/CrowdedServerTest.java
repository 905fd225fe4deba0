package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Ear;
import io.fencewire.RawPeer;
import io.fencewire.bus.NodeBus;
import io.fencewire.house.Platform;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** One stranger against everybody else, over real sockets. Linux has all of 127.0.0.0/8. */
class CrowdedServerTest {
  private static final int HONEST = 20;

  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "node");
  private final ServerOptions options = ServerOptions.at(new ListenAddress("127.0.0.1", 0));
  private final PeerServerVerticle server =
      new PeerServerVerticle("node", options, RawPeer.identity(255));
  private final List<RawPeer> peers = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (RawPeer peer : peers) {
      peer.close();
    }
    await(vertx.close());
  }

  @Test
  void aStrangerWithOneAddressKeepsNobodyElseOut() throws IOException {
    Ear events = start();
    Set<PeerId> strangers = new HashSet<>();
    for (int i = 0; i < options.inboundMax(); i++) {
      strangers.add(come(events, 100 + i, "127.0.1.200"));
    }

    for (int i = 1; i <= HONEST; i++) {
      come(events, i, "127.0.1." + i);
    }

    assertThat(events.soFar(PeerEvent.Disconnected.class)).hasSize(HONEST).allSatisfy(end -> {
      assertThat(end.reason()).isEqualTo(CloseReason.EVICTED);
      assertThat(strangers).contains(end.connection().peer());
    });
  }

  @Test
  void aStrangerWhoNeverEndsAHandshakeKeepsNobodyElseOut() throws IOException {
    Ear events = start();
    for (int i = 0; i < options.admission().pendingMax(); i++) {
      dial(200, "127.0.1.200");
    }

    for (int i = 1; i <= HONEST; i++) {
      come(events, i, "127.0.1." + i);
    }
  }

  private Ear start() {
    Ear events = Ear.at(bus, bus.addresses().events());
    Ear.asRole(vertx, bus, Role.GOSSIP);
    await(vertx.deployVerticle(server));
    return events;
  }

  /** Dials from this address, and waits until it is LIVE. */
  private PeerId come(Ear events, int key, String ip) throws IOException {
    RawPeer peer = dial(key, ip);
    peer.shakeHands();
    PeerId id = peer.peerId();
    events.next(PeerEvent.Connected.class, live -> live.connection().peer().equals(id));
    return id;
  }

  private RawPeer dial(int key, String ip) throws IOException {
    ListenAddress node = server.listening();
    InetAddress from = new ListenAddress(ip, 0).inetAddress();
    RawPeer peer = RawPeer.over(new Socket(node.ip(), node.port(), from, 0), RawPeer.identity(key));
    peers.add(peer);
    return peer;
  }

  @BeforeAll
  static void needsManyAddresses() {
    Platform.assumeLoopbackAliases();
  }
}
