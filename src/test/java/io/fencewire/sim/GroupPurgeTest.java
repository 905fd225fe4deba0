package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.service.members.OwnerSession;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group has handled a member's orders, and its hub has evicted most of them. Then the owner removes the member. */
@Tag("slow")
class GroupPurgeTest {
  private final Silence silence = new Silence();
  private final OwnedFleet fleet =
      new OwnedFleet(new World(new SeededChoices(1), Trace.silent()), 2, 1);
  private final ReplicaHost hub = fleet.hub.host;
  private final OwnedFleet.Device till = fleet.add(fleet.invite("anna", OwnedFleet.TILL));
  private final Set<MessageId> handled = new HashSet<>();
  private final Set<MessageId> named = new HashSet<>();

  @BeforeEach
  void handleAndEvict() {
    hub.configure(hub.journal.keeping(32 << 10));
    hub.groups = () -> List.of(GroupSpecs.of(
        "billing",
        OwnedFleet.ORDERS,
        List.of(),
        new ReaderOptions().setHandlerTimeout(Duration.ofSeconds(5))));
    hub.onStart = app -> app.after(0, () -> {
      app.peers().membership().onInvalidated(named::add);
      app.peers()
          .topic(OwnedFleet.ORDERS)
          .consume("billing", new ConsumerOptions().setHubs(fleet.hub.identity()), order -> {
            handled.add(order.id());
            return Future.succeededFuture();
          })
          .onFailure(problem -> fleet.world.fail("crash", problem.toString()));
    });
    hub.stop(hub::start);
    till.host.start();
    fleet.run(15);
    for (int order = 0; order < 200; order++) {
      till.order(order * ReplicaNetwork.SECOND / 10);
    }
    fleet.run(30);
    till.host.crash(false);
    hub.stop(hub::start);
    fleet.run(15);
    assertThat(handled).hasSize(200);
    assertThat(hub.storedIds(OwnedFleet.ORDERS).size()).isLessThan(150);
  }

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(fleet.world.violation()).isNull();
  }

  private void command(OwnerOptions options, Function<OwnerSession, Future<OwnerReport>> command) {
    assertThat(fleet.command(options, command).cause()).isNull();
    fleet.run(10);
  }

  @Test
  void aPurgeNamesAllOfThemAndALaterRemovalNone() {
    command(new OwnerOptions().setPurge(true), session -> session.remove("anna"));
    assertThat(named).isEqualTo(handled);

    command(new OwnerOptions().setForce(true), session -> session.resume("anna"));
    named.clear();
    command(new OwnerOptions().setForce(true), session -> session.remove("anna"));
    assertThat(named).isEmpty();
  }
}
