package io.fencewire.bench.nats;

import static java.lang.Integer.parseInt;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One application JVM. It reads a command a line, and answers with "ok" and figures, or with "failed" and why.
 */
public final class LoadAgent {
  private final ContenderPort contender;
  private final LatencySampler latencies = new LatencySampler();
  private final ArrivalCounter arrivals = new ArrivalCounter();
  private final CallLoad calls;
  private final StreamLoad stream;
  private @Nullable GroupLoad group;
  private long openedAt;

  private LoadAgent(ContenderPort contender) {
    this.contender = contender;
    calls = new CallLoad(contender, latencies);
    stream = new StreamLoad(contender, latencies, arrivals);
  }

  /** Takes the name of a contender's class, because only its libraries are on the class path. */
  public static void main(String[] args) throws Exception {
    var kind = Class.forName(args[0]).asSubclass(ContenderPort.class).getDeclaredConstructor();
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    LoadAgent agent = null;
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String answer = "";
      try {
        if (agent == null || line.startsWith("open ")) {
          agent = new LoadAgent(kind.newInstance());
        }
        answer = agent.obey(line.split(" ", -1));
      } catch (Throwable problem) {
        FailureLatch.fail(problem);
      }
      String failure = FailureLatch.failure();
      System.out.println(failure == null ? "ok " + answer : "failed " + failure);
    }
    System.exit(0);
  }

  private String obey(String[] words) throws Exception {
    return switch (words[0]) {
      case "open" -> {
        openedAt = System.nanoTime();
        yield contender.open(optional(words[1]), optional(words[2]));
      }
      case "close" -> {
        contender.close();
        group = null;
        yield "";
      }
      case "call" ->
        calls.run(words[1], parseInt(words[2]), parseInt(words[3]), parseInt(words[4]));
      case "stream" ->
        stream.run(parseInt(words[1]), parseInt(words[2]), parseInt(words[3]), parseInt(words[4]));
      case "group" -> {
        if (group == null) {
          group = new GroupLoad(contender.group());
        }
        yield group.obey(words);
      }
      case "latency" -> latencies.drain();
      case "read", "interval", "replay", "watch" -> history(words[0], words[1], parseInt(words[2]));
      case "batches" -> batches(parseInt(words[1]), parseInt(words[2]), parseInt(words[3]));
      default -> {
        arrange(words);
        contender.flush();
        yield "";
      }
    };
  }

  /** The commands that answer with no figures. */
  private void arrange(String[] words) throws Exception {
    switch (words[0]) {
      case "echo" -> contender.echo();
      case "workers" -> {
        for (int i = 0; i < ArrivalCounter.WORKERS; i++) {
          int worker = i;
          contender.worker(words[1], () -> arrivals.job(worker));
        }
      }
      case "count" -> contender.subscribe(words[1], body -> arrivals.message());
      case "sink" -> stream.sink(parseInt(words[1]), parseInt(words[2]));
      case "keys" -> stream.useKeys();
      case "source" -> stream.source();
      case "expect" -> arrivals.expect(parseInt(words[1]));
      case "allworked" -> arrivals.expectAllWorkers();
      default -> throw new IllegalArgumentException("no such command: " + words[0]);
    }
  }

  /** Returns the figures of the load, and the nanoseconds from "open" to its start. */
  private String history(String kind, String topic, int count) throws Exception {
    HistoryLoad load = new HistoryLoad(contender, count);
    long openNanos = System.nanoTime() - openedAt;
    String figures = switch (kind) {
      case "read" -> load.read(topic, 0);
      case "interval" -> load.read(topic, 10);
      case "replay" -> load.replay(topic);
      default -> load.watch();
    };
    return figures + " " + openNanos;
  }

  private String batches(int count, int batchSize, int commitMillis) throws Exception {
    BatchLoad load = new BatchLoad(count, batchSize, commitMillis, 1);
    return load.finish(
        contender.readBatch(CallLoad.TOPIC, "r" + System.nanoTime(), batchSize, load));
  }

  private static @Nullable String optional(String word) {
    return word.equals("-") ? null : word;
  }
}
