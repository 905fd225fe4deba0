package io.fencewire.app.devnet;

/** A gauge that tracks its minimum and maximum during an observation period. */
public final class MinMaxGauge {
  private int now;
  private int min;
  private int max;
  private boolean watched;

  /** Changes the count. */
  void add(int difference) {
    now += difference;
    if (watched) {
      min = Math.min(min, now);
      max = Math.max(max, now);
    }
  }

  /** Starts the period at the current value. */
  void watchBegins() {
    watched = true;
    min = now;
    max = now;
  }

  /** Ends the period, and freezes the minimum and maximum. */
  void watchEnds() {
    watched = false;
  }

  /** The count now. */
  public int now() {
    return now;
  }

  /** The minimum in the period. */
  public int min() {
    return min;
  }

  /** The maximum in the period. */
  public int max() {
    return max;
  }
}
