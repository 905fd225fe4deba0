package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplicaReputationTest {
  @Test
  void oneOutageMakesNoSuspectButTwoInARowDo() {
    ReplicaReputation score = new ReplicaReputation(new ReplicaReputation());
    for (int pull = 0; pull < 7; pull++) {
      score.requestFailed(pull, 10_000, 60_000 + pull);
    }
    assertThat(score.isSuspect(61_000)).isFalse();

    score.requestFailed(61_000, 0, 121_000);
    assertThat(score.isSuspect(121_000)).isTrue();
  }
}
