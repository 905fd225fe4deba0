package io.fencewire.bench.links;

import java.util.Locale;

/** Named figures, in the order of their measurement. */
final class FigureList {
  private final StringBuilder text = new StringBuilder();

  void put(String name, double value) {
    String format = value >= 20 || value == Math.rint(value) ? "%.0f" : "%.2f";
    note(name + "="
        + (Double.isInfinite(value) ? "inf" : String.format(Locale.ROOT, format, value)));
  }

  synchronized void note(String note) {
    text.append(' ').append(note);
  }

  @Override
  public synchronized String toString() {
    return text.toString();
  }
}
