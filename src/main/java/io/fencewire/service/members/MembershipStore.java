package io.fencewire.service.members;

import io.fencewire.peer.DialTarget;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.SignatureCheck;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.DirectoryVersion;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Loads and saves a member's policy, its manifests and the nodes that it has met. It blocks. */
public final class MembershipStore {

  /** The file of the nodes that were met. */
  static final String NODES = "nodes";

  private static final String NODES_HEAD = "fwmnodes";
  private static final String HUBS = "hubs";
  private static final String HUBS_HEAD = "fwhublst";

  /** The first release that reads a URL among the addresses. */
  private static final int URL_RELEASE = 5;

  /** The first release that reads policy format 3. */
  private static final int ENROLMENT_RELEASE = 6;

  private final DirectoryGuard guard;

  private final PolicyState state;
  private final Set<Manifest.Name> manifests = new HashSet<>();
  private PolicyVersion invitedUnder = PolicyVersion.NONE;
  private volatile MembershipFile file;
  private @Nullable MemberCertificate invitationCertificate;
  private Function<byte[], SigningIdentity> keys = Ed25519Identity::fromSeed;
  private volatile Authorizer saved = Authorizer.OPEN;
  private volatile long savedNodeChanges;
  private volatile long savedHubChanges;

  private MembershipStore(DirectoryGuard guard, MembershipFile file, SignatureCheck check) {
    this.guard = guard;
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
    return open(folder, invitation, issuers, node, isReplica, false);
  }

  /** The same. If the node {@code applies}, its invitation is an applicant's, and it has no rights until it has stored a grant. */
  public static @Nullable MembershipStore open(
      MembershipFolder folder,
      @Nullable Invitation invitation,
      Function<byte[], SigningIdentity> issuers,
      SigningIdentity node,
      boolean isReplica,
      boolean applies)
      throws IOException {
    MemberCertificate invited = null;
    DirectoryGuard guard = DirectoryGuard.withoutClocks(folder);
    MembershipFile stored = invitation == null
        ? MembershipReader.read(guard)
        : MembershipReader.read(guard, invitation, node::verify);
    MembershipFile file;
    if (invitation != null) {
      if (stored != null && !stored.network().equals(invitation.network())) {
        throw new IOException("the invitation is for network " + invitation.network() + ", but "
            + folder + " belongs to network " + stored.network()
            + "; use an invitation of that network, or delete the directory to leave it");
      }
      invited = invitation.seed() == null
          ? MemberCertificate.NONE
          : MemberCertificate.issue(
              invitation.network(), issuers.apply(invitation.seed().toArray()), node);
      // The image's invitation stays in the configuration. Only a later one replaces a grant.
      boolean keepsGrant = stored != null
          && stored.self().isEnrolled()
          && stored.self().identity().equals(node.peerId())
          && (applies || !invitation.lowest().isAfter(stored.lowest()));
      if (invitation.isForApplicants() && !applies && !keepsGrant) {
        throw new IOException(
            "network.invitation only permits to apply to an enroller; set network.enrolCode or network.enrollers too");
      }
      MemberCertificate certificate =
          stored != null && keepsGrant ? stored.self().certificate() : invited;
      // A stored policy stays in force, also if the invitation is newer.
      file = new MembershipFile(
          invitation.network(),
          invitation.addresses(),
          new MemberNode(node.peerId(), certificate, isReplica),
          stored != null && stored.policy().size() > 0 ? stored.lowest() : invitation.lowest(),
          stored == null ? Bytes.EMPTY : stored.policy(),
          stored != null && stored.hasFormerGrant());
    } else if (stored == null) {
      return null;
    } else if (stored.self().identity().equals(node.peerId())) {
      file = new MembershipFile(
          stored.network(),
          stored.addresses(),
          new MemberNode(node.peerId(), stored.self().certificate(), isReplica),
          stored.lowest(),
          stored.policy(),
          stored.hasFormerGrant());
    } else {
      throw new IOException(folder + " belongs to the node " + stored.self().identity()
          + ", and this one has another key; set network.invitation");
    }
    MembershipStore store = load(
        guard,
        file,
        invitation == null ? Bytes.EMPTY : invitation.policy(),
        node::verify,
        applies && !file.self().isEnrolled());
    store.invitationCertificate = invited;
    store.keys = issuers;
    if (!store.file.with(store.policyBytes()).equals(stored)) {
      store.savePolicy();
    }
    DirectoryVersion.addTo(guard);
    store.saved = store.state.current();
    store.invitedUnder = invitation == null ? PolicyVersion.NONE : invitation.lowest();
    return store;
  }

  /** Loads the policy of a file, or a newer one, with all that belongs to it. */
  static MembershipStore load(
      DirectoryGuard guard, MembershipFile file, Bytes otherPolicy, SignatureCheck check)
      throws IOException {
    return load(guard, file, otherPolicy, check, false);
  }

  private static MembershipStore load(
      DirectoryGuard guard,
      MembershipFile file,
      Bytes otherPolicy,
      SignatureCheck check,
      boolean awaitsGrant)
      throws IOException {
    MembershipStore store = new MembershipStore(guard, file, check);
    store.state.setFormerGrant(file.hasFormerGrant());
    store.state.setApplicant(awaitsGrant ? file.self().certificate() : null);
    for (Bytes policy : List.of(file.policy(), otherPolicy)) {
      try {
        if (policy.size() > 0) {
          store.state.offer(policy);
        }
      } catch (WireException wrong) {
        throw new IOException(
            "the policy in " + (policy.equals(otherPolicy) ? "the invitation" : guard.disk())
                + " is wrong: " + wrong.getMessage(),
            wrong);
      }
    }
    for (Manifest.Name name : store.state.current().missingManifests()) {
      Manifest manifest = MembershipReader.read(guard, name);
      if (manifest != null) { // else it is fetched again
        store.state.add(manifest);
        store.manifests.add(name);
      }
    }
    readNodes(guard, NODES).forEach(store.state::met);
    ProfileFile.read(guard).forEach(store.state::addProfile);
    store.state.restoreHubs(readHubs(guard));
    store.savedNodeChanges = store.state.nodeChanges();
    store.savedHubChanges = store.state.hubs().changes();
    return store;
  }

