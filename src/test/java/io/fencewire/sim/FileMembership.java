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

/** A private network whose policy a schedule changes. The backend and an outsider have roles of their own. */
final class FileMembership {
  /** The outsider may not read it. */
  static final String DOWN = "firmware";

  /** Nor this, though it may publish there. */
  static final String UP = "logs";

  private static final List<String> MEMBERS = List.of("fleet", "backend", "outsider");
  private static final int FIRST_KEY = 102;

  private final SigningIdentity root = new ToyIdentity(100);
  private final SigningIdentity owner = new ToyIdentity(101);
  private final PrivateNetwork network = new PrivateNetwork("simulated", root.peerId());
  private final Policy first;
  private Policy policy;

  FileMembership() {
    PolicyEditor editor = PolicyEditor.first(network, root, owner.peerId()).upgrade(List.of());
    for (String member : MEMBERS) {
      editor = editor
          .setRole(role(member, member.equals("backend") ? DOWN : UP))
          .setReads(member, List.of(member.equals("outsider") ? "other" : "*"))
          .add(new ToyIdentity(FIRST_KEY + MEMBERS.indexOf(member)).peerId(), true, member, member);
    }
    first = editor.sign(owner);
    policy = first;
  }

  private static RoleRights role(String name, String topic) {
    return new RoleRights(name, List.of(topic), List.of("stock"), List.of("stock"));
  }

  /** Makes a host one of {@link #MEMBERS}. */
  void join(ReplicaHost host, String member) {
    MembershipFolder folder = MembershipFolder.inMemory();
    Invitation invitation = new Invitation(
        network,
        Bytes.wrap(
            ByteBuffer.allocate(32).putInt(FIRST_KEY + MEMBERS.indexOf(member)).array()),
        PolicyVersion.NONE,
        List.of(),
        first.bytes());
    host.member = new SimMembership() {
      @Override
      public PrivateNetwork network() {
        return network;
      }

      @Override
      public MembershipStore open() {
        return SimMembership.openStore(host, folder, invitation);
      }
    };
  }

  /** The next policy, in which the backend has its right to publish or lacks it. No manifest keeps what it has published. */
  Policy next(boolean mayPublish) {
    policy = PolicyEditor.after(policy)
        .setRole(role("backend", mayPublish ? DOWN : "other"))
        .sign(owner);
    return policy;
  }
}
