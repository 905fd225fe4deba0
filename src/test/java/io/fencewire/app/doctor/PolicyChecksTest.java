package io.fencewire.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PolicyChecksTest {
  @ParameterizedTest
  @EnumSource(MemberState.class)
  void onlyAnActiveMemberPasses(MemberState state) {
    CheckOutcome outcome = PolicyChecks.membership(new MemberStatus("anna", "till", state));

    assertThat(CheckOutcome.report(List.of(outcome)).getJsonArray("findings"))
        .hasSize(state == MemberState.ACTIVE ? 0 : 1);
  }
}
