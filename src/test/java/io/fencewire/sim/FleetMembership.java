package io.fencewire.sim;

import io.fencewire.peer.RoleRights;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import java.nio.ByteBuffer;
import java.util.List;

/** A membership by one shared invitation, under a policy that never changes. */
final class FleetMembership implements SimMembership {
  private static final int INVITATION_KEY = 102;

  private final SigningIdentity root = new ToyIdentity(100);
  private final PrivateNetwork network = new PrivateNetwork("simulated", root.peerId());
  private final MembershipFolder folder = MembershipFolder.inMemory();
  private final ReplicaHost host;
  private final boolean hasRestricted;
  private final int key;

  FleetMembership(ReplicaHost host) {
    this(host, false, false);
  }

  /** The policy may have a second invitation, whose nodes may read only the topic {@code busy}. */
  FleetMembership(ReplicaHost host, boolean hasRestricted, boolean isRestricted) {
    this.host = host;
    this.hasRestricted = hasRestricted;
    this.key = isRestricted ? INVITATION_KEY + 1 : INVITATION_KEY;
  }

  @Override
  public PrivateNetwork network() {
    return network;
  }

  /** Only the hub's invitation carries the policy. */
  @Override
  public MembershipStore open() {
    Invitation invitation = new Invitation(
        network,
        Bytes.wrap(ByteBuffer.allocate(32).putInt(key).array()),
        PolicyVersion.NONE,
        List.of(),
        host.dialled.isEmpty() ? policy().bytes() : Bytes.EMPTY);
    return SimMembership.openStore(host, folder, invitation);
  }

  /** The role has only the rights that the applications use. */
  private Policy policy() {
    SigningIdentity owner = new ToyIdentity(101);
    List<String> stock = List.of("stock", "ping.*");
    PolicyEditor editor = PolicyEditor.first(network, root, owner.peerId())
        .setRole(new RoleRights("shop", List.of("busy", "quiet", "orders.*"), stock, stock))
        .add(new ToyIdentity(INVITATION_KEY).peerId(), true, "fleet", "shop");
    if (hasRestricted) {
      editor = editor
          .upgrade(List.of())
          .setRole(new RoleRights("till", List.of("busy"), stock, stock))
          .setReads("till", List.of("busy"))
          .add(new ToyIdentity(INVITATION_KEY + 1).peerId(), true, "tills", "till");
    }
    return editor.sign(owner);
  }
}
