package io.fencewire.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** When a disk counts as stalled. */
class StallMonitorsTest {

  private static final long SECOND = 1_000_000_000L;

  private long now;
  private final WriteMonitor writes = new WriteMonitor(() -> now);
  private final ReadMonitor reads = new ReadMonitor(() -> now);

  @Test
  void writesThatKeepFailingAreAStallUntilOneSucceeds() {
    for (int second = 0; second <= 8; second++) {
      assertThat(writes.isStalled()).isEqualTo(second == 8);
      writes.begin();
      writes.end(false);
      now += SECOND;
    }

    writes.begin();
    writes.end(true);
    assertThat(writes.isStalled()).isFalse();
  }

  @Test
  void aReadThatHangsIsAStallUntilItEnds() throws IOException {
    boolean wasStalled = reads.watch(() -> {
      now += WriteMonitor.STALLED_NANOS;
      return reads.isStalled();
    });

    assertThat(wasStalled).isTrue();
    assertThat(reads.isStalled()).isFalse();
  }

  @Test
  void oneFailedReadIsNoStallButLastingFailuresAre() {
    failRead();
    now += 10 * SECOND;
    assertThat(reads.isStalled()).isFalse();

    failRead();
    assertThat(reads.isStalled()).isTrue();

    now += 60 * SECOND;
    assertThat(reads.isStalled()).as("without further reads").isFalse();
  }

  private void failRead() {
    assertThatIOException()
        .isThrownBy(() -> reads.watch(() -> {
          throw new IOException("Input/output error");
        }));
  }
}
