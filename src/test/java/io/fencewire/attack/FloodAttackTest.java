package io.fencewire.attack;

import static io.fencewire.attack.Row.address;
import static io.fencewire.attack.Row.expect;
import static io.fencewire.attack.Row.noise;
import static io.fencewire.attack.Row.pause;
import static io.fencewire.attack.Row.size;

import io.fencewire.storm.Crowd;
import io.fencewire.storm.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Too much of what would be right once. */
@Tag("attack")
@ExtendWith(Table.class)
class FloodAttackTest {
  private static final int THREADS = 8;
  private static final String PLAIN = "listen.transport=plain";
  private static final int PLACES = 50;
  private static final int SURPLUS = 12;

  @Test
  void neverMoreThanThePlacesThereAreAreTaken() {
    Row row = Row.of("F1", "whole handshakes from 250 addresses, for 50 places")
        .with("peers.inbound=" + PLACES, PLAIN);
    row.attack(node -> {
      crowd(row, node, 12_000); // fills the table of 10,000 refused peers
      long before = node.heap();
      long most = crowd(row, node, 20_000);
      long grown = (node.heap() - before) >> 10;
      row.note("%d connected at most, %d KiB of heap more afterwards", most, grown);
      expect(most == PLACES, "%d were connected", most);
      expect(grown < 1024, "%d KiB of heap were not given back", grown);
    });
  }

  /** Whoever gets a place keeps it to the end; returns how many there were at most. */
  private static long crowd(Row row, Node node, int dials) throws IOException {
    Queue<Stranger> accepted = new ConcurrentLinkedQueue<>();
    AtomicLong most = new AtomicLong();
    Crowd.run("dials", THREADS, dials, (thread, number) -> {
      Stranger stranger = Stranger.call(node, Key.draw(), address(number % 250));
      int verdict = stranger.shakeHands();
      if (verdict == Stranger.ACCEPTED) {
        accepted.add(stranger);
      } else {
        stranger.close();
        expect(verdict == SURPLUS, "dial %d was refused with %d", number, verdict);
      }
      if (number % 50 == 0) {
        most.accumulateAndGet(node.metric("fencewire_server_peers_inbound"), Math::max);
      }
      row.tried(1);
    });
    for (Stranger stranger : accepted) {
      stranger.close();
    }
    Patience.until(
        () -> node.metric("fencewire_server_sockets") == 1,
        () -> node.metric("fencewire_server_sockets") + " are left");
    return most.get();
  }

  @Test
  void oneAddressGetsSoManyAttemptsAndNoMore() {
    String here = outside();
    Row row = Row.of("F2", "calls of one address that is not loopback")
        .with("listen.host=" + here, PLAIN);
    row.attack(node -> {
      AtomicInteger heard = new AtomicInteger();
      long start = System.nanoTime();
      Crowd.run("calls", THREADS, size(2_000, 5_000), (thread, number) -> {
        heard.addAndGet(isAnswered(node, here, false) ? 1 : 0);
        row.tried(1);
      });
      long windows = 1 + (System.nanoTime() - start) / Duration.ofSeconds(10).toNanos();
      row.note("%d were answered, in %d windows of 10 s", heard.get(), windows);
      expect(heard.get() > 0 && heard.get() <= 10 * windows, "%d were answered", heard.get());
      Stranger.join(node, Key.draw(), address(1)).close();
    });
  }

  @Test
  void whoSaysNonsenseUsesUpTheSameAttempts() {
    String here = outside();
    Row row = Row.of("F3", "an illegal first message, again and again, from one address")
        .with("listen.host=" + here, PLAIN);
    row.attack(node -> {
      long start = System.nanoTime();
      int calls = size(2_000, 10_000);
      Crowd.run("nonsense", THREADS, calls, (thread, number) -> {
        isAnswered(node, here, true);
        row.tried(1);
      });
      long windows = 1 + (System.nanoTime() - start) / Duration.ofSeconds(10).toNanos();
      long refused = node.metric("fencewire_server_closes_total", "too_many_attempts");
      row.note("%d were cut off unread", refused);
      expect(refused >= calls - 10 * windows, "only %d were cut off unread", refused);
      Stranger.join(node, Key.draw(), address(1)).close();
    });
  }

