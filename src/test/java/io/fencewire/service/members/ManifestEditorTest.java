package io.fencewire.service.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.LogId;
import io.fencewire.peer.MemberState;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicySamples;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ManifestEditorTest {
  private static final TopicFilter ORDERS = new TopicFilter(List.of("orders"), List.of());
  private final Map<Bytes, TopicFilter> topics = new HashMap<>();
  private final PolicyEditor draft = PolicyEditor.after(PolicySamples.FIRST).upgrade(List.of());
  private final ManifestEditor editor = new ManifestEditor(draft, Map.of(), topics);

  @Test
  void aThousandRemovalsFitAndKeepTheirBatches() throws WireException {
    for (int i = 0; i < 1_000; i++) {
      draft.setState(
          draft.select(
              PolicySamples.id(i).toString(), node -> Issuer.of(PolicySamples.FLEET.peerId())),
          MemberState.REMOVED);
      assertThat(editor.add(List.of(PolicySamples.digest(i)), ORDERS)).isOne();
    }
    PolicyState state = PolicySamples.state(PolicyVersion.NONE);
    state.adopt(
        Policy.decode(
            PolicySamples.NETWORK, draft.sign(PolicySamples.OWNER).bytes(), PolicySamples.CHECK),
        editor.manifests());
    assertThat(state.current().manifests().values().stream()
            .flatMap(Manifest::digests)
            .distinct())
        .hasSize(1_000);
  }

  @Test
  void aSilentReplicaKeepsTheManifestsOfItsTopicsAndThoseOfUnknownTopics() {
    editor.add(List.of(PolicySamples.digest(1)), ORDERS);
    editor.add(List.of(PolicySamples.digest(2)), null);
    editor.add(List.of(PolicySamples.digest(3)), new TopicFilter(List.of("alarms"), List.of()));
    editor.retainStored(digest -> false, List.of(new TopicFilter(List.of(), List.of("ord"))));
    assertThat(draft.manifests())
        .containsExactly(
            PolicySamples.manifest(1).name(), PolicySamples.manifest(2).name());
  }

  @Test
  void twoBatchesWithOneNumberAreNotBothApproved() {
    BatchId id = new BatchId(new LogId(PolicySamples.id(1), 1), 1);
    Map<Bytes, BatchId> listed = Map.of(PolicySamples.digest(1), id, PolicySamples.digest(2), id);
    List<String> first = List.of(PolicySamples.digest(1).slice(0, 16).toString());
    assertThat(HeldBatchList.select(listed, first, digest -> false))
        .containsExactly(PolicySamples.digest(1));
    assertThatThrownBy(() -> HeldBatchList.select(listed, first, PolicySamples.digest(2)::equals))
        .hasMessageContaining("forged");
  }

  @Test
  void overfullManifestsTakeTheFirstDigestsAndCountThem() {
    draft.addManifest(new Manifest.Name(PolicySamples.digest(0), PolicyEditor.DIGESTS_MAX - 1));
    assertThat(editor.add(List.of(PolicySamples.digest(1), PolicySamples.digest(2)), ORDERS))
        .isOne();
    assertThat(editor.add(List.of(PolicySamples.digest(3)), ORDERS)).isZero();
    assertThat(draft.manifests()).hasSize(2).endsWith(PolicySamples.manifest(1).name());
  }
}
