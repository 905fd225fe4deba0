package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.LoggedWarnings;
import io.fencewire.api.Latest;
import io.fencewire.api.OwnerOptions;
import io.fencewire.peer.MessageId;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A removal misses nothing that is only on disk, and neither does the application. */
@Tag("slow")
class VoidMessageTest {
  private final OwnedFleet fleet =
      new OwnedFleet(new World(new SeededChoices(1), Trace.silent()), 2, 1);
  private final ReplicaHost hub = fleet.hub.host;
  private final OwnedFleet.Device till = fleet.add(fleet.invite("anna", OwnedFleet.TILL));
  private MessageId order;

  @BeforeEach
  void publish() {
    till.host.start();
    fleet.run(3);
    till.host.app().after(0, () -> till.host.app().publishValue(OwnedFleet.ORDERS));
    fleet.run(3);
    order = hub.storedIds(OwnedFleet.ORDERS).iterator().next();
    till.host.crash(false);
  }

  @AfterEach
  void noRuleIsBroken() {
    assertThat(fleet.world.violation()).isNull();
  }

  private Latest<Buffer> openTable() {
    hub.app().after(0, () -> hub.app().openTable(OwnedFleet.ORDERS));
    fleet.run(20);
    return hub.app().tables.get(OwnedFleet.ORDERS);
  }

  private void leaveItOnlyInAClosedTable() throws IOException {
    assertThat(openTable().size()).isOne();
    hub.stop(() -> {});
    fleet.run(15);
    hub.folder.loseAllButTables(hub::loseFolder);
    hub.start();
    fleet.run(3);
    assertThat(fleet.hub.orders()).isEmpty();
  }

  private void remove(boolean isPurge) {
    assertThat(fleet
            .command(new OwnerOptions().setPurge(isPurge), session -> session.remove("anna"))
            .cause())
        .isNull();
  }

  @Test
  void aRemovalKeepsTheValuesOfAClosedTable() throws IOException {
    leaveItOnlyInAClosedTable();
    remove(false);
    assertThat(openTable().size()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNoticeThatACrashHasLostIsRepeated(boolean isInTable) throws IOException {
    if (isInTable) {
      leaveItOnlyInAClosedTable();
    }
    fleet.hub.order(0);
    remove(true);
    hub.crash(false);
    List<MessageId> named = new ArrayList<>();
    hub.onStart = app -> {
      app.peers().membership().onInvalidated(named::add);
      app.peers()
          .membership()
          .repeatInvalidated()
          .onFailure(problem -> fleet.world.fail("crash", problem.toString()));
    };
    try (LoggedWarnings log = new LoggedWarnings()) {
      hub.start();
      fleet.run(3);
      assertThat(log.lines())
          .filteredOn(line -> line.contains("has revoked messages"))
          .hasSize(isInTable ? 0 : 1);
    }
    assertThat(named).containsExactly(order);
  }
}
