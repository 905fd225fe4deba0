package io.fencewire.attack;

import static io.fencewire.attack.Row.address;
import static io.fencewire.attack.Row.expect;
import static io.fencewire.attack.Row.noise;
import static io.fencewire.attack.Row.pause;
import static io.fencewire.attack.Row.size;

import io.fencewire.OwnThread;
import io.fencewire.storm.Crowd;
import io.fencewire.storm.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Strangers who want a node's memory, files and time. */
@Tag("attack")
@ExtendWith(Table.class)
class ResourceAttackTest {
  private static final String PLAIN = "listen.transport=plain";
  private static final String SMALL_JOURNAL = "cache.maxBytes=8MiB";
  private static final int MIB = 1 << 20;

  @Test
  void whoNeverReadsIsClosedAndCostsNoMoreThanHisQueue() {
    int deaf = size(40, 100);
    Row row = Row.of("R1", "peers that never read, while much is published")
        .with("peers.inbound=" + (deaf + 2), "server.writeTimeout=10s", PLAIN, SMALL_JOURNAL);
    row.attack(node -> {
      long before = node.heap();
      List<Stranger> peers = new ArrayList<>();
      for (int i = 0; i < deaf; i++) {
        peers.add(Stranger.join(node, Key.draw(), address(i)));
      }
      publish(node, Duration.ofSeconds(12));
      long grown = (node.heap() - before) / MIB;
      row.note("%d MiB of heap more at the end", grown);
      expect(grown <= 64, "the heap has grown by %d MiB", grown);
      Patience.until(
          () -> node.metric("fencewire_server_closes_total", "\"stalled\"") == deaf,
          () -> node.metric("fencewire_server_closes_total", "\"stalled\"") + " were closed");
      for (Stranger peer : peers) {
        peer.close();
        row.tried(1);
      }
    });
  }

  @Test
  void whoReadsSlowlyIsClosedOrCatchesUp() {
    Row row = Row.of("R2", "peers that read 1 KiB a second, while much is published")
        .with("peers.inbound=100", PLAIN, SMALL_JOURNAL);
    row.attack(node -> {
      int slow = size(20, 100);
      CompletableFuture<Void> published = OwnThread.run(() -> {
        try {
          publish(node, Duration.ofSeconds(12));
        } catch (IOException e) {
          throw new AssertionError(e);
        }
      });
      Crowd.run("slow readers", slow, slow, (thread, number) -> {
        try (Stranger peer = Stranger.join(node, Key.draw(), address(number))) {
          while (!published.isDone()) {
            peer.socket().getInputStream().readNBytes(1024);
            pause(1_000);
          }
        }
        row.tried(1);
      });
      published.join();
      row.note(
          "%d of them were closed", node.metric("fencewire_server_closes_total", "\"stalled\""));
      Patience.until(
          () -> node.metric("fencewire_server_sockets") == 1, () -> "some are still there");
    });
  }

  /** Another peer says 15 KiB again and again, as fast as the node takes it. */
  private static void publish(Node node, Duration time) throws IOException {
    try (Stranger author = Stranger.join(node, Key.draw(), "127.66.0.1")) {
      byte[] message = noise(15_000);
      Flood.of(
          author,
          time,
          Long.MAX_VALUE,
          at -> Frame.batch(author.key(), 1, at + 1, "much", message));
    }
  }

  @Test
  void aSmallHeapSufficesWhateverPeersDo() {
    Row row = Row.of("R3", "-Xmx128m, and 128 peers who do all they may")
        .with("peers.inbound=129", PLAIN)
        .inJvm("-Xmx128m", "-XX:+ExitOnOutOfMemoryError");
    row.attack(node -> {
      long end = System.nanoTime() + Duration.ofSeconds(size(60, 1_800)).toNanos();
      Crowd.run("greedy peers", 128, 128, (thread, number) -> {
        lowerThreadPriority(); // remote attackers use their own CPUs. R8 tests a starved node
        while (System.nanoTime() - end < 0 && node.isAlive()) {
          try (Stranger peer = Stranger.insist(node, Key.draw(), address(number), 60_000)) {
            Duration left = Duration.ofNanos(end - System.nanoTime());
            LongFunction<Frame> greed = greed(peer, number);
            Flood flood = Flood.of(peer, left, Long.MAX_VALUE, at -> {
              if (at % 100 == 99) {
                pause(100); // all of them share the node's processors: more would be another attack
              }
              return greed.apply(at);
            });
            row.tried((int) flood.said());
          }
        }
      });
      row.note("%d MiB of heap at the end", node.heap() / MIB);
    });
  }

  /** Gives the calling thread, and the threads that it starts, the lowest CPU priority. */
  private static void lowerThreadPriority() throws IOException {
    String thread = Path.of("/proc/thread-self").toRealPath().getFileName().toString();
    Node.run("renice", "-n", "19", "-p", thread);
  }

  /**
   * What a peer says who wants as much as possible: messages, requests, streams, or all there is.
   */
  private static LongFunction<Frame> greed(Stranger peer, int number) {
    byte[] topic = {4, 'm', 'u', 'c', 'h'};
    byte[] much = noise(100_000);
    Frame request = Frame.of(
        264,
        body -> body.putInt(1)
            .putLong(1)
            .putInt(60_000)
            .put(topic)
            .putInt(much.length)
            .put(much));
    return switch (number % 4) {
      case 0 -> at -> Frame.batch(peer.key(), 1, at + 1, "much", much);
      case 1 -> at -> request;
      case 2 -> at -> Frame.of(266, body -> body.putInt((int) (2 * at + 1)).put(topic));
      default -> at -> at % 2 == 0 ? Frame.ping() : new Frame(Frame.PEER_REQUEST, new byte[0]);
    };
  }

