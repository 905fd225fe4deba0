package io.fencewire.bench.links;

import static io.fencewire.bench.links.AccessLinks.HOME;
import static io.fencewire.bench.links.AccessLinks.PLAIN;
import static io.fencewire.bench.links.AccessLinks.PUBLIC;
import static io.fencewire.bench.links.AccessLinks.SECOND_HOME;
import static io.fencewire.bench.links.AccessLinks.SECOND_PLAIN;
import static io.fencewire.bench.links.LinkDirection.UP;
import static io.fencewire.bench.links.LinkSettings.PEERS;
import static io.fencewire.bench.links.LinkSettings.TIME;
import static io.fencewire.bench.links.MeasureClock.now;
import static io.fencewire.bench.links.MeasureClock.sleep;
import static io.fencewire.bench.links.MeasureClock.spawn;
import static io.fencewire.bench.links.MeasureClock.until;
import static io.fencewire.bench.links.NodeLauncher.peers;
import static io.fencewire.bench.links.TrafficGenerator.body;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.Node;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The measures of connections, requests and streams. */
final class ConnectionMeasures {
  private ConnectionMeasures() {}

  /** Checks the emulator with ping and plain TCP. */
  static void link(MeasureRun run) throws Exception {
    String ping = "ping -nqc 50 -i .2 -I " + run.links.ip(HOME) + " " + run.links.ip(PUBLIC)
        + " 2>&1 | tail -n 2";
    byte[] summary =
        new ProcessBuilder("sh", "-c", ping).start().getInputStream().readAllBytes();
    run.plain.note(new String(summary, UTF_8).strip().replace('\n', ';'));
    AtomicLong up = run.sockets.stream(PLAIN, PUBLIC);
    AtomicLong down = run.sockets.stream(PUBLIC, SECOND_PLAIN);
    sleep(5);
    long upBefore = up.get();
    long downBefore = down.get();
    sleep(10);
    run.plain.put("up_kbit", kbit(up.get() - upBefore, 10));
    run.plain.put("down_kbit", kbit(down.get() - downBefore, 10));
  }

  /** The times to a new node's first peer and first answer, then requests on an idle link. */
  static void join(MeasureRun run) throws Exception {
    List<Node> peers = run.nodes.startPublic(PEERS);
    peers
        .get(PEERS - 1)
        .network()
        .handle("job", job -> Future.succeededFuture(job.body()))
        .await();
    Node home = run.nodes.startHome(HOME);
    double start = now();
    Future<Buffer> job = home.network()
        .request("job", body(50))
        .onFailure(problem -> run.failures.add("job_", problem));
    run.ours.put("peer_s", until(TIME, () -> peers(home) > 0));
    run.ours.put("answer_s", run.traffic.firstAnswer(home, peers.get(0), start));
    run.ours.put("all_peers_s", now() - start + until(TIME, () -> peers(home) >= PEERS));
    run.ours.put("peers", peers(home));
    run.plain.put("answer_s", run.sockets.firstAnswer(PLAIN, PUBLIC));
    LatencyRecorder requests = run.traffic.requests(home, peers.get(0));
    LatencyRecorder plainRequests = run.sockets.requests(PLAIN, PUBLIC);
    sleep(10);
    run.ours.put("first_job_failed", job.succeeded() ? 0 : 1);
    requests.report(run.ours, "request");
    plainRequests.report(run.plain, "request");
  }

  /** A stream to or from one peer, with requests beside it. */
  static void stream(MeasureRun run, LinkDirection direction) throws Exception {
    Node peer = run.nodes.startPublic(1).get(0);
    Node home = run.nodes.joinHome(HOME);
    LatencyRecorder requests = run.traffic.requests(home, peer);
    LatencyRecorder plainRequests = run.sockets.requests(PLAIN, PUBLIC);
    if (direction == UP) {
      goodput(run, run.traffic.stream(home, peer), run.sockets.stream(PLAIN, PUBLIC));
    } else {
      goodput(run, run.traffic.stream(peer, home), run.sockets.stream(PUBLIC, PLAIN));
    }
    requests.report(run.ours, "request");
    plainRequests.report(run.plain, "request");
  }

  /** A stream and requests between two home nodes, through a public one. */
  static void relay(MeasureRun run) throws Exception {
    run.nodes.startPublic(1);
    Node one = run.nodes.joinHome(HOME);
    Node other = run.nodes.joinHome(SECOND_HOME);
    double firstAnswer = run.traffic.firstAnswer(one, other, now());
    run.ours.put("answer_s", firstAnswer);
    run.plain.put("answer_s", run.sockets.firstAnswer(PLAIN, SECOND_PLAIN));
    if (Double.isFinite(firstAnswer)) {
      LatencyRecorder requests = run.traffic.requests(one, other);
      LatencyRecorder plainRequests = run.sockets.requests(PLAIN, SECOND_PLAIN);
      goodput(run, run.traffic.stream(one, other), run.sockets.stream(PLAIN, SECOND_PLAIN));
      requests.report(run.ours, "request");
      plainRequests.report(run.plain, "request");
    }
  }

  /** A stream through an outage. */
  static void cut(MeasureRun run) throws Exception {
    Node peer = run.nodes.startPublic(1).get(0);
    AtomicLong stream = run.traffic.stream(run.nodes.joinHome(HOME), peer);
    AtomicLong socket = run.sockets.stream(PLAIN, PUBLIC);
    run.links.outage();
    long streamBefore = stream.get();
    long socketBefore = socket.get();
    Thread baseline =
        spawn(() -> run.plain.put("resumed_s", until(40, () -> socket.get() > socketBefore)));
    run.ours.put("resumed_s", until(40, () -> stream.get() > streamBefore));
    baseline.join();
    run.ours.put("stream_failed", (double) run.failures.count("stream_PEER_GONE"));
  }

  private static void goodput(MeasureRun run, AtomicLong stream, AtomicLong socket) {
    run.links.scheduleStep();
    sleep(TIME / 2);
    long streamHalf = stream.get();
    long socketHalf = socket.get();
    sleep(TIME / 2);
    run.ours.put("kbit", kbit(stream.get(), TIME));
    run.ours.put("second_half_kbit", kbit(stream.get() - streamHalf, TIME / 2));
    run.plain.put("kbit", kbit(socket.get(), TIME));
    run.plain.put("second_half_kbit", kbit(socket.get() - socketHalf, TIME / 2));
  }

  private static double kbit(long bytes, double seconds) {
    return bytes / 125. / seconds;
  }
}
