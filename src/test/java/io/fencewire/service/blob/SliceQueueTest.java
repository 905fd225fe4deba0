package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The slices that many fetches request from one peer. */
class SliceQueueTest {
  private final SliceQueue queue = new SliceQueue();
  private final List<SliceQueue.Slice> sent = new ArrayList<>();
  private int cancelled;

  @Test
  void aHundredFetchesRequestNoMoreThanOneWindow() {
    for (int fetch = 0; fetch < 100; fetch++) {
      queue.add(new RecordingSlice());
    }
    assertThat(sent).hasSize(4);

    queue.replied(sent.get(0), 200);
    assertThat(sent).hasSize(5);

    queue.failed(sent.get(1), 6_000, new IllegalStateException("timeout"));
    assertThat(cancelled).isEqualTo(95);
  }

  private final class RecordingSlice implements SliceQueue.Slice {
    @Override
    public int bytes() {
      return 8 * 1024;
    }

    @Override
    public void send() {
      sent.add(this);
    }

    @Override
    public void cancel(Throwable cause) {
      cancelled++;
    }
  }
}
