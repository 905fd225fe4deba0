package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.WireException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PolicyLineageTest {
  private final Policy upgraded = PolicyEditor.after(FIRST).upgrade(List.of()).sign(OWNER);

  private static Policy later(Policy policy, int versions) {
    return Stream.iterate(policy, one -> PolicyEditor.after(one).sign(OWNER))
        .skip(versions)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void onlyADescendantReplacesAPolicy() {
    Policy other = PolicyEditor.after(upgraded).removeRole("relay").sign(OWNER);
    assertThat(later(upgraded, 3).replaces(upgraded)).isTrue();
    assertThat(later(upgraded, 3).replaces(other)).isFalse();
    assertThat(later(upgraded, 1).replaces(other) || other.replaces(later(upgraded, 1)))
        .isFalse();
    assertThat(later(FIRST, 3).replaces(upgraded)).as("format 1").isFalse();
  }

  @Test
  void aNodeThatWasOffForMoreVersionsThanAreNamedCatchesUp() throws WireException {
    Policy far = Policy.decode(
        FIRST.network(),
        later(upgraded, PolicyEditor.ANCESTORS_MAX + 1).bytes(),
        PolicySamples.CHECK);
    assertThat(far.replaces(upgraded)).isTrue();
  }
}
