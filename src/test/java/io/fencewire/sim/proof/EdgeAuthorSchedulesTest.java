package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replay gets what only edge nodes have. */
@Tag("slow")
class EdgeAuthorSchedulesTest {
  @Test
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("authors"), 20);
  }

  /** In this seed, an author first holds two logs of two batches, and later one log of four. */
  @Test
  void aReaderListsAHolderAgainThatHasOtherLogs() {
    assertNoViolation(Schedules.named("authors"), 3009, 3010);
  }

  @Test
  void devicesTalkOnlyToTheirHubs() {
    assertNoViolation(Schedules.named("hubs"), 10);
  }
}
