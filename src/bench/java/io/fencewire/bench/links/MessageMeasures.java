package io.fencewire.bench.links;

import static io.fencewire.bench.links.AccessLinks.HOME;
import static io.fencewire.bench.links.AccessLinks.PLAIN;
import static io.fencewire.bench.links.AccessLinks.PUBLIC;
import static io.fencewire.bench.links.LinkDirection.DOWN;
import static io.fencewire.bench.links.LinkDirection.UP;
import static io.fencewire.bench.links.LinkSettings.EACH;
import static io.fencewire.bench.links.LinkSettings.OUTAGE;
import static io.fencewire.bench.links.LinkSettings.PEERS;
import static io.fencewire.bench.links.LinkSettings.TIME;
import static io.fencewire.bench.links.LinkSettings.TIMEOUT;
import static io.fencewire.bench.links.MeasureClock.now;
import static io.fencewire.bench.links.MeasureClock.paced;
import static io.fencewire.bench.links.MeasureClock.require;
import static io.fencewire.bench.links.MeasureClock.spawn;
import static io.fencewire.bench.links.MeasureClock.until;
import static io.fencewire.bench.links.NodeLauncher.peers;
import static io.fencewire.bench.links.TrafficGenerator.body;
import static io.fencewire.bench.links.TrafficGenerator.subscribe;

import io.fencewire.Node;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;

/** The measures of live messages. */
final class MessageMeasures {
  private static final String TOPIC = "t";

  private MessageMeasures() {}

  /** Messages at a steady rate from or to the home node, with requests beside them. */
  static void steady(MeasureRun run, LinkDirection direction) throws Exception {
    sendSteadily(run, direction, false);
  }

  /** Messages at a steady rate to the home node, through an outage. */
  static void outage(MeasureRun run) throws Exception {
    sendSteadily(run, DOWN, true);
  }

  private static void sendSteadily(MeasureRun run, LinkDirection direction, boolean outage)
      throws Exception {
    boolean up = direction == UP;
    int size = run.profile.messageBytes(direction, EACH);
    List<Node> peers = run.nodes.startPublic(PEERS);
    peers.forEach(node -> subscribe(node, TOPIC));
    Node home = run.nodes.joinHome(HOME);
    Node peer = peers.get(PEERS - 1);
    LatencyRecorder received = run.traffic.listen(up ? peer : home, TOPIC);
    LatencyRecorder plainReceived = new LatencyRecorder();
    BlockingQueue<Buffer> socket =
        run.sockets.messages(up ? PLAIN : PUBLIC, up ? PUBLIC : PLAIN, size, plainReceived);
    LatencyRecorder requests = outage ? null : run.traffic.requests(home, peers.get(0));
    int count = (int) (EACH * (outage ? TIME + OUTAGE : TIME));
    long before = run.links.bytes(HOME, direction);
    long plainBefore = run.links.bytes(PLAIN, direction);
    if (outage) {
      spawn(run.links::outage);
    }
    paced(count, EACH, i -> {
      run.traffic.publish(up ? home : peer, TOPIC, body(size));
      socket.add(body(size));
    });
    until(
        TIMEOUT,
        () -> received.size() + run.failures.lostMessages() >= count
            && plainReceived.size() >= count);
    double payload = (double) size * count;
    run.ours.put("size", size);
    run.ours.put("sent", count);
    run.ours.put("missing", count - received.size());
    run.ours.put("wire_ratio", (run.links.bytes(HOME, direction) - before) / payload);
    run.plain.put("wire_ratio", (run.links.bytes(PLAIN, direction) - plainBefore) / payload);
    received.report(run.ours, "message");
    plainReceived.report(run.plain, "message");
    if (requests != null) {
      requests.report(run.ours, "request");
    }
  }

  /** The home node publishes at once what its uplink carries in 10 s. */
  static void burst(MeasureRun run) throws Exception {
    List<Node> peers = run.nodes.startPublic(PEERS);
    peers.forEach(node -> subscribe(node, TOPIC));
    Node home = run.nodes.joinHome(HOME);
    int count = run.profile.kilobytesIn(UP, 10);
    LatencyRecorder received = run.traffic.listen(peers.get(PEERS - 1), TOPIC);
    LatencyRecorder requests = run.traffic.requests(home, peers.get(0));
    run.links.scheduleStep();
    Thread baseline = run.sockets.transfer(PLAIN, PUBLIC, count * 1000L);
    long before = run.links.bytes(HOME, UP);
    double start = now();
    run.traffic.publishAll(home, TOPIC, count, i -> body(1000));
    run.ours.put("kB", count);
    run.ours.put("published_s", now() - start);
    run.ours.put(
        "s",
        now()
            - start
            + until(TIMEOUT, () -> received.size() + run.failures.lostMessages() >= count));
    run.ours.put("missing", count - received.size());
    run.ours.put("wire_ratio", (run.links.bytes(HOME, UP) - before) / 1e3 / count);
    requests.report(run.ours, "request");
    baseline.join();
  }

  /** Two public nodes exchange 2 MB a second: first alone, then beside a slow subscriber. */
  static void slowPeer(MeasureRun run) {
    List<Node> peers = run.nodes.startPublic(2);
    run.plain.note("(no slow peer)");
    exchange(run, peers, "without", 500, run.plain);
    Node home = run.nodes.startHome(HOME);
    subscribe(home, "with");
    require(TIME, () -> peers(home) > 0, "the home node has no peer");
    exchange(run, peers, "with", 2000, run.ours); // more than cache.maxBytes holds
  }

  private static void exchange(
      MeasureRun run, List<Node> peers, String topic, int count, FigureList figures) {
    LatencyRecorder received = run.traffic.listen(peers.get(1), topic);
    LatencyRecorder calls = new LatencyRecorder();
    paced(count, 50, i -> calls.time(run.traffic.publish(peers.get(0), topic, body(40_000))));
    until(10, () -> received.size() == count);
    figures.put("missing", count - received.size());
    calls.report(figures, "publish");
    received.report(figures, "message");
  }
}
