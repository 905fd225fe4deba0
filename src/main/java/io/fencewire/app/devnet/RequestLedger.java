package io.fencewire.app.devnet;

import java.util.BitSet;
import org.HdrHistogram.Histogram;

/**
 * Compares the outcome that each caller got with what the handlers saw. It is exact: two bits per
 * request.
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

  /** Records a new request and returns its number. */
  int ask() {
    return asked++;
  }

  /** The number of requests started. */
  int asked() {
    return asked;
  }

  /** A handler was given this request. */
  void seen(int number) {
    if (seen.get(number)) {
      inconsistent("request " + number + " was handled twice");
    } else if (denied.get(number)) {
      inconsistent(
          "request " + number + " was handled after it had failed as surely not processed");
    }
    seen.set(number);
  }

  /** Records a reply, correct or not. */
  void answered(int number, boolean right, long nanos) {
    answered++;
    latencyMicros.recordValue(nanos / 1_000);
    if (!right || !seen.get(number)) {
      inconsistent("request " + number + " was answered with something else");
    }
  }

  /**
   * Records a failure.
   *
   * @param denied whether the failure claimed that no handler saw the request
   * @param excused whether connections closed or the machine lagged meanwhile
   * @param what the caller, the target and the cause
   */
  void failed(int number, boolean denied, boolean excused, String what) {
    failed++;
    if (denied) {
      this.denied.set(number);
    }
    if (denied && seen.get(number)) {
      inconsistent(what + ", and it was handled");
    } else if (!excused) {
      unexplained++;
      describe(what);
    }
  }

  private void inconsistent(String what) {
    untrue++;
    describe(what);
  }

  private void describe(String what) {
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
