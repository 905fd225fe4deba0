package io.fencewire.policy;

import io.fencewire.common.EnumNames;
import io.fencewire.common.Sha256;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.PolicyMessage;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One signed version of a network's roles, members and manifests. Immutable. */
public final class Policy {
  /** The name and the role of a node that the owner key or the root key has certified. */
  public static final MemberStatus OWNER = new MemberStatus("owner", "owner", MemberState.ACTIVE);

  /** The patterns of a right to all topics. */
  public static final List<String> EVERYTHING = List.of("*");

  /** The built-in role of format 3 whose invitations only permit to apply to an enroller. */
  public static final String APPLICANT_ROLE = "applicant";

  private static final RoleRights NO_RIGHTS =
      new RoleRights(OWNER.role(), List.of(), List.of(), List.of());

  private final PrivateNetwork network;
  private final Content content;
  private final Bytes bytes;
  private final PolicyVersion version;
  private final Map<String, RoleRights> roles;
  private final Map<PeerId, PolicyEntry> entries;
  private final Map<PeerId, EnrollerEntry> enrollers;
  private final Map<Manifest.Name, Manifest> seals;
  private final @Nullable PeerId holder;

  /**
   * What the owner signs.
   *
   * @param extension null in format 1
   */
  public record Content(
      OwnerCertificate owner,
      long number,
      List<RoleRights> roles,
      List<PolicyEntry> entries,
      List<Manifest.Name> manifests,
      @Nullable Extension extension) {
    /** In format 1. */
    public Content(
        OwnerCertificate owner,
        long number,
        List<RoleRights> roles,
        List<PolicyEntry> entries,
        List<Manifest.Name> manifests) {
      this(owner, number, roles, entries, manifests, null);
    }

    int format() {
      return extension == null ? 1 : extension.delegation == null ? 2 : 3;
    }

    Content with(List<RoleRights> otherRoles, Extension otherExtension) {
      return new Content(
          owner, number, List.copyOf(otherRoles), entries, manifests, otherExtension);
    }
  }

  /**
   * What format 2 adds.
   *
   * @param reads the patterns that each role may read
   * @param listsUrls whether the bootstrap addresses include the network's URLs, if it has any
   * @param ancestors the short hashes of the earlier versions in this epoch, the latest first
   * @param delegation null in format 2
   */
  public record Extension(
      Map<String, List<String>> reads,
      List<DialTarget> bootstrap,
      boolean listsUrls,
      List<Bytes> ancestors,
      @Nullable Notice notice,
      @Nullable Delegation delegation) {
    Extension withReads(Map<String, List<String>> other) {
      return new Extension(Map.copyOf(other), bootstrap, listsUrls, ancestors, notice, delegation);
    }

    Extension withDelegation(Delegation other) {
      return new Extension(reads, bootstrap, listsUrls, ancestors, notice, other);
    }

    /** The URLs come last, as they do when the policy is read. */
    Extension withBootstrap(List<DialTarget> addresses, boolean withUrls) {
      return new Extension(
          reads,
          addresses.stream()
              .sorted(Comparator.comparing(DialTarget::isWebSocket))
              .toList(),
          withUrls,
          ancestors,
          notice,
          delegation);
    }
  }

  /**
   * Announces that the next version leaves some nodes only these patterns to publish on. They stop publishing on others, while their batches are still valid.
   *
   * @param subject a role, or else a member's name or a node's identity
   */
  public record Notice(boolean isRole, String subject, List<String> publish) {}

  private Policy(PrivateNetwork network, Content content, Bytes bytes) {
    this.network = network;
    this.content = content;
    this.bytes = bytes;
    this.version = new PolicyVersion(
        content.owner.epoch(), content.number, Bytes.wrap(Sha256.of(bytes.toArray())));
    this.roles = new HashMap<>();
    this.entries = new HashMap<>();
    this.enrollers = new HashMap<>();
    this.seals = Map.of();
    this.holder = null;
    content.roles.forEach(role -> roles.put(role.name(), role));
    content.entries.forEach(entry -> entries.put(entry.key(), entry));
    delegation().enrollers().forEach(enroller -> enrollers.put(enroller.key(), enroller));
  }

  private Policy(Policy same, Map<Manifest.Name, Manifest> seals, @Nullable PeerId holder) {
    this.network = same.network;
    this.content = same.content;
    this.bytes = same.bytes;
    this.version = same.version;
    this.roles = same.roles;
    this.entries = same.entries;
    this.enrollers = same.enrollers;
    this.seals = seals;
    this.holder = holder;
  }

