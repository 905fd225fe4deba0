package io.fencewire.bench.links;

import static io.fencewire.bench.links.AccessLinks.HOME;
import static io.fencewire.bench.links.AccessLinks.PLAIN;
import static io.fencewire.bench.links.AccessLinks.PUBLIC;
import static io.fencewire.bench.links.AccessLinks.SECOND_HOME;
import static io.fencewire.bench.links.LinkDirection.DOWN;
import static io.fencewire.bench.links.LinkDirection.UP;
import static io.fencewire.bench.links.LinkSettings.PEERS;
import static io.fencewire.bench.links.MeasureClock.now;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/** Runs measures on emulated slow links. Start it with src/bench/links/run. */
public final class LinkBenchmark {
  private static final Map<String, MeasureRun.MeasureScript> MEASURES = new TreeMap<>(Map.ofEntries(
      Map.entry("link", ConnectionMeasures::link),
      Map.entry("join", ConnectionMeasures::join),
      Map.entry("up", run -> ConnectionMeasures.stream(run, UP)),
      Map.entry("down", run -> ConnectionMeasures.stream(run, DOWN)),
      Map.entry("relay", ConnectionMeasures::relay),
      Map.entry("cut", ConnectionMeasures::cut),
      Map.entry("publish", run -> MessageMeasures.steady(run, UP)),
      Map.entry("feed", run -> MessageMeasures.steady(run, DOWN)),
      Map.entry("outage", MessageMeasures::outage),
      Map.entry("burst", MessageMeasures::burst),
      Map.entry("slowpeer", MessageMeasures::slowPeer),
      Map.entry("catchup", HistoryMeasures::fromMemory),
      Map.entry("replay", HistoryMeasures::fromDisk),
      Map.entry("table", HistoryMeasures::table),
      Map.entry("site", SiteMeasures::firmware),
      Map.entry("quiet", OverheadMeasures::quiet),
      Map.entry("small", OverheadMeasures::small),
      Map.entry("idle", OverheadMeasures::idle),
      Map.entry("edge", OverheadMeasures::edge),
      Map.entry("edge-idle", OverheadMeasures::edgeIdle)));

  private record PlannedRun(String measure, MeasureRun.MeasureScript script, LinkProfile profile) {}

  private LinkBenchmark() {}

  /** Takes the build folder, a temporary folder, the profiles and the measures. */
  public static void main(String[] args) {
    int exitCode;
    try {
      exitCode = runAll(Path.of(args[0]), Path.of(args[1]), plan(args[2], args[3])) ? 0 : 1;
    } catch (Exception problem) {
      System.err.println(problem);
      exitCode = 2;
    }
    Runtime.getRuntime().halt(exitCode); // threads may still be blocked on sockets
  }

  private static List<PlannedRun> plan(String profiles, String measures) {
    if (PEERS < 1 || PEERS > 9) {
      throw new IllegalArgumentException("PEERS must be 1 to 9, not " + PEERS);
    }
    List<PlannedRun> plan = new ArrayList<>();
    for (String measure : measures.split(",")) {
      String[] parts = measure.split("@");
      MeasureRun.MeasureScript script = MEASURES.get(parts[0]);
      if (script == null) {
        throw new IllegalArgumentException(
            "there is no measure " + parts[0] + "; the measures are " + MEASURES.keySet());
      }
      for (String text : profiles.split(",")) {
        LinkProfile profile = LinkProfile.parse(text);
        if (parts.length == 1 || parts[1].equals(profile.name())) {
          plan.add(new PlannedRun(parts[0], script, profile));
        }
      }
    }
    return plan;
  }

  private static boolean runAll(Path build, Path folder, List<PlannedRun> plan) throws Exception {
    HandshakeLogAppender log = new HandshakeLogAppender();
    log.install();
    LinkEmulator emulator = new LinkEmulator(build.resolve("link"));
    SSLContext tls = SocketBaseline.loadTls(build.resolve("plain.p12"));
    warmUp(new MeasureRun(1, LinkProfile.parse("lan"), emulator, tls, folder));
    List<Callable<Boolean>> tasks = new ArrayList<>();
    for (PlannedRun planned : plan) {
      int number = tasks.size() + 1;
      tasks.add(() -> {
        MeasureRun run = new MeasureRun(number, planned.profile(), emulator, tls, folder);
        log.register(number, run.failures);
        return run.execute(planned.measure(), planned.script());
      });
    }
    boolean complete = true;
    for (var result : Executors.newFixedThreadPool(LinkSettings.JOBS).invokeAll(tasks)) {
      try {
        complete &= result.get();
      } catch (ExecutionException problem) {
        System.err.println(problem.getCause());
        complete = false;
      }
    }
    return complete;
  }

  /** Loads the classes, so that the first measure does not include that time. */
  private static void warmUp(MeasureRun run) throws Exception {
    run.nodes.startPublic(1);
    run.traffic.firstAnswer(run.nodes.startHome(HOME), run.nodes.startHome(SECOND_HOME), now());
    run.sockets.connectTls(PLAIN, PUBLIC);
    run.close();
  }
}
