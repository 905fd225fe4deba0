package io.fencewire.policy;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.PolicyMessage;
import io.fencewire.protocol.wire.TopicFilter;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Drafts the next version of a policy. A wrong argument is an {@link IllegalArgumentException}, and a
 * limit an {@link IllegalStateException}.
 */
public final class PolicyEditor {
  /** The built-in role with all rights. */
  public static final String MEMBER_ROLE = "member";

  /** The built-in role that only forwards and stores. */
  public static final String RELAY_ROLE = "relay";

  /** So many earlier versions are named in format 2. */
  public static final int ANCESTORS_MAX = 512;

  /** The limit of manifests. */
  public static final int MANIFESTS_MAX = PolicyCodec.MANIFESTS_MAX;

  /** The limit of batches in all manifests together. */
  public static final int DIGESTS_MAX = PolicyCodec.DIGESTS_MAX;

  /** Additions stop here. The rest of a policy is left for manifests and removals. */
  static final int ADDED_BYTES_MAX = 112 * 1024;

  /** Format 3 permits so much more, so that a policy that is full of members still takes the role and the invitation of a fleet. */
  private static final int FLEET_BYTES = 2 * 1024;

  static final int MANIFEST_BYTES = Manifest.DIGEST_SIZE + Integer.BYTES;
  private static final String IDENTITY = "[0-9a-fA-F]{64}";
  private static final long NUMBER_MAX = 0xffffffffL;

  private final PrivateNetwork network;
  private final OwnerCertificate owner;
  private final long number;
  private final Map<String, RoleRights> roles = new LinkedHashMap<>();
  private final Map<PeerId, PolicyEntry> entries = new LinkedHashMap<>();
  private final List<Manifest.Name> manifests;
  private Policy.@Nullable Extension extension;
  private List<Bytes> ancestors = List.of();
  private final Map<Manifest.Name, Manifest> seals = new HashMap<>();
  private Policy.@Nullable Notice notice;
  private boolean hasAdded;

  private PolicyEditor(
      PrivateNetwork network, OwnerCertificate owner, long number, Policy.Content from) {
    this.network = network;
    this.owner = owner;
    this.number = number;
    from.roles().forEach(role -> roles.put(role.name(), role));
    from.entries().forEach(entry -> entries.put(entry.key(), entry));
    this.manifests = new ArrayList<>(from.manifests());
    this.extension = from.extension();
  }

  /** The first version: the built-in roles, and no member. */
  public static PolicyEditor first(PrivateNetwork network, SigningIdentity root, PeerId ownerKey) {
    List<String> all = List.of("*");
    List<RoleRights> roles = List.of(
        new RoleRights(MEMBER_ROLE, all, all, all),
        new RoleRights(RELAY_ROLE, List.of(), List.of(), List.of()));
    OwnerCertificate owner = OwnerCertificate.issue(network, root, 1, ownerKey);
    return new PolicyEditor(
        network, owner, 1, new Policy.Content(owner, 0, roles, List.of(), List.of()));
  }

  /** The version after this one. */
  public static PolicyEditor after(Policy policy) {
    if (policy.version().number() == NUMBER_MAX) {
      throw new IllegalStateException(
          "the policy has its last version number; recover the network with the root key");
    }
    PolicyEditor draft = new PolicyEditor(
        policy.network(),
        policy.content().owner(),
        policy.version().number() + 1,
        policy.content());
    draft.seals.putAll(policy.seals());
    draft.ancestors = Stream.concat(
            Stream.of(policy.version().shortHash()), ancestorsOf(policy).stream())
        .limit(ANCESTORS_MAX)
        .toList();
    return draft;
  }

  private static List<Bytes> ancestorsOf(Policy policy) {
    Policy.Extension extension = policy.content().extension();
    return extension == null ? List.of() : extension.ancestors();
  }

