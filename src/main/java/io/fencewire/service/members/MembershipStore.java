package io.fencewire.service.members;

import io.fencewire.peer.DialTarget;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.SignatureCheck;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads and saves a member's policy, its manifests and the nodes that it has met. It blocks. */
public final class MembershipStore {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipStore.class);

  /** The file of the nodes that were met. */
  static final String NODES = "nodes";

  private static final String NODES_HEAD = "fwmnodes";

  private final MembershipFolder folder;
  private final MembershipFile file;
  private final PolicyState state;
  private final Set<Manifest.Name> manifests = new HashSet<>();
  private PolicyVersion invitedUnder = PolicyVersion.NONE;
  private volatile Authorizer saved = Authorizer.OPEN;
  private volatile long savedNodeChanges;

  private MembershipStore(MembershipFolder folder, MembershipFile file, SignatureCheck check) {
    this.folder = folder;
    this.file = file;
    this.state = new PolicyState(file.network(), file.self(), file.lowest(), check);
  }

  /**
   * Opens a node's membership, and stores that of a new invitation.
   *
   * @param issuers makes the invitation's key from its seed
   * @return null if there is neither an invitation nor a stored membership
   * @throws IOException with the cause, also if the two don't go together
   */
  public static @Nullable MembershipStore open(
      MembershipFolder folder,
      @Nullable Invitation invitation,
      Function<byte[], SigningIdentity> issuers,
      SigningIdentity node,
      boolean isReplica)
      throws IOException {
    MembershipFile stored = read(folder, invitation != null);
    MembershipFile file;
    if (invitation != null) {
      if (stored != null && !stored.network().equals(invitation.network())) {
        throw new IOException("the invitation is for network " + invitation.network() + ", but "
            + folder + " belongs to network " + stored.network()
            + "; use an invitation of that network, or delete the folder to leave it");
      }
      MemberCertificate certificate = invitation.seed() == null
          ? MemberCertificate.NONE
          : MemberCertificate.issue(
              invitation.network(), issuers.apply(invitation.seed().toArray()), node);
      // A stored policy stays in force, also if the invitation is newer.

      file = new MembershipFile(
          invitation.network(),
          invitation.addresses(),
          new MemberNode(node.peerId(), certificate, isReplica),
          stored != null && stored.policy().size() > 0 ? stored.lowest() : invitation.lowest(),
          stored == null ? Bytes.EMPTY : stored.policy());
    } else if (stored == null) {
      return null;
    } else if (stored.self().identity().equals(node.peerId())) {
      file = new MembershipFile(
          stored.network(),
          stored.addresses(),
          new MemberNode(node.peerId(), stored.self().certificate(), isReplica),
          stored.lowest(),
          stored.policy());
    } else {
      throw new IOException(folder + " belongs to the node " + stored.self().identity()
          + ", and this one has another key; set network.invitation");
    }
    MembershipStore store =
        load(folder, file, invitation == null ? Bytes.EMPTY : invitation.policy(), node::verify);
    if (!store.file.with(store.policyBytes()).equals(stored)) {
      store.savePolicy();
    }
    store.saved = store.state.current();
    store.invitedUnder = invitation == null ? PolicyVersion.NONE : invitation.lowest();
    return store;
  }

  /** Null if there is none. A damaged one fails, unless the node can join again. */
  static @Nullable MembershipFile read(MembershipFolder folder, boolean canRejoin)
      throws IOException {
    byte[] bytes = folder.read(MembershipFile.NAME);
    try {
      return bytes == null ? null : MembershipFile.decode(bytes);
    } catch (WireException damaged) {
      String problem = "the file '" + MembershipFile.NAME + "' in " + folder + " is damaged: "
          + damaged.getMessage();
      if (!canRejoin) {
        throw new IOException(
            problem
                + "; a node joins again with network.invitation, and an owner recovers with the root key",
            damaged);
      }
      LOG.warn("{}; it is replaced", problem);
      return null;
    }
  }

  /** Loads the policy of a file, or a newer one, with all that belongs to it. */
  static MembershipStore load(
      MembershipFolder folder, MembershipFile file, Bytes otherPolicy, SignatureCheck check)
      throws IOException {
    MembershipStore store = new MembershipStore(folder, file, check);
    for (Bytes policy : List.of(file.policy(), otherPolicy)) {
      try {
        if (policy.size() > 0) {
          store.state.offer(policy);
        }
      } catch (WireException wrong) {
        throw new IOException(
            "the policy in " + (policy.equals(otherPolicy) ? "the invitation" : folder)
                + " is wrong: " + wrong.getMessage(),
            wrong);
      }
    }
    for (Manifest.Name name : store.state.current().missingManifests()) {
      byte[] bytes = folder.read(fileName(name));
      Manifest manifest = bytes == null ? null : Manifest.decode(name, bytes);
      if (manifest != null) { // else it is fetched again
        store.state.add(manifest);
        store.manifests.add(name);
      }
    }
    readNodes(folder, NODES).forEach(store.state::met);
    ProfileFile.read(folder).forEach(store.state::addProfile);
    store.savedNodeChanges = store.state.nodeChanges();
    return store;
  }

  /** What the node's parts share. */
  public PolicyState state() {
    return state;
  }

  /** Where a member dials now: the policy's addresses, unless the invitation is newer. It does not block. */
  public List<DialTarget> bootstrap() {
    Policy policy = state.current().policy();
    return policy == null || policy.bootstrap().isEmpty() || invitedUnder.isAfter(policy.version())
        ? file.addresses()
        : policy.bootstrap();
  }

  /** The addresses that the invitation or the owner has stored. */
  public List<DialTarget> addresses() {
    return file.addresses();
  }

  MembershipFolder folder() {
    return folder;
  }

  private Bytes policyBytes() {
    Policy policy = state.current().policy();
    return policy == null ? Bytes.EMPTY : policy.bytes();
  }

  /** Whether the present policy and the manifests that are here are stored. It does not block. */
  boolean isPolicySaved() {
    return saved.equals(state.current());
  }

  /** The same of the nodes. */
  boolean areNodesSaved() {
    return savedNodeChanges == state.nodeChanges();
  }

  /** Manifests come first, so that a crash leaves no policy without one that was here. */
  synchronized void savePolicy() throws IOException {
    Authorizer current = state.current();
    for (Manifest manifest : current.manifests().values()) {
      if (!manifests.contains(manifest.name())) {
        folder.replace(fileName(manifest.name()), manifest.bytes(0, Integer.MAX_VALUE));
        manifests.add(manifest.name());
      }
    }
    Policy policy = current.policy();
    folder.replace(
        MembershipFile.NAME,
        file.with(policy == null ? Bytes.EMPTY : policy.bytes()).encode());
    for (Manifest.Name old : List.copyOf(manifests)) {
      if (!current.manifests().containsKey(old)) {
        folder.delete(fileName(old));
        manifests.remove(old);
      }
    }
    saved = current;
  }

  synchronized void saveNodes() throws IOException {
    long changes = state.nodeChanges();
    ProfileFile.write(folder, state.profiles());
    writeNodes(folder, NODES, state.nodes());
    savedNodeChanges = changes;
  }

  private static String fileName(Manifest.Name manifest) {
    return manifest.hash() + ".manifest";
  }

  static void writeNodes(MembershipFolder folder, String name, Collection<MemberNode> nodes)
      throws IOException {
    ByteWriter out = StateFileCodec.begin(NODES_HEAD);
    nodes.forEach(node -> node.encode(out));
    folder.replace(name, StateFileCodec.finish(out));
  }

  /** A damaged list is reported, and begins again. */
  static List<MemberNode> readNodes(MembershipFolder folder, String name) throws IOException {
    byte[] bytes = folder.read(name);
    try {
      return bytes == null
          ? List.of()
          : MemberCodec.decodeNodes(StateFileCodec.open(bytes, NODES_HEAD));
    } catch (WireException damaged) {
      LOG.warn(
          "the file '{}' in {} is damaged, and is replaced: {}",
          name,
          folder,
          damaged.getMessage());
      return List.of();
    }
  }
}
