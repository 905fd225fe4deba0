package io.fencewire.bench.nats;

/** How long a row warms up at most, and how many rounds it has. */
record RowSchedule(ComparisonRow row, ComparisonSettings settings) {
  int rounds() {
    return row == ComparisonRow.IDLE ? 1 : settings.rounds();
  }

  double warmSeconds() {
    if (row == ComparisonRow.IDLE) {
      return 0;
    }
    return row.isTraffic()
        ? settings.warmSeconds()
        : Math.min(settings.warmSeconds(), row.compareTo(ComparisonRow.EMPTY) < 0 ? 15 : 2);
  }
}
