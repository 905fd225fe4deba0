package io.fencewire.bench.nats;

/**
 * How long a row warms up, and how many rounds it has.
 *
 * @param isFirst whether it is the first of the run, which has most to compile
 * @param isLate whether it is shortened, to keep a whole run near eight minutes
 */
record RowSchedule(
    ComparisonRow row, ComparisonSettings settings, boolean isFirst, boolean isLate) {
  int rounds() {
    if (row == ComparisonRow.IDLE) {
      return 1;
    }
    return isLate ? Math.min(settings.rounds(), row.isTraffic() ? 3 : 1) : settings.rounds();
  }

  /** The socket has little code, so it gets a third. */
  double warmSeconds(ContenderKind kind) {
    return kind == ContenderKind.SOCKET ? warmSeconds() / 3 : warmSeconds();
  }

  private double warmSeconds() {
    double seconds = settings.warmSeconds();
    if (row == ComparisonRow.IDLE) {
      return 0;
    }
    if (!row.isTraffic()) {
      return isLate ? 0 : Math.min(seconds, 2);
    }
    if (isFirst) {
      return 2 * seconds;
    }
    return isLate ? seconds / 3 : seconds;
  }
}
