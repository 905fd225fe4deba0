package io.fencewire.attack;

import static io.fencewire.attack.Row.address;
import static io.fencewire.attack.Row.expect;
import static io.fencewire.attack.Row.noise;
import static io.fencewire.attack.Row.pause;
import static io.fencewire.attack.Row.size;

import io.fencewire.OwnThread;
import io.fencewire.storm.Crowd;
import io.fencewire.storm.Patience;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Bytes that are wrong, late, cut off or a lie. */
@Tag("attack")
@ExtendWith(Table.class)
class WireAttackTest {
  private static final int THREADS = 4;

  /** What is inside of TLS can be tried three times as often without it. */
  private static final String PLAIN = "listen.transport=plain";

  /** The research says 200 ms; the rest is room for a machine that is busy. */
  private static final long AT_ONCE_MILLIS = 2_000;

  /** What may be the beginning of something ends with the handshake's 3 s. */
  private static final long DEADLINE_MILLIS = 5_000;

  /** The longest batch is that of a device with a name. */
  private static final int BATCH_MAX = 131_607;

  private static final int HELLO_BYTES = 53;
  private static final int RESPONSE_BYTES = 395;

  @Test
  void garbageEndsItsOwnConnectionAndNoOther() {
    Row row = Row.of("W1", "random bytes and zeroes, at five places of the handshake");
    row.attack(node -> {
      Crowd.run("garbage", THREADS, size(40, 1_000) * 10, (thread, number) -> {
        int length = 6 + ThreadLocalRandom.current().nextInt(1 << 16);
        byte[] garbage = number / 5 % 2 == 0 ? noise(length) : new byte[length];
        garble(row, node, number % 5, garbage);
      });
      onlyTheHealthyOneIsLeft(node);
    });
  }