  /** Nodes behind one router get in by this, and there is an end to it, too. */
  @Test
  void oneAddressGetsTenTimesAsManyAttemptsForPeersThatProveThemselves() {
    String here = outside();
    Row row = Row.of("F14", "whole handshakes of one address, each with a new identity")
        .with("listen.host=" + here, PLAIN);
    row.attack(node -> {
      AtomicInteger proven = new AtomicInteger();
      long start = System.nanoTime();
      Crowd.run("identities", THREADS, size(2_000, 5_000), (thread, number) -> {
        try (Stranger stranger = Stranger.call(node, Key.draw(), here)) {
          proven.addAndGet(stranger.shakeHands() == Stranger.NO_WORD ? 0 : 1);
        }
        row.tried(1);
      });
      long windows = 1 + (System.nanoTime() - start) / Duration.ofSeconds(10).toNanos();
      row.note("%d were heard to the end, in %d windows of 10 s", proven.get(), windows);
      expect(proven.get() > 10, "only %d were heard to the end", proven.get());
      expect(proven.get() <= (100 + THREADS) * windows, "%d were heard to the end", proven.get());
      Stranger.join(node, Key.draw(), address(1)).close();
    });
  }

  private static boolean isAnswered(Node node, String from, boolean nonsense) throws IOException {
    try (Stranger stranger = Stranger.call(node, Key.NOBODY, from)) {
      stranger.write(nonsense ? new byte[100] : stranger.hello(0).bytes());
      return stranger.next() != null;
    } catch (SocketException cutOff) {
      return false;
    }
  }

