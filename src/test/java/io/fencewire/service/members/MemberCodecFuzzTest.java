package io.fencewire.service.members;

import static io.fencewire.policy.PolicySamples.MEMBER;
import static io.fencewire.policy.PolicySamples.NODE;
import static io.fencewire.policy.PolicySamples.digest;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.fuzz.RoundTrip;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.policy.BatchOrigin;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.LetterClaim;
import io.fencewire.policy.NodeProfile;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.storage.file.DirectoryGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes as a member's request or reply, and as its files. */
@Timeout(30)
class MemberCodecFuzzTest {
  @MethodSource("bodies")
  @FuzzTest
  void body(byte[] input) throws Exception {
    RoundTrip.check(input, MemberCodec::decodeCall, MemberCodec::encode);
    RoundTrip.check(input, MemberCodec::decodeStatus, MemberCodec::encode);
    RoundTrip.check(input, MemberCodec::decodeNodes, MemberCodec::encode);
    RoundTrip.check(input, KnownHub::decode, KnownHub::encode);
    RoundTrip.check(
        input,
        LetterClaim::decode,
        claim -> MemberCodec.encodeLetters(List.of(claim), Bytes.EMPTY));
    RoundTrip.check(
        input,
        MemberCodec::decodeProfiles,
        all -> MemberCodec.encodeProfiles(all, Integer.MAX_VALUE));
    RoundTrip.check(
        StateFileCodec.finish(StateFileCodec.begin("fwsigned").bytes(input)),
        in -> Bytes.wrap(OwnerHistory.decode(in.array(in.remaining(), "file")).encode()),
        Bytes::toArray);
  }

  static Stream<byte[]> bodies() {
    return Stream.of(
        MemberCodec.encode(new MemberCodec.Call(MemberCodec.MANIFEST, digest(1), 7)),
        MemberCodec.encode(MemberCodecTest.STATUS),
        MemberCodec.encodeLetters(
            List.of(new LetterClaim(new BatchOrigin(NODE.peerId(), null, "fees"), digest(1))),
            Bytes.EMPTY),
        new byte[10],
        MemberCodec.encodeProfiles(List.of(NodeProfile.of(NODE.peerId(), null, ReadScope.ALL)), 1),
        KnownHub.encode(List.of(
            new KnownHub(MEMBER, ListenAddress.parse("11.0.0.2:4130"), true),
            new KnownHub(
                MEMBER, ListenAddress.webSocket(WebSocketUrl.parse("wss://hub/peers")), false))),
        MemberCodec.encode(List.of(MEMBER, MEMBER)));
  }

  /** The input is both files, without their checksums. */
  @MethodSource("contents")
  @FuzzTest
  void files(byte[] input) throws Exception {
    byte[] file = StateFileCodec.finish(new ByteWriter(256).bytes(input));
    RoundTrip.check(
        file,
        in -> MembershipFile.decode(in.array(in.remaining(), "file")),
        MembershipFile::encode);
    MembershipFolder folder = MembershipFolder.inMemory();
    folder.replace(MembershipStore.NODES, file);
    assertThat(
            MembershipStore.readNodes(DirectoryGuard.withoutClocks(folder), MembershipStore.NODES))
        .hasSizeLessThanOrEqualTo(input.length / 193);
    folder.delete(MembershipStore.NODES);
    folder.replace(MembershipFile.NAME, file);
    try {
      assertThat(MembershipStore.open(folder, null, Ed25519Identity::fromSeed, NODE, true))
          .isNotNull();
    } catch (IOException refused) {
      assertThat(refused).hasMessageContaining(folder.toString());
    }
  }

  static List<byte[]> contents() throws IOException {
    List<byte[]> all = new ArrayList<>();
    for (String name : List.of(MembershipFile.NAME, MembershipStore.NODES)) {
      byte[] file = Files.readAllBytes(MemberCodecTest.SAMPLES.resolve(name));
      all.add(Arrays.copyOf(file, file.length - Integer.BYTES));
    }
    return all;
  }
}
