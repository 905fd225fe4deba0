package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.CHECK;
import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.MEMBER;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.NODE;
import static io.fencewire.policy.PolicySamples.SOLO;
import static io.fencewire.policy.PolicySamples.batch;
import static io.fencewire.policy.PolicySamples.invitation;
import static io.fencewire.policy.PolicySamples.manifest;
import static io.fencewire.policy.PolicySamples.state;
import static io.fencewire.policy.PolicySamples.written;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.common.Sha256;
import io.fencewire.fuzz.RoundTrip;
import io.fencewire.peer.MemberState;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes as each format of a private network. Signatures and checksums are made to fit, or the fuzzer would stop at them. */
@Timeout(30)
class PolicyFuzzTest {
  private static final SignatureCheck ANY = (signer, message, signature) -> true;
  private static final Batch READING = PolicySamples.reading(1);
  private static final MemberCertificate ENROLLED = MemberCertificate.accept(
      NETWORK,
      MemberCertificate.grant(
          NETWORK, EnrollerPolicyTest.NORTH, EnrollerPolicyTest.grant(7, "oslo/17"), NODE.peerId()),
      NODE);
  private static final EnrolmentCode CODE =
      EnrolmentCode.draw(EnrollerPolicyTest.NORTH.peerId(), 3, new Random(1));
  private static final EnrolmentApplication APPLICATION = EnrolmentApplication.sign(
      NETWORK, NODE, EnrollerPolicyTest.NORTH.peerId(), 1, CODE, Bytes.parse("6869"));

  @MethodSource("policies")
  @FuzzTest
  void policy(byte[] input) throws Exception {
    Optional<Policy.Content> content = RoundTrip.check(
        input,
        in -> Policy.decode(NETWORK, in.bytes(in.remaining(), "policy"), ANY).content(),
        one -> new ByteWriter(256)
            .bytes(PolicyCodec.encode(one))
            .bytes(new byte[64])
            .toArray());
    if (content.isPresent()) {
      Policy policy = Policy.decode(NETWORK, Bytes.wrap(input), ANY);
      if (policy.bootstrap().isEmpty()) { // an address has several spellings
        assertThat(PolicyCodec.encode(content.get()))
            .isEqualTo(Arrays.copyOf(input, input.length - 64));
      }
      assertThat(policy.isForkOf(policy.version()) || policy.replaces(policy)).isFalse();
      assertThat(policy.replaces(FIRST) && FIRST.replaces(policy)).isFalse();
      assertThat(new RightLoss(policy, policy, node -> null, node -> false).isEmpty())
          .isTrue();
      assertThat(policy.mayVoid(policy)).isFalse();
      Authorizer authorizer = new Authorizer(policy, Map.of());
      ReadScope scope = authorizer.readScope(PolicySamples.SOLO.peerId(), null);
      assertThat(scope.covers(scope)).isTrue();
      assertThat(authorizer.judge(READING) == Authorizer.Verdict.VALID)
          .isEqualTo(policy.permits(READING));
    }
  }

  static Stream<byte[]> policies() {
    Policy upgraded = PolicyEditor.after(PolicySamples.REMOVAL)
        .upgrade(PolicySamples.ADDRESSES)
        .setReads("sensor", List.of("cmd/{id}", "{name}/*"))
        .sign(PolicySamples.OWNER);
    return Stream.of(
            FIRST,
            PolicySamples.REMOVAL,
            upgraded,
            PolicyEditor.after(upgraded)
                .announce("solo", "sensor", upgraded)
                .sign(PolicySamples.OWNER),
            delegated())
        .map(one -> one.bytes().toArray());
  }

  private static Policy delegated() {
    Manifest.Name kept = PolicySamples.KEPT.name();
    return PolicyEditor.after(EnrollerPolicyTest.DELEGATED)
        .enrollers()
        .setState(
            List.of(new EnrolledNode(NODE.peerId(), EnrollerPolicyTest.grant(70_000, "a/b"))),
            MemberState.SUSPENDED,
            false)
        .enrollers()
        .setState(
            List.of(new EnrolledNode(NODE.peerId(), EnrollerPolicyTest.grant(9, "a/c"))),
            MemberState.REMOVED,
            false)
        .enrollers()
        .seal("north", PolicySamples.manifest(1))
        .addManifest(kept)
        .setManifestTopics(kept, new TopicFilter(List.of("temp.1"), List.of()))
        .sign(PolicySamples.OWNER);
  }