  /** An address of this machine that others see: on loopback nobody counts attempts. */
  private static String outside() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> address.getAddress().length == 4 && !address.isLoopbackAddress())
          .map(InetAddress::getHostAddress)
          .findFirst()
          .orElseThrow(() -> new AssertionError(
              "this row needs an IPv4 address that is not loopback; this machine has none"));
    } catch (SocketException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void afterARestartAllPeersAreBackWithinAMinute() {
    int peers = size(100, 1_000);
    Row row = Row.of("F4", "all peers call at once when the node is back")
        .with("peers.inbound=" + (peers + 1));
    row.attack(first -> {
      for (int round = 0; round < size(2, 10); round++) {
        Node node = row.restart();
        Queue<Stranger> back = new ConcurrentLinkedQueue<>();
        long start = System.nanoTime();
        Crowd.run("return", 32, peers, (thread, number) -> {
          back.add(Stranger.insist(node, Key.draw(), address(number), 60_000));
          row.tried(1);
        });
        row.note("all within %.1f s", (System.nanoTime() - start) / 1e9);
        for (Stranger stranger : back) {
          expect(stranger.isHeard(), "one of them was closed again");
          stranger.close();
        }
      }
    });
  }

  @Test
  void aDeviceJoinsDuringAFloodOfHandshakesFromOtherSubnets() {
    Row row = Row.of("F15", "a device joins while 8 other subnets flood with TLS hellos");
    row.attack(node -> {
      byte[] hello = clientHello();
      AtomicBoolean isOver = new AtomicBoolean();
      AtomicLong longest = new AtomicLong();
      Crowd.run("flood", THREADS + 1, THREADS + 1, (thread, number) -> {
        if (number < THREADS) {
          floodWithHellos(row, node, "127." + (10 + number) + ".0.1", hello, isOver);
          return;
        }
        try {
          Patience.until(
              () -> node.metric("fencewire_server_closes_total", "pending_full") > 1_000,
              () -> "the flood does not fill the node");
          for (int join = 0; join < 20; join++) {
            long start = System.nanoTime();
            // A device would obey the wait of a refusal, so its first dial must succeed.
            Stranger.join(node, Key.draw(), "127.78.0.1").close();
            longest.accumulateAndGet((System.nanoTime() - start) / 1_000_000, Math::max);
          }
        } finally {
          isOver.set(true);
        }
      });
      row.note("20 joins at the first dial, the slowest in %d ms", longest.get());
    });
  }

  /** Keeps 100 sockets open, each of which has sent only its hello, and replaces 200 a second. */
  private static void floodWithHellos(
      Row row, Node node, String from, byte[] hello, AtomicBoolean isOver) throws IOException {
    Queue<Socket> open = new ArrayDeque<>();
    while (!isOver.get()) {
      try {
        Socket socket = Stranger.open(node, from, 0);
        open.add(socket);
        socket.getOutputStream().write(hello);
      } catch (SocketException refused) {
        // as it should be
      }
      if (open.size() > 100) {
        open.remove().close();
      }
      row.tried(1);
      Row.pause(5);
    }
    for (Socket socket : open) {
      socket.close();
    }
  }

  private static byte[] clientHello() throws IOException {
    SSLEngine engine = Key.draw().tls().createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    return Arrays.copyOf(hello.array(), hello.position());
  }

  @Test
  void whoTalksTooFastForAMinuteIsSentAway() {
    Row row = Row.of("F5", "small messages that are right, and pings, as fast as they can be said");
    row.attack(node -> {
      Frame stop = Frame.of(Frame.STOP, body -> body.putShort((short) 1).put(new byte[40]));
      List<Frame> said = List.of(stop, Frame.noncePing(7));
      Crowd.run("floods", 2, 2, (thread, number) -> {
        Stranger stranger = Stranger.join(node, Key.draw(), address(number));
        Duration time = Duration.ofSeconds(90);
        Flood flood = Flood.of(stranger, time, Long.MAX_VALUE, any -> said.get(number));
        row.tried((int) flood.said());
        expect(flood.isOver(), "flooder %d is still connected after %s", number, time);
        row.note("sent away with %d", flood.code());
      });
    });
  }

  @Test
  void messagesOfTheGreatestLengthThatAreNonsenseHurtNobodyElse() {
    Row row = Row.of("F6", "batches of the greatest length, each with a wrong signature");
    row.attack(node -> {
      Stranger stranger = Stranger.join(node, Key.draw(), address(0));
      Frame batch = Frame.batch(stranger.key(), 1, 1, "junk", noise(131_000));
      batch.body()[10] ^= 1;
      int most = size(80, 800);
      Flood flood = Flood.of(stranger, Duration.ofSeconds(60), most, number -> batch);
      row.tried((int) flood.said());
      row.note(flood.isOver() ? "sent away with %d" : "still there", flood.code());
      pause(1_000);
    });
  }

  @Test
  void aPongThatAnswersNothingMeansNothing() {
    Row row = Row.of("F7", "pongs nobody has asked for, and wrong ones to real pings")
        .with("heartbeat.interval=1s");
    row.attack(node -> {
      long answered = node.metric("fencewire_heartbeat_pongs_total");
      long start = System.nanoTime();
      int pings = 0;
      try (Stranger stranger = Stranger.join(node, Key.draw(), address(0))) {
        while (System.nanoTime() - start < Duration.ofSeconds(6).toNanos()) {
          Frame ping = stranger.await(Frame.NONCE_PING);
          if (ping == null) {
            row.note("sent away after %d pings", pings);
            return;
          }
          long nonce = ping.read().getLong();
          pings++;
          for (int i = 1; i <= size(300, 2_000); i++) {
            stranger.send(Frame.noncePong(nonce + i), Frame.noncePong(0), Frame.pong());
            row.tried(3);
          }
        }
      }
      long seconds = (System.nanoTime() - start) / 1_000_000_000;
      answered = node.metric("fencewire_heartbeat_pongs_total") - answered;
      row.note("%d pings in %d s", pings, seconds);
      expect(pings <= seconds * 1.2 + 2, "pongs brought %d pings in %d s", pings, seconds);
      expect(answered <= seconds * 1.2 + 2, "a wrong pong was taken for an answer");
    });
  }

  @Test
  void whoPingsTooFastGetsNoMoreThanHeSends() {
    Row row = Row.of("F8", "pings, as fast as they can be said; F5 has how that ends");
    row.attack(node -> {
      Stranger stranger = Stranger.join(node, Key.draw(), address(0));
      Duration time = Duration.ofSeconds(10);
      Flood flood = Flood.of(stranger, time, Long.MAX_VALUE, any -> Frame.noncePing(7));
      row.tried((int) flood.said());
      row.note("%d bytes were answered with %d", flood.saidBytes(), flood.heardBytes());
      expect(flood.heardBytes() <= flood.saidBytes() + 1_000, "more came back than was sent");
    });
  }

  @Test
  void aMessageIsPassedOnOnceHoweverOftenItComes() {
    Row row = Row.of("F9", "four peers: one message again and again, and as many different ones")
        .with("cache.maxBytes=8MiB", PLAIN);
    row.attack(node -> {
      long before = node.heap();
      Map<Long, Integer> heard = new HashMap<>();
      Stranger listener = Stranger.join(node, Key.draw(), address(9));
      Thread ears = new Thread(() -> listen(listener, heard));
      ears.start();
      Key author = Key.draw();
      Frame one = Frame.batch(author, 1, 1, "flood", new byte[10]);
      int same = size(25_000, 250_000);
      int different = size(2_000, 250_000);
      Crowd.run("gossip", 4, 4, (thread, number) -> {
        Stranger stranger = Stranger.join(node, Key.draw(), address(number));
        Duration time = Duration.ofSeconds(size(15, 600));
        Flood flood = Flood.of(
            stranger,
            time,
            same + different,
            at -> at < same
                ? one
                : Frame.batch(stranger.key(), number, at - same + 1, "flood", new byte[10]));
        row.tried((int) flood.said());
        if (flood.isOver()) {
          row.note("sent away with %d", flood.code());
        }
        stranger.close();
      });
      pause(2_000);
      listener.close();
      ears.join();
      int most = heard.values().stream().mapToInt(count -> count).max().orElse(0);
      long grown = (node.heap() - before) >> 20;
      row.note("%d passed on; %d MiB of heap more", heard.size(), grown);
      expect(most == 1, "one message was passed on %d times to one peer", most);
      expect(grown <= 24, "the heap has grown by %d MiB", grown);
    });
  }

  /** Counts each batch by its signature. */
  private static void listen(Stranger listener, Map<Long, Integer> heard) {
    try {
      for (Frame frame = listener.await(Frame.BATCH);
          frame != null;
          frame = listener.await(Frame.BATCH)) {
        heard.merge(frame.read().getLong(4), 1, Integer::sum);
      }
    } catch (IOException over) {
      // nothing more is to be heard
    }
  }

  @Test
  void nobodyFillsTheAddressBookWithLies() {
    Row row = Row.of(
            "F10",
            "addresses that are invented, forbidden or the node's own, from 10 peers at one address")
        .with("peers.outbound=8");
    row.attack(node -> {
      try (Stranger stranger = Stranger.join(node, Key.draw(), address(0))) {
        stranger.send(Frame.peerResponse(Frame.address(127, 200, 0, 1, 1)));
        expect(stranger.awaitEnd() == 5, "addresses that nobody asked for were no violation");
      }
      Crowd.run("liars", 10, size(10, 400), (thread, number) -> {
        try (Stranger stranger = Stranger.join(node, Key.draw(), address(0))) {
          for (int answer = 0; answer < 2; answer++) {
            Frame asked = stranger.await(Frame.PEER_REQUEST);
            if (asked == null) {
              break;
            }
            stranger.send(Frame.peerResponse(lies(node, number + answer)));
            row.tried(255);
          }
        }
      });
      List<String> book = Pattern.compile("\"address\":\"([^\"]*)\"")
          .matcher(node.get("/api/v1/book").body())
          .results()
          .map(found -> found.group(1))
          .toList();
      long believed =
          book.stream().filter(address -> address.startsWith("127.20")).count();
      row.note("%d of them are in the book", believed);
      expect(believed <= 32, "%d addresses of one teller are in the book", believed);
      for (String address : book) {
        boolean lie = !address.startsWith("127.") || address.endsWith(":0");
        expect(!lie && !address.equals("127.0.0.1:" + node.port()), "%s is in the book", address);
      }
      isFound(node);
    });
  }

  private static byte[][] lies(Node node, int seed) {
    byte[][] lies = new byte[255][];
    for (int i = 0; i < lies.length; i++) {
      lies[i] = switch (i % 8) {
        case 0 -> Frame.address(10, seed, i, 1, 4130);
        case 1 -> Frame.address(224, 0, seed, i, 4130);
        case 2 -> Frame.address(192, 0, 2, i, 4130);
        case 3 -> Frame.address(127, 201, seed, i, 0);
        case 4 -> Frame.address(127, 0, 0, 1, node.port());
        case 5 -> Frame.address(0, 0, 0, 0, 4130);
        default -> Frame.address(127, 200 + i % 2, seed, i, 1);
      };
    }
    return lies;
  }

  /** An address that an honest peer tells is dialled all the same. */
  private static void isFound(Node node) throws IOException {
    InetAddress home = InetAddress.getByName("127.99.0.1");
    try (ServerSocket listener = new ServerSocket(0, 5, home);
        Stranger teller = Stranger.join(node, Key.draw(), "127.98.0.1")) {
      listener.setSoTimeout(60_000);
      Stranger.expect(Frame.PEER_REQUEST, teller.await(Frame.PEER_REQUEST));
      teller.send(Frame.peerResponse(Frame.address(127, 99, 0, 1, listener.getLocalPort())));
      Stranger.answer(listener, node, Key.draw()).close();
    }
  }

  @Test
  void whoMakesNewTlsKeysAllTheTimeIsCutOff() {
    Row row = Row.of("F13", "new keys for TLS, as fast as they can be made");
    row.attack(node -> {
      Stranger stranger = Stranger.join(node, Key.draw(), Row.address(1));
      SSLSocket socket = (SSLSocket) stranger.socket();
      long end = System.nanoTime() + 10_000_000_000L;
      boolean over = false;
      while (!over && System.nanoTime() - end < 0) {
        try {
          socket.startHandshake();
          row.tried(1);
        } catch (SocketException | SSLException cutOff) {
          over = true;
        }
      }
      stranger.close();
      expect(over, "nobody minds");
    });
  }
}
