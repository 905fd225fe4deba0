package io.fencewire.bench.nats;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The rows in which B handles A's backlog in batches. An instance serves one row of one contender. */
final class BatchRows {
  private static final int COMMIT_MILLIS = 5;

  // The figures of BatchLoad.
  private static final int FIRST_CALL = 0;
  private static final int LAST_COMMIT = 1;
  private static final int CALLS = 2;

  private final ContenderProcesses side;
  private final AgentProcess a;
  private final AgentProcess b;
  private final String folder;

  private interface BacklogPass {
    double[] run() throws IOException;
  }

  BatchRows(ContenderProcesses side, String folder) {
    this.side = side;
    this.folder = folder;
    a = side.a();
    b = side.b();
  }

  RowRound commit() throws IOException {
    return reader("batches of 500, commit of 5 ms", 100_000, 500, COMMIT_MILLIS);
  }

  RowRound batches() throws IOException {
    return reader("backlog in batches of 1,000", 200_000, 1000, 0);
  }

  RowRound scale() throws IOException {
    startGroup();
    // Calls of 5 ms are too few to warm the code.
    long warmNanos =
        TimeUnit.SECONDS.toNanos(Math.min(side.launcher().settings().warmSeconds(), 8));
    for (long start = System.nanoTime(); System.nanoTime() - start < warmNanos; ) {
      singleRate(GroupPort.INSTANCES, 5000, 0);
    }
    return () -> {
      double one = singleRate(1, 200, COMMIT_MILLIS);
      double four = singleRate(GroupPort.INSTANCES, 800, COMMIT_MILLIS);
      return List.of(
          new RowFigure("four instances, handler of 5 ms", "/s", four),
          new RowFigure(" one instance", "/s", one),
          new RowFigure(" four against one", "%", 100 * four / one));
    };
  }

  /** Each round writes a new backlog, because a seek pauses a group. */
  RowRound group() throws IOException {
    int count = 200_000;
    int keys = 1000;
    startGroup();
    return () -> {
      a.tell("group write", count, keys);
      return measure(
          "group of four, batches of 500",
          count,
          () -> consume(GroupPort.INSTANCES, count, keys, 500, 0));
    };
  }

  private void startGroup() throws IOException {
    b.tell("group connect", a.tell("group hub", folder, b.tell("group instances")));
  }

  /** The rate with one message in a call. It counts from the first call, because the backlog is short. */
  private double singleRate(int instances, int count, int commitMillis) throws IOException {
    int keys = 100;
    a.tell("group write", count, keys);
    double[] figures = consume(instances, count, keys, 1, commitMillis);
    return count / (figures[LAST_COMMIT] - figures[FIRST_CALL]) * 1e9;
  }

  private double[] consume(int instances, int count, int keys, int batchSize, int commitMillis)
      throws IOException {
    double[] figures = b.ask("group consume", instances, count, keys, batchSize, commitMillis);
    a.tell("group acknowledged");
    return figures;
  }

  private RowRound reader(String title, int count, int batchSize, int commitMillis)
      throws IOException {
    b.tell("open", a.tell("open -", folder), folder + "-b");
    HistoryRows.write(a, "store", HistoryRows.WRITERS, count);
    return () -> measure(title, count, () -> b.ask("batches", count, batchSize, commitMillis));
  }

  private List<RowFigure> measure(String title, int count, BacklogPass pass) throws IOException {
    double before = side.cpu().workMicros();
    double start = (double) System.nanoTime();
    double[] figures = pass.run();
    return List.of(
        new RowFigure(title, "/s", count / (figures[LAST_COMMIT] - start) * 1e9),
        new RowFigure(" first call", "ms", (figures[FIRST_CALL] - start) / 1e6),
        new RowFigure(" handler calls", "", figures[CALLS]),
        new RowFigure(" CPU each", "us", (side.cpu().workMicros() - before) / count));
  }
}
