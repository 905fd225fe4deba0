package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.service.members.OwnerSession;
import io.vertx.core.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command loses nothing that has happened since the owner last looked. */
@Tag("slow")
class OwnerTimingTest {
  private OwnedFleet fleet;
  private OwnedFleet.Device till;

  private void start(int format) {
    fleet = new OwnedFleet(new World(new SeededChoices(1), Trace.silent()), format, 1);
    till = fleet.add(fleet.invite("anna", OwnedFleet.TILL));
    till.host.start();
    fleet.run(3);
  }

  private void succeed(Function<OwnerSession, Future<OwnerReport>> command) {
    assertThat(fleet.command(new OwnerOptions(), command).cause()).isNull();
    fleet.run(2);
    assertThat(fleet.world.violation()).isNull();
    assertThat(fleet.hub.orders()).isNotEmpty().noneMatch(fleet.hub.state.current()::isVoid);
  }

  private void publishDuringRoleChange() {
    for (int i = 0; i < 1_200; i++) {
      till.order(i * 4L * SimNet.MILLI);
    }
    succeed(session -> session.assign("anna", PolicyEditor.RELAY_ROLE));
    assertThat(till.orders()).noneMatch(fleet.hub.state.current()::isVoid);
  }

  @Test
  void inFormat1ASecondManifestKeepsWhatWasPublishedMeanwhile() {
    start(1);
    publishDuringRoleChange();
    assertThat(fleet.warnings).anyMatch(text -> text.contains("revoked for a moment"));
  }

  @Test
  void inFormat2TheAuthorStopsBeforeAnythingIsVoid() {
    start(2);
    publishDuringRoleChange();
    assertThat(fleet.warnings).isEmpty();
    assertThat(till.orders().stream().mapToInt(Batch::count).sum())
        .as("the orders of less than the 2 s between notice and change")
        .isLessThan(400);
  }

  @Test
  void aNodeIsSuspendedUnderItsPresentInvitation() {
    start(1);
    till.order(0);
    assertThat(fleet.command(new OwnerOptions(), OwnerSession::list).succeeded())
        .isTrue();
    succeed(session -> session.remove("anna"));
    till.invitation = fleet.invite("ben", OwnedFleet.TILL);
    till.host.crash(false);
    till.host.start();
    fleet.run(3);
    till.order(0);
    succeed(session -> session.suspend(till.identity().toString()));
    assertThat(fleet.hub.state.current().member(till.identity(), null))
        .isEqualTo(new MemberStatus("ben", OwnedFleet.TILL, MemberState.SUSPENDED));
  }

  @Test
  void aRemovedMemberWithoutVoidMessagesCanBeSuspendedAndListedAgain() {
    start(1);
    till.order(0);
    succeed(session -> session.remove("anna"));
    succeed(session -> session.suspend("anna"));
    assertThat(fleet.warnings).anyMatch(text -> text.contains("stays removed"));
    succeed(session -> session.add(till.identity(), "ben", OwnedFleet.TILL));
    assertThat(fleet.hub.state.current().member(till.identity(), null).isActive())
        .isTrue();
  }

  @Test
  void offlineChangesStopWhileMembersCanStillTellThemFromAFork() {
    start(2);
    till.order(0);
    AtomicInteger changes = new AtomicInteger();
    Function<OwnerSession, Future<OwnerReport>> invite = session -> session.add(draft -> draft.add(
        new ToyIdentity(20_000 + changes.get()).peerId(), true, "m" + changes, OwnedFleet.TILL));
    Future<?> result = fleet.command(
        new OwnerOptions().setOffline(true),
        session -> FutureLoops.repeat(
            () -> invite.apply(session).map(done -> changes.incrementAndGet() < 520)));
    assertThat(result.cause()).hasMessageContaining("Make this change online");
    assertThat(changes).hasValue(PolicyEditor.ANCESTORS_MAX);
    succeed(invite);
  }
}