  @Test
  void noBufferLeaks() {
    Row row = Row.of("R4", "garbage, half messages and resets, while Netty looks for leaks")
        .inJvm("-Dio.netty.leakDetection.level=paranoid");
    row.attack(node -> {
      Crowd.run("leaks", 4, size(300, 10_000), (thread, number) -> {
        WireAttackTest.garble(row, node, number % 5, noise(6 + number));
        try (Stranger stranger = Stranger.join(node, Key.draw(), address(number))) {
          stranger.write(Frame.batch(stranger.key(), 1, 1, "a", noise(100)).announced(10_000));
        }
      });
      for (int i = 0; i < 3; i++) {
        node.heap(); // collects, and the next buffers show what was lost
        Stranger.join(node, Key.draw(), address(i)).close();
        pause(200);
      }
    });
  }

  @Test
  void aNodeWithoutFilesLeftRecovers() {
    Row row = Row.of("R5", "silent calls, until no file is left");
    row.attack(node -> {
      int seconds = size(10, 30);
      // Outside of its jar the program opens a file for each class: all of them are loaded now.
      keepSilent(row, node, 4);
      node.allowFiles(node.files() + 20);
      Duration before = node.cpu();
      boolean calls = keepSilent(row, node, seconds);
      long percent = node.cpu().minus(before).toMillis() / (10L * seconds);
      row.note("%d %% of a core meanwhile", percent);
      expect(percent < 50, "it was busy with %d %% of a core", percent);
      Stranger.insist(node, Key.draw(), address(400), 5_000).close();
      expect(calls, "no file is kept free for the node's own calls");
    });
  }

  /** Sixty who say nothing, and are replaced when cut off; answers whether the node can call. */
  private static boolean keepSilent(Row row, Node node, int seconds) throws IOException {
    try (Lurkers silent = new Lurkers(node, 60, 0, 60);
        ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      pause(seconds * 500L);
      boolean calls = isCalled(node, listener);
      pause(seconds * 500L);
      row.tried(silent.calls());
      return calls;
    }
  }

  private static boolean isCalled(Node node, ServerSocket listener) throws IOException {
    String address = "127.0.0.1:" + listener.getLocalPort();
    CompletableFuture<Integer> dialled =
        OwnThread.supply(() -> node.dial(address).statusCode());
    listener.setSoTimeout(3_000);
    try (Stranger stranger = Stranger.answer(listener, node, Key.draw())) {
      stranger.welcome(listener.getLocalPort());
      return dialled.join() == 200;
    } catch (SocketTimeoutException nobody) {
      return false;
    }
  }

  @Test
  void thousandsWhoComeAndGoLeaveNothing() {
    Row row = Row.of("R6", "connect, shake hands, leave; in five ways").with(PLAIN);
    row.attack(node -> {
      cycles(row, node, 6_000); // what a node remembers of the past is full now
      long heap = node.heap(); // the first question of this kind starts a thread
      int files = node.files();
      List<String> threads = node.threads();
      cycles(row, node, size(4_000, 1_000_000));
      Patience.until(() -> node.files() <= files + 2, () -> node.files() + " files, not " + files);
      long grown = (node.heap() - heap) >> 10;
      List<String> later = node.threads();
      row.note(
          "%d files, %d threads, %d KiB more",
          node.files() - files, later.size() - threads.size(), grown);
      expect(later.size() <= threads.size(), "the threads are %s, not %s", later, threads);
      expect(grown < 1024, "%d KiB of heap were not given back", grown);
    });
  }

  private static void cycles(Row row, Node node, int count) {
    List<Key> keys = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      keys.add(Key.draw());
    }
    Crowd.run("cycles", 8, count, (thread, number) -> {
      Stranger stranger = Stranger.insist(node, keys.get(thread), address(number % 250), 20_000);
      switch (number % 5) {
        case 0 -> stranger.send(new Frame(Frame.DISCONNECT, new byte[] {9}));
        case 1 -> stranger.write(new byte[6]);
        case 2 -> stranger.socket().shutdownOutput();
        case 3 -> stranger.socket().setSoLinger(false, 0);
        default -> {} // a reset
      }
      if (number % 5 < 3) {
        stranger.awaitEnd();
      }
      stranger.close();
      row.tried(1);
    });
  }

  @Test
  void whoHardlyGetsProcessorTimeTakesNobodyForDead() {
    Row row = Row.of("R8", "eight others want the one processor that the node has")
        .with("peers.inbound=21", "heartbeat.interval=1s", "server.idleTimeout=5s");
    row.attack(node -> {
      int seconds = size(45, 600);
      List<Healthy> peers = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        peers.add(new Healthy(node, address(i)));
      }
      node.allowOneProcessor();
      List<Process> others = new ArrayList<>();
      try {
        for (int i = 0; i < 8; i++) {
          String busy = "ulimit -t " + seconds + "; while :; do :; done";
          others.add(new ProcessBuilder("taskset", "--cpu-list", "0", "sh", "-c", busy).start());
        }
        Duration before = node.cpu();
        pause(seconds * 1_000L);
        long percent = node.cpu().minus(before).toMillis() / (10L * seconds);
        row.note("it got %d %% of a processor", percent);
        expect(others.stream().allMatch(Process::isAlive), "the others have ended");
      } finally {
        others.forEach(Process::destroyForcibly);
      }
      for (Healthy peer : peers) {
        peer.close();
        expect(peer.complaint().isEmpty(), "one of twenty %s", peer.complaint());
        row.tried(1);
      }
    });
  }
}
