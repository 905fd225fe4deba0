package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fleet of edge nodes does not fill its hub's relay. */
class FleetSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("fleet"), 2);
  }

  /** In this seed, a hub without a directory evicts a table's only batch before the fleet starts. */
  @Test
  @Tag("slow")
  void theAuthorOffersWhatTheHubsCacheHasEvicted() {
    assertNoViolation(Schedules.named("fleet"), 1081, 1082);
  }

  /** In this seed, that hub acknowledges the batch after its notice of the eviction. */
  @Test
  @Tag("slow")
  void theAuthorOffersWhatTheHubHasAcknowledgedButEvicted() {
    assertNoViolation(Schedules.named("fleet"), 1006, 1007);
  }
}