  @MethodSource("texts")
  @FuzzTest
  void invitationText(byte[] input) throws Exception {
    parse(new String(input, StandardCharsets.UTF_8));
  }

  static Stream<byte[]> texts() {
    return Stream.of(Invitation.Kind.values())
        .map(kind -> ("> X=\"" + invitation(FIRST.version(), Bytes.EMPTY).encode(kind) + "\\n\"")
            .getBytes(StandardCharsets.UTF_8));
  }

  @MethodSource("fields")
  @FuzzTest
  void invitationFields(byte[] input) throws Exception {
    CRC32C checksum = new CRC32C();
    checksum.update(input);
    Bytes all = written(
        out -> out.u16(input.length).u8(input.length >>> 16).bytes(input).u32(checksum.getValue()));
    parse("fwinv1" + Base64.getUrlEncoder().withoutPadding().encodeToString(all.toArray()));
  }

  static Stream<byte[]> fields() {
    String text = invitation(FIRST.version(), Bytes.parse("01")).encode(Invitation.Kind.INVITATION);
    byte[] all = Base64.getUrlDecoder().decode(text.substring("fwinv1".length()));
    return Stream.of(Arrays.copyOfRange(all, 3, all.length - 4));
  }

  private static void parse(String text) throws Exception {
    RoundTrip.check(
        text.getBytes(StandardCharsets.UTF_8),
        in -> {
          try {
            return Invitation.parse(
                new String(in.array(in.remaining(), "text"), StandardCharsets.UTF_8),
                Invitation.Kind.INVITATION);
          } catch (IllegalArgumentException refused) {
            if (!String.valueOf(refused.getMessage()).startsWith("the invitation ")) {
              throw refused;
            }
            throw new WireException("refused");
          }
        },
        one -> one.encode(Invitation.Kind.INVITATION).getBytes(StandardCharsets.UTF_8));
  }

  @MethodSource("manifests")
  @FuzzTest
  void manifestBytes(byte[] input) {
    Manifest.Name own = new Manifest.Name(Bytes.wrap(Sha256.of(input)), input.length / 32);
    assertThat(Manifest.decode(own, input) != null).isEqualTo(input.length % 32 == 0);
    assertThat(Manifest.decode(PolicySamples.KEPT.name(), input) != null)
        .isEqualTo(Arrays.equals(input, PolicySamples.KEPT.bytes(0, 64)));
    List<Bytes> digests = IntStream.range(0, own.count())
        .mapToObj(i -> Bytes.wrap(input).slice(32 * i, 32 * i + 32))
        .toList();
    List<Bytes> kept = digests.subList(0, digests.size() / 2);
    Manifest manifest = Manifest.of(kept);
    digests.forEach(one -> assertThat(manifest.has(one.toArray())).isEqualTo(kept.contains(one)));
  }

  static Stream<byte[]> manifests() {
    return Stream.of(PolicySamples.KEPT, manifest(1, 2, 3, 4, 5, 6))
        .map(one -> one.bytes(0, 1_000));
  }

  /** What a handshake carries: a version and a certificate. Only the real one of this issuer is authentic. */
  @MethodSource("claims")
  @FuzzTest
  void credentials(byte[] input) throws Exception {
    RoundTrip.check(
            input,
            in -> Map.entry(PolicyVersion.decode(in), MemberNode.decodeClaims(NODE.peerId(), in)),
            one -> claims(one.getKey(), one.getValue()))
        .map(one -> one.getValue().certificate())
        .ifPresent(certificate -> assertThat(certificate.isAuthentic(NETWORK, NODE.peerId(), CHECK))
            .isEqualTo(certificate.equals(MEMBER.certificate())
                || certificate.equals(ENROLLED)
                || certificate.equals(MemberCertificate.NONE)));
  }

