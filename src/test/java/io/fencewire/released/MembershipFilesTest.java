package io.fencewire.released;

import static io.fencewire.policy.PolicySamples.ADDRESSES;
import static io.fencewire.policy.PolicySamples.MEMBER;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.NODE;
import static io.fencewire.policy.PolicySamples.SOLO;
import static io.fencewire.policy.PolicySamples.seed;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.PolicySamples;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member's folder, an invitation and the owner's keys. */
class MembershipFilesTest {
  private static final Path FOLDER = FilesTest.FOLDER.resolve("members");

  @Test
  void aMembersFolderIsRead() throws IOException {
    MembershipFolder copy = MembershipFolder.inMemory();
    for (String name :
        List.of("membership", "nodes", PolicySamples.KEPT.name().hash() + ".manifest")) {
      copy.replace(name, Files.readAllBytes(FOLDER.resolve(name)));
    }
    MembershipStore store = Objects.requireNonNull(
        MembershipStore.open(copy, null, Ed25519Identity::fromSeed, NODE, true));

    PolicyState state = store.state();
    assertThat(store.addresses()).isEqualTo(ADDRESSES);
    assertThat(state.self()).isEqualTo(MEMBER);
    assertThat(state.lowest()).hasToString("1.1");
    assertThat(state.current().version()).hasToString("1.2");
    assertThat(state.status()).isEqualTo(new MemberStatus("fleet", "sensor", MemberState.REMOVED));
    assertThat(state.nodes())
        .extracting(MemberNode::identity)
        .containsExactly(NODE.peerId(), SOLO.peerId());
    assertThat(
            Stream.of(1, 2, 3).map(number -> state.current().judge(PolicySamples.reading(number))))
        .containsExactly(
            Authorizer.Verdict.VALID, Authorizer.Verdict.VALID, Authorizer.Verdict.VOID);
  }

  @ParameterizedTest
  @CsvSource({
    "root.key, ROOT_KEY, 1, 0.0, 2",
    "owner.key, OWNER_KEY, 2, 0.0, 0",
    "invitation.txt, INVITATION, 3, 1.1, 2"
  })
  void aTextIsRead(String name, Invitation.Kind kind, int seed, String lowest, int addresses)
      throws IOException {
    String text = Files.readString(FOLDER.resolve(name));
    Invitation read = Invitation.parse(text, kind);
    assertThat(read.network()).isEqualTo(NETWORK);
    assertThat(read.seed()).isEqualTo(seed(seed));
    assertThat(read.lowest()).hasToString(lowest);
    assertThat(read.addresses()).isEqualTo(ADDRESSES.subList(0, addresses));
    assertThat(read.encode(kind)).isEqualTo(text.strip());
  }
}
