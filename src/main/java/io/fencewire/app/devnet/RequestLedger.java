package io.fencewire.app.devnet;

import java.util.BitSet;
import org.HdrHistogram.Histogram;

/**
 * The book of one run's requests: what the callers were told, beside what the handlers have seen.
 * Exact: two bits for each request.
 */
final class RequestLedger {
  private final BitSet seen = new BitSet();
  private final BitSet denied = new BitSet();
  private final Histogram latencyMicros = new Histogram(2);
  private int asked;
  private int answered;
  private int failed;
  private int unexplained;
  private int untrue;
  private String told = "";

  /** Another request begins; answers its number. */
  int ask() {
    return asked++;
  }

  /** How many have begun. */
  int asked() {
    return asked;
  }

  /** A handler was given this request. */
  void seen(int number) {
    if (seen.get(number)) {
      lie("request " + number + " was handled twice");
    } else if (denied.get(number)) {
      lie("request " + number + " was handled after it had failed as surely not processed");
    }
    seen.set(number);
  }

  /** The caller was given an answer, the right one or another. */
  void answered(int number, boolean right, long nanos) {
    answered++;
    latencyMicros.recordValue(nanos / 1_000);
    if (!right || !seen.get(number)) {
      lie("request " + number + " was answered with something else");
    }
  }

  /**
   * The caller was told that it failed.
   *
   * @param denied whether the caller was told that no handler has seen it
   * @param excused whether connections ended meanwhile, or the machine was late
   * @param what who asked whom, and the failure
   */
  void failed(int number, boolean denied, boolean excused, String what) {
    failed++;
    if (denied) {
      this.denied.set(number);
    }
    if (denied && seen.get(number)) {
      lie(what + ", and it was handled");
    } else if (!excused) {
      unexplained++;
      tell(what);
    }
  }

  private void lie(String what) {
    untrue++;
    tell(what);
  }

  private void tell(String what) {
    told = told.isEmpty() ? what : told;
  }

  /** What the report says of them. */
  DevnetReport.Requests report() {
    return new DevnetReport.Requests(
        asked,
        answered,
        failed,
        unexplained,
        untrue,
        latencyMicros.getValueAtPercentile(50) / 1e3,
        latencyMicros.getValueAtPercentile(99) / 1e3,
        told);
  }
}
