package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProgressBarTest {
  private static final long MIB = 1024 * 1024;

  private final StringWriter shown = new StringWriter();
  private long seconds;

  private ProgressBar bar(boolean onTerminal) {
    return new ProgressBar(
        new PrintWriter(shown), onTerminal, 40 * MIB, () -> TimeUnit.SECONDS.toNanos(seconds));
  }

  @Test
  void onATerminalALineSaysHowFarItIsAndHowLongItTakes() {
    ProgressBar bar = bar(true);
    seconds = 5;
    bar.show(10 * MIB);

    assertThat(shown.toString())
        .isEqualTo(
            "\r[######------------------]  25%  10.0MiB of 40.0MiB  2.0MiB/s  15s left\u001b[K");
  }

  @Test
  void theTimeLeftOfALargeFileDoesNotOverflow() {
    ProgressBar bar = new ProgressBar(
            new PrintWriter(shown), true, 4096 * MIB, () -> TimeUnit.SECONDS.toNanos(seconds))
        .labelled("copying");
    seconds = 60;
    bar.show(1024 * MIB);

    assertThat(shown.toString()).startsWith("\rcopying [").contains(" 3m0s left");
  }

  @Test
  void itIsNotDrawnForEveryPiece() {
    ProgressBar bar = bar(true);
    bar.show(1);
    int once = shown.toString().length();
    bar.show(2);

    assertThat(shown.toString()).hasSize(once);
  }

  @Test
  void elsewhereThereIsOnlyTheEnd() {
    ProgressBar bar = bar(false);
    seconds = 4;
    bar.show(20 * MIB);

    assertThat(bar.end(40 * MIB)).isEqualTo("40.0MiB in 4s, 10.0MiB/s");
    assertThat(bar.end(6 * 1024 * MIB)).isEqualTo("6.0GiB in 4s, 1.5GiB/s");
    assertThat(shown.toString()).isEmpty();
  }
}