  /**
   * The same with those of these manifests that are its seals. Without its seal, a sealed enroller's grants admit nobody.
   *
   * @param self a node that takes its own grant for valid while it lacks the seal, because its peers decide that
   */
  Policy withSeals(Map<Manifest.Name, Manifest> known, @Nullable PeerId self) {
    Map<Manifest.Name, Manifest> found = new HashMap<>();
    sealNames().filter(known::containsKey).forEach(name -> found.put(name, known.get(name)));
    return sealNames().findAny().isEmpty() ? this : new Policy(this, found, self);
  }

  Map<Manifest.Name, Manifest> seals() {
    return seals;
  }

  /** The manifests of the seals. An empty seal needs none. */
  Stream<Manifest.Name> sealNames() {
    return enrollers().stream()
        .flatMap(enroller -> Stream.ofNullable(enroller.seal()))
        .filter(name -> name.count() > 0)
        .distinct();
  }

  /** The seal without which it can't judge a node; null if there is none. */
  public Manifest.@Nullable Name missingSeal(PeerId node, @Nullable Issuer issuer) {
    EnrollerEntry enroller = enrollerOf(node, issuer);
    Manifest.Name seal = enroller == null ? null : enroller.seal();
    return seal == null || seal.count() == 0 || seals.containsKey(seal) ? null : seal;
  }

  Delegation delegation() {
    return content.extension == null || content.extension.delegation == null
        ? Delegation.EMPTY
        : content.extension.delegation;
  }

  /** The enrollers, the oldest first. */
  public List<EnrollerEntry> enrollers() {
    return delegation().enrollers();
  }

  /** Null if no enroller has this key. */
  public @Nullable EnrollerEntry enroller(PeerId key) {
    return enrollers.get(key);
  }

  /** The enrollers that can grant a name, or could before they were retired. */
  public List<EnrollerEntry> enrollersOf(String member) {
    return enrollers().stream().filter(one -> one.covers(member)).toList();
  }

  /** The enroller whose grant counts for a node; null if it has none, or if the node has an entry of its own. */
  public @Nullable EnrollerEntry enrollerOf(PeerId node, @Nullable Issuer issuer) {
    return issuer == null || !issuer.isNamed() || lists(node) ? null : enrollers.get(issuer.key());
  }

  /** Signs a policy. {@link PolicyEditor} keeps its content within the limits. */
  public static Policy sign(PrivateNetwork network, Content content, SigningIdentity owner) {
    byte[] fields = PolicyCodec.encode(content);
    Bytes signature = owner.sign(network.digest("policy", fields));
    return new Policy(
        network,
        content,
        Bytes.wrap(new ByteWriter(fields.length).bytes(fields).bytes(signature).toArray()));
  }

  /**
   * Verifies and reads a policy.
   *
   * @throws WireException if it is malformed, exceeds a limit, or is not signed for this network
   */
  public static Policy decode(PrivateNetwork network, Bytes bytes, SignatureCheck check)
      throws WireException {
    int end = bytes.size() - PolicyCodec.SIGNATURE_SIZE;
    if (end < 0 || bytes.size() > PolicyMessage.BYTES_MAX) {
      throw new WireException("a policy has " + bytes.size()
          + " bytes; expected a signature, and at most " + PolicyMessage.BYTES_MAX);
    }
    byte[] fields = bytes.slice(0, end).unwrap();
    ByteReader in = new ByteReader(fields, 0, end);
    int format = PolicyCodec.format(in);
    OwnerCertificate owner = PolicyCodec.owner(in);
    if (!owner.isAuthentic(network, check)) {
      throw new WireException(
          "the root key of " + network + " has not certified the policy's owner");
    }
    if (!check.verify(
        owner.key(), network.digest("policy", fields), bytes.slice(end, bytes.size()))) {
      throw new WireException("the owner key has not signed the policy");
    }
    return new Policy(network, PolicyCodec.content(format, owner, in), bytes);
  }

  /** Whether these bytes state a format that only a newer release knows. */
  public static boolean hasNewerFormat(Bytes bytes) {
    return bytes.size() > 0
        && Byte.toUnsignedInt(bytes.slice(0, 1).unwrap()[0]) > PolicyCodec.FORMAT_MAX;
  }

  public PrivateNetwork network() {
    return network;
  }

  public Content content() {
    return content;
  }

  /** Its signed form. */
  public Bytes bytes() {
    return bytes;
  }

  public PolicyVersion version() {
    return version;
  }

  /** 1, 2 or 3. */
  public int format() {
    return content.format();
  }

  boolean knowsLevels() {
    return format() > 2;
  }

