package io.fencewire.bench.nats;

import java.io.IOException;
import java.util.List;

/** The rows in which B reads what A has stored. An instance serves one row of one contender. */
final class HistoryRows {
  private static final int WRITE_TIMEOUT_MILLIS = 90_000;
  static final int WRITERS = 1024;

  // The figures of an agent's answer, in nanoseconds.
  private static final int LAST_MESSAGE = 0;
  private static final int CAUGHT_UP = 1;
  private static final int OPENING = 2;

  private final ContenderProcesses side;
  private final AgentProcess a;
  private final AgentProcess b;
  private final String folder;
  private int emptyTopics;

  HistoryRows(ContenderProcesses side, String folder) {
    this.side = side;
    this.folder = folder;
    a = side.a();
    b = side.b();
  }

  /** With the command "interval", Fencewire writes its offsets every 10 ms. */
  RowRound reader(String command, String title) throws IOException {
    int count = 200_000;
    b.tell("open", a.tell("open -", folder), folder + "-b");
    write(a, "store", WRITERS, count);
    return () -> {
      double before = side.cpu().workMicros();
      double nanos = b.ask(command, CallLoad.TOPIC, count)[CAUGHT_UP];
      return List.of(
          new RowFigure(title, "/s", count / nanos * 1e9),
          new RowFigure(" CPU each", "us", (side.cpu().workMicros() - before) / count));
    };
  }

  RowRound replay() throws IOException {
    return replayOf("newcomer: replay of 200,000", WRITERS, 200_000);
  }

  /** With one writer, each message has its own signature. */
  RowRound replayOfSingles() throws IOException {
    return replayOf("newcomer: 10,000 written singly", 1, 10_000);
  }

  RowRound table() throws IOException {
    int count = 10_000;
    String address = a.tell("open -", folder);
    write(a, "put", WRITERS, count);
    a.tell("watch -", count);
    return newcomer("newcomer: table of 10,000 keys", address, "watch -", count);
  }

  RowRound empty() throws IOException {
    b.tell("open", a.tell("open -", folder), "-");
    return () -> {
      double nanos = b.ask("replay kept.e" + emptyTopics++, 0)[CAUGHT_UP];
      return List.of(new RowFigure("caught up on an empty topic", "ms", nanos / 1e6));
    };
  }

  private RowRound replayOf(String title, int writers, int count) throws IOException {
    String address = a.tell("open -", folder);
    write(a, "store", writers, count);
    return newcomer(title, address, "replay " + CallLoad.TOPIC, count);
  }

  static void write(AgentProcess author, String kind, int writers, int count) throws IOException {
    author.tell("call", kind, writers, WRITE_TIMEOUT_MILLIS, count);
  }

  /** In each round B starts a new node or client. The time includes that start. */
  private RowRound newcomer(String title, String address, String command, int count)
      throws IOException {
    b.tell("open - -");
    return () -> {
      b.tell("close");
      double before = side.cpu().workMicros();
      b.tell("open", address, "-");
      double[] nanos = b.ask(command, count);
      return List.of(
          new RowFigure(title, "ms", (nanos[OPENING] + nanos[CAUGHT_UP]) / 1e6),
          new RowFigure(" last message", "ms", (nanos[OPENING] + nanos[LAST_MESSAGE]) / 1e6),
          new RowFigure(" CPU", "ms", (side.cpu().workMicros() - before) / 1e3));
    };
  }
}
