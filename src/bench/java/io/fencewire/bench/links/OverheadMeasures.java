package io.fencewire.bench.links;

import static io.fencewire.bench.links.AccessLinks.HOME;
import static io.fencewire.bench.links.AccessLinks.PLAIN;
import static io.fencewire.bench.links.AccessLinks.PUBLIC;
import static io.fencewire.bench.links.AccessLinks.SECOND_HOME;
import static io.fencewire.bench.links.LinkDirection.DOWN;
import static io.fencewire.bench.links.LinkSettings.PEERS;
import static io.fencewire.bench.links.LinkSettings.TIME;
import static io.fencewire.bench.links.LinkSettings.TIMEOUT;
import static io.fencewire.bench.links.MeasureClock.now;
import static io.fencewire.bench.links.MeasureClock.paced;
import static io.fencewire.bench.links.MeasureClock.require;
import static io.fencewire.bench.links.MeasureClock.sleep;
import static io.fencewire.bench.links.TrafficGenerator.body;
import static io.fencewire.bench.links.TrafficGenerator.price;
import static io.fencewire.bench.links.TrafficGenerator.subscribe;

import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.function.UnaryOperator;

/** The measures of bytes that a home node sends and receives beyond its payload. */
final class OverheadMeasures {
  private static final int LOUD_MESSAGE_KILOBYTES = 40;
  private static final int QUIET_MESSAGES = 10;
  private static final int IDLE_MINUTES = 4;

  private OverheadMeasures() {}

  /** The home node wants one message a second. Another topic has a history, then live traffic. */
  static void quiet(MeasureRun run) {
    List<Node> peers = run.nodes.startPublic(PEERS);
    peers.forEach(node -> subscribe(node, "loud"));
    Node author = peers.get(PEERS - 1);
    int count = run.profile.kilobytesIn(DOWN, 5);
    run.traffic.publishAll(author, "loud", count, i -> body(1000));
    sleep(3);
    run.vertx.setPeriodic(1000, tick -> run.traffic.publish(peers.get(0), "quiet", body(50)));
    run.ours.put("loud_kB", count);
    String key = run.newPath() + ".key";
    String folder = run.newPath();
    Node home = null;
    for (String phase : List.of("start", "restart", "start_folder", "restart_folder")) {
      if (home != null) {
        home.close().await();
      }
      long before = run.links.bytes(HOME, DOWN);
      home = run.nodes.startHome(
          HOME,
          options -> options
              .setKeyFile(key)
              .set("storage.directory", phase.endsWith("folder") ? folder : ""));
      LatencyRecorder received = run.traffic.listen(home, "quiet");
      sleep(8);
      run.links.awaitQuiet();
      run.ours.put(phase + "_kB", (run.links.bytes(HOME, DOWN) - before) / 1e3);
      run.ours.put(phase + "_worst_ms", received.quantileMillis(1));
    }
    long before = run.links.bytes(HOME, DOWN);
    int size = run.profile.messageBytes(DOWN, 5);
    paced(50, 5, i -> run.traffic.publish(author, "loud", body(size)));
    run.ours.put("live_loud_kB", 50 * size / 1e3);
    run.ours.put("live_kB", (run.links.bytes(HOME, DOWN) - before) / 1e3);
    run.plain.put("live_wanted_kB", .5);
  }

  /** The IP bytes in both directions per message of 50 bytes, at its author and a subscriber. */
  static void small(MeasureRun run) throws Exception {
    run.nodes.startPublic(PEERS);
    Node author = run.nodes.joinHome(HOME);
    subscribe(run.nodes.joinHome(SECOND_HOME), "prices");
    BlockingQueue<Buffer> socket = run.sockets.messages(PLAIN, PUBLIC, 50, new LatencyRecorder());
    paced(20, 2, i -> run.traffic.publish(author, "prices", price(i)));
    for (double perSecond : new double[] {.2, 2, 50}) {
      sleep(3);
      long authorBefore = run.links.bytes(HOME);
      long readerBefore = run.links.bytes(SECOND_HOME);
      long plainBefore = run.links.bytes(PLAIN);
      int count = Math.max(1, (int) (perSecond * TIME));
      paced(count, perSecond, i -> {
        run.traffic.publish(author, "prices", price(i));
        socket.add(price(i));
      });
      run.ours.put(
          "author_B@" + perSecond, (run.links.bytes(HOME) - authorBefore) / (double) count);
      run.ours.put(
          "reader_B@" + perSecond, (run.links.bytes(SECOND_HOME) - readerBefore) / (double) count);
      run.plain.put("B@" + perSecond, (run.links.bytes(PLAIN) - plainBefore) / (double) count);
    }
  }

