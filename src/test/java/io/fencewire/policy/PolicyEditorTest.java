package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.CHECK;
import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.FLEET;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.OWNER;
import static io.fencewire.policy.PolicySamples.ROOT;
import static io.fencewire.policy.PolicySamples.SOLO;
import static io.fencewire.policy.PolicySamples.digest;
import static io.fencewire.policy.PolicySamples.id;
import static io.fencewire.policy.PolicySamples.invitation;
import static io.fencewire.policy.PolicySamples.manifest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PolicyEditorTest {
  private static final List<PeerId> THE_FLEET = List.of(FLEET.peerId());

  private final PolicyEditor draft = PolicyEditor.after(FIRST);

  @Test
  void aWrongNameIsRefusedWithTheRule() {
    for (String name :
        List.of("", " ", "a b", "-a", "a/b", "a\nb", "a".repeat(65), "é".repeat(33))) {
      assertWrong(one -> one.add(id(1), true, name, "member"), "expected letters, digits");
      assertWrong(one -> one.setRole(role(name)), "the role name");
    }
    assertWrong(one -> one.add(id(1), true, "owner", "member"), "'owner' is reserved");
    assertWrong(one -> one.add(id(1), true, id(2).toString(), "member"), "is reserved");
    assertWrong(one -> one.setRole(role("owner")), "'owner' is reserved");
  }

  @Test
  void everyWrongArgumentIsNamed() {
    assertWrong(
        one -> one.add(id(1), true, "fleet", "member"), "there is a member 'fleet' already");
    assertWrong(one -> one.add(id(1), false, "fleet", "member"), "joins with its invitation");
    assertWrong(one -> one.add(id(1), true, "solo", "member"), "is added by its identity");
    PolicyEditor suspended =
        PolicyEditor.after(FIRST).setState(List.of(SOLO.peerId()), MemberState.SUSPENDED);
    assertWrong(one -> suspended.add(id(1), false, "solo", "member"), "'solo' is suspended");
    assertWrong(one -> one.add(id(1), false, "solo", "relay"), "give a further node the same role");
    assertWrong(
        one -> one.add(SOLO.peerId(), false, "new", "member"), "already in the policy, as 'solo'");
    assertWrong(one -> one.add(id(1), true, "new", "boss"), "known are [member, relay, sensor]");
    assertWrong(one -> one.assign(THE_FLEET, "boss"), "there is no role");
    assertWrong(one -> one.removeRole("boss"), "there is no role");
    assertWrong(one -> select(one, "nobody"), "there is no member");
    assertWrong(one -> one.select(id(1).toString(), node -> null), "knows the node " + id(1));
    assertWrong(
        one -> one.select(id(1).toString(), node -> Issuer.of(SOLO.peerId())), "knows the node");
    assertWrong(one -> one.invitation("solo"), "'solo' has no open invitation");
    assertWrong(one -> one.pruneManifests(1), "the policy has 0");
    assertWrong(one -> one.pruneManifests(-1), "can't prune -1");
    assertWrong(one -> one.setRole(role("r", "a*b")), "the pattern 'a*b' is wrong");
    assertWrong(one -> one.setRole(role("r", "**")), "a prefix with * at its end");
    assertWrong(one -> one.setRole(role("r", "")), "1 to 255 bytes");
    assertWrong(
        one -> one.setRole(
            role("r", IntStream.range(0, 65).mapToObj(i -> "t" + i).toArray(String[]::new))),
        "at most 64 patterns, not 65");
  }

  @Test
  void anInvitationInPlaceOfANameIsNotShown() {
    String secret = invitation(FIRST.version(), Bytes.EMPTY).encode(Invitation.Kind.INVITATION);
    assertWrong(one -> select(one, secret), "no member (not shown");
    assertWrong(one -> one.add(id(1), true, secret, "member"), "name (not shown");
    assertWrong(one -> one.removeRole(secret), "no role (not shown");
  }

  @Test
  void aRemovedMemberComesBackOnlyByForce() {
    draft.setState(THE_FLEET, MemberState.REMOVED);
    assertThatThrownBy(() -> draft.setState(THE_FLEET, MemberState.SUSPENDED))
        .hasMessageContaining("'fleet' is removed");
    assertThatThrownBy(() -> draft.setState(THE_FLEET, MemberState.ACTIVE))
        .hasMessageContaining("'fleet' is removed");
    assertThatThrownBy(() -> draft.assign(THE_FLEET, "member"))
        .hasMessageContaining("'fleet' is removed");
    assertThatThrownBy(() -> draft.add(FLEET.peerId(), true, "new", "member"))
        .hasMessageContaining("already in the policy");
    assertThat(draft.sign(OWNER).member(id(1), Issuer.of(FLEET.peerId())).state())
        .isEqualTo(MemberState.REMOVED);
    assertThat(draft.revive(THE_FLEET).isSameAs(FIRST)).isTrue();
  }

  @Test
  void everyLimitIsNamed() {
    assertLimit(() -> draft.removeRole("sensor"), "member 'fleet' has it");
    assertLimit(
        () -> draft.setState(THE_FLEET, MemberState.REMOVED).removeRole("sensor"),
        "prune the removed members first");
    IntStream.range(3, 64).forEach(i -> draft.setRole(role("r" + i)));
    assertLimit(
        () -> draft.setRole(role("r3", "t")).setRole(role("more")),
        "role 'more': the limit of 64 roles");
    draft.addManifest(new Manifest.Name(digest(1), 1 << 20));
    assertLimit(() -> draft.addManifest(manifest(1).name()), "1048576 batches");
    Policy last = Policy.sign(
        NETWORK,
        new Policy.Content(FIRST.content().owner(), 0xffffffffL, List.of(), List.of(), List.of()),
        OWNER);
    assertLimit(() -> PolicyEditor.after(last), "recover the network");
    assertLimit(() -> PolicyEditor.recover(last, 0xffffffffL, ROOT, id(1)), "last epoch");
  }

  @Test
  void aNameIsTheSameHoweverItsAccentIsTyped() {
    draft.add(id(1), true, " cafe" + (char) 0x301 + " ", "member");
    assertThat(select(draft, "café")).containsExactly(id(1));
  }

  @Test
  void pinEndsTheInvitationAndChangesNoEntry() {
    draft
        .add(id(9), true, "other", "relay")
        .setState(select(draft, id(1).toString()), MemberState.REMOVED);
    List<PolicyEntry> others = draft.sign(OWNER).content().entries().stream()
        .filter(entry -> !entry.key().equals(FLEET.peerId()))
        .toList();
    Policy pinned = draft
        .pin(draft.invitation("fleet"), List.of(id(1), id(2), id(9), SOLO.peerId()))
        .sign(OWNER);
    assertThat(pinned.content().entries()).containsAll(others).hasSize(others.size() + 1);
    assertThat(pinned.member(id(2), null))
        .isEqualTo(new MemberStatus("fleet", "sensor", MemberState.ACTIVE));
    assertThat(pinned.member(id(3), Issuer.of(FLEET.peerId()))).isEqualTo(MemberStatus.UNKNOWN);
  }

  @Test
  void aRemovedNodeIsPrunedOnlyWithItsInvitation() {
    draft.setState(select(draft, id(1).toString()), MemberState.REMOVED);
    assertThatThrownBy(() -> draft.add(id(1), false, "renamed", "member"))
        .hasMessageContaining("is a removed node of member 'fleet'");
    assertThat(draft
            .setState(THE_FLEET, MemberState.SUSPENDED)
            .pruneEntries()
            .sign(OWNER)
            .lists(id(1)))
        .isTrue();
    assertThat(draft
            .setState(THE_FLEET, MemberState.REMOVED)
            .pruneEntries()
            .sign(OWNER)
            .content()
            .entries())
        .extracting(PolicyEntry::key)
        .containsExactly(SOLO.peerId());
  }

  @Test
  void afterRandomEditsEveryDraftDecodesAndPruneReadmitsNobody() throws WireException {
    for (int seed = 0; seed < 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Policy policy = FIRST;
      for (int step = 0; step < 30; step++) {
        policy = edited(policy, random);
        assertThat(Policy.decode(NETWORK, policy.bytes(), CHECK).content())
            .as("seed %d", seed)
            .isEqualTo(policy.content());
        Policy pruned = PolicyEditor.after(policy).pruneEntries().sign(OWNER);
        for (int node = 0; node < 3; node++) {
          assertThat(pruned.permits(
                  id(node), Issuer.of(FLEET.peerId()), TopicMessage.OF_NODES + "cards"))
              .as("seed %d", seed)
              .isEqualTo(policy.permits(
                  id(node), Issuer.of(FLEET.peerId()), TopicMessage.OF_NODES + "cards"));
        }
      }
    }
  }

  /** Nodes 0 to 2 have certificates of the fleet. */
  private static Policy edited(Policy policy, SplittableRandom random) {
    PolicyEditor next = PolicyEditor.after(policy);
    int node = random.nextInt(3);
    String member = random.nextInt(6) == 0 ? "fleet" : id(node).toString();
    String role = List.of("member", "sensor", "é").get(random.nextInt(3));
    try {
      return (switch (random.nextInt(12)) {
            case 0 -> next.setRole(role(role, "水" + random.nextInt(9) + "*"));
            case 1 -> next.removeRole(role);
            case 2 -> next.add(id(policy.lists(id(node)) ? node : 9), false, "n" + node, role);
            case 3 -> next.assign(select(next, member), role);
            case 4 -> next.revive(select(next, member));
            case 5 -> next.setState(select(next, member), MemberState.SUSPENDED);
            case 6 -> next.pruneEntries();
            case 7 -> next.addManifest(manifest(node).name());
            case 8 -> next.pruneManifests(1);
            case 9 ->
              random.nextInt(4) == 0 ? next.pin(next.invitation("fleet"), List.of(id(node))) : next;
            default -> next.setState(select(next, member), MemberState.REMOVED);
          })
          .sign(OWNER);
    } catch (IllegalArgumentException | IllegalStateException refused) {
      return policy;
    }
  }

  /** The timeout is far above the usual time, and catches only a cubic editor. */
  @Test
  @Timeout(20)
  void aFullPolicyWithAllItsManifestsStillRemoves() throws WireException {
    for (int i = 0; i < 2_300; i++) {
      draft.add(id(i), false, "sensor-" + (100_000 + i), "sensor");
    }
    PolicyEditor filler = PolicyEditor.after(draft.sign(OWNER));
    int free = PolicyEditor.ADDED_BYTES_MAX - draft.sign(OWNER).bytes().size();
    IntStream.range(0, free / 41)
        .forEach(i -> filler.add(id(10_000 + i), false, String.valueOf(10_000 + i), "relay"));
    IntStream.range(0, 256).forEach(i -> filler.addManifest(manifest(i).name()));
    Policy full = filler.sign(OWNER);
    assertLimit(
        () -> PolicyEditor.after(full).add(id(9_000), true, "one-more", "relay").sign(OWNER),
        "the policy is full");
    assertLimit(() -> PolicyEditor.after(full).addManifest(manifest(256).name()), "256 manifests");

    PolicyEditor removal = PolicyEditor.after(full)
        .addManifest(manifest().name())
        .addManifest(manifest(0).name());
    removal.setState(select(removal, "solo"), MemberState.REMOVED);
    for (int i = 5_000; i < 5_100; i++) { // each needs a new entry
      removal.setState(select(removal, id(i).toString()), MemberState.REMOVED);
    }
    Policy read = Policy.decode(NETWORK, removal.sign(OWNER).bytes(), CHECK);
    assertThat(read.member(SOLO.peerId(), null).state()).isEqualTo(MemberState.REMOVED);
    assertThat(read.member(id(5_099), Issuer.of(FLEET.peerId())).state())
        .isEqualTo(MemberState.REMOVED);

    IntStream.range(5_100, 5_200).forEach(i -> select(removal, id(i).toString()));
    assertLimit(() -> removal.sign(OWNER), "the policy is full");
  }

  /** Selects as if the fleet had certified every node. */
  private static List<PeerId> select(PolicyEditor editor, String member) {
    return editor.select(member, node -> Issuer.of(FLEET.peerId()));
  }

  private static void assertWrong(Consumer<PolicyEditor> edit, String cause) {
    PolicyEditor one = PolicyEditor.after(FIRST);
    assertThatThrownBy(() -> edit.accept(one))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(cause);
    assertThat(one.isSameAs(FIRST)).isTrue();
  }

  private static void assertLimit(Runnable edit, String cause) {
    assertThatThrownBy(edit::run)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(cause);
  }

  private static RoleRights role(String name, String... publish) {
    return new RoleRights(name, List.of(publish), List.of(), List.of());
  }
}