  /** Says garbage at one of five places of the handshake, and is cut off. */
  static void garble(Row row, Node node, int place, byte[] garbage) throws IOException {
    if (place == 0) { // in place of TLS
      try (Stranger stranger = Stranger.bare(node, address(place))) {
        row.cut(stranger, garbage, DEADLINE_MILLIS);
      }
    } else if (place == 1) { // in place of the answer to a call of the node
      try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
        CompletableFuture<Integer> dialled = OwnThread.supply(
            () -> node.dial("127.0.0.1:" + listener.getLocalPort()).statusCode());
        try (Stranger stranger = Stranger.answer(listener, node, Key.draw())) {
          row.cut(stranger, garbage, AT_ONCE_MILLIS);
        }
        expect(dialled.join() == 502, "a dial that met garbage ended with %d", dialled.join());
      }
    } else {
      try (Stranger stranger = Stranger.call(node, Key.draw(), address(place))) {
        if (place == 3) { // in place of the ChallengeResponse
          stranger.send(stranger.hello(0));
          stranger.await(Frame.CHALLENGE_REQUEST);
        } else if (place == 4) { // after the handshake
          expect(stranger.shakeHands() == Stranger.ACCEPTED, "an honest handshake was refused");
        }
        row.cut(stranger, garbage, AT_ONCE_MILLIS);
      }
    }
  }

  @Test
  void aMessageOfWhichAPartIsWrongIsRefusedOrHarmless() {
    Row row = Row.of("W2", "each kind of message with 10 %, 50 % or all of its body wrong")
        .with(PLAIN);
    row.attack(node -> {
      List<Frame> examples = Examples.all();
      int turns = examples.size() * 3 * size(4, 1_000);
      Crowd.run("corrupted", THREADS, turns, (thread, number) -> {
        Frame example = examples.get(number % examples.size());
        double share = new double[] {0.1, 0.5, 1}[number / examples.size() % 3];
        boolean early = number % 4 == 0;
        endsOrGoesOn(node, number, early, corrupted(example, share));
        row.tried(1);
      });
      onlyTheHealthyOneIsLeft(node);
    });
  }

  /** Either it is cut off, or it is still heard: nothing hangs. */
  private static void endsOrGoesOn(Node node, int number, boolean early, Frame... said)
      throws IOException {
    try (Stranger stranger = Stranger.call(node, Key.draw(), address(number % 1_000))) {
      if (!early) {
        expect(stranger.shakeHands() == Stranger.ACCEPTED, "an honest handshake was refused");
      }
      stranger.send(said);
      if (early) {
        stranger.awaitEnd();
      } else {
        stranger.isHeard();
      }
    } catch (SocketException cutOff) {
      // while it still spoke
    }
  }

  private static Frame corrupted(Frame frame, double share) {
    byte[] body = frame.body().clone();
    ThreadLocalRandom random = ThreadLocalRandom.current();
    for (int i = 0; i < body.length; i++) {
      if (random.nextDouble() < share) {
        body[i] = (byte) random.nextInt();
      }
    }
    return new Frame(frame.id(), body);
  }

  @Test
  void aHandshakeWithOneWrongBitIsRefusedAndTheNextGoodOneIsNot() {
    Row row = Row.of("W3", "one bit turned in each field of the handshake").with(PLAIN);
    row.attack(node -> {
      List<int[]> bits = new ArrayList<>();
      bits(bits, Frame.CHALLENGE_REQUEST, 7, 39); // who it is
      bits(bits, Frame.CHALLENGE_RESPONSE, 0, 32); // which network
      bits(bits, Frame.CHALLENGE_RESPONSE, 280, 389); // restrictions, signature and its nonce
      int step = size(5, 1);
      Crowd.run("bits", THREADS, bits.size() / step, (thread, number) -> {
        int[] bit = bits.get(number * step);
        try (Stranger stranger = Stranger.call(node, Key.draw(), address(number % 1_000))) {
          int verdict = stranger.shakeHands(0, said -> turned(said, bit));
          expect(verdict != 0, "accepted with bit %d of message %d turned", bit[1], bit[0]);
        }
        row.tried(1);
        if (number % 20 == 0) {
          Stranger.join(node, Key.draw(), address(number % 1_000)).close();
        }
      });
    });
  }

  private static void bits(List<int[]> all, int id, int from, int to) {
    IntStream.range(8 * from, 8 * to).forEach(bit -> all.add(new int[] {id, bit}));
  }

  private static Frame turned(Frame said, int... bit) {
    if (said.id() != bit[0]) {
      return said;
    }
    byte[] body = said.body().clone();
    body[bit[1] / 8] ^= (byte) (1 << bit[1] % 8);
    return new Frame(said.id(), body);
  }

  @Test
  void aLengthThatCantBeIsRefusedBeforeAByteOfTheBody() {
    Row row = Row.of("W4", "lengths of 0, 1, one too much, 2³¹ and more; bodies that never come")
        .with("server.idleTimeout=8s", "heartbeat.interval=2s", "peers.inbound=200");
    row.attack(node -> {
      int[] lengths = {0, 1, BATCH_MAX + 1, Integer.MAX_VALUE, Integer.MIN_VALUE, -1};
      Crowd.run("lengths", THREADS, lengths.length * 3 * size(10, 100), (thread, number) -> {
        Frame nothing = new Frame(Frame.BATCH, new byte[0]);
        byte[] head = nothing.announced(lengths[number % lengths.length]);
        garble(row, node, 2 + number / lengths.length % 3, head);
      });
      long before = node.heap();
      List<Stranger> hanging = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        Stranger stranger = Stranger.join(node, Key.draw(), address(i));
        stranger.write(new Frame(Frame.BATCH, new byte[0]).announced(BATCH_MAX));
        hanging.add(stranger);
      }
      long grown = (node.heap() - before) >> 10;
      row.note("100 announced bodies took %d KiB", grown);
      expect(grown < 100 * 64, "100 announced bodies took %d KiB", grown);
      row.tried(hanging.size());
      for (Stranger stranger : hanging) {
        expect(stranger.awaitEnd() == 68, "a body that never came was not called silence");
      }
    });
  }

  @Test
  void whereTheStreamIsCutIntoPiecesMeansNothing() {
    Row row = Row.of("W5", "the handshake cut off at every byte, messages cut anywhere or joined")
        .with(PLAIN);
    row.attack(node -> {
      Crowd.run("cut off", THREADS, HELLO_BYTES + RESPONSE_BYTES, (thread, number) -> {
        cutOff(node, number);
        row.tried(1);
      });
      onlyTheHealthyOneIsLeft(node);
      try (Stranger stranger = Stranger.call(node, Key.draw(), address(1))) {
        stranger.trickle(stranger.hello(0));
        Frame request = stranger.await(Frame.CHALLENGE_REQUEST);
        stranger.trickle(stranger.response(Stranger.expect(Frame.CHALLENGE_REQUEST, request)));
        Frame verdict = Stranger.expect(Frame.VERDICT, stranger.next());
        expect(verdict.first() == 0, "a handshake that came byte by byte was refused");
        for (int i = 0; i < size(300, 100_000); i++) {
          pingInPieces(stranger);
          row.tried(1);
        }
      }
    });
  }

  /** Shakes hands up to this byte, and leaves. */
  private static void cutOff(Node node, int bytes) throws IOException {
    try (Stranger stranger = Stranger.call(node, Key.draw(), address(bytes))) {
      byte[] hello = stranger.hello(0).bytes();
      stranger.write(Arrays.copyOf(hello, Math.min(bytes, HELLO_BYTES)));
      if (bytes > HELLO_BYTES) {
        Frame request = stranger.await(Frame.CHALLENGE_REQUEST);
        Frame response = stranger.response(Stranger.expect(Frame.CHALLENGE_REQUEST, request));
        stranger.write(Arrays.copyOf(response.bytes(), bytes - HELLO_BYTES));
      }
    }
  }

  private static void pingInPieces(Stranger stranger) throws IOException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    ByteArrayOutputStream pings = new ByteArrayOutputStream();
    int count = 1 + random.nextInt(10);
    for (int nonce = 0; nonce < count; nonce++) {
      pings.writeBytes(Frame.noncePing(nonce).bytes());
    }
    byte[] all = pings.toByteArray();
    for (int from = 0; from < all.length; ) {
      int to = Math.min(all.length, from + 1 + random.nextInt(40));
      stranger.write(Arrays.copyOfRange(all, from, to));
      from = to;
    }
    for (int nonce = 0; nonce < count; nonce++) {
      Frame pong = Stranger.expect(Frame.NONCE_PONG, stranger.await(Frame.NONCE_PONG));
      expect(pong.read().getLong() == nonce, "a wrong pong");
    }
  }

  @Test
  void aCountThatLiesCostsNoMemory() {
    Row row = Row.of(
            "W6", "each example of the protocol's page with a run of 1 to 4 bytes ff in it")
        .with(PLAIN);
    row.attack(node -> {
      List<Frame> lies = new ArrayList<>();
      for (Frame example : Examples.all()) {
        for (int at = 0; at < example.body().length; at++) {
          byte[] body = example.body().clone();
          Arrays.fill(body, at, Math.min(body.length, at + 1 + at % 4), (byte) 0xff);
          lies.add(new Frame(example.id(), body));
        }
      }
      Collections.shuffle(lies);
      long before = node.heap();
      Crowd.run("lies", THREADS, size(400, lies.size()), (thread, number) -> {
        endsOrGoesOn(node, number, false, lies.get(number));
        row.tried(1);
      });
      long grown = (node.heap() - before) >> 10;
      row.note("the heap grew by %d KiB", grown);
      expect(grown < 8 * 1024, "the heap grew by %d KiB", grown);
    });
  }

  @Test
  void whatNobodyKnowsIsRefused() {
    Row row = Row.of("W7", "unknown messages, an old version, bytes left over");
    row.attack(node -> {
      int[] unknown = {0, 1, 13, 14, 255, 270, 65_535};
      for (int i = 0; i < size(30, 100); i++) {
        try (Stranger stranger = Stranger.join(node, Key.draw(), address(i))) {
          row.cut(stranger, new Frame(unknown[i % 7], new byte[8]).bytes(), AT_ONCE_MILLIS);
        }
        try (Stranger stranger = Stranger.join(node, Key.draw(), address(i))) {
          stranger.send(new Frame(Frame.NONCE_PING, new byte[9]));
          expect(stranger.awaitEnd() == 5, "a byte left over was no violation");
        }
        try (Stranger stranger = Stranger.call(node, Key.draw(), address(i))) {
          int verdict = stranger.shakeHands(0, WireAttackTest::outdated);
          expect(verdict == 6, "version 16 was answered with %d", verdict);
        }
        row.tried(2);
      }
    });
  }

  private static Frame outdated(Frame said) {
    byte[] body = said.body().clone();
    if (said.id() == Frame.CHALLENGE_REQUEST) {
      body[0] = 16;
    }
    return new Frame(said.id(), body);
  }

  @Test
  void whoSpeaksTooSlowlyIsCutOffAndKeepsNobodyOut() {
    Row row = Row.of("W8", "handshakes of a byte a second, at 250 addresses");
    row.attack(node -> {
      long end = System.nanoTime() + Duration.ofSeconds(size(10, 120)).toNanos();
      long slowest = 0;
      long pending = 0;
      try (Lurkers lurkers = new Lurkers(node, size(500, 2_000), 0, 250)) {
        for (int honest = 0; System.nanoTime() - end < 0; honest++) {
          long start = System.nanoTime();
          Stranger.insist(node, Key.draw(), address(300 + honest), DEADLINE_MILLIS)
              .close();
          slowest = Math.max(slowest, (System.nanoTime() - start) / 1_000_000);
          pending = Math.max(pending, node.metric("fencewire_server_pending"));
          pause(200);
        }
        row.tried(lurkers.calls());
        row.note("the longest was there for %d ms", lurkers.longestMillis());
        expect(lurkers.longestMillis() < DEADLINE_MILLIS, "one was there for too long");
      }
      row.note("%d at a time, an honest one needed %d ms at most", pending, slowest);
      expect(pending <= 128, "%d handshakes were under way", pending);
    });
  }

  @Test
  void whoeverLeavesInWhateverWayLeavesNothingBehind() {
    Row row = Row.of(
        "W9", "silent calls, half-closed ones, ends within a message, resets after all that");
    row.attack(node -> {
      int files = node.files();
      Crowd.run("silent", THREADS, 4 * size(1_000, 10_000), (thread, number) -> {
        Socket socket = Stranger.open(node, address(number % 250), 0);
        if (number % 4 > 0) {
          socket.getOutputStream().write(new byte[] {0x16, 3, 1, 2, 0, 1}, 0, number % 4 * 2);
          socket.shutdownOutput();
        }
        socket.setSoLinger(number % 2 == 0, 0);
        socket.close();
        row.tried(1);
      });
      Patience.until(() -> node.files() <= files + 2, () -> node.files() + " files, not " + files);
      Duration before = node.cpu();
      pause(2_000);
      long percent = node.cpu().minus(before).toMillis() / 20;
      row.note("%d %% of a core afterwards", percent);
      expect(percent < 50, "the node is busy with nobody");
    });
  }

  /** Nothing that was attacked with is still there. */
  private static void onlyTheHealthyOneIsLeft(Node node) {
    Patience.until(
        () -> node.metric("fencewire_server_sockets") == 1,
        () -> node.metric("fencewire_server_sockets") + " connections are there");
  }
}
