package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Attempts are rare, whatever applications and peers do. */
class DirectAttemptSchedulerTest {
  private static final long SECOND = 1_000_000_000L;
  private static final PeerId PEER = peer(0);

  private final DirectAttemptScheduler scheduler = new DirectAttemptScheduler();

  private static PeerId peer(int number) {
    return PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(number).array());
  }

  @Test
  void aRequestEverySecondIsSustainedAndOneEveryTwoSecondsIsNot() {
    assertThat(LongStream.range(0, 1_000).filter(i -> scheduler.countRequest(PEER, 2 * i * SECOND)))
        .isEmpty();
    assertThat(LongStream.range(0, 20).filter(i -> scheduler.countRequest(peer(1), i * SECOND)))
        .containsExactly(19L);
  }

  @Test
  void theBackoffDoublesUpToTenMinutes() {
    List<Long> starts = new ArrayList<>();
    for (long second = 0; second < 2_000; second++) {
      if (scheduler.mayStart(PEER, second * SECOND)) {
        starts.add(second);
        scheduler.ended(PEER, false, "it has failed", second * SECOND);
      }
    }

    assertThat(starts).containsExactly(0L, 10L, 30L, 70L, 150L, 310L, 630L, 1_230L, 1_830L);
  }

  @Test
  void aConnectionThatSoonFailsKeepsTheBackoffAndAnIdleOneEndsIt() {
    scheduler.ended(PEER, false, "", 0);
    scheduler.ended(peer(1), false, "", 0);

    scheduler.closed(PEER, CloseReason.SOCKET_FAILED, 5 * SECOND);
    scheduler.closed(peer(1), CloseReason.ROTATION, 5 * SECOND);

    assertThat(scheduler.mayStart(PEER, 6 * SECOND)).isFalse();
    assertThat(scheduler.reason(PEER)).endsWith("SOCKET_FAILED");
    assertThat(scheduler.mayStart(peer(1), 6 * SECOND)).isTrue();
  }

  @Test
  void newIdentitiesCauseOneFailingAttemptInSixSeconds() {
    assertThat(acceptedInTenMinutes(DirectAttemptSchedulerTest::peer, 0)).isBetween(100, 106);
  }

  @Test
  void onePeerLeavesTheBudgetToOthers() {
    assertThat(acceptedInTenMinutes(tick -> PEER, 2 * SECOND)).isBetween(80, 90);
    assertThat(scheduler.tryAccept(peer(1), 600 * SECOND)).isTrue();
  }

  private int acceptedInTenMinutes(IntFunction<PeerId> inviter, long attemptNanos) {
    int accepted = 0;
    for (int tick = 0; tick < 6_000; tick++) {
      long now = tick * SECOND / 10;
      if (scheduler.tryAccept(inviter.apply(tick), now)) {
        accepted++;
        scheduler.ended(inviter.apply(tick), true, "it has failed", now + attemptNanos);
      }
    }
    return accepted;
  }
}
