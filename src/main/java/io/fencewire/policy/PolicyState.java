package io.fencewire.policy;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one JVM of a member knows: the newest policy, its manifests, and the nodes that it has met.
 * All parts of the node share it. Thread-safe.
 */
public final class PolicyState {
  /** The limit of remembered nodes, and that of verified certificates. */
  public static final int NODES_MAX = 10_000;

  private static final int OWNERS_MAX = 64;

  private final PrivateNetwork network;

  private final PolicyVersion lowest;
  private final SignatureCheck check;
  private final BoundedMap<PeerId, Bytes> grants = new BoundedMap<>(NODES_MAX, true);
  private final Map<PeerId, MemberNode> nodes = new BoundedMap<>(NODES_MAX);
  // A fleet must not displace the other nodes, among which are the replicas that a removal asks.
  private final Map<PeerId, MemberNode> enrolledNodes = new BoundedMap<>(NODES_MAX);
  private final Map<PeerId, Issuer> owners = new BoundedMap<>(OWNERS_MAX);
  private final Map<PeerId, NodeProfile> profiles = new BoundedMap<>(2 * NODES_MAX, true);
  private final BoundedMap<PeerId, Issuer> authors = new BoundedMap<>(NODES_MAX, true);
  private final HubDirectory hubs = new HubDirectory(this::current);
  private final List<Runnable> listeners = new ArrayList<>();
  private final Set<Manifest.Name> wantedSeals = Collections.synchronizedSet(new HashSet<>());
  private volatile MemberNode self;
  private volatile @Nullable Issuer ownIssuer;
  private volatile @Nullable MemberNode applicant;
  // The policy of a node that has no grant yet. Only its handshakes use it.
  private volatile Authorizer candidate = Authorizer.JOINING;
  private volatile boolean isEdge;
  private volatile boolean hasFormerGrant;
  private volatile Authorizer current = Authorizer.JOINING;
  private volatile boolean isFrozen;
  private volatile Predicate<PolicyVersion> forkCheck = version -> false;
  private volatile @Nullable PolicyVersion lastFork;
  private long nodeChanges;

  /**
   * A member without a policy.
   *
   * @param lowest no older policy is taken: the invitation was made under this one
   */
  public PolicyState(
      PrivateNetwork network, MemberNode self, PolicyVersion lowest, SignatureCheck check) {
    this.network = network;
    this.self = self;
    this.ownIssuer = self.certificate().issuer();
    this.lowest = lowest;
    this.check = check;
  }

  public PrivateNetwork network() {
    return network;
  }

  public MemberNode self() {
    return self;
  }

  public PolicyVersion lowest() {
    return lowest;
  }

  /** Another object after each change. */
  public Authorizer current() {
    return current;
  }

  /** That by which a handshake judges its peer. Until a node has its grant, its other parts see no policy. */
  public Authorizer forHandshake() {
    return awaitsGrant() ? candidate : current;
  }

  /** What this node shows in its handshakes while it applies to an enroller; null otherwise. */
  public @Nullable MemberNode applicant() {
    return applicant;
  }

  /** Whether this node applies to an enroller, and has never had a grant. */
  public boolean awaitsGrant() {
    Issuer own = ownIssuer;
    return applicant != null && (own == null || !own.isNamed());
  }

  /** This node applies with this certificate from now on. With null it shows its own again. */
  public void setApplicant(@Nullable MemberCertificate certificate) {
    applicant =
        certificate == null ? null : new MemberNode(self.identity(), certificate, self.isReplica());
  }

  /** A node that has had another grant needs every seal and manifest, to judge the messages that it has signed with that one. */
  public void setFormerGrant(boolean value) {
    hasFormerGrant = value;
  }

  /** This node has stored a verified grant. */
  public void enrolled(MemberCertificate certificate) {
    change(before -> {
      Authorizer known = forHandshake();
      self = new MemberNode(self.identity(), certificate, self.isReplica());
      ownIssuer = certificate.issuer();
      applicant = null;
      return with(
          Objects.requireNonNull(known.policy()), before, known.manifests().values());
    });
  }

  /** This node carries only the topics that it reads, so it needs only their manifests. */
  public void setEdge() {
    isEdge = true;
    reconsider();
  }

  /** A peer can't be judged without this seal, or has asked for it. */
  public void wantSeal(Manifest.Name seal) {
    if (wantedSeals.add(seal)) {
      reconsider();
    }
  }

  private void reconsider() {
    change(before -> before.policy() == null || before.policy().format() < 3
        ? before
        : with(before.policy(), before, List.of()));
  }