  static Stream<byte[]> claims() {
    return Stream.of(
        claims(FIRST.version(), MEMBER),
        new byte[244],
        claims(FIRST.version(), new MemberNode(NODE.peerId(), ENROLLED, true)));
  }

  private static byte[] claims(PolicyVersion version, MemberNode node) {
    ByteWriter out = new ByteWriter(256);
    version.encode(out);
    node.encodeClaims(out);
    return out.toArray();
  }

  @MethodSource("batches")
  @FuzzTest
  void batchTrailer(byte[] input) throws Exception {
    RoundTrip.check(input, Batch::decode, one -> written(one::encode).toArray())
        .ifPresent(batch -> {
          assertThat(batch.certificate().size())
              .isEqualTo(
                  batch.issuer() == null
                      ? 0
                      : Batch.CERTIFICATE_SIZE + batch.issuer().naming().size());
          assertThat(batch.bodyBytes())
              .isEqualTo(batch.messages().stream().mapToInt(Bytes::size).sum());
          boolean isReal = batch.log().author().equals(NODE.peerId())
              && (batch.certificate().equals(READING.certificate())
                  || batch.certificate().equals(ENROLLED.grant()));
          assertThat(state(PolicyVersion.NONE).hasAuthenticCertificate(batch))
              .isEqualTo(isReal || batch.issuer() == null);
        });
  }

  static Stream<byte[]> batches() {
    return Stream.of(
            READING, batch(SOLO, Bytes.EMPTY, "t", 1), batch(NODE, ENROLLED.grant(), "t", 1))
        .map(one -> written(one::encode).toArray());
  }

  @MethodSource("applications")
  @FuzzTest
  void application(byte[] input) throws Exception {
    RoundTrip.check(
            input,
            in -> EnrolmentApplication.decode(in.bytes(in.remaining(), "all")),
            one -> one.encode().toArray())
        .ifPresent(
            one -> assertThat(one.isAuthentic(NETWORK, CHECK)).isEqualTo(one.equals(APPLICATION)));
  }

  static Stream<byte[]> applications() {
    return Stream.of(APPLICATION.encode().toArray());
  }

  @MethodSource("answers")
  @FuzzTest
  void answer(byte[] input) throws Exception {
    RoundTrip.check(
            input,
            in ->
                EnrolmentAnswer.decode(NETWORK, APPLICATION, in.bytes(in.remaining(), "all"), ANY),
            one -> one.sign(NETWORK, APPLICATION, NODE).toArray())
        .ifPresent(one -> assertThat(one.reason()).doesNotContain("\n"));
  }

  static Stream<byte[]> answers() {
    return Stream.of(
        EnrolmentAnswer.unreached("busy").toArray(),
        new EnrolmentAnswer(EnrolmentAnswer.Outcome.GRANTED, ENROLLED.grant())
            .sign(NETWORK, APPLICATION, NODE)
            .toArray());
  }

  @MethodSource("grantLists")
  @FuzzTest
  void grantList(byte[] input) throws Exception {
    RoundTrip.check(
        input,
        EnrolledNode::decode,
        nodes -> written(out -> EnrolledNode.encode(nodes, out)).toArray());
    RoundTrip.check(
        input,
        in -> GrantQuery.decode(in.bytes(in.remaining(), "all")),
        query -> query.encode().toArray());
  }

  static Stream<byte[]> grantLists() {
    return Stream.of(
        written(out -> EnrolledNode.encode(
                List.of(new EnrolledNode(NODE.peerId(), EnrollerPolicyTest.grant(7, "a/b"))), out))
            .toArray(),
        new GrantQuery(NODE.peerId(), 5, Set.of("acme/a/b")).encode().toArray());
  }

  @MethodSource("codes")
  @FuzzTest
  void codeText(byte[] input) {
    EnrolmentCode code;
    try {
      code = EnrolmentCode.parse(new String(input, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException wrong) {
      assertThat(wrong).hasMessageContaining("enrolment code");
      return;
    }
    assertThat(EnrolmentCode.parse(code.encode())).isEqualTo(code);
  }

  static Stream<byte[]> codes() {
    return Stream.of(CODE.encode().getBytes(StandardCharsets.UTF_8));
  }
}
