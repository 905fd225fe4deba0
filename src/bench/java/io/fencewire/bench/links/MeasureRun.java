package io.fencewire.bench.links;

import static io.fencewire.bench.links.MeasureClock.now;
import static io.fencewire.bench.links.MeasureClock.sleep;
import static io.fencewire.bench.links.MeasureClock.spawn;
import static io.fencewire.bench.links.MeasureClock.until;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.UUID;
import javax.net.ssl.SSLContext;

/** One measure on one profile, with its own Vert.x, nodes, links and figures. */
final class MeasureRun {
  /** The steps of a measure. */
  interface MeasureScript {
    void measure(MeasureRun run) throws Exception;
  }

  final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
  final FigureList ours = new FigureList();
  final FigureList plain = new FigureList();
  final FailureCounter failures = new FailureCounter();
  final TrafficGenerator traffic = new TrafficGenerator(vertx, failures);
  final LinkProfile profile;
  final AccessLinks links;
  final NodeLauncher nodes;
  final SocketBaseline sockets;
  private final Path folder;
  private volatile boolean closed;

  MeasureRun(int number, LinkProfile profile, LinkEmulator emulator, SSLContext tls, Path folder) {
    this.profile = profile;
    this.folder = folder;
    links = new AccessLinks(emulator, profile, number);
    nodes = new NodeLauncher(vertx, links, failures, ours);
    sockets = new SocketBaseline(tls, links, plain);
  }

  /** An unused path in the temporary folder. */
  String newPath() {
    return folder.resolve(UUID.randomUUID().toString()).toString();
  }

  /** Runs a measure, and prints its line. Returns whether it ran to its end. */
  boolean execute(String name, MeasureScript script) throws IOException {
    LatencyRecorder loopLag = watchEventLoop();
    String problem = "";
    try {
      script.measure(this);
    } catch (Exception broken) {
      problem = " BROKEN " + broken;
    }
    String load = Files.readString(Path.of("/proc/loadavg")).split(" ")[0];
    System.out.printf(
        Locale.ROOT,
        "%s %s:%s %s%s | plain:%s | load=%s emulator_late_ms=%d loop_p95_ms=%.0f%n",
        profile.name(),
        name,
        ours,
        failures,
        problem,
        plain,
        load,
        links.emulatorLateMillis(),
        loopLag.quantileMillis(.95));
    close();
    return problem.isEmpty();
  }

  void close() {
    closed = true;
    traffic.stop();
    sockets.close();
    until(10, vertx.close()::isComplete);
  }

  /** The event loop's lag distinguishes a busy machine from a slow link. */
  private LatencyRecorder watchEventLoop() {
    LatencyRecorder lag = new LatencyRecorder();
    spawn(() -> {
      while (!closed) {
        double start = now();
        vertx.runOnContext(turn -> lag.add(now() - start));
        sleep(.2);
      }
    });
    return lag;
  }
}
