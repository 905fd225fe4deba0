package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.MatrixCell;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import io.fencewire.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Devices survive the loss of their gateways. */
class FailoverSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("failover"), 2);
  }

  /** Every 23rd cell gives each value of each dimension. */
  @Test
  @Tag("slow")
  void noCellOfTheMatrixBreaksARule() {
    List<String> failures = new ArrayList<>();
    Silence silence = new Silence();
    try {
      for (long seed = 0; seed < MatrixCell.FAILOVER.size(); seed += 23) {
        Violation violation = MatrixCommand.CellResult.of(MatrixCell.FAILOVER, seed, Trace.silent())
            .violation();
        if (violation != null) {
          failures.add(new Finding("sitematrix", seed, violation).line());
        }
      }
    } finally {
      silence.close();
    }
    assertThat(failures).isEmpty();
  }
}
