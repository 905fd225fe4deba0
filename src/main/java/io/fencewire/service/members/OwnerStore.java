package io.fencewire.service.members;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.NodeProfile;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.SignatureCheck;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.DirectoryVersion;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The owner's folder: its key, the last policy that it has signed, and what it knows. It blocks. */
public final class OwnerStore {
  /** The file of the owner key. */
  public static final String OWNER_KEY = "owner.key";

  /** The file of the root key, until the owner takes it offline. */
  public static final String ROOT_KEY = "root.key";

  private final MembershipStore membership;

  private final OwnerHistory history;

  private OwnerStore(MembershipStore membership) throws IOException {
    this.membership = membership;
    history = Objects.requireNonNullElseGet(
        membership.guard().snapshot(OwnerHistory.NAME).read(OwnerHistory::decode),
        OwnerHistory::new);
    history.add(policy().version());
    history.endRemovals(policy());
  }

  OwnerHistory history() {
    return history;
  }

  void saveHistory() throws IOException {
    membership.guard().snapshot(OwnerHistory.NAME).write(history.encode());
    DirectoryVersion.addTo(membership.guard());
    membership.guard().retry(); // writes the files whose headers were repaired
  }

  List<NodeProfile> profiles() {
    return membership.state().profiles();
  }

  /** Opens a folder; null if it has no network. */
  public static @Nullable OwnerStore open(MembershipFolder folder, SignatureCheck check)
      throws IOException {
    DirectoryGuard guard = DirectoryGuard.withoutClocks(folder);
    MembershipFile file = MembershipReader.read(guard);
    return file == null || file.policy().size() == 0
        ? null
        : new OwnerStore(MembershipStore.load(guard, file, Bytes.EMPTY, check));
  }

  /** Stores a policy as the owner's last, whatever the folder had. */
  public static OwnerStore create(
      MembershipFolder folder,
      Policy policy,
      Collection<Manifest> manifests,
      List<DialTarget> addresses,
      SignatureCheck check)
      throws IOException {
    MemberNode self = new MemberNode(policy.content().owner().key(), MemberCertificate.NONE, false);
    MembershipStore store = MembershipStore.load(
        DirectoryGuard.withoutClocks(folder),
        new MembershipFile(policy.network(), addresses, self, PolicyVersion.NONE, policy.bytes()),
        Bytes.EMPTY,
        check);
    manifests.forEach(store.state()::add);
    store.savePolicy();
    DirectoryVersion.addTo(store.guard());
    return new OwnerStore(store);
  }

  /** The last policy that it has signed. */
  public Policy policy() {
    return Objects.requireNonNull(membership.state().current().policy());
  }

  /** The manifests of that policy, as far as they are here. */
  public Collection<Manifest> manifests() {
    return membership.state().current().manifests().values();
  }

  /** The network's bootstrap addresses. */
  public List<DialTarget> addresses() {
    return membership.addresses();
  }

  List<MemberNode> nodes() {
    return membership.state().nodes();
  }

  /** A policy is stored before any node gets it, so no number is signed twice. */
  void save(Policy policy, Collection<Manifest> manifests) throws IOException {
    history.undelivered += policy.version().equals(policy().version()) ? 0 : 1;
    membership.state().adopt(policy, manifests);
    manifests.forEach(membership.state()::add);
    history
        .manifestTopics
        .keySet()
        .retainAll(
            policy.content().manifests().stream().map(Manifest.Name::hash).toList());
    saveHistory(); // with the parent, which the next write replaces
    membership.savePolicy();
    history.add(policy.version());
  }

  /** False after a failed {@link #save}: then {@link #policy} must reach nobody. */
  boolean isSaved() {
    return membership.isPolicySaved();
  }

  /** Remembers nodes. New ones never push out known ones, which may be replicas that are off. */
  void saveNodes(Collection<MemberNode> nodes) throws IOException {
    Set<PeerId> known = nodes().stream()
        .filter(node -> !node.isEnrolled())
        .map(MemberNode::identity)
        .collect(Collectors.toSet());
    for (MemberNode node : nodes) {
      if (node.isEnrolled()
          || known.contains(node.identity())
          || (known.size() < PolicyState.NODES_MAX && known.add(node.identity()))) {
        membership.state().met(node);
      }
    }
    if (!membership.areNodesSaved()) {
      membership.saveNodes();
    }
  }
}
