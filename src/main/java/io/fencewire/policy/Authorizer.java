package io.fencewire.policy;

import io.fencewire.common.BoundedMap;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  // While a manifest is missing: the last complete authorizer since the start, if there was one.
  private final @Nullable Authorizer settled;

  // Each request of a device needs its scope, and expanding the patterns of a role takes long.
  private final Map<Certified, ReadScope> scopes = new BoundedMap<>(SCOPES_MAX, true);

  private record Certified(PeerId node, @Nullable PeerId issuer) {}

  Authorizer(@Nullable Policy policy, Map<Manifest.Name, Manifest> known) {
    this(policy, known, null);
  }

  /** Follows another one. Keeps those of the manifests that the policy names. */
  Authorizer(
      @Nullable Policy policy, Map<Manifest.Name, Manifest> known, @Nullable Authorizer before) {
    this.policy = policy;
    this.networkId = policy == null ? Bytes.EMPTY : policy.network().id();
    for (Manifest.Name name :
        policy == null ? List.<Manifest.Name>of() : policy.content().manifests()) {
      Manifest manifest = known.get(name);
      if (manifest == null) {
        missing.add(name);
      } else {
        manifests.put(name, manifest);
      }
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

  /** Those that are not. */
  public List<Manifest.Name> missingManifests() {
    return Collections.unmodifiableList(missing);
  }

  /** Whether it has a policy and all its manifests. */
  public boolean isComplete() {
    return policy != null && missing.isEmpty();
  }

  /** See {@link Policy#member}. */
  public MemberStatus member(PeerId node, @Nullable PeerId issuer) {
    return policy == null ? MemberStatus.UNKNOWN : policy.member(node, issuer);
  }

  /** Why a node may not do this now; null if it may. */
  public @Nullable String denial(PeerId node, @Nullable PeerId issuer, Right right, String topic) {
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
    return denial(node, member, "may not " + EnumNames.of(right) + " on '" + topic + "'");
  }

  /** Why a node lacks a right that no wildcard grants; null if it is the owner, or its role names this topic among its requests. */
  public @Nullable String explicitDenial(
      PeerId node, @Nullable PeerId issuer, String topic, String action) {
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
  public TopicFilter publishTopics(PeerId node, @Nullable PeerId issuer) {
    MemberStatus member = member(node, issuer);
    return policy == null
        ? TopicFilter.ALL
        : ReadScope.of(policy.publishes(member.role()), node, member.name()).topics();
  }

  /** Whether the policy can limit what a member reads. */
  public boolean hasReadRights() {
    return policy != null && policy.format() > 1;
  }

  /** What may be sent to a node. Compute it once for each peer and policy. */
  public ReadScope readScope(PeerId node, @Nullable PeerId issuer) {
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
        : ReadScope.of(policy.reads(member.role()), one.node, member.name());
  }

  /** Why a node may not read a topic, or any topic of a pattern; null if it may. */
  public @Nullable String readDenial(PeerId node, @Nullable PeerId issuer, String selector) {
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
  public boolean permits(PeerId author, @Nullable PeerId issuer, String topic) {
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
    return isComplete() ? Verdict.VOID : Verdict.UNDECIDED;
  }

  /**
   * Whether a batch that was accepted earlier must not be delivered or served. An undecided one stays
   * what it was. After a restart that is not known, so it is hidden until the manifest arrives.
   */
  public boolean isVoid(Batch batch) {
    return policy != null
        && judge(batch) != Verdict.VALID
        && (settled == null || settled.isVoid(batch));
  }

  /** The same for a batch of which only these facts are left. An empty digest is in no manifest. */
  public boolean isVoid(PeerId author, @Nullable PeerId issuer, String topic, Bytes digest) {
    return policy != null
        && !policy.permits(author, issuer, topic)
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
