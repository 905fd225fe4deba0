package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.NoncePing;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/** Whoever reads slowly has little before his pings; whoever reads quickly is never held up. */
class UnreadBytesTrackerTest {
  private static final long MILLI = 1_000_000L;
  private static final int FRAME = 16 * 1024;

  private final UnreadBytesTracker unread = new UnreadBytesTracker();
  private long sent;
  private long longestMillis;

  @Test
  void behindSlowReadersDataAPingWaitsForOneSecondAtMost() {
    long read = flow(1_000, 0, 30_000);

    assertThat(longestMillis).isLessThan(1_000);
    assertThat(read).as("and he always has something to read").isGreaterThan(29_000_000);
  }

  @Test
  void behindAStreamOnAnOrdinaryLineAPingWaitsForATenthOfASecond() {
    long read = flow(5_000, 20, 10_000);

    assertThat(longestMillis).isLessThan(120);
    assertThat(read).as("and the line is never idle").isGreaterThan(49_000_000);
  }

  @Test
  void aDistantPeerGetsMostOfWhatHeCanRead() {
    assertThat(flow(50_000, 200, 6_000)).isGreaterThan(200_000_000);
  }

  @Test
  void whoNeverAnswersIsWrittenToAllTheSame() {
    write(UnreadBytesTracker.WINDOW_MIN, 0);

    assertThat(unread.hasRoom(sent, 0)).isFalse();
    assertThat(unread.hasRoom(sent, UnreadBytesTracker.PONG_TIMEOUT_NANOS - 1)).isFalse();
    assertThat(unread.hasRoom(sent, UnreadBytesTracker.PONG_TIMEOUT_NANOS)).isTrue();
  }

  @Test
  void aPongForAnotherPingSaysNothing() {
    write(UnreadBytesTracker.WINDOW_MIN, 0);

    assertThat(unread.answered(sent - 1, 0)).isFalse();
    assertThat(unread.hasRoom(sent, 0)).isFalse();
    assertThat(unread.answered(sent, 0)).isTrue();
    assertThat(unread.hasRoom(sent, 0)).isTrue();
  }

  private NoncePing write(long bytes, long now) {
    sent += bytes;
    return unread.mark(sent, now);
  }

  private record Mark(long nonce, long at) {}

  private long clock;

  /** Somebody always has something to write, and the peer reads so much in a millisecond. */
  private long flow(long bytesPerMilli, long roundTripMillis, long millis) {
    ArrayDeque<Mark> marks = new ArrayDeque<>();
    ArrayDeque<Mark> pongs = new ArrayDeque<>();
    long read = sent;
    long begin = read;
    for (long end = clock + millis; clock < end; clock++) {
      long now = clock * MILLI;
      for (int burst = 0; burst < 64 && unread.hasRoom(sent, now); burst++) {
        NoncePing ping = write(FRAME, now);
        if (ping != null) {
          marks.add(new Mark(ping.nonce(), clock));
        }
      }
      read = Math.min(sent, read + bytesPerMilli);
      while (!marks.isEmpty() && marks.peek().nonce <= read) {
        Mark mark = marks.remove();
        longestMillis = Math.max(longestMillis, clock - mark.at);
        pongs.add(new Mark(mark.nonce, clock + roundTripMillis));
      }
      while (!pongs.isEmpty() && pongs.peek().at <= clock) {
        long nonce = pongs.remove().nonce;
        unread.answered(nonce, now);
        NoncePing next = unread.mark(sent, now);
        if (next != null) {
          marks.add(new Mark(next.nonce(), clock));
        }
      }
    }
    return read - begin;
  }
}
