package io.fencewire.service.members;

import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.MEMBER;
import static io.fencewire.policy.PolicySamples.NODE;
import static io.fencewire.policy.PolicySamples.SOLO;
import static io.fencewire.policy.PolicySamples.id;
import static io.fencewire.policy.PolicySamples.invitation;
import static io.fencewire.policy.PolicySamples.seed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.BatchOrigin;
import io.fencewire.policy.LetterClaim;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.PolicySamples;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes of docs/internals/protocol.md and docs/internals/formats.md. */
class MemberCodecTest {
  static final MemberCodec.NodeStatus STATUS = new MemberCodec.NodeStatus(
      new PolicyVersion(1, 258, seed(0xaa)),
      true,
      List.of(new MemberCodec.Neighbour(
          PeerId.of(seed(0xbb).toArray()), ListenAddress.parse("127.0.0.1:4130"), true)));

  static final Path SAMPLES = Path.of("src/test/resources/released/files/members");

  @Test
  void aRequestIsItsKindItsOffsetAndForAManifestItsHash() throws WireException {
    Map<String, MemberCodec.Call> calls = Map.of(
        "0100000100" + "aa".repeat(32),
        new MemberCodec.Call(MemberCodec.MANIFEST, seed(0xaa), 65_536),
        "0200000000",
        new MemberCodec.Call(MemberCodec.STATUS, Bytes.EMPTY, 0),
        "0300020000",
        new MemberCodec.Call(MemberCodec.NODES, Bytes.EMPTY, 512));
    for (Map.Entry<String, MemberCodec.Call> call : calls.entrySet()) {
      assertThat(Bytes.wrap(MemberCodec.encode(call.getValue()))).hasToString(call.getKey());
      assertThat(MemberCodec.decodeCall(reader(call.getKey()))).isEqualTo(call.getValue());
    }
    for (String wrong : List.of("", "0000000000", "0500000000", "0600000000", "0100000000aa")) {
      assertThatThrownBy(() -> MemberCodec.decodeCall(reader(wrong)))
          .isInstanceOf(WireException.class);
    }
  }

  @Test
  void aStatusIsTheVersionAndThePeers() throws WireException {
    String hex =
        "0100000002010000" + "aa".repeat(32) + "010100" + "bb".repeat(32) + "000100007f221001";
    assertThat(Bytes.wrap(MemberCodec.encode(STATUS))).hasToString(hex);
    assertThat(MemberCodec.decodeStatus(reader(hex))).isEqualTo(STATUS);
  }

  @Test
  void theLongestRepliesFitIntoAMessage() {
    MemberCodec.Neighbour peer =
        new MemberCodec.Neighbour(id(1), ListenAddress.parse("[2001:db8::1]:4130"), true);
    assertThat(MemberCodec.encode(new MemberCodec.NodeStatus(
            FIRST.version(), true, Collections.nCopies(MemberCodec.PEERS_MAX, peer))))
        .hasSizeLessThanOrEqualTo(WireLimits.PRIVATE_BODY_MAX);
    assertThat(MemberCodec.encode(Collections.nCopies(MemberCodec.NODES_PER_PAGE, MEMBER)))
        .hasSizeLessThanOrEqualTo(WireLimits.PRIVATE_BODY_MAX);
  }

  @Test
  void aMemberWritesTheSampleFiles(@TempDir Path folder) throws IOException {
    MembershipStore store = Objects.requireNonNull(MembershipStore.open(
        MembershipFolder.at(folder),
        invitation(FIRST.version(), Bytes.EMPTY),
        Ed25519Identity::fromSeed,
        NODE,
        true));
    store.state().adopt(PolicySamples.REMOVAL, List.of(PolicySamples.KEPT));
    store.state().met(MEMBER);
    store.state().met(new MemberNode(SOLO.peerId(), MemberCertificate.NONE, false));
    store.savePolicy();
    store.saveNodes();
    for (String name :
        List.of("membership", "nodes", PolicySamples.KEPT.name().hash() + ".manifest")) {
      assertThat(folder.resolve(name)).hasSameBinaryContentAs(SAMPLES.resolve(name));
    }
  }

  private static ByteReader reader(String hex) {
    return ByteReader.of(Bytes.parse(hex));
  }

  @Test
  void aDiscardedLetterMakesTheNextPageSkipNone() throws WireException {
    List<LetterClaim> all = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      all.add(new LetterClaim(
          new BatchOrigin(
              PolicySamples.id(1), i % 2 == 0 ? null : Issuer.of(PolicySamples.id(2)), "gebühr"),
          PolicySamples.digest(i)));
    }
    List<LetterClaim> first = MemberCodec.decodeLetters(
        ByteReader.of(Bytes.wrap(MemberCodec.encodeLetters(all, Bytes.EMPTY))));
    all.remove(first.get(0));
    byte[] second = MemberCodec.encodeLetters(all, first.get(first.size() - 1).hash());
    all.removeAll(first);
    assertThat(MemberCodec.decodeLetters(ByteReader.of(Bytes.wrap(second))))
        .hasSize(44)
        .hasSameElementsAs(all);
  }
}
