package io.fencewire.bench.nats;

import java.io.IOException;
import java.util.List;

/** One contender in one row: its warm-up, its rounds, and the checks at the end. */
final class RowEntrant {
  private static final int MAX_WARM_ROUNDS = 200;
  private static final int QUIET_ROUNDS = 3;

  private final ComparisonRow row;
  private final ContenderProcesses side;
  private final TrafficRows traffic;
  private final RowRound round;

  /** Prepares the row on processes that were started for it. */
  RowEntrant(ComparisonRow row, ContenderProcesses side) throws IOException, InterruptedException {
    this.row = row;
    this.side = side;
    traffic = new TrafficRows(side);
    HistoryRows history = new HistoryRows(side, side.folder(row));
    BatchRows batches = new BatchRows(side, side.folder(row));
    ProgramRows programs = new ProgramRows(side);
    round = switch (row) {
      case REQUEST64 -> traffic.request(64);
      case REQUEST1 -> traffic.request(1);
      case WORK -> traffic.work();
      case SINGLE -> traffic.single();
      case FLOOD -> traffic.flood();
      case TOPICS -> traffic.topics();
      case KEYS -> traffic.keys();
      case DURABLE64 -> traffic.durable(side.folder(row), 64);
      case DURABLE1 -> traffic.durable(side.folder(row), 1);
      case READER -> history.reader("read", "named reader, backlog of 200,000");
      case INTERVAL -> history.reader("interval", "the same with a commit interval");
      case COMMIT -> batches.commit();
      case BATCHES -> batches.batches();
      case SCALE -> batches.scale();
      case GROUP -> batches.group();
      case REPLAY -> history.replay();
      case REPLAY1 -> history.replayOfSingles();
      case TABLE -> history.table();
      case EMPTY -> history.empty();
      case START -> programs.start();
      case APPCDS -> programs.startWithArchive();
      case IDLE -> programs.idle();
      case CLI -> programs.cli();
    };
  }

  ContenderKind kind() {
    return side.kind();
  }

  /** Traffic is warm before the limit if the compilers take less than a tenth of what the work takes, several times in a row. */
  void warm(double limitSeconds) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    int quietRounds = 0;
    for (int i = 0; (System.nanoTime() - begun) / 1e9 < limitSeconds && i < MAX_WARM_ROUNDS; i++) {
      var before = side.cpu();
      round.run();
      var after = side.cpu();
      double jit = after.jitMicros() - before.jitMicros();
      quietRounds = jit < (after.workMicros() - before.workMicros()) / 10 ? quietRounds + 1 : 0;
      if (row.isTraffic() && quietRounds == QUIET_ROUNDS) {
        break;
      }
    }
    side.settle();
  }

  List<RowFigure> measure() throws IOException, InterruptedException {
    List<RowFigure> figures = round.run();
    side.settle();
    return figures;
  }

  void finish() throws IOException, InterruptedException {
    if (row == ComparisonRow.WORK) {
      side.b().tell("allworked");
    }
    side.b().tell("close");
    side.a().tell("close");
    if (row.isDurable()) {
      traffic.checkStore(side.folder(row));
    }
    side.stopServers();
  }
}