  /** The same roles and members under another owner key, in the epoch after the given one. */
  public static PolicyEditor recover(
      Policy policy, long lastEpoch, SigningIdentity root, PeerId ownerKey) {
    if (lastEpoch >= NUMBER_MAX) {
      throw new IllegalStateException("the network has its last epoch; create a new network");
    }
    PolicyEditor draft = new PolicyEditor(
        policy.network(),
        OwnerCertificate.issue(policy.network(), root, lastEpoch + 1, ownerKey),
        1,
        policy.content());
    draft.seals.putAll(policy.seals());
    return draft;
  }

  /** A name as it is stored: in NFC, and without spaces around it. */
  public static String name(String what, String typed) {
    String name = normal(typed);
    if (!PolicyCodec.isName(name)) {
      throw new IllegalArgumentException(what + " " + shown(typed)
          + " is wrong: expected letters, digits and . _ @ -, at most " + PolicyCodec.NAME_BYTES_MAX
          + " bytes, starting with a letter or a digit");
    }
    return name;
  }

  /** The same for a member, whose name may have levels in format 3. */
  public static String memberName(String typed) {
    String name = normal(typed);
    if (name.contains("/") && !PolicyCodec.hasLevels(name)) {
      throw new IllegalArgumentException(
          "the member name " + shown(typed) + " is wrong: expected at most "
              + EnrollerEntry.DEPTH_MAX + " levels and " + PolicyCodec.NAME_BYTES_MAX
              + " bytes. Each level has letters, digits and . _ @ -, and starts with a letter or a digit");
    }
    return name.contains("/") ? name : name("the member name", typed);
  }

  /** An argument in the wrong place may be a secret. */
  static String shown(String typed) {
    return Invitation.mayBeIn(typed)
        ? "(not shown: it looks like an invitation or a key)"
        : InvisibleCharacters.quoted(typed);
  }

  static String normal(String typed) {
    return Normalizer.normalize(typed.strip(), Normalizer.Form.NFC);
  }

  // Format 2.

  /** Changes to format 2. Every role may read everything, as before. */
  public PolicyEditor upgrade(List<DialTarget> bootstrap) {
    if (extension == null) {
      Map<String, List<String>> reads = new HashMap<>();
      for (RoleRights role : roles.values()) {
        if (RightPattern.hasTemplate(role)) {
          throw new IllegalStateException(
              "role '" + role.name()
                  + "' has a pattern with {id} or {name}, which would become a template. Take it out, upgrade, and set it again");
        }
        reads.put(role.name(), Policy.EVERYTHING);
      }
      extension = new Policy.Extension(Map.copyOf(reads), List.of(), false, ancestors, notice, null)
          .withBootstrap(bootstrap, Invitation.hasUrl(bootstrap));
    }
    return this;
  }

  /** The refusal of what format 1 lacks. */
  public static IllegalStateException needsUpgrade(String what) {
    return new IllegalStateException(what + " needs policy format 2; upgrade the network first");
  }

  private Policy.Extension extension(String what) {
    if (extension == null) {
      throw needsUpgrade(what);
    }
    return extension;
  }

  /** Tells the members where to find the network. */
  public PolicyEditor setBootstrap(List<DialTarget> bootstrap) {
    extension = extension("an address for the members").withBootstrap(bootstrap, true);
    return this;
  }

  /** Replaces the patterns that a role may read. */
  public PolicyEditor setReads(String typedRole, List<String> typed) {
    String role = role(typedRole);
    refuseApplicantRole(role, "set the rights to read");
    List<String> patterns =
        patterns(typed, extension("a right to read").reads().getOrDefault(role, List.of()));
    if (role.equals(RELAY_ROLE) && !patterns.contains("*")) {
      throw new IllegalArgumentException(
          "the role '" + RELAY_ROLE + "' must read everything; add another role");
    }
    int before = size();
    changeReads(reads -> reads.put(role, patterns));
    hasAdded |= size() > before;
    return this;
  }

  /**
   * Announces that a role will have the rights to publish that it has in a later policy.
   *
   * @param member who will get that role; null for those who have it
   */
  public PolicyEditor announce(@Nullable String member, String role, Policy later) {
    PeerId node = member == null ? null : identity(member);
    notice = new Policy.Notice(
        member == null,
        node != null ? node.toString() : normal(member == null ? role : member),
        later.publishes(normal(role)));
    return this;
  }

