package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Ear;
import io.fencewire.RawPeer;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.Budget;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.HandshakeVerdict;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.protocol.wire.NoncePong;
import io.fencewire.protocol.wire.WireMessage;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A peer that floods us with small messages has to wait, and nobody else. */
class ReceiveRateLimiterTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int BURST =
      ReceiveRateLimiter.BURST_SECONDS * ReceiveRateLimiter.CONTROL_PER_SECOND;
  private static final int FLOOD = BURST + ReceiveRateLimiter.CONTROL_PER_SECOND / 2;

  private final ReceiveRateLimiter rate = new ReceiveRateLimiter(ReceiveRateLimiter.ofAll());

  @Test
  void aBurstIsTakenWithoutAPause() {
    take(BURST, -5 * SECOND); // the clock may begin anywhere
    assertThat(rate.isPaused()).isFalse();

    take(1, -5 * SECOND);
    assertThat(rate.isPaused()).isTrue();
  }

  @Test
  void whoKeepsToTheRateIsNeverPausedAndKeepsHisPlace() {
    take(BURST / 2, 0);
    for (int second = 1; second < 1_000; second++) {
      take(ReceiveRateLimiter.CONTROL_PER_SECOND, second * SECOND);
      assertThat(rate.isFlood(second * SECOND)).isFalse();
    }

    assertThat(rate.isPaused()).isFalse();
  }

  @Test
  void afterAPauseAsManyAreTakenAsItWasLong() {
    take(BURST + 1, 0);
    rate.pauseIsOver();

    take(99, ReceiveRateLimiter.PAUSE_NANOS);
    assertThat(rate.isPaused()).isFalse();
    take(1, ReceiveRateLimiter.PAUSE_NANOS);
    assertThat(rate.isPaused()).isTrue();
  }

  @Test
  void aLongMessageCountsForItsLength() {
    rate.take((BURST + 1) * 1024, 0);

    assertThat(rate.isPaused()).isTrue();
  }

  @Test
  void whoPublishesAllTheTimeIsBlamedForHisOwnWordsAlone() {
    ReceiveRateLimiter relay = new ReceiveRateLimiter(ReceiveRateLimiter.ofAll());
    PeerId author = RawPeer.identity(1).peerId();
    PeerId other = RawPeer.identity(2).peerId();
    Batch batch = batch(author);
    int each = (int) (1.5 * Batch.AUTHOR_KIB_PER_SECOND / batch.cost());
    for (int second = 0; second <= 65; second++) {
      for (int i = 0; i < each; i++) {
        rate.take(batch, author, second * SECOND);
        relay.take(batch, other, second * SECOND);
      }
    }

    assertThat(rate.isFlood(65 * SECOND)).isTrue();
    assertThat(relay.isFlood(65 * SECOND)).isFalse();
    assertThat(relay.isPaused()).isFalse();
  }

  @Test
  void whenAllBringTooMuchWhoeverBringsLittleDoesNotWait() {
    Budget all = ReceiveRateLimiter.ofAll();
    ReceiveRateLimiter much = new ReceiveRateLimiter(all);
    ReceiveRateLimiter little = new ReceiveRateLimiter(all);
    PeerId relay = RawPeer.identity(2).peerId();
    Batch batch = batch(RawPeer.identity(1).peerId());
    for (long taken = 0; taken <= 4L * ReceiveRateLimiter.ALL_PER_SECOND; taken += batch.cost()) {
      much.take(batch, relay, 0);
    }
    little.take(batch, relay, 0);

    assertThat(much.isPaused()).isTrue();
    assertThat(little.isPaused()).isFalse();
  }

  private static Batch batch(PeerId author) {
    return Batch.signed(
        Bytes.EMPTY,
        new LogId(author, 1),
        1,
        1,
        0,
        "news",
        Collections.nCopies(Batch.MESSAGES_MAX, Bytes.EMPTY),
        digest -> Bytes.wrap(new byte[64]));
  }

  @Test
  void aFloodIsHandledAtItsRateAndKeepsItsConnection() {
    ToyNetwork network = new ToyNetwork();
    ToyServer a = new ToyServer(network, 1);
    ToyServer b = new ToyServer(network, 2);
    ServerConnection flooding = a.dial(b);
    byte[] pings = pings(3 * BURST);

    b.server().received(b.only(), pings, b.now());
    assertThat(handled(b)).isEqualTo(BURST + 1);
    network.advance(Duration.ofSeconds(1));
    assertThat(handled(b)).isBetween(BURST + 900L, BURST + 1_100L);
    network.advance(Duration.ofSeconds(10));

    assertThat(handled(b)).isEqualTo(3 * BURST);
    assertThat(flooding.state()).isEqualTo(ConnectionState.LIVE);
  }

  @Test
  void whoNeverStopsLosesHisPlaceAfterAMinute() {
    ToyNetwork network = new ToyNetwork();
    ToyServer a = new ToyServer(network, 1);
    ToyServer b = new ToyServer(network, 2);
    a.dial(b);
    ServerConnection flooded = b.only();

    for (int second = 0; second < 59; second++) {
      b.server().received(flooded, pings(3 * ReceiveRateLimiter.CONTROL_PER_SECOND), b.now());
      network.advance(Duration.ofSeconds(1));
    }
    assertThat(flooded.state()).isEqualTo(ConnectionState.LIVE);
    network.advance(Duration.ofSeconds(5));

    assertThat(flooded.state()).isEqualTo(ConnectionState.CLOSED);
    assertThat(flooded.ending().reason()).isEqualTo(CloseReason.FLOODING);
  }

  private static byte[] pings(int count) {
    byte[] ping = Frame.encode(new NoncePing(1));
    byte[] pings = new byte[ping.length * count];
    for (int at = 0; at < pings.length; at += ping.length) {
      System.arraycopy(ping, 0, pings, at, ping.length);
    }
    return pings;
  }

  @Test
  void overARealSocketAFloodWaitsAndAnotherPeerDoesNot() throws IOException {
    Vertx vertx = Vertx.vertx();
    PeerServerVerticle server = new PeerServerVerticle(
        "node",
        ServerOptions.at(new ListenAddress("127.0.0.1", 0)),
        Ed25519Identity.fromSeed(new byte[32]));
    Ear.asRole(vertx, new NodeBus(vertx, "node"), Role.GOSSIP);
    Ear.await(vertx.deployVerticle(server));
    try (RawPeer flooding = connect(server, 7);
        RawPeer other = connect(server, 8)) {
      WireMessage[] flood = new WireMessage[FLOOD];
      Arrays.fill(flood, new NoncePing(1));
      flood[FLOOD - 1] = new NoncePing(3);
      long begin = System.nanoTime();
      flooding.send(flood);

      other.send(new NoncePing(2));
      assertThat(other.await(NoncePong.class).nonce()).isEqualTo(2);
      while (flooding.await(NoncePong.class).nonce() != 3) {
        // the answers to the others, as far as there was room for them
      }
      assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(SECOND * 4 / 10);
    } finally {
      Ear.await(vertx.close());
    }
  }

  private static RawPeer connect(PeerServerVerticle server, int key) throws IOException {
    RawPeer peer = RawPeer.dial(server.listening(), key);
    peer.send(peer.challenge(HandshakeSettings.EXTENSION_VERSION));
    assertThat(peer.next(HandshakeVerdict.class).accepted()).isTrue();
    return peer;
  }

  private static long handled(ToyServer server) {
    Map<String, Long> counted = server.server().counters().list();
    return counted.get("pongs") + counted.get("pongs_dropped");
  }

  private void take(int count, long now) {
    for (int i = 0; i < count; i++) {
      rate.take(14, now);
    }
  }
}
