package io.fencewire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.HandshakeVerdict;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.protocol.wire.NoncePong;
import io.fencewire.protocol.wire.WireMessage;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A stranger publishes as fast as he can, signed and in order; what others say comes all the same.
 */
class FloodTest {
  private static final int MESSAGES = 20;

  /** Without turns for signatures each message waits for some seconds behind those of the flood. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Vertx vertx = Vertx.vertx();
  private final Queue<Throwable> unhandled = new ConcurrentLinkedQueue<>();

  @Test
  @Tag("slow")
  void messagesAndPingsOfOthersDoNotWaitBehindAFlood() throws Exception {
    vertx.exceptionHandler(unhandled::add);
    Node hub = Ear.await(Fencewire.start(vertx, options()));
    PeerNetwork author = follow(hub);
    PeerNetwork reader = follow(hub);
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    reader.subscribe("news").handler(message -> heard.add(message.body().toString()));
    ListenAddress address = ListenAddress.parse(hub.address());
    try (RawPeer flooding = connect(address, 7);
        RawPeer other = connect(address, 8)) {
      Thread flood = new Thread(() -> flood(flooding), "flood");
      flood.start();
      awaitFlood(hub.network());

      long begin = System.nanoTime();
      for (int i = 0; i < MESSAGES; i++) {
        other.send(new NoncePing(i));
        Ear.await(author.publish("news", Buffer.buffer("news " + i)));
        assertThat(heard.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("news " + i);
        while (other.await(NoncePong.class).nonce() != i) {
          // an answer to an earlier one
        }
      }
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(PATIENCE);
    } finally {
      Ear.await(vertx.close());
      assertThat(unhandled).isEmpty();
    }
  }

  private static FencewireOptions options() {
    return new FencewireOptions().set("listen.transport", "plain");
  }

  /** A node that is connected to the hub and to nobody else. */
  private PeerNetwork follow(Node hub) {
    FencewireOptions options = options()
        .set("peers.trusted", new JsonArray().add(hub.identity() + "@" + hub.address()))
        .set("peers.trustedOnly", true);
    PeerNetwork network = Ear.await(Fencewire.start(vertx, options)).network();
    Ear.await(network.connect(hub.address()));
    return network;
  }

  private static void awaitFlood(PeerNetwork network) throws InterruptedException {
    BlockingQueue<Boolean> heard = new LinkedBlockingQueue<>();
    network.subscribe("flood").handler(message -> heard.add(true));
    for (int i = 0; i < 1_000; i++) {
      assertThat(heard.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isNotNull();
    }
  }

  /**
   * Until its socket is closed. Messages of one byte, each with a signature of its own: nothing
   * costs others more.
   */
  private static void flood(RawPeer peer) {
    Ed25519Identity identity = RawPeer.identity(7);
    LogId log = new LogId(identity.peerId(), 1);
    try {
      Bytes network = Bytes.wrap(MessageDigest.getInstance("SHA-256")
          .digest("fencewire".getBytes(StandardCharsets.UTF_8)));
      WireMessage[] some = new WireMessage[100];
      for (long number = 1; true; number += some.length) {
        for (int i = 0; i < some.length; i++) {
          some[i] = Batch.signed(
              network,
              log,
              number + i,
              number + i,
              System.currentTimeMillis(),
              "flood",
              List.of(Bytes.wrap(new byte[1])),
              identity::sign);
        }
        peer.send(some);
      }
    } catch (IOException over) {
      // the test has closed it
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static RawPeer connect(ListenAddress address, int key) throws IOException {
    RawPeer peer = RawPeer.dial(address, key);
    peer.send(peer.challenge(HandshakeSettings.EXTENSION_VERSION));
    assertThat(peer.next(HandshakeVerdict.class).accepted()).isTrue();
    return peer;
  }
}