  private void changeReads(Consumer<Map<String, List<String>>> change) {
    if (extension != null) {
      Map<String, List<String>> reads = new HashMap<>(extension.reads());
      change.accept(reads);
      extension = extension.withReads(reads);
    }
  }

  // Format 3.

  /** Changes from format 2 to format 3, which adds the role of applicants. */
  public PolicyEditor delegate() {
    Policy.Extension present = extension("policy format 3");
    if (present.delegation() != null) {
      return this;
    }
    if (roles.containsKey(Policy.APPLICANT_ROLE)) {
      throw new IllegalStateException("the role name '" + Policy.APPLICANT_ROLE
          + "' is built into policy format 3. Assign its members another role, and remove it");
    }
    for (RoleRights role : roles.values()) {
      if (Stream.concat(
              Stream.of(Right.values()).flatMap(right -> right.patterns(role).stream()),
              present.reads().getOrDefault(role.name(), List.of()).stream())
          .anyMatch(RightPattern::hasLevels)) {
        throw new IllegalStateException(
            "role '" + role.name()
                + "' has a pattern such as {name:1}, which would become a template. Take it out, upgrade, and set it again");
      }
    }
    setRole(new RoleRights(Policy.APPLICANT_ROLE, List.of(), List.of(), List.of()))
        .setReads(Policy.APPLICANT_ROLE, List.of());
    extension = extension("policy format 3").withDelegation(Delegation.EMPTY);
    hasAdded = false; // a policy that is full of members can be upgraded
    return this;
  }

  private boolean isDelegating() {
    return extension != null && extension.delegation() != null;
  }

  private static String needsFormat3(String what) {
    return what + " needs policy format 3; upgrade the network to that format first";
  }

  private Delegation delegation(String what) {
    if (extension == null || extension.delegation() == null) {
      throw new IllegalStateException(needsFormat3(what));
    }
    return extension.delegation();
  }

  /** The draft of its enrollers. */
  public EnrollerEditor enrollers() {
    Delegation present = delegation("an enroller");
    return new EnrollerEditor(this, present.enrollers());
  }

  void setEnrollers(List<EnrollerEntry> enrollers, @Nullable Manifest seal) {
    extension = extension("an enroller")
        .withDelegation(
            new Delegation(List.copyOf(enrollers), delegation("an enroller").manifestTopics()));
    if (seal != null) {
      seals.put(seal.name(), seal);
    }
  }

  /** Whether an entry or the owner has this key. */
  boolean hasKey(PeerId key) {
    return entries.containsKey(key) || key.equals(owner.key()) || key.equals(network.root());
  }

  /** In format 3, tells edge nodes on which topics a manifest has batches. */
  public PolicyEditor setManifestTopics(Manifest.Name manifest, TopicFilter topics) {
    List<String> prefixes = Delegation.summarize(topics);
    if (isDelegating() && !prefixes.isEmpty()) {
      Delegation present = delegation("a manifest's topics");
      Map<Bytes, List<String>> all = new HashMap<>(present.manifestTopics());
      all.put(manifest.hash(), prefixes);
      extension = extension("a manifest's topics")
          .withDelegation(new Delegation(present.enrollers(), Map.copyOf(all)));
    }
    return this;
  }

  private void refuseApplicantRole(String role, String action) {
    if (isDelegating() && role.equals(Policy.APPLICANT_ROLE)) {
      throw new IllegalArgumentException("can't " + action + ": the role '" + role
          + "' is built in, has no rights, and is only for invitations");
    }
  }

  // Roles.

  /** Adds a role that reads everything, or replaces a role's other rights. */
  public PolicyEditor setRole(RoleRights role) {
    String name = unreserved("the role name", role.name());
    refuseApplicantRole(name, "set the rights");
    if (!roles.containsKey(name) && roles.size() == PolicyCodec.ROLES_MAX) {
      throw new IllegalStateException("can't add role '" + name + "': the limit of "
          + PolicyCodec.ROLES_MAX + " roles is reached");
    }
    int before = size();
    RoleRights old =
        roles.getOrDefault(name, new RoleRights(name, List.of(), List.of(), List.of()));
    roles.put(
        name,
        new RoleRights(
            name,
            patterns(role.publish(), old.publish()),
            patterns(role.handle(), old.handle()),
            patterns(role.request(), old.request())));
    changeReads(reads -> reads.putIfAbsent(name, Policy.EVERYTHING));
    hasAdded |= size() > before;
    return this;
  }

