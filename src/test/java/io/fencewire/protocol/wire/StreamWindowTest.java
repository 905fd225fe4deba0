package io.fencewire.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** The room that one end of a stream gives the other. */
class StreamWindowTest {
  private static final int PART = StreamWindow.SIZE / 4;
  private static final int PIECE = 16 * 1024;
  private static final long MILLI = 1_000_000;

  private final StreamWindow window = new StreamWindow();
  private long now;
  private long streamed;
  private long limit = StreamWindow.SIZE;

  private StreamCredit taken(long taken) {
    return window.taken(7, taken, false, now, more -> true);
  }

  @Test
  void whoTakesALittleSaysNothing() {
    window.arrived(PART, now);
    assertThat(taken(PART - 1)).isNull();
    assertThat(taken(PART)).isEqualTo(new StreamCredit(7, PART, StreamWindow.SIZE));
    assertThat(taken(PART)).as("once").isNull();
  }

  @Test
  void theEndIsToldAtOnce() {
    window.arrived(5, now);
    assertThat(window.taken(7, 6, true, now, more -> true))
        .isEqualTo(new StreamCredit(7, 6, StreamWindow.SIZE));
  }

  @Test
  void forADistantPeerItGrowsUntilHeNeedNotWait() {
    stream(50 * MILLI, more -> true);
    assertThat(window.grown()).isEqualTo(StreamWindow.SIZE_MAX - StreamWindow.SIZE);
  }

  @Test
  void forOneThatIsNearItStaysAsItIsSoThatNobodyStandsInLine() {
    stream(MILLI, more -> true);
    assertThat(window.grown()).isZero();
  }

  @Test
  void itGrowsWhenTheRttRises() {
    stream(MILLI, more -> true);
    stream(50 * MILLI, more -> true);
    assertThat(window.grown()).isEqualTo(StreamWindow.SIZE_MAX - StreamWindow.SIZE);
  }

  @Test
  void withoutMemoryItStaysAsItIs() {
    stream(50 * MILLI, more -> false);
    assertThat(window.grown()).isZero();
  }

  @Test
  void whoSaysThatHeHasMuchRoomAndDoesNotReadTakesNoMoreMemoryThanThereIs() {
    StreamCredit much = new StreamCredit(7, 100, StreamWindow.SIZE_MAX);

    assertThat(window.allowed(much, more -> false)).isEqualTo(100 + StreamWindow.SIZE);
    assertThat(window.grown()).isZero();
    assertThat(window.allowed(much, more -> true)).isEqualTo(100 + StreamWindow.SIZE_MAX);
    assertThat(window.grown()).isEqualTo(StreamWindow.SIZE_MAX - StreamWindow.SIZE);
  }

  @Test
  void aDistantPeerWithoutMemoryIsToldInTimeThatHeMaySendOn() {
    StreamWindow his = new StreamWindow();
    long allowed = StreamWindow.SIZE;
    long taken = 0;
    for (int trip = 0; trip < 50; trip++) {
      long next = allowed;
      while (taken < allowed) {
        window.arrived(PIECE, now);
        taken += PIECE;
        StreamCredit credit = taken(taken);
        next = credit == null ? next : his.allowed(credit, more -> false);
      }
      assertThat(next).as("what he may send after %d bytes", taken).isGreaterThan(allowed);
      allowed = next;
      now += 100 * MILLI;
    }
  }

  /** The peer sends all that it may, and our credit takes its time to arrive. */
  private void stream(long roundTrip, LongPredicate mayGrow) {
    for (int trip = 0; trip < 20; trip++) {
      long next = limit;
      while (streamed < limit) {
        window.arrived(PIECE, now);
        streamed += PIECE;
        StreamCredit credit = window.taken(7, streamed, false, now, mayGrow);
        next = credit == null ? next : credit.taken() + credit.room();
      }
      limit = next;
      now += roundTrip;
    }
  }
}
