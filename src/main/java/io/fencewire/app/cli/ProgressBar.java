package io.fencewire.app.cli;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Shows the progress of a file transfer on a terminal. Elsewhere it prints nothing. */
final class ProgressBar {
  private static final int WIDTH = 24;
  private static final long PAUSE_NANOS = 200_000_000;

  private final PrintWriter out;
  private final boolean onTerminal;
  private final long size;
  private final LongSupplier nanoTime;
  private final long start;
  private long next;
  private String label = "";

  /** One for a file of this size, which begins now. */
  ProgressBar(PrintWriter out, boolean onTerminal, long size, LongSupplier nanoTime) {
    this.out = out;
    this.onTerminal = onTerminal;
    this.size = size;
    this.nanoTime = nanoTime;
    this.start = nanoTime.getAsLong();
    this.next = start;
  }

  /** Puts a word before the bar. */
  ProgressBar labelled(String word) {
    label = word + " ";
    return this;
  }

  /** So many bytes have passed. */
  void show(long bytes) {
    long now = nanoTime.getAsLong();
    if (!onTerminal || now - next < 0) {
      return;
    }
    next = now + PAUSE_NANOS;
    if (size == 0) { // not known, as that of a pipe
      out.print("\r" + label + TerminalFormat.bytes(bytes) + "  " + rate(bytes, now) + "\u001b[K");
      out.flush();
      return;
    }
    double share = Math.min(1, (double) bytes / size);
    int full = (int) (share * WIDTH);
    long left = bytes == 0 ? 0 : (long) ((now - start) * ((size - bytes) / (double) bytes));
    out.printf(
        Locale.ROOT,
        "\r%s[%s%s] %3d%%  %s of %s  %s  %s left\u001b[K",
        label,
        "#".repeat(full),
        "-".repeat(WIDTH - full),
        (int) (share * 100),
        TerminalFormat.bytes(bytes),
        TerminalFormat.bytes(size),
        rate(bytes, now),
        TerminalFormat.duration(Duration.ofNanos(Math.max(0, left))));
    out.flush();
  }

  /** All have passed, or no more will; answers how many there were and how fast. */
  String end(long bytes) {
    if (onTerminal) {
      out.print("\r\u001b[K");
      out.flush();
    }
    long now = nanoTime.getAsLong();
    return TerminalFormat.bytes(bytes) + " in "
        + TerminalFormat.duration(Duration.ofNanos(now - start)) + ", " + rate(bytes, now);
  }

  private String rate(long bytes, long now) {
    double seconds = Math.max(1, now - start) / 1e9;
    return TerminalFormat.bytes((long) (bytes / seconds)) + "/s";
  }
}
