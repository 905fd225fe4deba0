package io.fencewire.bench.nats;

import java.io.IOException;
import java.util.List;

/** The rows of steady traffic from A to B. An instance serves one row of one contender. */
final class TrafficRows {
  private static final int MILLIS = 1000;
  private static final int STEPS_IN_FLIGHT = 4;

  /** What one run of a load gave. */
  private record LoadResult(double perSecond, double cpuMicrosEach) {
    RowFigure rate(String name) {
      return new RowFigure(name, "/s", perSecond);
    }

    RowFigure cpu() {
      return new RowFigure(" CPU each", "us", cpuMicrosEach);
    }
  }

  private final ContenderProcesses side;
  private final AgentProcess a;
  private final AgentProcess b;
  private int sent;

  TrafficRows(ContenderProcesses side) {
    this.side = side;
    a = side.a();
    b = side.b();
  }

  RowRound request(int callers) throws IOException {
    a.tell("open", b.tell("open - -"), "-");
    b.tell("echo");
    return callers == 1
        ? () -> byLatency("request, 1 caller: median", calls("request", 1), a)
        : () -> byRate("request, 64 callers", calls("request", callers));
  }

  RowRound work() throws IOException {
    b.tell("open - -");
    b.tell("workers", a.tell("open - -"));
    return () -> byRate("4 workers, 64 callers", calls("job", 64));
  }

  /** Each message is answered by a credit, so two are counted. */
  RowRound single() throws IOException {
    openStream(1, 1, false);
    return () ->
        byLatency("one message at a time: median", load(true, 2, "stream 1 1 1", MILLIS), b);
  }

  RowRound flood() throws IOException {
    return flood("flat out, one topic", 1);
  }

  RowRound keys() throws IOException {
    return flood("flat out, 1,000 keys or subjects", 1000);
  }

  private RowRound flood(String title, int keys) throws IOException {
    int step = 1024;
    openStream(keys, step, keys > 1);
    return () -> {
      // The first run uses up the burst that a rate limit allows after a pause.
      sent += (int) a.ask("stream", keys, step, STEPS_IN_FLIGHT, MILLIS)[0];
      return flatOut(title, keys, step);
    };
  }

  RowRound topics() throws IOException {
    openStream(1000, 256, false);
    return () -> flatOut("flat out, 1,000 topics", 1000, 256);
  }

  RowRound durable(String folder, int callers) throws IOException {
    b.tell("open", a.tell("open -", folder), "-");
    b.tell("count", CallLoad.TOPIC);
    if (callers == 1) {
      return () -> byRate("publish with fsync, 1 caller", calls("store", 1));
    }
    return () -> {
      // Twice, as for flood.
      byRate("", calls("commit", callers));
      return byRate("publish with fsync, 64 callers", calls("commit", callers));
    };
  }

  /** Opens the closed store again. All that was sent must be there, in order. */
  void checkStore(String folder) throws IOException {
    a.tell("open -", folder);
    a.tell("replay", CallLoad.TOPIC, sent);
    a.tell("close");
  }

  private void openStream(int topics, int step, boolean asKeys) throws IOException {
    a.tell("open", b.tell("open - -"), "-");
    if (asKeys) {
      a.tell("keys");
      b.tell("keys");
    }
    b.tell("sink", topics, step);
    a.tell("source");
  }

  private List<RowFigure> flatOut(String title, int topics, int step) throws IOException {
    LoadResult result = load(true, 1, "stream", topics, step, STEPS_IN_FLIGHT, MILLIS);
    return List.of(result.rate(title), result.cpu());
  }

  /** B does not count requests: A checks their answers. */
  private LoadResult calls(String kind, int callers) throws IOException {
    return load(!kind.equals("request"), 1, "call", kind, callers, MILLIS, Integer.MAX_VALUE);
  }

  /** Runs a load at A. If B counts it, all must have arrived there. */
  private LoadResult load(boolean isCounted, int messagesEach, Object... command)
      throws IOException {
    double before = side.cpu().workMicros();
    double[] countAndNanos = a.ask(command);
    sent += (int) countAndNanos[0];
    if (isCounted) {
      b.tell("expect", sent);
    }
    double messages = countAndNanos[0] * messagesEach;
    return new LoadResult(
        messages / countAndNanos[1] * 1e9, (side.cpu().workMicros() - before) / messages);
  }

  private List<RowFigure> byRate(String title, LoadResult result) throws IOException {
    double[] nanos = a.ask("latency");
    return List.of(
        result.rate(title), micros(" median", nanos[0]), micros(" p99", nanos[1]), result.cpu());
  }

  private static List<RowFigure> byLatency(String title, LoadResult result, AgentProcess sampler)
      throws IOException {
    double[] nanos = sampler.ask("latency");
    return List.of(
        micros(title, nanos[0]), micros(" p99", nanos[1]), result.rate(" rate"), result.cpu());
  }

  private static RowFigure micros(String name, double nanos) {
    return new RowFigure(name, "us", nanos / 1e3);
  }
}
