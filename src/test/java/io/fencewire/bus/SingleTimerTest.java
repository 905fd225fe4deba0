package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.HandMovedTimers;
import io.fencewire.HandMovedTimers.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SingleTimerTest {
  private final HandMovedTimers timers = new HandMovedTimers();
  private final SingleTimer timer = new SingleTimer(timers.vertx());
  private final List<String> fired = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({"-5, 1", "0, 1", "1, 1", "20000, 20000"})
  void theDelayIsAtLeastOneMillisecond(long asked, long millis) {
    timer.arm(asked, () -> {});
    assertThat(pending(1).delayMillis()).isEqualTo(millis);
  }

  @Test
  void anOverdueHandlerIsNotCalledAfterArmOrDisarm() {
    timer.arm(1, () -> fired.add("replaced"));
    Timer replaced = pending(1);
    timer.arm(1, () -> fired.add("disarmed"));
    assertThat(timers.set).containsOnlyKeys(2L);
    timers.fire(1, replaced);
    Timer disarmed = pending(2);
    timer.disarm();
    assertThat(timers.set).isEmpty();
    timers.fire(2, disarmed);
    assertThat(fired).isEmpty();
  }

  @Test
  void aHandlerMayArmTheTimerAgain() {
    timer.arm(1, () -> timer.arm(1, () -> fired.add("second")));
    timers.fire(1, pending(1));
    timers.fire(2, pending(2));
    assertThat(fired).containsExactly("second");
  }

  private Timer pending(long id) {
    return Objects.requireNonNull(timers.set.get(id), () -> "timer " + id + " is not set");
  }
}