  /** Remembers the certificates and the names of so many authors, if that is more than {@link #NODES_MAX}. */
  public void growTo(int authorsMax) {
    synchronized (grants) {
      grants.growTo(authorsMax);
    }
    synchronized (authors) {
      authors.growTo(authorsMax);
    }
  }

  /** Who this node is. */
  public MemberStatus status() {
    return current.member(self.identity(), ownIssuer);
  }

  /** Why this node may not do this now; null if it may. */
  public @Nullable String denial(Right right, String topic) {
    return current.denial(self.identity(), ownIssuer, right, topic);
  }

  /** What peers may send to this node. */
  public ReadScope readScope() {
    return current.readScope(self.identity(), ownIssuer);
  }

  /** Whether a policy limits what this node reads. It then works as an edge node. */
  public boolean isRestricted() {
    return current.hasReadRights() && !readScope().isAll();
  }

  /** See {@link Authorizer#readDenial}. */
  public @Nullable String readDenial(String selector) {
    return current.readDenial(self.identity(), ownIssuer, selector);
  }

  /** Why a node may not handle a topic; null if it may, or if its certificate is not known. */
  public @Nullable String handlerDenial(PeerId node, String topic) {
    Authorizer authorizer = current;
    Issuer issuer = issuerOf(node);
    // A node may have joined again with another invitation.
    boolean isKnown = authorizer.member(node, issuer).isActive()
        || !authorizer.member(node, null).equals(MemberStatus.UNKNOWN);
    return !isKnown ? null : authorizer.denial(node, issuer, Right.HANDLE, topic);
  }

  /** What this node appends to its batches. */
  public Bytes batchCertificate() {
    Policy policy = current.policy();
    return ownIssuer == null || (policy != null && policy.lists(self.identity()))
        ? Bytes.EMPTY
        : self.certificate().grant();
  }

  // Changes.

  /**
   * Verifies a policy, and adopts it if it is newer.
   *
   * @return its version
   */
  public PolicyVersion offer(Bytes encoded) throws WireException {
    Policy known = forHandshake().policy();
    if (known != null && known.bytes().equals(encoded)) {
      return known.version(); // most peers send it at about the same time
    }
    Policy policy = Policy.decode(network, encoded, check);
    adopt(policy, List.of());
    return policy.version();
  }

  /** Adopts a verified policy if it is newer, together with manifests that it may name. */
  public void adopt(Policy policy, Collection<Manifest> manifests) {
    change(before -> {
      Authorizer known = forHandshake();
      if (isFrozen
          || !policy.version().isAfter(known.version())
          || lowest.isAfter(policy.version())
          || !follows(policy, known.policy())) {
        return before;
      }
      if (awaitsGrant()) {
        candidate = with(policy, known, manifests);
        return before;
      }
      return with(policy, before, manifests);
    });
  }

  private static boolean follows(Policy next, @Nullable Policy present) {
    return present == null || next.replaces(present);
  }

  /** The owner's node also knows forks by what its folder has signed. */
  public void setForkCheck(Predicate<PolicyVersion> test) {
    forkCheck = test;
  }

  /** Whether a peer's policy is known to be on another branch. Such a peer does not get ours. */
  public boolean isFork(PolicyVersion theirs) {
    Policy policy = forHandshake().policy();
    return (policy != null && policy.isForkOf(theirs)) || forkCheck.test(theirs);
  }

  /** A peer was refused for a policy on another branch. */
  public void sawFork(PolicyVersion theirs) {
    lastFork = theirs;
  }

  /** The version that such a peer has last claimed; null if there was none. */
  public @Nullable PolicyVersion lastFork() {
    return lastFork;
  }

  /** Whether a verified policy was refused although it is higher. */
  public boolean hasRefused(PolicyVersion offered) {
    Authorizer known = forHandshake();
    return !isFrozen && known.policy() != null && offered.isAfter(known.version());
  }

  /** Takes no further policy. Tests play a member that ignores the owner with it. */
  public void freeze() {
    isFrozen = true;
  }

  /** Adds a manifest, if the policy lacks it. */
  public void add(Manifest manifest) {
    change(before -> before.missingManifests().contains(manifest.name())
        ? with(Objects.requireNonNull(before.policy()), before, List.of(manifest))
        : before);
  }

  private Authorizer with(Policy policy, Authorizer before, Collection<Manifest> added) {
    Map<Manifest.Name, Manifest> known = new HashMap<>(before.manifests());
    added.forEach(manifest -> known.put(manifest.name(), manifest));
    Policy sealed = policy.withSeals(known, self.identity());
    return new Authorizer(sealed, known, before, needs(sealed));
  }