  /** Where the members find the network. Empty in format 1. */
  public List<DialTarget> bootstrap() {
    return content.extension == null ? List.of() : content.extension.bootstrap;
  }

  /**
   * Where a node finds the network.
   *
   * @param own the addresses of its invitation or its folder. They fill in what this policy does not say
   */
  public List<DialTarget> bootstrap(List<DialTarget> own) {
    if (content.extension == null || content.extension.bootstrap.isEmpty()) {
      return own;
    }
    return content.extension.listsUrls
        ? bootstrap()
        : Stream.concat(bootstrap().stream(), own.stream().filter(DialTarget::isWebSocket))
            .distinct()
            .toList();
  }

  boolean hasRole(String name) {
    return roles.containsKey(name);
  }

  /** The patterns that a role may read. */
  public List<String> reads(String role) {
    return content.extension == null || role.equals(OWNER.role())
        ? EVERYTHING
        : content.extension.reads.getOrDefault(role, List.of());
  }

  /** Whether a version that is not higher is known to be neither this one nor an ancestor. */
  public boolean isForkOf(PolicyVersion other) {
    long distance = version.number() - other.number();
    if (content.extension == null
        || other.epoch() != version.epoch()
        || distance < 0
        || distance > content.extension.ancestors.size()) {
      return false;
    }
    return distance == 0
        ? !other.equals(version)
        : !content.extension.ancestors.get((int) distance - 1).equals(other.shortHash());
  }

  /** Whether a node with the other policy takes this one. A later epoch ends every fork. */
  boolean replaces(Policy other) {
    return version.epoch() > other.version.epoch()
        || (version.isAfter(other.version)
            && format() >= other.format()
            && !isForkOf(other.version));
  }

  /** Whether a {@link Notice} tells a node to stop publishing on a topic. */
  boolean isClosing(PeerId node, MemberStatus member, String topic) {
    Notice notice = content.extension == null ? null : content.extension.notice;
    return notice != null
        && !TopicMessage.isInternal(topic)
        && (notice.isRole
            ? notice.subject.equals(member.role())
            : notice.subject.equals(member.name()) || notice.subject.equals(node.toString()))
        && notice.publish.stream()
            .noneMatch(one -> RightPattern.matches(one, topic, node, member.name(), knowsLevels()));
  }

  /** The member that an entry names. */
  public MemberStatus entry(@Nullable PeerId key) {
    PolicyEntry entry = entries.get(key);
    return entry == null ? MemberStatus.UNKNOWN : entry.member();
  }

  /** The state of an entry, or of the serial that an {@link EnrolledNode#serialKey} stands for. */
  public MemberState stateOf(PeerId key) {
    int serial = ByteBuffer.wrap(key.toBytes()).getInt(EnrolledNode.SERIAL_AT);
    return enrollers().stream()
        .filter(enroller ->
            serial > 0 && EnrolledNode.serialKey(enroller.key(), serial).equals(key))
        .map(enroller -> enroller.stateOf(serial))
        .findFirst()
        .orElseGet(() -> entry(key).state());
  }

  /** The patterns that a role may publish on. */
  List<String> publishes(String role) {
    return roles.getOrDefault(role, NO_RIGHTS).publish();
  }

  /** The patterns on which a role may send requests. */
  List<String> requests(String role) {
    return roles.getOrDefault(role, NO_RIGHTS).request();
  }

  /** Whether a node has an entry of its own, so that its certificate does not count. */
  public boolean lists(PeerId node) {
    PolicyEntry entry = entries.get(node);
    return entry != null && !entry.isInvitation();
  }

  /**
   * Who a node is.
   *
   * @param issuer what its verified certificate says; null if it has none
   */
  public MemberStatus member(PeerId node, @Nullable Issuer issuer) {
    PolicyEntry entry = entries.get(node);
    if (entry != null && !entry.isInvitation()) {
      return entry.member();
    }
    if (issuer == null) {
      return MemberStatus.UNKNOWN;
    }
    if (issuer.isNamed()) {
      return enrolledMember(node, issuer);
    }
    if (issuer.key().equals(network.root())) {
      return OWNER; // before the entries: else a thief could list the root key, and block a
      // recovery
    }
    entry = entries.get(issuer.key());
    if (entry != null && entry.isInvitation()) {
      return isOfApplicants(entry) ? MemberStatus.UNKNOWN : entry.member();
    }
    return issuer.key().equals(content.owner.key()) ? OWNER : MemberStatus.UNKNOWN;
  }

