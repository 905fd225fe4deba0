package io.fencewire.bench.nats;

/** A line of the table, as one round measured it. A name that begins with a space marks a detail. */
record RowFigure(String name, String unit, double value) {
  /** A detail is shown, but is neither won nor lost. */
  boolean isDetail() {
    return name.startsWith(" ");
  }

  boolean isHigherBetter() {
    return unit.equals("/s") || unit.equals("%");
  }
}
