package io.fencewire.policy;

import io.fencewire.common.BoundedMap;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges connections, requests and batches by one policy and the manifests that a node has.
 * Immutable. It reads no clock, and expects that signatures are verified.
 */
public final class Authorizer {
  /** That of a network without a policy. It permits everything. */
  public static final Authorizer OPEN = new Authorizer(null, Map.of());

  /** That of a member which has no policy yet. It permits nothing. */
  static final Authorizer JOINING = new Authorizer(null, Map.of());

  /** What a batch is. */
  public enum Verdict {
    /** Its author's role permits it, or a manifest has its digest. */
    VALID,
    VOID,
    /** The policy or a manifest has not arrived. The batch is not accepted. */
    UNDECIDED
  }

  private static final int SCOPES_MAX = 32_768;

  private final @Nullable Policy policy;
  private final Bytes networkId;
  private final Map<Manifest.Name, Manifest> manifests = new LinkedHashMap<>();
  private final List<Manifest.Name> missing = new ArrayList<>();
  // The prefixes of the topics of those manifests that this node neither has nor needs.
  private final List<String> skippedTopics = new ArrayList<>();

  // While a manifest is missing: the last complete authorizer since the start, if there was one.
  private final @Nullable Authorizer settled;

  // Each request of a device needs its scope, and expanding the patterns of a role takes long.
  private final Map<Certified, ReadScope> scopes = new BoundedMap<>(SCOPES_MAX, true);

  private record Certified(PeerId node, @Nullable Issuer issuer) {}

  Authorizer(@Nullable Policy policy, Map<Manifest.Name, Manifest> known) {
    this(policy, known, null);
  }

  Authorizer(
      @Nullable Policy policy, Map<Manifest.Name, Manifest> known, @Nullable Authorizer before) {
    this(policy, known, before, name -> true);
  }

  /**
   * Follows another one. Keeps those of the manifests that the policy names.
   *
   * @param policy with its seals
   * @param isNeeded whether a manifest that is not here counts as missing
   */
  Authorizer(
      @Nullable Policy policy,
      Map<Manifest.Name, Manifest> known,
      @Nullable Authorizer before,
      Predicate<Manifest.Name> isNeeded) {
    this.policy = policy;
    this.networkId = policy == null ? Bytes.EMPTY : policy.network().id();
    if (policy != null) {
      Stream.concat(policy.content().manifests().stream(), policy.sealNames()).forEach(name -> {
        Manifest manifest = known.get(name);
        if (manifest != null) {
          manifests.put(name, manifest);
        } else if (isNeeded.test(name)) {
          missing.add(name);
        } else if (policy.content().manifests().contains(name)) {
          skippedTopics.addAll(policy.delegation().topicsOf(name));
        }
      });
    }
    this.settled =
        missing.isEmpty() || before == null ? null : before.isComplete() ? before : before.settled;
  }

  /** Whether the network has no policy. */
  public boolean isOpen() {
    return equals(OPEN);
  }

  /** Null in an open network, and until the first one has arrived. */
  public @Nullable Policy policy() {
    return policy;
  }

  public PolicyVersion version() {
    return policy == null ? PolicyVersion.NONE : policy.version();
  }

  /** The policy's manifests that are here. */
  public Map<Manifest.Name, Manifest> manifests() {
    return Collections.unmodifiableMap(manifests);
  }

  /** Those that are not, and that this node needs. */
  public List<Manifest.Name> missingManifests() {
    return Collections.unmodifiableList(missing);
  }

  /** Whether it has a policy, and all of its manifests that this node needs. */
  public boolean isComplete() {
    return policy != null && missing.isEmpty();
  }

  /** See {@link Policy#member}. */
  public MemberStatus member(PeerId node, @Nullable Issuer issuer) {
    return policy == null ? MemberStatus.UNKNOWN : policy.member(node, issuer);
  }

  /** The same for a hub. Only the owner can name one, so no enroller's grant counts. */
  MemberStatus listedMember(PeerId node, @Nullable Issuer issuer) {
    return member(node, issuer == null || issuer.isNamed() ? null : issuer);
  }

  /** Why a node may not do this now; null if it may. */
  public @Nullable String denial(PeerId node, @Nullable Issuer issuer, Right right, String topic) {
    if (isOpen()) {
      return null;
    }
    MemberStatus member = member(node, issuer);
    if (policy != null && member.isActive() && policy.grants(node, member, right, topic)) {
      return right == Right.PUBLISH && policy.isClosing(node, member, topic)
          ? denial(
              node,
              member,
              "may not publish on '" + topic + "': the owner is taking that right away")
          : null;
    }
    if (policy != null
        && right != Right.PUBLISH
        && topic.equals(Right.MEMBERS)
        && policy.missingSeal(node, issuer) != null) {
      return null; // that node may be the only one from which the seal can be fetched
    }
    return denial(node, member, "may not " + EnumNames.of(right) + " on '" + topic + "'");
  }

