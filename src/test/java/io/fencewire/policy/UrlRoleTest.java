package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.CHECK;
import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.OWNER;
import static io.fencewire.policy.PolicySamples.STRANGER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class UrlRoleTest {
  private static final DialTarget ADDRESS = DialTarget.parse("hub.example.org:4130");
  private static final DialTarget URL = DialTarget.parse("wss://hub.example.org/peers");

  private final Policy withUrl =
      PolicyEditor.after(FIRST).upgrade(List.of(URL, ADDRESS)).sign(OWNER);

  private static Policy read(Policy policy) throws WireException {
    return Policy.decode(NETWORK, policy.bytes(), CHECK);
  }

  private static RoleRights role(String name, String... publish) {
    return new RoleRights(name, List.of(publish), List.of(), List.of());
  }

  @Test
  void aMemberReadsTheUrlsAndSeesNoFurtherRole() throws WireException {
    Policy read = read(withUrl);

    assertThat(read.content()).isEqualTo(withUrl.content());
    assertThat(read.bootstrap()).containsExactly(ADDRESS, URL);
    assertThat(read.content().roles()).isEqualTo(FIRST.content().roles());
    assertThat(PolicyEditor.after(read).setBootstrap(List.of(URL, ADDRESS)).isSameAs(read))
        .isTrue();
  }

  @Test
  void otherChangesKeepTheUrls() throws WireException {
    Policy next = PolicyEditor.after(read(withUrl))
        .setRole(role("till"))
        .setReads("till", List.of("prices"))
        .sign(OWNER);

    assertThat(read(next).bootstrap(List.of())).containsExactly(ADDRESS, URL);
  }

  @Test
  void theLastRoleIsRefusedOnlyInANetworkWithAUrl() throws WireException {
    PolicyEditor draft = PolicyEditor.after(withUrl);
    for (int count = withUrl.content().roles().size(); count < PolicyCodec.ROLES_MAX - 1; count++) {
      draft.setRole(role("role" + count));
    }
    Policy nearlyFull = read(draft.sign(OWNER));

    assertThatThrownBy(
            () -> PolicyEditor.after(nearlyFull).setRole(role("last")).sign(OWNER))
        .hasMessageContaining("has at most 63 roles");
    Policy full = PolicyEditor.after(nearlyFull)
        .setBootstrap(List.of(ADDRESS))
        .setRole(role("last"))
        .sign(OWNER);
    assertThat(read(full).content().roles()).hasSize(PolicyCodec.ROLES_MAX);
  }

  /** The owner of an earlier release sees the role, and can give it to a member. All nodes must agree on that policy. */
  @Test
  void aRoleThatAMemberHasStaysARole() throws WireException {
    Policy asEarlierReleasesSeeIt = Policy.sign(NETWORK, UrlRole.embed(withUrl.content()), OWNER);
    Policy misused = PolicyEditor.after(asEarlierReleasesSeeIt)
        .add(STRANGER.peerId(), false, "odd", UrlRole.NAME)
        .sign(OWNER);

    assertThat(read(misused).entry(STRANGER.peerId()).role()).isEqualTo(UrlRole.NAME);
    assertThat(read(misused).bootstrap(List.of(URL))).containsExactly(ADDRESS, URL);
  }

  @Test
  void aRoleWithOtherPatternsStaysARole() throws WireException {
    Policy.Content plain =
        PolicyEditor.after(FIRST).upgrade(List.of(ADDRESS)).sign(OWNER).content();
    List<RoleRights> roles = new ArrayList<>(plain.roles());
    roles.add(role(UrlRole.NAME, "orders/*"));

    Policy read = read(
        Policy.sign(NETWORK, plain.with(roles, Objects.requireNonNull(plain.extension())), OWNER));

    assertThat(read.content().roles()).isEqualTo(roles);
    assertThat(read.bootstrap()).containsExactly(ADDRESS);
  }
}
