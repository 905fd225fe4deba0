package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.FLEET;
import static io.fencewire.policy.PolicySamples.MEMBER;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.NODE;
import static io.fencewire.policy.PolicySamples.OWNER;
import static io.fencewire.policy.PolicySamples.ROOT;
import static io.fencewire.policy.PolicySamples.SOLO;
import static io.fencewire.policy.PolicySamples.STRANGER;
import static io.fencewire.policy.PolicySamples.batch;
import static io.fencewire.policy.PolicySamples.flipped;
import static io.fencewire.policy.PolicySamples.id;
import static io.fencewire.policy.PolicySamples.manifest;
import static io.fencewire.policy.PolicySamples.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.Sha256;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorizerTest {
  private static final Bytes GRANT = MEMBER.certificate().grant();
  private static final Batch READING = PolicySamples.reading(1);
  private static final Authorizer AT_FIRST = authorizer(FIRST);

  @ParameterizedTest
  @CsvSource({
    "temp, temp, true",
    "temp, temp.1, false",
    "temp, Temp, false",
    "temp, tem, false",
    "temp.*, temp.1, true",
    "temp.*, temp., true",
    "temp.*, temp, false",
    "temp.*, tempo, false",
    "temp.*, a.temp.1, false",
    "*, anything, true",
    "a.c, abc, false",
    "temp.1, temp.*, false",
    "水*, 水位, true"
  })
  void aPatternIsATopicOrAPrefix(String pattern, String topic, boolean isGranted) {
    RoleRights role = new RoleRights("r", List.of("other", pattern), List.of(), List.of());
    assertThat(Right.PUBLISH.isGranted(role, topic, one -> RightPattern.matches(one, topic)))
        .isEqualTo(isGranted);
  }

  @Test
  void whatNoPatternOfThatRightMatchesIsDenied() {
    Map<Right, String> own =
        Map.of(Right.PUBLISH, "temp.1", Right.HANDLE, "reset", Right.REQUEST, "time");
    for (Right right : Right.values()) {
      for (String topic : List.of("temp.1", "reset", "time", "other")) {
        assertThat(AT_FIRST.denial(NODE.peerId(), Issuer.of(FLEET.peerId()), right, topic) == null)
            .as("%s on %s", right, topic)
            .isEqualTo(topic.equals(own.get(right)));
      }
    }
    assertThat(AT_FIRST.denial(NODE.peerId(), Issuer.of(FLEET.peerId()), Right.PUBLISH, "orders"))
        .isEqualTo("role 'sensor' of member 'fleet' may not publish on 'orders'");
  }

  @ParameterizedTest
  @CsvSource({
    "cards, true, false",
    "reach, false, true",
    "pass, false, true",
    "come, false, true",
    "topology, false, true",
    "kept.sync, false, true",
    "kept.replica, false, true",
    "kept.members, false, true",
    "kept.old.00112233445566778899aabbccddeeff, false, false",
    "kept.now.00112233445566778899aabbccddeeff, false, false",
    "cards.more, false, false",
    "reach.more, false, false",
    "unknown, false, false"
  })
  void anInternalTopicIsTheSameForEveryRole(String name, boolean mayPublish, boolean mayAsk) {
    String topic = TopicMessage.OF_NODES + name;
    for (List<String> patterns : List.of(List.<String>of(), List.of("*"), List.of(topic))) {
      RoleRights role = new RoleRights("r", patterns, patterns, patterns);
      assertThat(Stream.of(Right.values())
              .map(right -> right.isGranted(role, topic, one -> RightPattern.matches(one, topic))))
          .containsExactly(mayPublish, mayAsk, mayAsk);
    }
    for (Right right : Right.values()) {
      assertThat(AT_FIRST.denial(STRANGER.peerId(), null, right, topic))
          .contains("neither its key nor its invitation");
    }
  }

  @Test
  void theEntryOfANodeComesBeforeItsCertificate() {
    PolicyEditor draft = PolicyEditor.after(FIRST);
    Policy policy = draft
        .setState(
            draft.select(NODE.peerId().toString(), node -> Issuer.of(FLEET.peerId())),
            MemberState.REMOVED)
        .sign(OWNER);
    assertThat(policy.member(NODE.peerId(), Issuer.of(FLEET.peerId())).state())
        .isEqualTo(MemberState.REMOVED);
    assertThat(policy.member(NODE.peerId(), Issuer.of(OWNER.peerId())).state())
        .isEqualTo(MemberState.REMOVED);
    assertThat(policy.member(id(1), Issuer.of(FLEET.peerId())).isActive()).isTrue();
    assertThat(policy.member(SOLO.peerId(), Issuer.of(FLEET.peerId())).name()).isEqualTo("solo");
  }

  @Test
  void theKeyOfANodeCertifiesNobody() {
    assertThat(FIRST.member(NODE.peerId(), Issuer.of(SOLO.peerId())))
        .isEqualTo(MemberStatus.UNKNOWN);
  }

  @Test
  void theKeyOfAnInvitationIsNoNode() {
    assertThat(FIRST.member(FLEET.peerId(), null)).isEqualTo(MemberStatus.UNKNOWN);
    assertThat(FIRST.lists(FLEET.peerId())).isFalse();
  }

  @Test
  void aNodeOfTheOwnerHasNoRightsAndEndsWithItsKey() {
    assertThat(FIRST.member(id(1), Issuer.of(OWNER.peerId()))).isEqualTo(Policy.OWNER);
    assertThat(FIRST.permits(id(1), Issuer.of(OWNER.peerId()), "temp.1")).isFalse();
    Policy recovered = PolicyEditor.recover(FIRST, 1, ROOT, STRANGER.peerId()).sign(STRANGER);
    assertThat(recovered.member(id(1), Issuer.of(OWNER.peerId()))).isEqualTo(MemberStatus.UNKNOWN);
    assertThat(recovered.member(id(1), Issuer.of(ROOT.peerId()))).isEqualTo(Policy.OWNER);
  }

  @ParameterizedTest
  @CsvSource({"SUSPENDED, VALID, is suspended", "REMOVED, VOID, is removed"})
  void neitherMayActButOnlyASuspendedMemberKeepsItsBatches(
      MemberState state, Authorizer.Verdict verdict, String cause) {
    Authorizer authorizer = authorizer(with(FLEET, state));
    assertThat(authorizer.judge(READING)).isEqualTo(verdict);
    assertThat(authorizer.judge(batch(NODE, GRANT, "orders", 1)))
        .isEqualTo(Authorizer.Verdict.VOID);
    assertThat(authorizer.denial(NODE.peerId(), Issuer.of(FLEET.peerId()), Right.PUBLISH, "temp.1"))
        .contains(cause);
    assertThat(authorizer.denial(
            NODE.peerId(),
            Issuer.of(FLEET.peerId()),
            Right.REQUEST,
            TopicMessage.OF_KEEPERS + "sync"))
        .contains(cause);
  }

  @Test
  void aManifestKeepsExactlyItsBatchesAndNothingBecomesVoidWithoutIt() {
    List<Batch> batches =
        LongStream.rangeClosed(1, 40).mapToObj(PolicySamples::reading).toList();
    Manifest kept = Manifest.of(batches.stream()
        .filter(batch -> batch.number() % 2 == 1)
        .map(batch -> Bytes.wrap(batch.digest(NETWORK.id())))
        .toList());
    Manifest other = manifest(1);
    Policy policy = PolicyEditor.after(with(FLEET, MemberState.REMOVED))
        .addManifest(other.name())
        .addManifest(kept.name())
        .sign(OWNER);
    Authorizer partial = authorizer(policy, kept);
    Authorizer following = new Authorizer(policy, partial.manifests(), AT_FIRST);
    Authorizer complete = authorizer(policy, kept, other);
    for (Batch batch : batches) {
      boolean isKept = batch.number() % 2 == 1;
      assertThat(complete.judge(batch))
          .isEqualTo(isKept ? Authorizer.Verdict.VALID : Authorizer.Verdict.VOID);
      assertThat(complete.isVoid(batch)).isEqualTo(!isKept);
      assertThat(partial.judge(batch))
          .isEqualTo(isKept ? Authorizer.Verdict.VALID : Authorizer.Verdict.UNDECIDED);
      assertThat(partial.isVoid(batch)).as("after a restart").isEqualTo(!isKept);
      assertThat(following.isVoid(batch)).isFalse();
    }
    assertThat(partial.missingManifests()).containsExactly(other.name());
    assertThat(following.mayVoid(AT_FIRST)).isFalse();
    assertThat(complete.mayVoid(partial)).isTrue();
    assertThat(authorizer(with(FLEET, MemberState.REMOVED), kept).isVoid(READING))
        .as("not named")
        .isTrue();
  }

  @Test
  void aManifestIsOnlyTakenWithItsHashAndCount() {
    Manifest manifest = manifest(1, 2, 3);
    byte[] bytes = manifest.bytes(0, Integer.MAX_VALUE);
    assertThat(manifest(3, 1, 2).name()).isEqualTo(manifest.name());
    assertThat(Manifest.decode(manifest.name(), bytes)).isNotNull();
    assertThat(Manifest.decode(manifest.name(), flipped(Bytes.wrap(bytes), 40).toArray()))
        .isNull();
    assertThat(Manifest.decode(new Manifest.Name(manifest.name().hash(), 2), bytes))
        .isNull();
    byte[] ragged = Arrays.copyOf(bytes, 97);
    assertThat(Manifest.decode(new Manifest.Name(Bytes.wrap(Sha256.of(ragged)), 3), ragged))
        .isNull();
    assertThat(manifest.bytes(90, 64)).hasSize(6);
    assertThat(manifest.bytes(0xffffffffL, 64)).isEmpty();
  }

  @Test
  void anOpenNetworkPermitsAllAndAJoiningNodeDecidesNothing() {
    assertThat(Authorizer.OPEN.judge(READING)).isEqualTo(Authorizer.Verdict.VALID);
    assertThat(Authorizer.OPEN.denial(id(1), null, Right.HANDLE, "any")).isNull();
    assertThat(Authorizer.JOINING.judge(READING)).isEqualTo(Authorizer.Verdict.UNDECIDED);
    assertThat(Authorizer.JOINING.isVoid(READING)).isFalse();
    assertThat(Authorizer.JOINING.denial(id(1), null, Right.HANDLE, "any"))
        .contains("no member has admitted it yet");
  }

  @Test
  void aSuspensionOrANewInvitationNeedsNoSweep() {
    assertThat(with(FLEET, MemberState.SUSPENDED).mayVoid(FIRST)).isFalse();
    assertThat(PolicyEditor.after(FIRST)
            .add(id(1), true, "new", "relay")
            .sign(OWNER)
            .mayVoid(FIRST))
        .isFalse();
    assertThat(PolicyEditor.after(FIRST)
            .addManifest(manifest(1).name())
            .sign(OWNER)
            .mayVoid(FIRST))
        .isFalse();
  }

  @Test
  void aDroppedManifestMayVoid() {
    Policy before = PolicyEditor.after(FIRST).addManifest(manifest(1).name()).sign(OWNER);
    assertThat(PolicyEditor.after(before).pruneManifests(1).sign(OWNER).mayVoid(before))
        .isTrue();
  }

  @Test
  void mayVoidMissesNothingThatTryingEveryAuthorAndTopicFinds() {
    List<Policy> policies =
        IntStream.range(0, 250).mapToObj(AuthorizerTest::randomPolicy).toList();
    List<Set<String>> permitted =
        policies.stream().map(AuthorizerTest::permitted).toList();
    int harmless = 0;
    for (int before = 0; before < policies.size(); before++) {
      for (int after = 0; after < policies.size(); after++) {
        if (!policies.get(after).mayVoid(policies.get(before))) {
          assertThat(permitted.get(after).containsAll(permitted.get(before)))
              .as("seeds %d and %d", before, after)
              .isTrue();
          harmless += before == after ? 0 : 1;
        }
      }
    }
    assertThat(harmless).isGreaterThan(1_000);
  }

  private static Policy randomPolicy(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<RoleRights> roles = Stream.of("r0", "r1")
        .map(name -> new RoleRights(
            name,
            Stream.of("a", "a*", "b", "*").filter(any -> random.nextInt(3) == 0).toList(),
            List.of(),
            List.of()))
        .toList();
    List<MemberState> states =
        List.of(MemberState.ACTIVE, MemberState.SUSPENDED, MemberState.REMOVED);
    List<PolicyEntry> entries = IntStream.range(0, 3)
        .filter(any -> random.nextBoolean())
        .mapToObj(key -> new PolicyEntry(
            id(key),
            random.nextBoolean(),
            new MemberStatus("m" + key, "r" + random.nextInt(2), states.get(random.nextInt(3)))))
        .toList();
    SigningIdentity owner = random.nextInt(8) == 0 ? STRANGER : OWNER;
    return Policy.sign(
        NETWORK,
        new Policy.Content(
            OwnerCertificate.issue(NETWORK, ROOT, 1, owner.peerId()), 1, roles, entries, List.of()),
        owner);
  }

  private static Set<String> permitted(Policy policy) {
    Set<String> all = new HashSet<>();
    List<PeerId> keys = List.of(id(0), id(1), id(2), id(3), OWNER.peerId(), STRANGER.peerId());
    for (int author = 0; author < 4; author++) {
      for (int issuer = -1; issuer < keys.size(); issuer++) {
        for (String topic : List.of("a", "ab", "b", "c", TopicMessage.OF_NODES + "cards")) {
          if (policy.permits(
              keys.get(author), issuer < 0 ? null : Issuer.of(keys.get(issuer)), topic)) {
            all.add(author + " " + issuer + " " + topic);
          }
        }
      }
    }
    return all;
  }

  private static Authorizer authorizer(Policy policy, Manifest... manifests) {
    return new Authorizer(
        policy, Stream.of(manifests).collect(Collectors.toMap(Manifest::name, one -> one)));
  }
}
