package io.fencewire.service.members;

import static io.fencewire.service.members.RefusalTracker.WARNING_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.MemberMessage.Admission;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import org.junit.jupiter.api.Test;

class RefusalTrackerTest {
  private static final PeerId NEIGHBOUR = PeerId.parse("11".repeat(32));
  private static final PeerId HUB = PeerId.parse("22".repeat(32));

  private final RefusalTracker refusals = new RefusalTracker();

  @Test
  void lastingRefusalsCauseOneWarningThatNamesTheLastPeer() {
    refusals.refused(NEIGHBOUR, false, 0);
    refusals.refused(HUB, true, WARNING_MILLIS - 1);

    assertThat(refusals.takeWarning(WARNING_MILLIS - 1)).isNull();
    assertThat(refusals.takeWarning(WARNING_MILLIS)).isEqualTo(HUB);
    assertThat(refusals.takeWarning(2 * WARNING_MILLIS)).isNull();
    assertThat(refusals.count()).isEqualTo(2);
  }

  @Test
  void aNodeIsShutOutOnlyAfterLastingRefusalsWithoutAnyPeer() {
    long later = RefusalTracker.FINAL_MILLIS;
    assertThat(refusals.judge(MemberState.UNKNOWN, false, "", later).refusal())
        .as("an outage")
        .isEmpty();
    assertThat(refusals.judge(MemberState.SUSPENDED, false, "", 0).refusal()).contains("suspended");

    refusals.refused(HUB, true, 0);
    refusals.refused(HUB, true, later - 1);
    assertThat(refusals.judge(MemberState.ACTIVE, false, "", later - 1).refusal())
        .isEmpty();
    assertThat(refusals.judge(MemberState.ACTIVE, false, "", later - 1).finding())
        .contains("peers refuse");
    assertThat(refusals.judge(MemberState.UNKNOWN, false, "It is pinned", later).refusal())
        .contains(HUB.brief(), "It is pinned");
    assertThat(refusals.judge(MemberState.ACTIVE, true, "", later))
        .isEqualTo(new Admission("", ""));
  }

  @Test
  void aRefusalJustBeforeAnAdmissionCausesNone() {
    refusals.refused(NEIGHBOUR, false, 0);
    refusals.admitted();

    assertThat(refusals.takeWarning(WARNING_MILLIS)).isNull();
    assertThat(refusals.count()).isZero();
  }

  @Test
  void anOlderConnectionExcusesANeighboursRefusalButNotAHubs() {
    refusals.refused(NEIGHBOUR, false, 0);
    refusals.stillConnected();
    assertThat(refusals.count()).isZero();

    refusals.refused(HUB, true, 0);
    refusals.stillConnected();
    assertThat(refusals.takeWarning(WARNING_MILLIS)).isEqualTo(HUB);
  }
}