  /** Which manifests and seals this node needs. An edge node gets no batch on a topic that it may not read. */
  private Predicate<Manifest.Name> needs(Policy policy) {
    MemberStatus member = policy.member(self.identity(), ownIssuer);
    if (!isEdge || hasFormerGrant || policy.format() < 3 || member.equals(Policy.OWNER)) {
      return name -> true;
    }
    ReadScope scope =
        ReadScope.of(policy.reads(member.role()), self.identity(), member.name(), true);
    return name -> wantedSeals.contains(name)
        || (policy.content().manifests().contains(name)
            ? policy.delegation().topicsOf(name).stream()
                .anyMatch(prefix -> prefix.isEmpty() || scope.reaches(prefix))
            : policy.enrollers().stream()
                .filter(enroller -> name.equals(enroller.seal()))
                .flatMap(enroller -> policy.publishes(enroller.role()).stream()
                    .map(pattern -> RightPattern.reach(pattern, enroller.prefix())))
                .anyMatch(scope::reaches));
  }

  private void change(UnaryOperator<Authorizer> step) {
    List<Runnable> due;
    synchronized (listeners) {
      Authorizer before = current;
      current = step.apply(before);
      if (current.equals(before)) {
        return;
      }
      due = List.copyOf(listeners);
    }
    hubs.policyChanged();
    addMetHubs();
    due.forEach(Runnable::run);
  }

  /** Calls a listener after each change, on the thread that made it. The result removes it. */
  public Runnable onChange(Runnable listener) {
    synchronized (listeners) {
      listeners.add(listener);
    }
    return () -> {
      synchronized (listeners) {
        listeners.remove(listener);
      }
    };
  }

  // Certificates.

  /** Whether a batch has no certificate, or one for its author. Not for an event loop. */
  public boolean hasAuthenticCertificate(Batch batch) {
    if (batch.issuer() == null) {
      return true;
    }
    PeerId author = batch.log().author();
    Bytes grant = batch.certificate();
    synchronized (grants) {
      if (grant.equals(grants.get(author))) {
        return true;
      }
    }
    boolean isAuthentic = MemberCertificate.isGranted(network, author, grant, check);
    if (isAuthentic) {
      synchronized (grants) {
        grants.put(author, grant);
      }
    }
    return isAuthentic;
  }

  /** Whether a node's certificate is its own. Not for an event loop. */
  public boolean isAuthentic(MemberNode node) {
    MemberNode known;
    synchronized (nodes) {
      known = remembered(node.identity());
    }
    return node.equals(known)
        || node.equals(hubs.find(node.identity()))
        || node.certificate().isAuthentic(network, node.identity(), check);
  }

  /** Whether a node that this JVM has admitted runs a command of the present owner. */
  public boolean isOwner(PeerId node) {
    synchronized (nodes) {
      return current.member(node, owners.get(node)).equals(Policy.OWNER);
    }
  }

  /** Remembers an admitted node. Those of the owner last for one command, and are kept apart. */
  public void met(MemberNode node) {
    Issuer issuer = node.certificate().issuer();
    boolean isEnrolled = issuer != null && issuer.isNamed();
    synchronized (grants) {
      Bytes shown = node.certificate().grant();
      grants.compute(
          node.identity(), (same, old) -> isEnrolled || shown.equals(old) ? shown : null);
    }
    synchronized (nodes) {
      if (issuer != null && current.member(node.identity(), issuer).equals(Policy.OWNER)) {
        owners.put(node.identity(), issuer);
        return;
      }
      MemberNode known = remembered(node.identity());
      if (known != null && !Objects.equals(known.certificate().issuer(), issuer)) {
        addProfile(new NodeProfile(node.identity(), false, true, null));
      }
      nodeChanges += node.equals(known) ? 0 : 1;
      nodes.remove(node.identity());
      enrolledNodes.remove(node.identity());
      (isEnrolled ? enrolledNodes : nodes).put(node.identity(), node);
    }
    hubs.add(new KnownHub(node, null, true));
  }

  private @Nullable MemberNode remembered(PeerId node) {
    return nodes.getOrDefault(node, enrolledNodes.get(node));
  }

  /** The hubs that this node has met, or that peers have reported. */
  public HubDirectory hubs() {
    return hubs;
  }

  /** From now on {@link #hubs} has the nodes of this role, if the policy has it. */
  public void followHubs(String role) {
    if (hubs.follow(role)) {
      addMetHubs();
    }
  }

  private void addMetHubs() {
    List<MemberNode> latestFirst = new ArrayList<>(nodes());
    Collections.reverse(latestFirst);
    latestFirst.forEach(node -> hubs.add(new KnownHub(node, null, false)));
  }

