package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.FLEET;
import static io.fencewire.policy.PolicySamples.MEMBER;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.NODE;
import static io.fencewire.policy.PolicySamples.OTHER_NETWORK;
import static io.fencewire.policy.PolicySamples.OWNER;
import static io.fencewire.policy.PolicySamples.ROOT;
import static io.fencewire.policy.PolicySamples.SOLO;
import static io.fencewire.policy.PolicySamples.STRANGER;
import static io.fencewire.policy.PolicySamples.first;
import static io.fencewire.policy.PolicySamples.flipped;
import static io.fencewire.policy.PolicySamples.id;
import static io.fencewire.policy.PolicySamples.invitation;
import static io.fencewire.policy.PolicySamples.key;
import static io.fencewire.policy.PolicySamples.manifest;
import static io.fencewire.policy.PolicySamples.seed;
import static io.fencewire.policy.PolicySamples.state;
import static io.fencewire.policy.PolicySamples.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.MemberState;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyStateTest {
  private final PolicyState state = state(PolicyVersion.NONE);

  @Test
  void inAnyOrderTheHighestVersionStays() throws WireException {
    List<Policy> policies = List.of(
        numbered(1),
        numbered(2),
        numbered(256),
        numbered(1L << 31),
        numbered(0xffffffffL),
        PolicyEditor.recover(FIRST, 1, ROOT, STRANGER.peerId()).sign(STRANGER));
    for (int first = 0; first < policies.size(); first++) {
      for (int second = 0; second < policies.size(); second++) {
        PolicyState one = state(PolicyVersion.NONE);
        one.offer(policies.get(first).bytes());
        assertThat(one.offer(policies.get(second).bytes()))
            .isEqualTo(policies.get(second).version());
        assertThat(one.current().version())
            .isEqualTo(policies.get(Math.max(first, second)).version());
      }
    }
  }

  @Test
  void theHigherHashBreaksATie() throws WireException {
    Policy one = with(FLEET, MemberState.SUSPENDED);
    Policy other = with(SOLO, MemberState.SUSPENDED);
    Policy higher =
        one.version().hash().toString().compareTo(other.version().hash().toString()) > 0
            ? one
            : other;
    for (List<Policy> order : List.of(List.of(one, other), List.of(other, one))) {
      PolicyState each = state(PolicyVersion.NONE);
      each.offer(order.get(0).bytes());
      each.offer(order.get(1).bytes());
      assertThat(each.current().version()).isEqualTo(higher.version());
    }
    assertThat(new PolicyVersion(1, 1, seed(0x80)).isAfter(new PolicyVersion(1, 1, seed(0x7f))))
        .isTrue();
  }

  @Test
  void noPolicyBeforeThatOfTheInvitationIsTaken() throws WireException {
    PolicyState invited = state(invitation(numbered(5).version(), Bytes.EMPTY).lowest());
    invited.offer(numbered(4).bytes());
    assertThat(invited.current().policy()).isNull();
    invited.offer(numbered(5).bytes());
    assertThat(invited.current().version()).hasToString("1.5");
  }

  @Test
  void aPolicyOfAnotherNetworkIsRefused() {
    assertRefused(first(OTHER_NETWORK).bytes(), "has not certified");
    assertRefused(Policy.sign(OTHER_NETWORK, FIRST.content(), OWNER).bytes(), "has not signed");
  }

  @Test
  void anOwnerThatTheRootKeyHasNotCertifiedIsRefused() {
    assertRefused(
        PolicyEditor.first(NETWORK, STRANGER, STRANGER.peerId()).sign(STRANGER).bytes(),
        "has not certified");
    assertRefused(
        PolicyEditor.recover(FIRST, 1, OWNER, OWNER.peerId()).sign(OWNER).bytes(),
        "has not certified");
  }

  @Test
  void theOwnerCannotRaiseItsEpoch() {
    OwnerCertificate raised =
        new OwnerCertificate(2, OWNER.peerId(), FIRST.content().owner().signature());
    assertRefused(
        Policy.sign(NETWORK, new Policy.Content(raised, 1, List.of(), List.of(), List.of()), OWNER)
            .bytes(),
        "has not certified");
  }

  @Test
  void onlyTheOwnerKeySigns() {
    for (SigningIdentity signer : List.of(STRANGER, FLEET, ROOT)) {
      assertRefused(PolicyEditor.after(FIRST).sign(signer).bytes(), "has not signed");
    }
  }

  @Test
  void aChangedOrShortenedPolicyIsRefused() {
    for (int at = 0; at < FIRST.bytes().size(); at++) {
      assertRefused(flipped(FIRST.bytes(), at), "");
      assertRefused(FIRST.bytes().slice(0, at), "");
    }
  }

  @Test
  void listenersHearOfEachChangeOnce() throws WireException {
    Manifest manifest = manifest(1);
    List<String> heard = new ArrayList<>();
    Runnable stop = state.onChange(
        () -> heard.add(state.current().version() + " " + state.current().isComplete()));
    state.offer(FIRST.bytes());
    state.offer(FIRST.bytes());
    state.add(manifest);
    Policy second = PolicyEditor.after(FIRST).addManifest(manifest.name()).sign(OWNER);
    state.offer(second.bytes());
    state.offer(FIRST.bytes());
    state.add(manifest(2));
    state.add(manifest);
    state.add(manifest);
    state.offer(PolicyEditor.after(second).sign(OWNER).bytes());
    stop.run();
    state.offer(numbered(9).bytes());
    assertThat(heard).containsExactly("1.1 true", "1.2 false", "1.2 true", "1.3 true");
    assertThat(state.current().manifests()).isEmpty();
  }

  @Test
  void aPinnedNodeSendsNoCertificateInItsBatches() {
    state.adopt(FIRST, List.of());
    assertThat(state.batchCertificate()).isEqualTo(MEMBER.certificate().grant());
    state.adopt(
        PolicyEditor.after(FIRST).pin(FLEET.peerId(), List.of(NODE.peerId())).sign(OWNER),
        List.of());
    assertThat(state.batchCertificate()).isEqualTo(Bytes.EMPTY);
    assertThat(state.status().isActive()).isTrue();
  }

  @Test
  void theNodesOfTheOwnerAreNotRememberedAndEndWithItsKey() {
    state.adopt(FIRST, List.of());
    state.met(new MemberNode(
        STRANGER.peerId(), MemberCertificate.issue(NETWORK, OWNER, STRANGER), false));
    state.met(MEMBER);
    state.met(MEMBER);
    assertThat(state.nodes()).containsExactly(MEMBER);
    assertThat(state.nodeChanges()).isEqualTo(1);
    assertThat(state.isOwner(STRANGER.peerId())).isTrue();
    assertThat(state.isOwner(NODE.peerId())).isFalse();
    state.adopt(PolicyEditor.recover(FIRST, 1, ROOT, key(9).peerId()).sign(key(9)), List.of());
    assertThat(state.isOwner(STRANGER.peerId())).isFalse();
  }

  @Test
  void theLatestNodesAreRemembered() {
    for (int i = 0; i <= PolicyState.NODES_MAX; i++) {
      state.met(new MemberNode(id(i), MemberCertificate.NONE, false));
    }
    assertThat(state.nodes()).hasSize(PolicyState.NODES_MAX);
    assertThat(state.nodes().get(0).identity()).isEqualTo(id(1));
  }

  private void assertRefused(Bytes policy, String cause) {
    assertThatThrownBy(() -> state.offer(policy))
        .isInstanceOf(WireException.class)
        .hasMessageContaining(cause);
    assertThat(state.current().policy()).isNull();
  }

  private static Policy numbered(long number) {
    Policy.Content first = FIRST.content();
    return Policy.sign(
        NETWORK,
        new Policy.Content(first.owner(), number, first.roles(), first.entries(), List.of()),
        OWNER);
  }
}
