package io.fencewire.service.members;

import static io.fencewire.policy.PolicySamples.ADDRESSES;
import static io.fencewire.policy.PolicySamples.CHECK;
import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.MEMBER;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.NODE;
import static io.fencewire.policy.PolicySamples.OTHER_NETWORK;
import static io.fencewire.policy.PolicySamples.OWNER;
import static io.fencewire.policy.PolicySamples.STRANGER;
import static io.fencewire.policy.PolicySamples.first;
import static io.fencewire.policy.PolicySamples.flipped;
import static io.fencewire.policy.PolicySamples.invitation;
import static io.fencewire.policy.PolicySamples.manifest;
import static io.fencewire.policy.PolicySamples.seed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.DialTarget;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicySamples;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.storage.file.DirectoryVersion;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipStoreTest {
  private static final Invitation INVITATION = invitation(FIRST.version(), Bytes.EMPTY);
  private static final Manifest OLD = manifest(1, 2);
  private static final Manifest NEW = manifest(3);
  private static final Manifest NEWER = manifest(4);
  private static final Policy SECOND =
      PolicyEditor.after(FIRST).addManifest(OLD.name()).sign(OWNER);
  private static final Policy THIRD = PolicyEditor.after(SECOND)
      .pruneManifests(1)
      .addManifest(NEW.name())
      .addManifest(NEWER.name())
      .sign(OWNER);

  /** Two manifests, the policy, and the deletion of the old manifest. */
  private static final int WRITES_OF_THIRD = 4;

  private final FailingFolder folder = new FailingFolder();

  /** Fails from one write on, as if the process were killed. That write may have taken effect. */
  private static final class FailingFolder implements MembershipFolder {
    private final Map<String, byte[]> files = new TreeMap<>();
    private int writesLeft = Integer.MAX_VALUE;
    private boolean failsAfterEffect;

    @Override
    public List<String> names() {
      return List.copyOf(files.keySet());
    }

    @Override
    public byte @Nullable [] read(String name) {
      return files.get(name);
    }

    @Override
    public void replace(String name, byte[] content) throws IOException {
      write(() -> files.put(name, content));
    }

    @Override
    public void delete(String name) throws IOException {
      write(() -> files.remove(name));
    }

    private void write(Runnable effect) throws IOException {
      if (writesLeft > 0 || (writesLeft == 0 && failsAfterEffect)) {
        effect.run();
      }
      if (writesLeft-- <= 0) {
        throw new IOException("the disk is full");
      }
    }
  }

  @Test
  void aFailureAtAnyWriteLeavesTheOldOrTheNewPolicyWithItsManifests() throws IOException {
    for (boolean failsAfterEffect : List.of(false, true)) {
      for (int writes = 0; writes < WRITES_OF_THIRD; writes++) {
        folder.files.clear();
        MembershipStore store = joined();
        store.state().adopt(THIRD, List.of(NEW, NEWER));
        folder.writesLeft = writes;
        folder.failsAfterEffect = failsAfterEffect;
        assertThatThrownBy(store::savePolicy).hasMessage("the disk is full");
        assertThat(store.isPolicySaved()).isFalse();

        Authorizer left = open(null).state().current();
        assertThat(left.version())
            .isEqualTo((writes + (failsAfterEffect ? 1 : 0) >= 3 ? THIRD : SECOND).version());
        assertThat(left.isComplete()).as("after %d writes", writes).isTrue();

        folder.writesLeft = Integer.MAX_VALUE;
        store.savePolicy();
        assertThat(store.isPolicySaved()).isTrue();
        assertThat(folder.files)
            .containsOnlyKeys("membership", DirectoryVersion.NAME, fileOf(NEW), fileOf(NEWER));
        assertThat(open(null).state().current().version()).isEqualTo(THIRD.version());
      }
    }
  }

  @Test
  void aJoinThatCannotBeStoredFails() throws IOException {
    folder.writesLeft = 0;
    assertThatThrownBy(() -> open(INVITATION)).hasMessage("the disk is full");
    assertThat(MembershipStore.open(folder, null, Ed25519Identity::fromSeed, NODE, true))
        .isNull();
  }

  @Test
  void aRestartNeedsNeitherTheInvitationNorAWrite() throws IOException {
    joined();
    folder.writesLeft = 0;
    MembershipStore store = open(null);
    assertThat(store.state().self()).isEqualTo(MEMBER);
    assertThat(store.state().status().name()).isEqualTo("fleet");
    assertThat(store.addresses()).isEqualTo(ADDRESSES);
    assertThat(store.isPolicySaved()).isTrue();
  }

  @Test
  void theInvitationsSeedIsNotStored() throws IOException {
    joined();
    assertThat(folder.files.values())
        .noneMatch(file -> Bytes.wrap(file).toString().contains(seed(3).toString()));
  }

  @Test
  void theLowestVersionOfTheInvitationSurvivesARestart() throws IOException {
    open(invitation(SECOND.version(), Bytes.EMPTY));
    PolicyState state = open(null).state();
    state.adopt(FIRST, List.of());
    assertThat(state.current().policy()).isNull();
  }

  @Test
  void thePolicyInAnInvitationCountsOnlyIfItIsNewer() throws IOException {
    joined();
    assertThat(
            open(invitation(FIRST.version(), FIRST.bytes())).state().current().version())
        .isEqualTo(SECOND.version());
    assertThat(open(invitation(THIRD.version(), Bytes.EMPTY)).state().current().version())
        .isEqualTo(SECOND.version());
    open(invitation(THIRD.version(), THIRD.bytes()));
    assertThat(open(null).state().current().version()).isEqualTo(THIRD.version());
  }

  @Test
  void whatDoesNotGoWithTheFolderIsRefusedAndChangesNothing() throws IOException {
    joined();
    folder.writesLeft = 0;
    assertThatThrownBy(() ->
            open(new Invitation(OTHER_NETWORK, seed(3), FIRST.version(), ADDRESSES, Bytes.EMPTY)))
        .hasMessageContainingAll(
            "the invitation is for network 'office'", "belongs to network 'plant'");
    assertThatThrownBy(
            () -> open(invitation(FIRST.version(), first(OTHER_NETWORK).bytes())))
        .hasMessageContaining("the policy in the invitation is wrong");
    assertThatThrownBy(
            () -> MembershipStore.open(folder, null, Ed25519Identity::fromSeed, STRANGER, true))
        .hasMessageContainingAll("belongs to the node " + NODE.peerId(), "set network.invitation");
  }

  @Test
  void anotherKeyJoinsWithTheInvitationAndKeepsThePolicy() throws IOException {
    joined();
    PolicyState state = Objects.requireNonNull(
            MembershipStore.open(folder, INVITATION, Ed25519Identity::fromSeed, STRANGER, false))
        .state();
    assertThat(state.self().certificate().isAuthentic(NETWORK, STRANGER.peerId(), CHECK))
        .isTrue();
    assertThat(state.current().version()).isEqualTo(SECOND.version());
  }

  @Test
  void aDamagedMembershipNeverMeansAnOpenNetwork() throws IOException {
    joined();
    Bytes good = Bytes.wrap(Objects.requireNonNull(folder.read("membership")));
    for (int at = StateFileCodec.HEADER_SIZE; at < good.size(); at++) {
      for (Bytes damaged : List.of(flipped(good, at), good.slice(0, at))) {
        folder.replace("membership", damaged.toArray());
        assertThatThrownBy(() -> open(null))
            .isInstanceOf(IOException.class)
            .hasMessageContainingAll("is damaged", "network.invitation");
      }
    }
    folder.delete("membership");
    assertThat(open(INVITATION).state().current().policy()).isNull();
    assertThat(open(null).state().self()).isEqualTo(MEMBER);
  }

  @Test
  void anInvitationReplacesAllOfADamagedMembershipButItsPolicy() throws IOException {
    joined();
    Bytes good = Bytes.wrap(folder.readAll("membership"));
    int checksumAt = good.size() - Integer.BYTES;
    int policyAt = checksumAt - SECOND.bytes().size();
    for (int at = policyAt; at < checksumAt; at++) {
      folder.replace("membership", flipped(good, at).toArray());
      assertThatThrownBy(() -> open(INVITATION))
          .hasMessageContainingAll("is damaged", "delete the file");
    }
    for (int at : List.of(0, 8, 20, policyAt - 100, policyAt - 1, checksumAt)) {
      folder.replace("membership", flipped(good, at).toArray());
      MembershipStore store = open(INVITATION);
      assertThat(store.state().current().version()).as("byte %d", at).isEqualTo(SECOND.version());
      assertThat(store.state().self()).isEqualTo(MEMBER);
      assertThat(store.guard().damagedFiles()).isNotEmpty();
    }
  }

  @Test
  void aDamagedManifestIsMissingUntilItIsFetchedAgain() throws IOException {
    joined();
    folder.replace(fileOf(OLD), manifest(1, 9).bytes(0, 64));
    MembershipStore store = open(null);
    assertThat(store.state().current().missingManifests()).containsExactly(OLD.name());
    store.state().add(OLD);
    store.savePolicy();
    assertThat(open(null).state().current().isComplete()).isTrue();
  }

  @Test
  void metNodesAreStoredAndADamagedListBeginsAgain() throws IOException {
    MembershipStore store = joined();
    store.state().met(MEMBER);
    folder.writesLeft = 0;
    assertThatThrownBy(store::saveNodes).hasMessage("the disk is full");
    assertThat(store.areNodesSaved()).isFalse();
    folder.writesLeft = 2;
    store.saveNodes();
    assertThat(store.areNodesSaved()).isTrue();
    assertThat(open(null).state().nodes()).containsExactly(MEMBER);
    folder.writesLeft = Integer.MAX_VALUE;
    folder.replace("nodes", new byte[300]);
    assertThat(open(null).state().nodes()).isEmpty();
  }

  /** A member that has stored the second policy. */
  private MembershipStore joined() throws IOException {
    MembershipStore store = open(INVITATION);
    store.state().adopt(SECOND, List.of(OLD));
    store.savePolicy();
    return store;
  }

  private MembershipStore open(@Nullable Invitation invitation) throws IOException {
    return Objects.requireNonNull(
        MembershipStore.open(folder, invitation, Ed25519Identity::fromSeed, NODE, true));
  }

  private static String fileOf(Manifest manifest) {
    return manifest.name().hash() + ".manifest";
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:4130, wss://new.example.org/peers",
    "wss://old.example.org/peers, wss://new.example.org/peers",
    "wss://old.example.org/peers, 127.0.0.1:4130"
  })
  void aMemberDialsOnlyTheOwnersLatestAddresses(String invited, String latest) throws IOException {
    List<DialTarget> before = List.of(DialTarget.parse(invited));
    List<DialTarget> after = List.of(DialTarget.parse(latest));
    Policy upgraded = PolicyEditor.after(FIRST).upgrade(before).sign(OWNER);
    MembershipStore store = open(new Invitation(
        PolicySamples.NETWORK, seed(3), upgraded.version(), before, upgraded.bytes()));

    store.state().adopt(PolicyEditor.after(upgraded).setBootstrap(after).sign(OWNER), List.of());
    store.savePolicy();

    assertThat(store.bootstrap()).isEqualTo(after);
    assertThat(open(null).bootstrap()).as("after a restart").isEqualTo(after);
  }

  /** An owner of 0.5.0 signs such a policy, also if the network has a URL. */
  @Test
  void aPolicyThatDoesNotListUrlsLeavesThoseOfTheInvitation() throws IOException {
    DialTarget url = DialTarget.parse("wss://hub.example.org/peers");
    Policy upgraded = PolicyEditor.after(FIRST).upgrade(ADDRESSES).sign(OWNER);

    MembershipStore store = open(new Invitation(
        PolicySamples.NETWORK, seed(3), upgraded.version(), List.of(url), upgraded.bytes()));

    assertThat(store.bootstrap()).containsExactly(ADDRESSES.get(0), ADDRESSES.get(1), url);
  }
}