  /** The IP bytes a day of an idle node. The baseline is one socket with a ping a minute. */
  static void idle(MeasureRun run) throws Exception {
    measureIdle(run, options -> options);
  }

  /** The same for an edge node. */
  static void edgeIdle(MeasureRun run) throws Exception {
    measureIdle(run, OverheadMeasures::asEdge);
  }

  private static void measureIdle(MeasureRun run, UnaryOperator<FencewireOptions> configure)
      throws Exception {
    run.nodes.startPublic(PEERS);
    run.nodes.joinHome(HOME, configure);
    SocketBaseline.SocketPair pair = run.sockets.connectTls(PLAIN, PUBLIC);
    SocketBaseline.echo(pair.server());
    sleep(60);
    long before = run.links.bytes(HOME);
    long plainBefore = run.links.bytes(PLAIN);
    for (int minute = 0; minute < IDLE_MINUTES; minute++) {
      pair.client().getOutputStream().write(new byte[2]);
      sleep(60);
    }
    double toMegabytesPerDay = 24. * 60 / IDLE_MINUTES / 1e6;
    run.ours.put("MB_a_day", (run.links.bytes(HOME) - before) * toMegabytesPerDay);
    run.plain.put("MB_a_day", (run.links.bytes(PLAIN) - plainBefore) * toMegabytesPerDay);
  }

  /** The IP bytes of an edge node: while idle, then while 100 MB pass on another topic. */
  static void edge(MeasureRun run) {
    // All nodes share one heap, which full journals of the default size would nearly fill.
    List<Node> peers =
        run.nodes.startPublic(PEERS, options -> options.set("cache.maxBytes", "32MiB"));
    List<LatencyRecorder> loud =
        peers.stream().map(node -> run.traffic.listen(node, "loud")).toList();
    Node home = run.nodes.joinHome(
        HOME, options -> asEdge(options).set("storage.directory", run.newPath()));
    LatencyRecorder quiet = run.traffic.listen(home, "quiet");
    run.traffic.publish(peers.get(0), "quiet", body(50));
    require(TIMEOUT, () -> quiet.size() == 1, "the first quiet message has not arrived");
    sleep(10); // the traffic of the start is not idle traffic

    // Both periods end with 5 s for data in flight.
    double publishing = 2 * TIME;
    double period = publishing + 5;
    long beforeIdle = run.links.bytes(HOME);
    sleep(period);
    long beforeLoud = run.links.bytes(HOME);
    double start = now();
    int count = Math.max(1, LinkSettings.kilobytes(100_000) / LOUD_MESSAGE_KILOBYTES);
    paced(
        count,
        count / publishing,
        i ->
            run.traffic.publish(peers.get(i % PEERS), "loud", body(LOUD_MESSAGE_KILOBYTES * 1000)));
    sleep(start + period - now());
    double idleKilobytes = (beforeLoud - beforeIdle) / 1e3;
    double loudKilobytes = (run.links.bytes(HOME) - beforeLoud) / 1e3;
    run.ours.put("period_s", period);
    run.ours.put("published_kB", count * LOUD_MESSAGE_KILOBYTES);
    run.ours.put(
        "public_missing", loud.stream().mapToInt(one -> count - one.size()).sum());
    run.ours.put("idle_kB", idleKilobytes);
    run.ours.put("loud_kB", loudKilobytes);
    run.ours.put("difference_kB", loudKilobytes - idleKilobytes);

    paced(QUIET_MESSAGES, 5, i -> run.traffic.publish(peers.get(i % PEERS), "quiet", body(50)));
    require(TIMEOUT, () -> quiet.size() == 1 + QUIET_MESSAGES, "quiet messages are missing");
    run.ours.put("quiet_worst_ms", quiet.quantileMillis(1));
  }

  private static FencewireOptions asEdge(FencewireOptions options) {
    return options.set("gossip.edge", true);
  }
}