  /** Why a node lacks a right that no wildcard grants; null if it is the owner, or its role names this topic among its requests. */
  public @Nullable String explicitDenial(
      PeerId node, @Nullable Issuer issuer, String topic, String action) {
    MemberStatus member = member(node, issuer);
    if (isOpen()) {
      return "in an open network, only hubs may " + action;
    }
    return member.equals(Policy.OWNER)
            || (policy != null
                && member.isActive()
                && policy.requests(member.role()).contains(topic))
        ? null
        : denial(
            node,
            member,
            "may not " + action + "; its role needs the right to request '" + topic
                + "', which no wildcard grants");
  }

  /** The topics on which a node may publish. */
  public TopicFilter publishTopics(PeerId node, @Nullable Issuer issuer) {
    MemberStatus member = member(node, issuer);
    return policy == null
        ? TopicFilter.ALL
        : ReadScope.of(policy.publishes(member.role()), node, member.name(), policy.knowsLevels())
            .topics();
  }

  /** Whether the policy can limit what a member reads. */
  public boolean hasReadRights() {
    return policy != null && policy.format() > 1;
  }

  /** What may be sent to a node. Compute it once for each peer and policy. */
  public ReadScope readScope(PeerId node, @Nullable Issuer issuer) {
    if (isOpen() || (policy != null && policy.format() == 1)) {
      return ReadScope.ALL;
    }
    synchronized (scopes) {
      return scopes.computeIfAbsent(new Certified(node, issuer), this::findScope);
    }
  }

  private ReadScope findScope(Certified one) {
    MemberStatus member = member(one.node, one.issuer);
    return policy == null || !member.isActive()
        ? ReadScope.NONE
        : ReadScope.of(policy.reads(member.role()), one.node, member.name(), policy.knowsLevels());
  }

  /** Why a node may not read a topic, or any topic of a pattern; null if it may. */
  public @Nullable String readDenial(PeerId node, @Nullable Issuer issuer, String selector) {
    return readScope(node, issuer).overlaps(TopicSelector.of(selector))
        ? null
        : denial(node, member(node, issuer), "may not read '" + TopicSelector.text(selector) + "'");
  }

  private String denial(PeerId node, MemberStatus member, String action) {
    return switch (member.state()) {
      case ACTIVE -> "role '" + member.role() + "' of member '" + member.name() + "' " + action;
      case SUSPENDED, REMOVED ->
        "node " + node.brief() + " of member '" + member.name() + "' with role '" + member.role()
            + "' is " + EnumNames.of(member.state()) + ", and " + action;
      case UNKNOWN ->
        "node " + node.brief() + " " + action + ": "
            + (policy == null
                ? "no member has admitted it yet"
                : "policy " + version() + " has neither its key nor its invitation");
    };
  }

  /** Whether such batches are valid without a manifest. */
  public boolean permits(PeerId author, @Nullable Issuer issuer, String topic) {
    return policy == null ? isOpen() : policy.permits(author, issuer, topic);
  }

  /** Whether this batch is valid without a manifest. */
  public boolean permits(Batch batch) {
    return policy == null ? isOpen() : policy.permits(batch);
  }

  /** Neither a batch's time nor its number counts: its author chooses both. */
  public Verdict judge(Batch batch) {
    if (permits(batch)) {
      return Verdict.VALID;
    }
    if (!manifests.isEmpty()) {
      byte[] digest = batch.digest(networkId);
      if (manifests.values().stream().anyMatch(manifest -> manifest.has(digest))) {
        return Verdict.VALID;
      }
    }
    return isComplete() && !mayBeSkipped(batch.log().author(), batch.issuer(), batch.topic())
        ? Verdict.VOID
        : Verdict.UNDECIDED;
  }

  /** Whether a manifest or a seal that this node does not fetch may keep such a batch valid. */
  private boolean mayBeSkipped(PeerId author, @Nullable Issuer issuer, String topic) {
    Manifest.Name seal = policy == null ? null : policy.missingSeal(author, issuer);
    return (seal != null && !missing.contains(seal))
        || skippedTopics.stream().anyMatch(topic::startsWith);
  }

  /**
   * Whether a batch that was accepted earlier must not be delivered or served. An undecided one stays
   * what it was. After a restart that is not known, so it is hidden until the manifest arrives.
   */
  public boolean isVoid(Batch batch) {
    return policy != null
        && judge(batch) != Verdict.VALID
        && !mayBeSkipped(batch.log().author(), batch.issuer(), batch.topic())
        && (settled == null || settled.isVoid(batch));
  }

  /** The same for a batch of which only these facts are left. An empty digest is in no manifest. */
  public boolean isVoid(PeerId author, @Nullable Issuer issuer, String topic, Bytes digest) {
    return policy != null
        && !policy.permits(author, issuer, topic)
        && !mayBeSkipped(author, issuer, topic)
        && (digest.size() != Manifest.DIGEST_SIZE
            || manifests.values().stream().noneMatch(one -> one.has(digest.toArray())))
        && (settled == null || settled.isVoid(author, issuer, topic, digest));
  }

  /** Whether a batch may be void now that was not under the other. */
  public boolean mayVoid(Authorizer before) {
    return policy != null
        && settled == null
        && (before.policy == null || !before.isComplete() || policy.mayVoid(before.policy));
  }
}
