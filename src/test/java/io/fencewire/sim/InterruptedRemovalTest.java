package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.service.members.UnfinishedChangeException;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A removal is killed after its suspension. A neighbour then carries the thief's messages in. */
@Tag("slow")
class InterruptedRemovalTest {
  private final OwnedFleet fleet =
      new OwnedFleet(new World(new SeededChoices(1), Trace.silent()), 2, 1);
  private final OwnedFleet.Device meter = fleet.add(fleet.invite("meter", OwnedFleet.TILL));

  /** The hub ignores the suspension until it restarts, which stands in for the neighbour. */
  private void interrupt() {
    meter.host.start();
    fleet.run(3);
    meter.order(0);
    fleet.run(1);
    fleet.hub.state.freeze();
    long due = fleet.world.now() + 2 * ReplicaNetwork.SECOND;
    fleet.isKilled = () -> fleet.world.now() > due;
    assertThat(remove().cause()).hasMessage("killed");
    fleet.isKilled = () -> false;
  }

  private void restartHub() {
    fleet.run(2);
    fleet.hub.host.stop(fleet.hub.host::start);
    fleet.run(10);
  }

  private Future<OwnerReport> remove() {
    return fleet.command(new OwnerOptions(), session -> session.remove("meter"));
  }

  private List<Boolean> areVoid() {
    assertThat(fleet.world.violation()).isNull();
    return fleet.hub.orders().stream().map(fleet.hub.state.current()::isVoid).toList();
  }

  @Test
  void theRepetitionHoldsBackWhatHasArrivedSince() {
    interrupt();
    meter.order(0);
    restartHub();
    Future<OwnerReport> result = remove();
    assertThat(areVoid()).containsExactly(false, true);
    assertThat(result.cause()).hasMessageContaining("is removed, but 1 batches");
  }

  @Test
  void aSuspensionThatNoMemberHasStoredIsNotClaimed() {
    fleet.hub.state.freeze();

    assertThat(remove().cause())
        .hasMessageNotContaining("is suspended")
        .isInstanceOfSatisfying(
            UnfinishedChangeException.class,
            change -> assertThat(change.hasTakenEffect()).isFalse());
  }

  @Test
  void withoutNewMessagesTheRepetitionSucceeds() {
    interrupt();
    restartHub();
    assertThat(remove().cause()).isNull();
    assertThat(areVoid()).containsExactly(false);
  }

  @Test
  void aResumptionEndsTheRemoval() {
    interrupt();
    meter.order(0);
    restartHub();
    assertThat(fleet
            .command(new OwnerOptions(), session -> session.resume("meter"))
            .cause())
        .isNull();
    assertThat(fleet
            .command(new OwnerOptions(), session -> session.suspend("meter"))
            .cause())
        .isNull();
    assertThat(remove().cause()).isNull();
    assertThat(areVoid()).containsExactly(false, false);
  }

  @Test
  void withoutACheckpointTheOwnerMustChoose() {
    fleet.invite("other", OwnedFleet.TILL);
    interrupt();
    meter.order(0);
    restartHub();
    assertThat(fleet
            .command(new OwnerOptions().setPurge(true), session -> session.remove("other"))
            .cause())
        .isNull();
    assertThat(remove().cause()).hasMessageContaining("To keep all, force it");
    assertThat(fleet
            .command(new OwnerOptions().setForce(true), session -> session.remove("meter"))
            .cause())
        .isNull();
    assertThat(areVoid()).containsExactly(false, false);
  }

  @ParameterizedTest
  @ValueSource(
      ints = {0, 100, 200, 300, 400, 600, 800, 1_000, 1_500, 2_100, 2_200, 2_300, 2_400, 2_500})
  void aRemovalThatIsKilledAtAnyTimeCanBeRepeated(int millis) {
    meter.host.start();
    fleet.run(3);
    meter.order(0);
    fleet.run(1);
    long due = fleet.world.now() + millis * SimNet.MILLI;
    fleet.isKilled = () -> fleet.world.now() > due;
    Future<?> first = remove();
    fleet.isKilled = () -> false;
    Future<?> second = remove();
    if (second.failed()
        && millis > 600
        && millis < 1_500) { // suspended, but the hub is not read yet
      assertThat(second.cause()).hasMessageContaining("To keep all, force it");
      second = fleet.command(new OwnerOptions().setForce(true), session -> session.remove("meter"));
    }
    assertThat(second.cause()).as("after %s", first).isNull();
    assertThat(areVoid()).containsExactly(false);
  }
}
