package io.fencewire.bench.nats;

import java.util.Locale;

/** The rows, in the order of a whole run. The benchmark's README describes them. */
enum ComparisonRow {
  REQUEST64(10),
  REQUEST1(75),
  WORK(105),
  SINGLE(135),
  FLOOD(170),
  TOPICS(205),
  DURABLE64(235),
  DURABLE1(265),
  READER(285),
  REPLAY(305),
  REPLAY1(350),
  TABLE(385),
  EMPTY(405),
  START(410),
  IDLE(440),
  CLI(445);

  private final int dueSeconds;

  ComparisonRow(int dueSeconds) {
    this.dueSeconds = dueSeconds;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** When the row is to begin in a whole run. If it begins later, it is shortened. */
  int dueSeconds() {
    return dueSeconds;
  }

  /** Whether a round is steady traffic for a fixed time. */
  boolean isTraffic() {
    return compareTo(READER) < 0;
  }

  boolean isDurable() {
    return this == DURABLE64 || this == DURABLE1;
  }

  boolean has(ContenderKind kind) {
    return switch (this) {
      case REQUEST64, REQUEST1, SINGLE, FLOOD, TOPICS, START, IDLE -> true;
      default -> kind != ContenderKind.SOCKET;
    };
  }
}