  /** A pattern from format 1 may keep its braces. */
  private List<String> patterns(List<String> typed, List<String> old) {
    List<String> patterns = typed.stream().distinct().toList();
    if (patterns.size() > PolicyCodec.PATTERNS_MAX) {
      throw new IllegalArgumentException(
          "a right has at most " + PolicyCodec.PATTERNS_MAX + " patterns, not " + patterns.size());
    }
    for (String pattern : patterns) {
      RightPattern.check(pattern);
      if (extension != null && !old.contains(pattern)) {
        RightPattern.checkTemplates(pattern);
        if (RightPattern.hasLevels(pattern)) {
          delegation("a template with levels");
        }
      }
    }
    return patterns;
  }

  /** Removes a role that no entry has. */
  public PolicyEditor removeRole(String typed) {
    String name = role(typed);
    refuseApplicantRole(name, "remove the role");
    for (EnrollerEntry enroller :
        isDelegating() ? delegation("an enroller").enrollers() : List.<EnrollerEntry>of()) {
      if (enroller.role().equals(name) || enroller.hostRole().equals(name)) {
        throw new IllegalStateException(
            "can't remove role '" + name + "': enroller '" + enroller.name() + "' names it");
      }
    }
    for (PolicyEntry entry : entries.values()) {
      if (entry.member().role().equals(name)) {
        throw new IllegalStateException(
            "can't remove role '" + name + "': member '" + entry.member().name() + "' has it"
                + (entry.isRemoved() ? "; prune the removed members first" : ""));
      }
    }
    roles.remove(name);
    changeReads(reads -> reads.remove(name));
    return this;
  }

  String role(String typed) {
    if (!roles.containsKey(normal(typed))) {
      throw new IllegalArgumentException(
          normal(typed).equals(Policy.APPLICANT_ROLE) && !isDelegating()
              ? needsFormat3("the role " + shown(typed))
              : "there is no role " + shown(typed) + "; known are " + roles.keySet());
    }
    return normal(typed);
  }

  static String unreserved(String what, String typed) {
    String name = name(what, typed);
    if (name.equals(Policy.OWNER.name()) || name.matches(IDENTITY)) {
      throw new IllegalArgumentException(what + " '" + name + "' is reserved");
    }
    return name;
  }

  // Members.

  /** Adds the key of an invitation, or that of a node. A node may also join a member that is pinned. */
  public PolicyEditor add(PeerId key, boolean isInvitation, String typedName, String role) {
    String name = isDelegating() && typedName.contains("/")
        ? memberName(typedName)
        : unreserved("the member name", typedName);
    if (!isInvitation) {
      refuseApplicantRole(role(role), "add a node");
    }
    checkName(name, isInvitation, role);
    PolicyEntry known = entries.get(key);
    if (known != null && (!known.isRemoved() || known.isInvitation())) {
      throw new IllegalArgumentException(
          key + " is already in the policy, as '" + known.member().name() + "'");
    }
    // Under another name, a later prune would hand the node back to its invitation.
    if (known != null && openInvitations().contains(known.member().name())) {
      throw new IllegalArgumentException(key + " is a removed node of member '"
          + known.member().name() + "', whose invitation is open; resume the node with force");
    }
    entries.put(
        key,
        new PolicyEntry(key, isInvitation, new MemberStatus(name, role(role), MemberState.ACTIVE)));
    hasAdded = true;
    return this;
  }

