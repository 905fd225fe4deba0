package io.fencewire.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How soon a node dials an address again that has not admitted it. */
class AdmissionRetryTest {
  private static final int SEEDS = 10;

  @Test
  @Tag("slow")
  void aNewNodeRetriesWithin30SecondsAndRarelyAfterTenMinutes() {
    for (int seed = 0; seed < SEEDS; seed++) {
      for (boolean isBootstrap : List.of(true, false)) {
        List<Integer> dials = refusedAt(stage(seed, isBootstrap), 3_600);
        for (int i = 1; i < dials.size(); i++) {
          boolean isNew = dials.get(i - 1) < 600;
          assertThat(dials.get(i) - dials.get(i - 1))
              .as("seed %d: %s", seed, dials)
              .isBetween(isNew ? 1 : 300, isNew ? 30 : 601);
        }
        assertThat(dials)
            .as("seed %d", seed)
            .hasSizeBetween(30, 70)
            .anyMatch(second -> second > 2_900);
      }
    }
  }

  @Test
  void inAPrivateNetworkItAlwaysRetriesWithin30Seconds() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Stage stage = stage(seed, seed % 2 == 0);
      stage.refresh.policyChanged();
      List<Integer> dials = refusedAt(stage, 3_600);
      for (int i = 1; i < dials.size(); i++) {
        assertThat(dials.get(i) - dials.get(i - 1))
            .as("seed %d", seed)
            .isBetween(i < 5 ? 1 : 12, 30);
      }
      assertThat(dials).as("seed %d", seed).anyMatch(second -> second >= 3_570);
    }
  }

  @Test
  void aNewPolicyEndsTheWaitAtOnce() {
    Stage stage = stage(1, true);
    stage.refresh.policyChanged();
    refusedAt(stage, 100);
    assertThat(stage.tickAfter(30).dials()).containsExactly(Stage.address(2));
    stage.refused(Stage.address(2), CloseReason.NOT_ADMITTED);
    assertThat(stage.tickAfter(1).dials()).isEmpty();
    stage.refresh.policyChanged();
    assertThat(stage.tick().dials()).containsExactly(Stage.address(2));
  }

  @Test
  void aNewPolicyEndsNoOtherWait() {
    DialBackoff backoff = new DialBackoff(new SplittableRandom(1));
    backoff.notAdmittedYet(Stage.address(2), 0);
    backoff.banned(Stage.address(2), 0);
    backoff.retryNotAdmitted();
    assertThat(backoff.isOver(Stage.address(2), 0)).isFalse();
  }

  private static Stage stage(int seed, boolean isBootstrap) {
    Stage stage = new Stage(
        Stage.options(3, isBootstrap ? List.of(Stage.address(2)) : List.of(), List.of()), seed);
    if (!isBootstrap) {
      stage.know(2);
    }
    return stage;
  }

  /** Refuses every dial for so long, and returns the second of each. */
  private static List<Integer> refusedAt(Stage stage, int seconds) {
    List<Integer> dials = new ArrayList<>();
    for (int second = 1; second <= seconds; second++) {
      for (DialTarget address : stage.tickAfter(1).dials()) {
        dials.add(second);
        stage.refused(address, CloseReason.NOT_ADMITTED);
      }
    }
    return dials;
  }
}
