package io.fencewire.bench.nats;

import java.io.IOException;
import java.util.List;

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