  /** The nodes of a member share its topics. So a further one must be meant for it, which its role shows. */
  private void checkName(String name, boolean isInvitation, String role) {
    List<String> present = named(name).stream()
        .filter(entry -> !entry.isRemoved())
        .map(entry -> entry.member().role())
        .distinct()
        .toList();
    if (present.isEmpty()) {
      return;
    }
    boolean isPinned = !openInvitations().contains(name);
    if (isInvitation || !isPinned) {
      throw new IllegalArgumentException("there is a member '" + name
          + "' already; choose another name, or remove that member first. A further node of it "
          + (isPinned
              ? "is added by its identity"
              : "joins with its invitation, or is added once the member is pinned"));
    }
    if (named(name).stream().noneMatch(entry -> entry.member().isActive())) {
      throw new IllegalArgumentException(
          "member '" + name + "' is suspended; resume or remove it before you add a node");
    }
    if (!present.contains(role(role))) {
      throw new IllegalArgumentException("member '" + name + "' has the role '" + present.get(0)
          + "', not '" + role(role) + "'; give a further node the same role");
    }
  }

  /** Whether a member of this name exists, and is not removed. */
  public boolean hasMember(String name) {
    return named(normal(name)).stream().anyMatch(entry -> !entry.isRemoved());
  }

  /**
   * The entries of a member, or that of one node. A node of an invitation gets its own entry.
   *
   * @param member a name, or a node's identity
   * @param issuers the invitation key of each node, or null if it is not known
   */
  public List<PeerId> select(String member, Function<PeerId, @Nullable Issuer> issuers) {
    String name = normal(member);
    if (!name.matches(IDENTITY)) {
      List<PolicyEntry> found = named(name);
      if (found.isEmpty() && isDelegating() && enrollers().covers(name)) {
        throw new IllegalArgumentException(
            "the policy does not list " + shown(member)
                + ". An enrolled device has its enroller's role, and can only be suspended, resumed or removed");
      }
      if (found.isEmpty()) {
        throw new IllegalArgumentException("there is no member " + shown(member)
            + "; give a name from the list of members, or a node's whole identity");
      }
      return found.stream().map(PolicyEntry::key).toList();
    }
    PeerId node = PeerId.parse(name);
    Issuer issuer = issuers.apply(node);
    PolicyEntry invitation = entries.get(Issuer.keyOf(issuer));
    MemberStatus enrolled = issuer != null && issuer.isNamed() && isDelegating()
        ? enrollers().member(issuer)
        : MemberStatus.UNKNOWN;
    if (!enrolled.equals(MemberStatus.UNKNOWN)) {
      entries.putIfAbsent(node, new PolicyEntry(node, false, enrolled));
    }
    if (!entries.containsKey(node)) {
      if (invitation == null || !invitation.isInvitation()) {
        throw new IllegalArgumentException("no member that answered knows the node " + node
            + "; check the identity, or name its invitation");
      }
      entries.put(node, new PolicyEntry(node, false, invitation.member()));
    }
    return List.of(node);
  }

  /** The node that a text names; null if it is no identity. */
  public static @Nullable PeerId identity(String member) {
    return normal(member).matches(IDENTITY) ? PeerId.parse(normal(member)) : null;
  }

  private List<PolicyEntry> named(String name) {
    return entries.values().stream()
        .filter(entry -> entry.member().name().equals(name))
        .toList();
  }

  /** Suspends, resumes or removes entries. A removed one stays removed. */
  public PolicyEditor setState(List<PeerId> keys, MemberState state) {
    List<PolicyEntry> changed = present(keys);
    if (changed.isEmpty() && state != MemberState.REMOVED) {
      throw removed(keys);
    }
    changed.forEach(entry -> entries.put(entry.key(), entry.with(state)));
    return this;
  }

  /**
   * Resumes entries. If all are removed, it brings back the one invitation, or else the one node. All
   * that it has signed is valid again. A name may also have stolen predecessors, so no more.
   */
  public PolicyEditor revive(List<PeerId> keys) {
    if (!present(keys).isEmpty()) {
      return setState(keys, MemberState.ACTIVE);
    }
    List<PolicyEntry> all =
        keys.stream().map(key -> Objects.requireNonNull(entries.get(key))).toList();
    List<PolicyEntry> invitations =
        all.stream().filter(PolicyEntry::isInvitation).toList();
    List<PolicyEntry> meant = invitations.isEmpty() ? all : invitations;
    if (meant.size() > 1) {
      throw new IllegalArgumentException(
          "several removed keys have the name '" + meant.get(0).member().name() + "'; name one of "
              + meant.stream().map(PolicyEntry::key).toList());
    }
    entries.put(meant.get(0).key(), meant.get(0).with(MemberState.ACTIVE));
    return this;
  }