  /** Takes over hubs that this node has verified, in an earlier run or in another JVM. */
  public void restoreHubs(List<KnownHub> verified) {
    for (KnownHub hub : verified) {
      MemberNode node = hub.node();
      followHubs(current.member(node.identity(), node.certificate().issuer()).role());
      hubs.add(hub);
    }
  }

  /** Whether it remembers the handshake of a node. */
  public boolean hasMet(PeerId node) {
    synchronized (nodes) {
      return remembered(node) != null || owners.containsKey(node);
    }
  }

  /** Whether a remembered node has said that it stores messages on disk. */
  public boolean isReplica(PeerId node) {
    synchronized (nodes) {
      MemberNode known = remembered(node);
      return known != null && known.isReplica();
    }
  }

  /** The other nodes of an active member that are known here or listed in the policy. */
  public List<PeerId> nodesOf(String member) {
    Authorizer authorizer = current;
    Policy policy = authorizer.policy();
    Stream<PeerId> listed = policy == null
        ? Stream.empty()
        : policy.content().entries().stream()
            .filter(entry -> !entry.isInvitation())
            .map(PolicyEntry::key);
    return Stream.concat(knownNodes().stream(), listed)
        .distinct()
        .filter(node -> {
          MemberStatus status = authorizer.member(node, namingIssuerOf(node));
          return status.name().equals(member) && status.isActive() && !node.equals(self.identity());
        })
        .toList();
  }

  /** The remembered nodes: first the enrolled ones, and in each part the latest last. */
  public List<MemberNode> nodes() {
    synchronized (nodes) {
      return Stream.concat(enrolledNodes.values().stream(), nodes.values().stream())
          .toList();
    }
  }

  /** Adds to what is known of a remembered node. */
  public void addProfile(NodeProfile news) {
    synchronized (nodes) {
      if (remembered(news.identity()) != null) {
        NodeProfile known = profiles.get(news.identity());
        nodeChanges +=
            profiles.merge(news.identity(), news, NodeProfile::plus).equals(known) ? 0 : 1;
      }
    }
  }

  /** The profiles of the remembered nodes. */
  public List<NodeProfile> profiles() {
    synchronized (nodes) {
      return List.copyOf(profiles.values());
    }
  }

  /** Rises when {@link #nodes} or {@link #profiles} has news. */
  public long nodeChanges() {
    synchronized (nodes) {
      return nodeChanges;
    }
  }

  /** The invitation key that a node has last shown in a handshake or a batch, or that of a reported hub; null if there is none. */
  public @Nullable Issuer issuerOf(PeerId node) {
    if (node.equals(self.identity())) {
      return ownIssuer;
    }
    Bytes grant;
    synchronized (grants) {
      grant = grants.get(node);
    }
    Issuer ofBatch = grant == null ? null : MemberCertificate.issuerOf(grant);
    synchronized (nodes) {
      // An old batch may carry a grant that a later one has replaced.
      if (ofBatch != null
          && (remembered(node) == null
              || !current.member(node, ofBatch).equals(MemberStatus.UNKNOWN))) {
        return ofBatch;
      }
      MemberNode known = remembered(node);
      if (known != null || owners.containsKey(node)) {
        return known == null ? owners.get(node) : known.certificate().issuer();
      }
    }
    MemberNode hub = hubs.find(node);
    return hub == null ? null : hub.certificate().issuer();
  }

  /**
   * Remembers the invitation key of a message's author, as the disk or a group's hub has named it. Its certificate was not
   * verified in this run, so the key gives the author a name, and never a right.
   */
  public void addAuthor(PeerId author, @Nullable Issuer issuer) {
    if (issuer != null) {
      synchronized (authors) {
        authors.put(author, issuer);
      }
    }
  }

  /** The invitation key that gives a node its name: that of {@link #issuerOf}, or else that of {@link #addAuthor}. */
  public @Nullable Issuer namingIssuerOf(PeerId node) {
    Issuer verified = issuerOf(node);
    synchronized (authors) {
      return verified != null ? verified : authors.get(node);
    }
  }

  /** This node, and all others whose invitation it may know: those that it has met, the reported hubs, and recent authors. */
  public Set<PeerId> knownNodes() {
    Set<PeerId> known = new LinkedHashSet<>(List.of(self.identity()));
    nodes().forEach(node -> known.add(node.identity()));
    hubs.all().forEach(hub -> known.add(hub.node().identity()));
    synchronized (grants) {
      known.addAll(grants.keySet());
    }
    synchronized (authors) {
      known.addAll(authors.keySet());
    }
    return known;
  }
}
