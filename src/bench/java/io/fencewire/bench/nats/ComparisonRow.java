package io.fencewire.bench.nats;

import java.util.Locale;

/** The rows, in the order of a whole run. The benchmark's README describes them. */
enum ComparisonRow {
  REQUEST64,
  REQUEST1,
  WORK,
  SINGLE,
  FLOOD,
  TOPICS,
  KEYS,
  DURABLE64,
  DURABLE1,
  READER,
  INTERVAL,
  COMMIT,
  BATCHES,
  SCALE,
  GROUP,
  REPLAY,
  REPLAY1,
  TABLE,
  EMPTY,
  START,
  APPCDS,
  IDLE,
  CLI;

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether a round is steady traffic for a fixed time. */
  boolean isTraffic() {
    return compareTo(READER) < 0;
  }

  boolean isBatched() {
    return this == COMMIT || this == BATCHES || this == GROUP;
  }

  boolean isDurable() {
    return this == DURABLE64 || this == DURABLE1;
  }

  boolean has(ContenderKind kind) {
    if (kind == ContenderKind.RELEASE) {
      return this != INTERVAL && compareTo(IDLE) < 0;
    }
    return switch (this) {
      case REQUEST64, REQUEST1, SINGLE, FLOOD, TOPICS, START, APPCDS, IDLE -> true;
      default -> kind != ContenderKind.SOCKET;
    };
  }
}