  /** Gives entries another role. */
  public PolicyEditor assign(List<PeerId> keys, String role) {
    refuseApplicantRole(role(role), "assign the role");
    if (present(keys).isEmpty()) {
      throw removed(keys);
    }
    for (PolicyEntry entry : present(keys)) {
      MemberStatus member = entry.member();
      entries.put(
          entry.key(),
          new PolicyEntry(
              entry.key(),
              entry.isInvitation(),
              new MemberStatus(member.name(), role(role), member.state())));
    }
    return this;
  }

  private List<PolicyEntry> present(List<PeerId> keys) {
    return keys.stream()
        .map(key -> Objects.requireNonNull(entries.get(key)))
        .filter(entry -> !entry.isRemoved())
        .toList();
  }

  private IllegalArgumentException removed(List<PeerId> keys) {
    return new IllegalArgumentException(
        "member '" + Objects.requireNonNull(entries.get(keys.get(0))).member().name()
            + "' is removed; invite it again, or resume it with force");
  }

  /** The key of a member's invitation, which has not ended. */
  public PeerId invitation(String member) {
    return present(select(member, node -> null)).stream()
        .filter(PolicyEntry::isInvitation)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("member '" + normal(member) + "' has no open invitation"))
        .key();
  }

  /** Ends an invitation, and lists these nodes in its place. No existing entry changes. */
  public PolicyEditor pin(PeerId invitation, Collection<PeerId> nodes) {
    PolicyEntry ended = Objects.requireNonNull(entries.remove(invitation));
    nodes.forEach(node -> entries.putIfAbsent(node, new PolicyEntry(node, false, ended.member())));
    hasAdded |= nodes.size() > 1;
    return this;
  }

  /** Drops removed entries. A node stays while an invitation or a grant of its name could admit it again. */
  public PolicyEditor pruneEntries() {
    return pruneEntries(node -> false);
  }

  /** The same. The nodes that have used another invitation stay too. */
  public PolicyEditor pruneEntries(Predicate<PeerId> hasOtherInvitation) {
    Set<String> open = openInvitations();
    entries
        .values()
        .removeIf(entry -> entry.isRemoved()
            && !hasOtherInvitation.test(entry.key())
            && (entry.isInvitation()
                || (!open.contains(entry.member().name())
                    && !(isDelegating() && enrollers().covers(entry.member().name())))));
    return this;
  }

  private Set<String> openInvitations() {
    return entries.values().stream()
        .filter(entry -> entry.isInvitation() && !entry.isRemoved())
        .map(entry -> entry.member().name())
        .collect(Collectors.toSet());
  }

  // Manifests.

  /** How many batches a further manifest may have. */
  public int manifestCapacity() {
    return manifests.size() == PolicyCodec.MANIFESTS_MAX
        ? 0
        : PolicyCodec.DIGESTS_MAX
            - manifests.stream().mapToInt(Manifest.Name::count).sum();
  }

  /** Keeps the batches of a manifest valid. */
  public PolicyEditor addManifest(Manifest.Name manifest) {
    if (manifest.count() > 0 && !manifests.contains(manifest)) {
      if (manifest.count() > manifestCapacity()) {
        throw manifestsFull();
      }
      manifests.add(manifest);
    }
    return this;
  }

  /** The manifests, the oldest first. */
  public List<Manifest.Name> manifests() {
    return List.copyOf(manifests);
  }

  /** Puts a manifest in the place of others. An empty one drops them. */
  public PolicyEditor replaceManifests(List<Manifest.Name> old, Manifest.Name next) {
    int position = manifests.indexOf(old.get(0));
    manifests.removeAll(old);
    if (next.count() > 0 && !manifests.contains(next)) {
      manifests.add(position, next);
    }
    return this;
  }

  /** The refusal of a manifest that does not fit. */
  public static IllegalStateException manifestsFull() {
    return new IllegalStateException(
        "the messages to keep exceed the limit of " + PolicyCodec.MANIFESTS_MAX + " manifests or "
            + PolicyCodec.DIGESTS_MAX + " batches; purge them, or prune old manifests");
  }

  /** Drops the oldest manifests. Their batches become void. */
  public PolicyEditor pruneManifests(int count) {
    if (count < 0 || count > manifests.size()) {
      throw new IllegalArgumentException(
          "can't prune " + count + " manifests: the policy has " + manifests.size());
    }
    manifests.subList(0, count).clear();
    return this;
  }

  // The result.

  private Policy.Content content() {
    return content(ancestors);
  }

  private Policy.Content content(List<Bytes> named) {
    return new Policy.Content(
        owner,
        number,
        List.copyOf(roles.values()),
        List.copyOf(entries.values()),
        List.copyOf(manifests),
        extension == null
            ? null
            : new Policy.Extension(
                extension.reads(),
                extension.bootstrap(),
                listsUrls(extension),
                named,
                notice,
                drafted(extension.delegation())));
  }

  /** It has the topics of the present manifests only. */
  private @Nullable Delegation drafted(@Nullable Delegation delegation) {
    if (delegation == null) {
      return null;
    }
    Map<Bytes, List<String>> topics = new HashMap<>(delegation.manifestTopics());
    topics
        .keySet()
        .retainAll(manifests.stream().map(Manifest.Name::hash).collect(Collectors.toSet()));
    return new Delegation(delegation.enrollers(), Map.copyOf(topics));
  }

  /** The URLs take the place of one role. A network that has none may use that place for a role. */
  private boolean listsUrls(Policy.Extension drafted) {
    boolean fits = UrlRole.fitsBeside(List.copyOf(roles.values()));
    if (!fits && Invitation.hasUrl(drafted.bootstrap())) {
      throw new IllegalStateException(
          "a network with a URL among its addresses has at most " + (PolicyCodec.ROLES_MAX - 1)
              + " roles, and none with the name '" + UrlRole.NAME + "'; remove a role");
    }
    return fits && drafted.listsUrls();
  }

  /** The size without manifests. */
  private int size() {
    return PolicyCodec.encode(content()).length
        + PolicyCodec.SIGNATURE_SIZE
        - manifests.size() * MANIFEST_BYTES;
  }

  /** Whether the draft changes nothing of this policy. */
  public boolean isSameAs(Policy policy) {
    Policy.Content old = policy.content();
    return content(ancestorsOf(policy))
        .equals(new Policy.Content(
            old.owner(), number, old.roles(), old.entries(), old.manifests(), old.extension()));
  }

  /** Signs the draft. */
  public Policy sign(SigningIdentity ownerKey) {
    if (extension != null) {
      RightPattern.checkNames(content(), extension.reads());
    }
    if (isDelegating()) {
      new EnrollerRules(
              content(),
              extension("an enroller").reads(),
              delegation("an enroller").enrollers())
          .check();
    }
    int max = hasAdded
        ? addedBytesMax(isDelegating())
        : PolicyMessage.BYTES_MAX - PolicyCodec.MANIFESTS_MAX * MANIFEST_BYTES;
    if (isDelegating() && size() > max) { // then edge nodes fetch every manifest
      extension = extension("an enroller")
          .withDelegation(new Delegation(delegation("an enroller").enrollers(), Map.of()));
    }
    if (size() > max) {
      throw new IllegalStateException(
          "the policy is full: it would have " + size() + " bytes, and the limit is " + max
              + "; prune removed members, or let nodes share an invitation");
    }
    return Policy.sign(network, content(), ownerKey).withSeals(seals, null);
  }

  /** The size at which a policy takes no further addition. */
  static int addedBytesMax(boolean isDelegating) {
    return ADDED_BYTES_MAX + (isDelegating ? FLEET_BYTES : 0);
  }
}