  private MemberStatus enrolledMember(PeerId node, Issuer grant) {
    EnrollerEntry enroller = enrollers.get(grant.key());
    return enroller == null || !isWithinSeal(node, grant, enroller.seal())
        ? MemberStatus.UNKNOWN
        : enroller.member(grant);
  }

  private boolean isWithinSeal(PeerId node, Issuer grant, Manifest.@Nullable Name seal) {
    if (seal == null) {
      return true;
    }
    Manifest listed = seals.get(seal);
    return listed == null
        ? seal.count() > 0 && node.equals(holder)
        : listed.has(MemberCertificate.digest(network, grant, node));
  }

  /** Whether an entry is the invitation of a factory image. */
  public boolean isOfApplicants(PolicyEntry entry) {
    return format() > 2 && entry.member().role().equals(APPLICANT_ROLE);
  }

  /** Whether a node may apply to an enroller. It is no member. */
  public boolean isApplicant(PeerId node, @Nullable Issuer issuer) {
    PolicyEntry entry =
        issuer == null || issuer.isNamed() || lists(node) ? null : entries.get(issuer.key());
    return entry != null
        && entry.isInvitation()
        && entry.member().isActive()
        && isOfApplicants(entry);
  }

  /** Whether a member's role has a right, whatever the member's state. */
  boolean grants(PeerId node, MemberStatus member, Right right, String topic) {
    String enroller = right == Right.PUBLISH ? null : EnrollerEntry.nameIn(topic);
    if (enroller != null) {
      // Any member may be the gateway of an applicant.
      return enrollers().stream()
          .anyMatch(one -> one.name().equals(enroller)
              && (right == Right.REQUEST || one.hostRole().equals(member.role())));
    }
    return right.isGranted(
        role(member),
        topic,
        pattern -> content.extension == null
            ? RightPattern.matches(pattern, topic)
            : RightPattern.matches(pattern, topic, node, member.name(), knowsLevels()));
  }

  /** The rights of a role that a later policy no longer grants it, such as {@code publish 'orders/*'}. */
  public List<String> droppedRights(String role, Policy later) {
    List<String> dropped = new ArrayList<>();
    for (Right right : Right.values()) {
      dropped.addAll(uncovered(
          EnumNames.of(right),
          right.patterns(roles.getOrDefault(role, NO_RIGHTS)),
          right.patterns(later.roles.getOrDefault(role, NO_RIGHTS))));
    }
    dropped.addAll(uncovered("read", reads(role), later.reads(role)));
    return dropped;
  }

  private static List<String> uncovered(String right, List<String> before, List<String> after) {
    return before.stream()
        .filter(old -> after.stream()
            .noneMatch(now -> now.equals(old)
                || (now.endsWith("*") && old.startsWith(now.substring(0, now.length() - 1)))))
        .map(old -> right + " '" + old + "'")
        .toList();
  }

  private RoleRights role(MemberStatus member) {
    return roles.getOrDefault(member.role(), NO_RIGHTS);
  }

  /** Whether such batches are valid without a manifest. Those of a suspended member are. */
  public boolean permits(PeerId author, @Nullable Issuer issuer, String topic) {
    MemberStatus member = member(author, issuer);
    return (member.isActive() || member.state() == MemberState.SUSPENDED)
        && grants(author, member, Right.PUBLISH, topic);
  }

  /** Whether this batch is valid without a manifest. */
  public boolean permits(Batch batch) {
    return permits(batch.log().author(), batch.issuer(), batch.topic());
  }

  /** Whether a message that is valid under the other policy may be void under this one. */
  public boolean mayVoid(Policy before) {
    return !content.owner.key().equals(before.content.owner.key())
        || !content.manifests.containsAll(before.content.manifests)
        || content.entries.stream()
            .anyMatch(entry -> !entry.isInvitation() && !before.lists(entry.key()))
        || before.content.entries.stream()
            .anyMatch(old -> !old.isRemoved() && !keepsRights(old, before))
        || before.enrollers().stream()
            .anyMatch(old -> !old.isKeptBy(enrollers.get(old.key()))
                || !publishes(old.role()).containsAll(before.publishes(old.role())));
  }

  private boolean keepsRights(PolicyEntry old, Policy before) {
    PolicyEntry entry = entries.get(old.key());
    List<String> patterns = before.role(old.member()).publish();
    return entry != null
        && !entry.isRemoved()
        && entry.isInvitation() == old.isInvitation()
        && role(entry.member()).publish().containsAll(patterns)
        && (patterns.stream().noneMatch(RightPattern::hasTemplate)
            || ((format() == 1) == (before.format() == 1)
                && entry.member().name().equals(old.member().name())));
  }
}
