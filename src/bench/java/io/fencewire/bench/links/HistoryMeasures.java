package io.fencewire.bench.links;

import static io.fencewire.bench.links.AccessLinks.HOME;
import static io.fencewire.bench.links.AccessLinks.PLAIN;
import static io.fencewire.bench.links.AccessLinks.PUBLIC;
import static io.fencewire.bench.links.LinkDirection.DOWN;
import static io.fencewire.bench.links.LinkSettings.PEERS;
import static io.fencewire.bench.links.LinkSettings.TIME;
import static io.fencewire.bench.links.LinkSettings.TIMEOUT;
import static io.fencewire.bench.links.MeasureClock.now;
import static io.fencewire.bench.links.MeasureClock.require;
import static io.fencewire.bench.links.MeasureClock.sleep;
import static io.fencewire.bench.links.MeasureClock.until;
import static io.fencewire.bench.links.NodeLauncher.peers;
import static io.fencewire.bench.links.TrafficGenerator.body;

import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.MessageStream;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The measures of a new node that reads earlier messages. */
final class HistoryMeasures {
  private static final String TOPIC = "t";
  private static final int AUTHORS = 4;
  private static final int BATCH_MESSAGES = 320;
  private static final int TABLE_KEYS = 5000;
  private static final int TABLE_BYTES = TABLE_KEYS * 50;

  private HistoryMeasures() {}

  /** Replays what the link carries in 20 s from the peers' memory. */
  static void fromMemory(MeasureRun run) throws Exception {
    replay(run, run.nodes.startPublic(PEERS), run.profile.kilobytesIn(DOWN, 20));
  }

  /** Replays it from three peers' disks. The messages exceed their small journals. */
  static void fromDisk(MeasureRun run) throws Exception {
    List<Node> peers = run.nodes.startPublic(
        Math.min(3, PEERS),
        options -> options.set("storage.directory", run.newPath()).set("cache.maxBytes", "1MiB"));
    replay(run, peers, Math.max(1300, run.profile.kilobytesIn(DOWN, 20)));
  }

  private static void replay(MeasureRun run, List<Node> peers, int kilobytes) throws Exception {
    int count = kilobytes / AUTHORS * AUTHORS;
    publishHistory(run, peers, count / AUTHORS);
    sleep(2);
    run.links.scheduleStep();
    Thread baseline = run.sockets.transfer(PUBLIC, PLAIN, count * 1000L);
    long before = run.links.bytes(HOME, DOWN);
    Node home = run.nodes.startHome(HOME);
    double start = now();
    double timeout = Math.max(TIMEOUT, 3000. * count / run.profile.usableBytesPerSecond(DOWN));
    AtomicBoolean caughtUp = new AtomicBoolean();
    LatencyRecorder received = new LatencyRecorder();
    MessageStream<Buffer> replay = home.network().replay(TOPIC).caughtUpHandler(done -> {
      run.ours.put("caught_up_s", now() - start);
      run.ours.put("missing_when_caught_up", count - received.size());
      caughtUp.set(true);
    });
    run.traffic.listen(replay, received);
    until(TIME, () -> peers(home) > 0);
    LatencyRecorder requests = run.traffic.requests(home, peers.get(0));
    double seconds = now()
        - start
        + until(timeout, () -> received.size() + run.failures.lostMessages() >= count);
    run.ours.put("kB", count);
    run.ours.put("s", seconds);
    run.ours.put("missing", count - received.size());
    requests.report(run.ours, "request");
    run.links.awaitQuiet();
    if (Double.isInfinite(until(15, caughtUp::get))) {
      run.ours.put("caught_up_s", Double.POSITIVE_INFINITY);
    }
    run.ours.put("wire_ratio", (run.links.bytes(HOME, DOWN) - before) / 1e3 / count);
    run.ours.put("peers", peers(home));
    baseline.join();
  }

  /** Publishes in batches, so that no public node falls behind a small journal. */
  private static void publishHistory(MeasureRun run, List<Node> peers, int perAuthor) {
    List<LatencyRecorder> received =
        peers.stream().map(node -> run.traffic.listen(node, TOPIC)).toList();
    for (int author = 0; author < AUTHORS; author++) {
      for (int sent = 0; sent < perAuthor; sent += BATCH_MESSAGES) {
        int batch = Math.min(perAuthor - sent, BATCH_MESSAGES);
        run.traffic.publishAll(peers.get(author % peers.size()), TOPIC, batch, i -> body(1000));
        int total = author * perAuthor + sent + batch;
        require(
            60,
            () -> received.stream().allMatch(one -> one.size() == total),
            "the public nodes lack messages");
      }
    }
  }

  /** Opens a table that three public nodes have. */
  static void table(MeasureRun run) throws Exception {
    List<Node> peers = run.nodes.startPublic(PEERS);
    List<Latest<JsonObject>> replicas = peers.stream()
        .skip(Math.max(0, PEERS - 3))
        .map(HistoryMeasures::openTable)
        .toList();
    run.traffic.publishAll(peers.get(0), TOPIC, TABLE_KEYS, TrafficGenerator::price);
    require(
        60,
        () -> replicas.stream().allMatch(one -> one.size() == TABLE_KEYS && one.isComplete()),
        "the public tables are incomplete");
    Thread baseline = run.sockets.transfer(PUBLIC, PLAIN, TABLE_BYTES);
    long before = run.links.bytes(HOME, DOWN);
    Latest<JsonObject> table = openTable(run.nodes.startHome(HOME));
    double start = now();
    run.ours.put("complete_s", until(TIMEOUT, table.complete()::succeeded));
    run.ours.put("missing_when_complete", TABLE_KEYS - table.size());
    run.ours.put("s", now() - start + until(TIMEOUT, () -> table.size() == TABLE_KEYS));
    run.links.awaitQuiet();
    run.ours.put("wire_ratio", (run.links.bytes(HOME, DOWN) - before) / (double) TABLE_BYTES);
    baseline.join();
  }

  private static Latest<JsonObject> openTable(Node node) {
    return node.network()
        .topic(TOPIC, Codec.json())
        .latest(price -> Key.of(price.getString("article")));
  }
}
