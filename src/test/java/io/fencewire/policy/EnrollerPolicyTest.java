package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.CHECK;
import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.NODE;
import static io.fencewire.policy.PolicySamples.OWNER;
import static io.fencewire.policy.PolicySamples.id;
import static io.fencewire.policy.PolicySamples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Policy format 3: what an enroller's grants mean, and which enrollers an owner can't add. */
class EnrollerPolicyTest {
  static final SigningIdentity NORTH = key(20);
  static final SigningIdentity IMAGE = key(21);

  static final Policy DELEGATED = draft()
      .enrollers()
      .add(NORTH.peerId(), "north", "station", "host", "acme", 3, 200_000)
      .sign(OWNER);

  private static PolicyEditor draft() {
    return PolicyEditor.after(FIRST)
        .upgrade(List.of())
        .delegate()
        .setRole(new RoleRights("host", List.of(), List.of(), List.of()))
        .setRole(new RoleRights("station", List.of("readings/{name}"), List.of(), List.of()))
        .setReads("station", List.of("site/{name:2}/*", "customer/{name:1}", "deep/{name:4}"))
        .add(IMAGE.peerId(), true, "image", Policy.APPLICANT_ROLE);
  }

  static Issuer grant(long serial, String name) {
    return new Issuer(NORTH.peerId(), serial, 1, name);
  }

  private static Batch reading(Issuer issuer, String topic) {
    return PolicySamples.batch(
        NODE, MemberCertificate.grant(NETWORK, NORTH, issuer, NODE.peerId()), topic, 1);
  }

  private static List<EnrolledNode> nodes(IntStream serials) {
    return serials
        .mapToObj(serial -> new EnrolledNode(id(serial), grant(serial, "a/" + serial)))
        .toList();
  }

  @Test
  void aGrantNamesItsNodeOnlyAtTheEnrollersDepthAndUpToItsHighestSerial() {
    assertThat(DELEGATED.member(id(1), grant(7, "oslo/17")))
        .isEqualTo(new MemberStatus("acme/oslo/17", "station", MemberState.ACTIVE));
    assertThat(Stream.of(
            grant(7, "oslo"),
            grant(7, "oslo/17/x"),
            grant(200_001, "oslo/17"),
            Issuer.of(NORTH.peerId()),
            new Issuer(PolicySamples.FLEET.peerId(), 1, 1, "oslo/17"),
            new Issuer(OWNER.peerId(), 1, 1, "x")))
        .allSatisfy(
            wrong -> assertThat(DELEGATED.member(id(1), wrong)).isEqualTo(MemberStatus.UNKNOWN));
  }

  @Test
  void anEnrollerGrantsOnlyNamesWithItsPrefix() {
    EnrollerEntry north = DELEGATED.enrollers().get(0);

    assertThat(north.suffixOf("acme/oslo/17")).isEqualTo("oslo/17");
    assertThatThrownBy(() -> north.suffixOf("apex/oslo/17"))
        .hasMessageContaining("expected 3 levels, which begin with 'acme/'");
  }

  @Test
  void aLimitIsNearWhileThePolicyStillTakesAdditions() {
    PolicyEditor editor = PolicyEditor.after(DELEGATED);
    for (int i = DELEGATED.content().roles().size(); i < 51; i++) {
      editor.setRole(new RoleRights("role" + i, List.of(), List.of(), List.of()));
    }
    assertThat(PolicyUsage.nearLimits(editor.sign(OWNER))).isEmpty();

    editor.setRole(new RoleRights("last", List.of(), List.of(), List.of()));
    for (int i = 0; i < 2_100; i++) {
      editor.add(id(10_000 + i), false, "device-" + i, "host");
    }
    assertThat(PolicyUsage.nearLimits(editor.sign(OWNER)))
        .extracting(PolicyUsage::unit)
        .containsExactly("bytes", "roles");
    assertThat(PolicyUsage.nearLimits(editor.sign(OWNER)).get(0).limit()).isEqualTo(114 * 1024);
  }