  /** What the node's parts share. */
  public PolicyState state() {
    return state;
  }

  /**
   * Where a member dials now: the policy's addresses, unless the invitation is newer, and the addresses of the
   * known hubs. It does not block.
   */
  public List<DialTarget> bootstrap() {
    Policy policy = state.forHandshake().policy();
    List<DialTarget> given = policy == null || invitedUnder.isAfter(policy.version())
        ? file.addresses()
        : policy.bootstrap(file.addresses());
    return Stream.concat(given.stream(), state.hubs().addresses().stream())
        .distinct()
        .toList();
  }

  /** The addresses that the invitation or the owner has stored. */
  public List<DialTarget> addresses() {
    return file.addresses();
  }

  /** The damaged files and the failed writes of its folder. */
  public DirectoryGuard guard() {
    return guard;
  }

  /** The certificate of the configured invitation; null without one. An enrolled node applies again with it. */
  public @Nullable MemberCertificate invitationCertificate() {
    return invitationCertificate;
  }

  /** The key pair in the text of an enroller's key. */
  public SigningIdentity keyOf(Invitation text) {
    return keys.apply(Objects.requireNonNull(text.seed()).toArray());
  }

  /** Stores a verified grant, and only then puts it in force. */
  public synchronized void saveGrant(MemberCertificate certificate) throws IOException {
    MembershipFile next = new MembershipFile(
        file.network(),
        file.addresses(),
        new MemberNode(file.self().identity(), certificate, file.self().isReplica()),
        file.lowest(),
        policyBytes(),
        file.self().isEnrolled());
    DirectoryVersion.raise(guard, ENROLMENT_RELEASE);
    guard.snapshot(MembershipFile.NAME).write(next.encode());
    file = next;
    state.setFormerGrant(next.hasFormerGrant());
    state.enrolled(certificate);
  }

  private Bytes policyBytes() {
    Policy policy = state.forHandshake().policy();
    return policy == null ? Bytes.EMPTY : policy.bytes();
  }

  /** Whether the present policy and the manifests that are here are stored. It does not block. */
  boolean isPolicySaved() {
    return saved.equals(state.current());
  }

  /** The same of the nodes and the hubs. */
  boolean areNodesSaved() {
    return savedNodeChanges == state.nodeChanges()
        && savedHubChanges == state.hubs().changes();
  }

  /** Manifests come first, so that a crash leaves no policy without one that was here. */
  synchronized void savePolicy() throws IOException {
    Authorizer current = state.current();
    for (Manifest manifest : current.manifests().values()) {
      if (!manifests.contains(manifest.name())) {
        guard
            .disk()
            .replace(
                MembershipReader.fileName(manifest.name()), manifest.bytes(0, Integer.MAX_VALUE));
        manifests.add(manifest.name());
      }
    }
    if (Invitation.hasUrl(file.addresses())) {
      DirectoryVersion.raise(guard, URL_RELEASE);
    }
    Policy policy = state.awaitsGrant() ? state.forHandshake().policy() : current.policy();
    if (policy != null && policy.format() > 2) {
      DirectoryVersion.raise(guard, ENROLMENT_RELEASE);
    }
    guard
        .snapshot(MembershipFile.NAME)
        .write(file.with(policy == null ? Bytes.EMPTY : policy.bytes()).encode());
    for (Manifest.Name old : List.copyOf(manifests)) {
      if (!current.manifests().containsKey(old)) {
        guard.disk().delete(MembershipReader.fileName(old));
        manifests.remove(old);
      }
    }
    saved = current;
  }

  synchronized void saveNodes() throws IOException {
    long changes = state.nodeChanges();
    if (changes != savedNodeChanges) {
      ProfileFile.write(guard, state.profiles());
      writeNodes(guard, NODES, state.nodes());
      savedNodeChanges = changes;
    }
    long hubChanges = state.hubs().changes();
    if (hubChanges != savedHubChanges) {
      guard
          .snapshot(HUBS)
          .write(StateFileCodec.finish(
              StateFileCodec.begin(HUBS_HEAD).bytes(KnownHub.encode(state.hubs().all()))));
      savedHubChanges = hubChanges;
    }
  }

  /** As connected ones, so that they get their order back. */
  private static List<KnownHub> readHubs(DirectoryGuard guard) throws IOException {
    List<KnownHub> saved =
        guard.snapshot(HUBS).read(bytes -> KnownHub.decode(StateFileCodec.open(bytes, HUBS_HEAD)));
    return saved == null
        ? List.of()
        : saved.stream()
            .map(hub -> new KnownHub(hub.node(), hub.address(), true))
            .toList();
  }

  static void writeNodes(DirectoryGuard guard, String name, Collection<MemberNode> nodes)
      throws IOException {
    ByteWriter out = StateFileCodec.begin(NODES_HEAD);
    nodes.forEach(node -> node.encode(out));
    guard.snapshot(name).write(StateFileCodec.finish(out));
  }

  /** A damaged list is reported, and begins again. */
  static List<MemberNode> readNodes(DirectoryGuard guard, String name) throws IOException {
    return Objects.requireNonNullElse(
        guard
            .snapshot(name)
            .read(bytes -> MemberCodec.decodeNodes(StateFileCodec.open(bytes, NODES_HEAD))),
        List.of());
  }
}
