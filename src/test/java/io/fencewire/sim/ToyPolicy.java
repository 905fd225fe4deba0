package io.fencewire.sim;

import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import java.util.List;
import java.util.Objects;

/** The policy of a few listed nodes that share one role, for tests without an owner's node. */
public final class ToyPolicy {
  private static final String ROLE = "writer";

  private final SigningIdentity root = new ToyIdentity(100);
  private final PrivateNetwork network = new PrivateNetwork("toy", root.peerId());
  private final PolicyState state;

  /** That of the first node. All may publish on all topics. */
  public ToyPolicy(PeerId... nodes) {
    state = new PolicyState(
        network,
        new MemberNode(nodes[0], MemberCertificate.NONE, false),
        PolicyVersion.NONE,
        root::verify);
    PolicyEditor draft = PolicyEditor.first(network, root, root.peerId()).setRole(role("*"));
    for (int i = 0; i < nodes.length; i++) {
      draft.add(nodes[i], false, "n" + i, ROLE);
    }
    state.adopt(draft.sign(root), List.of());
  }

  /** It has the newest version. */
  public PolicyState state() {
    return state;
  }

  /** The next version lets all publish on these topics alone. */
  public void allow(String... topics) {
    state.adopt(draft().setRole(role(topics)).sign(root), List.of());
  }

  /** The next version lets all read these topics alone. */
  public void allowReading(String... topics) {
    state.adopt(draft().upgrade(List.of()).setReads(ROLE, List.of(topics)).sign(root), List.of());
  }

  /** The next version has a manifest of these batches. */
  public void keep(List<Batch> batches) {
    Manifest manifest = Manifest.of(
        batches.stream().map(batch -> Bytes.wrap(batch.digest(network.id()))).toList());
    state.adopt(draft().addManifest(manifest.name()).sign(root), List.of(manifest));
  }

  private PolicyEditor draft() {
    return PolicyEditor.after(Objects.requireNonNull(state.current().policy()));
  }

  private static RoleRights role(String... topics) {
    return new RoleRights(ROLE, List.of(topics), List.of(), List.of());
  }
}