  @Test
  void rightsUseEachLevelOfANameAndAShorterNameMatchesNothing() {
    ReadScope scope = new Authorizer(DELEGATED, Map.of()).readScope(id(1), grant(7, "oslo/17"));
    assertThat(scope.topics())
        .isEqualTo(new TopicFilter(List.of("customer/acme"), List.of("site/acme/oslo/")));
    assertThat(DELEGATED.permits(reading(grant(7, "oslo/17"), "readings/acme/oslo/17")))
        .isTrue();
    assertThat(DELEGATED.permits(reading(grant(7, "oslo/17"), "readings/acme/rome/17")))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/a",
        "a/",
        "a//b",
        "a/*",
        "a/{id}",
        "a b/c",
        "a\n/c",
        "0123456789/0123456789/0123456789/0123"
      })
  void aGrantWithAMalformedNameIsNotRead(String name) {
    assertThatThrownBy(() -> Issuer.fromBytes(Issuer.toBytes(grant(1, name))))
        .isInstanceOf(WireException.class);
  }

  @Test
  void theSignatureCoversEachFieldOfAGrant() {
    Bytes signed = MemberCertificate.grant(NETWORK, NORTH, grant(7, "oslo/17"), NODE.peerId());
    assertThat(MemberCertificate.isGranted(NETWORK, NODE.peerId(), signed, CHECK))
        .isTrue();
    assertThat(IntStream.of(96, 101, signed.size() - 1))
        .allSatisfy(at -> assertThat(MemberCertificate.isGranted(
                NETWORK, NODE.peerId(), PolicySamples.flipped(signed, at), CHECK))
            .isFalse());
    assertThat(MemberCertificate.isGranted(
            NETWORK, NODE.peerId(), signed.slice(0, Batch.CERTIFICATE_SIZE), CHECK))
        .isFalse();
    assertThat(MemberCertificate.isGranted(NETWORK, id(1), signed, CHECK)).isFalse();
  }

  @Test
  void anApplicantIsNoMemberAndAnEnrolledNodeIsNoHub() {
    Issuer image = Issuer.of(IMAGE.peerId());
    assertThat(DELEGATED.isApplicant(id(1), image)).isTrue();
    assertThat(DELEGATED.member(id(1), image)).isEqualTo(MemberStatus.UNKNOWN);
    assertThat(PolicyEditor.after(DELEGATED)
            .setState(List.of(IMAGE.peerId()), MemberState.SUSPENDED)
            .sign(OWNER)
            .isApplicant(id(1), image))
        .isFalse();

    PolicyState state = PolicySamples.state(PolicyVersion.NONE);
    state.adopt(DELEGATED, List.of());
    SigningIdentity device = key(30);
    state.met(new MemberNode(
        device.peerId(),
        MemberCertificate.accept(
            NETWORK,
            MemberCertificate.grant(NETWORK, NORTH, grant(1, "a/b"), device.peerId()),
            device),
        true));
    assertThat(state
            .current()
            .member(device.peerId(), state.issuerOf(device.peerId()))
            .role())
        .isEqualTo("station");
    assertThat(new HubRole("station").hubs(state)).isEmpty();
  }

  @Test
  void onlyTheHostRoleMayAnswerForAnEnroller() {
    Authorizer policy = new Authorizer(
        PolicyEditor.after(DELEGATED).add(id(2), false, "backend", "host").sign(OWNER), Map.of());
    String topic = DELEGATED.enrollers().get(0).topic();
    assertThat(policy.denial(id(2), null, Right.HANDLE, topic)).isNull();
    assertThat(policy.denial(PolicySamples.SOLO.peerId(), null, Right.HANDLE, topic))
        .isNotNull();
    assertThat(policy.denial(id(1), grant(1, "a/b"), Right.REQUEST, topic)).isNull();
  }

  @Test
  void withFiftyThousandRandomSerialsScrappedThePolicyIsBelow32KiB() throws WireException {
    List<EnrolledNode> scrapped =
        nodes(new Random(1).ints(1, 100_001).distinct().limit(50_000));
    Policy policy = PolicyEditor.after(DELEGATED)
        .enrollers()
        .setState(scrapped, MemberState.SUSPENDED, false)
        .enrollers()
        .setState(scrapped.subList(0, 25_000), MemberState.REMOVED, false)
        .sign(OWNER);
    assertThat(policy.bytes().size()).isLessThan(32 * 1024);
    Policy read = Policy.decode(NETWORK, policy.bytes(), CHECK);
    assertThat(read.content()).isEqualTo(policy.content());
    assertThat(Stream.of(0, 49_999)
            .map(scrapped::get)
            .map(node -> read.member(node.identity(), node.grant()).state()))
        .containsExactly(MemberState.REMOVED, MemberState.SUSPENDED);
    assertThat(read.stateOf(scrapped.get(49_999).serialKey())).isEqualTo(MemberState.SUSPENDED);
  }

  @Test
  void aRemovedSerialAndASealMayVoidMessagesAndASuspensionDoesNot() {
    List<EnrolledNode> one = nodes(IntStream.of(7));
    assertThat(PolicyEditor.after(DELEGATED)
            .enrollers()
            .setState(one, MemberState.SUSPENDED, false)
            .sign(OWNER)
            .mayVoid(DELEGATED))
        .isFalse();
    assertThat(PolicyEditor.after(DELEGATED)
            .enrollers()
            .setState(one, MemberState.REMOVED, false)
            .sign(OWNER)
            .mayVoid(DELEGATED))
        .isTrue();
    assertThat(PolicyEditor.after(DELEGATED)
            .enrollers()
            .seal("north", PolicySamples.manifest(1))
            .sign(OWNER)
            .mayVoid(DELEGATED))
        .isTrue();
  }

  @Test
  void aSealVoidsANewGrantWithAnOldSerialAndOutlastsAPrune() throws WireException {
    Issuer honest = grant(7, "oslo/17");
    Manifest seal = Manifest.of(List.of(new EnrolledNode(NODE.peerId(), honest).digest(NETWORK)));
    Policy sealed = PolicyEditor.after(
            PolicyEditor.after(DELEGATED).enrollers().seal("north", seal).sign(OWNER))
        .pruneEntries()
        .pruneManifests(0)
        .sign(OWNER);
    PolicyState state = new PolicyState(
        NETWORK,
        new MemberNode(PolicySamples.SOLO.peerId(), MemberCertificate.NONE, true),
        PolicyVersion.NONE,
        CHECK);
    state.offer(sealed.bytes());
    Batch forged = reading(grant(7, "oslo/18"), "readings/acme/oslo/18");
    assertThat(state.current().judge(forged)).isEqualTo(Authorizer.Verdict.UNDECIDED);
    assertThat(state.current().denial(NODE.peerId(), honest, Right.REQUEST, Right.MEMBERS))
        .isNull();
    assertThat(
            state.current().denial(NODE.peerId(), honest, Right.PUBLISH, "readings/acme/oslo/17"))
        .isNotNull();

    state.add(seal);
    assertThat(state.current().judge(forged)).isEqualTo(Authorizer.Verdict.VOID);
    assertThat(state.current().judge(reading(honest, "readings/acme/oslo/17")))
        .isEqualTo(Authorizer.Verdict.VALID);
    assertThat(state.current().member(id(1), honest)).isEqualTo(MemberStatus.UNKNOWN);
  }

  private static PolicyState edgeNode() {
    SigningIdentity device = key(30);
    PolicyState state = new PolicyState(
        NETWORK,
        new MemberNode(
            device.peerId(),
            MemberCertificate.accept(
                NETWORK,
                MemberCertificate.grant(NETWORK, NORTH, grant(1, "oslo/1"), device.peerId()),
                device),
            true),
        PolicyVersion.NONE,
        CHECK);
    state.setEdge();
    return state;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEdgeNodeNeedsTheSealOfTopicsThatItMayNotReadOnlyIfItHasHadAnotherGrant(boolean hasHad)
      throws WireException {
    PolicyState state = edgeNode();
    state.setFormerGrant(hasHad);
    Manifest seal = PolicySamples.manifest(0);

    state.adopt(
        Policy.decode(
            NETWORK,
            PolicyEditor.after(DELEGATED)
                .enrollers()
                .seal("north", seal)
                .sign(OWNER)
                .bytes(),
            CHECK),
        List.of());

    assertThat(state.current().missingManifests())
        .isEqualTo(hasHad ? List.of(seal.name()) : List.of());
  }

  @Test
  void anEdgeNodeNeedsOnlyTheManifestsOfItsTopicsAndVoidsNothingForLackOfAnother() {
    PolicyState state = edgeNode();
    List<Manifest.Name> names = IntStream.range(0, 3)
        .mapToObj(number -> PolicySamples.manifest(number).name())
        .toList();
    PolicyEditor draft = PolicyEditor.after(DELEGATED)
        .enrollers()
        .setState(nodes(IntStream.of(7)), MemberState.REMOVED, false);
    names.forEach(draft::addManifest);
    draft.setManifestTopics(
        names.get(0),
        new TopicFilter(List.of("readings/acme/a/7", "readings/acme/b/7"), List.of()));
    draft.setManifestTopics(
        names.get(1), new TopicFilter(List.of("site/acme/oslo/news"), List.of()));
    state.adopt(draft.sign(OWNER), List.of());
    assertThat(state.current().missingManifests()).containsExactly(names.get(1), names.get(2));

    IntStream.of(1, 2).forEach(number -> state.add(PolicySamples.manifest(number)));
    assertThat(state.current().isComplete()).isTrue();
    assertThat(state.current().isVoid(reading(grant(7, "a/7"), "readings/acme/a/7")))
        .isFalse();
    assertThat(state.current().isVoid(reading(grant(7, "a/7"), "other"))).isTrue();
  }

  @Test
  void anOwnerCannotMakeAnEnrollerUnsafe() {
    Map<String, UnaryOperator<PolicyEditor>> changes = Map.of(
        "a right to every topic", draft -> draft.setReads("station", List.of("*")),
        "that of hubs",
            draft -> draft.enrollers().add(id(5), "other", "station", "station", "b/", 2, 9),
        "could grant the name of member", draft -> draft.add(id(5), true, "acme/oslo/17", "relay"),
        "would get topics of 'readings/acme/{id}'",
            draft -> draft.setRole(
                new RoleRights("own", List.of("readings/acme/{id}"), List.of(), List.of())),
        "share topics with member 'acme'",
            draft -> draft
                .setRole(new RoleRights("own", List.of("readings/{name}/*"), List.of(), List.of()))
                .add(id(5), true, "acme", "own"),
        "is built in",
            draft -> draft.setRole(
                new RoleRights(Policy.APPLICANT_ROLE, List.of("a"), List.of(), List.of())),
        "must be 3 to 8",
            draft -> draft.enrollers().add(id(5), "other", "station", "host", "a/b/*", 2, 9),
        "expected the first levels",
            draft -> draft.enrollers().add(id(5), "other", "station", "host", "/", 2, 9),
        "enroller 'north' names it", draft -> draft.removeRole("station"));
    changes.forEach((cause, change) -> assertThatThrownBy(
            () -> change.apply(PolicyEditor.after(DELEGATED)).sign(OWNER))
        .hasMessageContaining(cause));
  }

  @Test
  void levelsNeedFormat3() {
    assertThatThrownBy(() ->
            PolicyEditor.after(FIRST).upgrade(List.of()).setReads("sensor", List.of("a/{name:1}")))
        .hasMessageContaining("needs policy format 3");
    assertThatThrownBy(
            () -> PolicyEditor.after(FIRST).upgrade(List.of()).add(id(1), true, "a/b", "sensor"))
        .hasMessageContaining("is wrong");
  }

  @Test
  void aCodeIsReadAsPeopleTypeItAndATypoIsNamed() {
    EnrolmentCode code = EnrolmentCode.draw(NORTH.peerId(), EnrolmentCode.INDEX_MAX, new Random(2));
    String text = code.encode();
    assertThat(Stream.of(
            text,
            " \"" + text.toLowerCase(Locale.ROOT).replace('-', ' ') + "\"\r\n",
            text.substring(8).replace("-", "").replace('0', 'O').replace('1', 'l')))
        .allSatisfy(typed -> assertThat(EnrolmentCode.parse(typed)).isEqualTo(code));
    assertThatThrownBy(() -> EnrolmentCode.parse(text.substring(0, text.length() - 1)))
        .hasMessageContaining("has 29 letters");
    assertThatThrownBy(() -> EnrolmentCode.parse(
            text.substring(0, 20) + (text.charAt(20) == 'A' ? 'B' : 'A') + text.substring(21)))
        .hasMessageContaining("checksum")
        .hasMessageNotContaining(text.substring(8, 13));
  }

  @Test
  void anAnswerCountsOnlyFromItsEnrollerAndForItsApplication() throws WireException {
    EnrolmentApplication application =
        EnrolmentApplication.sign(NETWORK, NODE, NORTH.peerId(), 1, null, Bytes.EMPTY);
    EnrolmentApplication later =
        EnrolmentApplication.sign(NETWORK, NODE, NORTH.peerId(), 2, null, Bytes.EMPTY);
    EnrolmentAnswer refusal = EnrolmentAnswer.of(EnrolmentAnswer.Outcome.REFUSED, "no");
    EnrolmentAnswer foreign = new EnrolmentAnswer(
        EnrolmentAnswer.Outcome.GRANTED,
        MemberCertificate.grant(NETWORK, NORTH, grant(1, "a/b"), id(1)));
    assertThat(EnrolmentAnswer.decode(
            NETWORK, application, refusal.sign(NETWORK, application, NORTH), CHECK))
        .isEqualTo(refusal);
    assertThat(Stream.of(
            refusal.sign(NETWORK, later, NORTH),
            refusal.sign(NETWORK, application, IMAGE),
            foreign.sign(NETWORK, application, NORTH)))
        .allSatisfy(wrong -> assertThatThrownBy(
                () -> EnrolmentAnswer.decode(NETWORK, application, wrong, CHECK))
            .isInstanceOf(WireException.class));
  }
}
