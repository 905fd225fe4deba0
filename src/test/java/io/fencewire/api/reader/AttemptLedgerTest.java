package io.fencewire.api.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which crashes count for which message, and which calls wait for a write. */
class AttemptLedgerTest {
  private static final RetryPolicy THRICE = new RetryPolicy(3, 1_000, 300_000, 0, false);
  private static final MessageId POISON = id(1, 2);
  private static final MessageId SOUND = id(2, 1);

  private Attempts saved = Attempts.NONE;
  private AttemptLedger ledger = new AttemptLedger(THRICE, saved, () -> true);
  private long now;

  private static MessageId id(int author, long number) {
    byte[] key = new byte[PeerId.SIZE];
    key[0] = (byte) author;
    return new MessageId(new LogId(PeerId.of(key), 1), number);
  }

  /** Saves only what a call waits for. */
  private boolean begin(MessageId id) {
    if (!ledger.admit(source(id), source(id), List.of(id), 0, now)) {
      saved = saved.with(ledger.counts());
      ledger.saved(ledger.version());
    }
    return ledger.admit(source(id), source(id), List.of(id), 0, now);
  }

  private void handle(MessageId id) {
    assertThat(begin(id)).isTrue();
    assertThat(ledger.isExhausted(id)).isFalse();
    ledger.forget(id);
    ledger.release(source(id));
  }

  private void restart() {
    ledger = new AttemptLedger(THRICE, saved, () -> true);
  }

  @Test
  void theNormalPathSavesNothingAfterItsStart() {
    for (int number = 1; number < 1_000; number++) {
      handle(id(number % 3, number));
    }
    assertThat(saved.revision()).isEqualTo(2);
  }

  @Test
  void threeCrashesUseUpThreeAttemptsThoughTheFirstWasNotSaved() {
    handle(id(1, 1));
    for (int crash = 0; crash < 3; crash++) {
      assertThat(ledger.isExhausted(POISON)).isFalse();
      begin(POISON);
      restart();
    }
    assertThat(ledger.isExhausted(POISON)).isTrue();
    assertThat(ledger.crashed(POISON, 0)).isEqualTo(3);
  }

  @Test
  void aMessageThatRanBesideThePoisonIsNotBlamed() {
    begin(SOUND);
    begin(POISON);
    for (int crash = 1; crash < 3; crash++) {
      restart();
      assertThat(begin(POISON)).isTrue();
      assertThat(begin(SOUND)).isFalse();
    }
    restart();
    assertThat(ledger.isExhausted(POISON)).isTrue();
    handle(SOUND);
  }

  @Test
  void aHungCallDelaysTheVerdictButDoesNotPreventIt() {
    for (int crash = 0; crash < AttemptLedger.DOUBTS_MAX; crash++) {
      assertThat(ledger.isExhausted(POISON)).isFalse();
      begin(id(2, 1 + crash));
      begin(POISON);
      now += crash * AttemptLedger.ISOLATION_NANOS;
      assertThat(begin(POISON)).isTrue();
      restart();
    }
    assertThat(ledger.isExhausted(POISON)).isTrue();
  }

  @Test
  void aShutdownIsNoAttempt() {
    for (int stop = 0; stop < 5; stop++) {
      begin(SOUND);
      saved = saved.stopped();
      restart();
    }
    assertThat(ledger.failed(SOUND, 0)).isEqualTo(1);
  }

  private static AuthorTopic source(MessageId id) {
    return new AuthorTopic(id.log().author(), "");
  }
}
