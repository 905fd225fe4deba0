package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.ServerAnswer.Refusal;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.ServerId;
import io.fencewire.server.RefusedCommandLog.What;
import org.junit.jupiter.api.Test;

/** What is remembered of refused commands, and that it has a bound. */
class RefusedCommandLogTest {
  private static final ConnectionToken TOKEN = new ConnectionToken(new ServerId(1, 2), 1);

  private final RefusedCommandLog refusals = new RefusedCommandLog();

  @Test
  void equalOnesAreOneEntryWithTheTimeOfTheLast() {
    refusals.note(ping(1, Outcome.STALE), 10);
    refusals.note(ping(1, Outcome.CLOSING), 20);
    refusals.note(ping(1, Outcome.STALE), 30);

    assertThat(refusals.list(35))
        .containsExactly(
            new Refusal(TOKEN, "ping", Outcome.CLOSING, 1, 15),
            new Refusal(TOKEN, "ping", Outcome.STALE, 2, 5));
  }

  @Test
  void theOneThatWasNotRepeatedForTheLongestTimeMakesRoom() {
    for (int sequence = 0; sequence < RefusedCommandLog.SIZE_MAX; sequence++) {
      refusals.note(ping(sequence, Outcome.STALE), sequence);
    }
    refusals.note(ping(0, Outcome.STALE), 1_000);
    assertThat(refusals.forgottenCount()).isZero();

    refusals.note(ping(-1, Outcome.STALE), 1_001);

    assertThat(refusals.size()).isEqualTo(RefusedCommandLog.SIZE_MAX);
    assertThat(refusals.forgottenCount()).isEqualTo(1);
    assertThat(refusals.list(2_000))
        .extracting(refusal -> refusal.token().sequence())
        .contains(0L, 2L, -1L)
        .doesNotContain(1L);
  }

  private static What ping(long sequence, Outcome outcome) {
    return new What(new ConnectionToken(new ServerId(1, 2), sequence), "ping", outcome);
  }
}
