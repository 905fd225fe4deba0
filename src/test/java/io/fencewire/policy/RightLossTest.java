package io.fencewire.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RightLossTest {
  private static final PeerId NODE = PolicySamples.id(1);

  private static boolean reaches(String pattern, NodeProfile profile) {
    Policy before = PolicyEditor.after(PolicySamples.FIRST)
        .upgrade(List.of())
        .setRole(new RoleRights("sensor", List.of(pattern), List.of(), List.of()))
        .sign(PolicySamples.OWNER);
    Policy after = PolicyEditor.after(before)
        .setState(List.of(PolicySamples.FLEET.peerId()), MemberState.REMOVED)
        .sign(PolicySamples.OWNER);
    return new RightLoss(before, after, node -> null, node -> false)
        .reaches(NODE, profile.topics());
  }

  private static NodeProfile wanting(String... topics) {
    return NodeProfile.of(NODE, new TopicFilter(List.of(topics), List.of()), ReadScope.ALL);
  }

  @Test
  void aNodeCarriesWhatItHasEverWantedWithinItsRight() {
    assertThat(reaches("orders*", wanting("prices"))).isFalse();
    assertThat(reaches("orders*", wanting("orders.1").plus(wanting("prices")))).isTrue();
    assertThat(reaches("orders", NodeProfile.of(NODE, null, ReadScope.ALL))).isTrue();
    assertThat(reaches(
            "orders",
            NodeProfile.of(NODE, null, ReadScope.of(List.of("prices"), NODE, "a", false))))
        .isFalse();
    assertThat(reaches(
            "t999",
            wanting(IntStream.range(0, 1_000).mapToObj(i -> "t" + i).toArray(String[]::new))))
        .isTrue();
  }

  @Test
  void aTemplateDoesNotReachAnotherNodesOwnTopics() {
    assertThat(reaches("dev/{id}/*", wanting("dev/" + NODE + "/cmd"))).isFalse();
    assertThat(reaches("dev/{id}/*", wanting("dev/" + PolicySamples.id(2) + "/cmd")))
        .isTrue();
    assertThat(reaches("{name}/*", wanting("fleet/a"))).isTrue();
  }
}
