package io.fencewire.policy;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Issuer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Changes the enrollers of a {@link PolicyEditor}'s draft. Each change returns that editor. */
public final class EnrollerEditor {
  private final PolicyEditor draft;
  private final Map<PeerId, EnrollerEntry> enrollers = new LinkedHashMap<>();

  EnrollerEditor(PolicyEditor draft, List<EnrollerEntry> present) {
    this.draft = draft;
    present.forEach(enroller -> enrollers.put(enroller.key(), enroller));
  }

  private PolicyEditor apply(@Nullable Manifest seal) {
    draft.setEnrollers(List.copyOf(enrollers.values()), seal);
    return draft;
  }

  /** Adds an enroller. A prefix may be typed without its last slash, or with a star after it. */
  public PolicyEditor add(
      PeerId key,
      String typedName,
      String role,
      String hostRole,
      String typedPrefix,
      int depth,
      long serialMax) {
    String name = PolicyEditor.unreserved("the enroller's name", typedName);
    String start = PolicyEditor.normal(typedPrefix).replaceFirst("/\\*?\\z", "");
    String prefix = start + "/";
    if (!PolicyCodec.hasLevels(start)
        || prefix.getBytes(StandardCharsets.UTF_8).length > EnrollerEntry.PREFIX_BYTES_MAX) {
      throw new IllegalArgumentException("the prefix " + PolicyEditor.shown(typedPrefix)
          + " is wrong: expected the first levels of a name, such as 'acme/', of at most "
          + EnrollerEntry.PREFIX_BYTES_MAX + " bytes");
    }
    if (depth < EnrollerEntry.levels(prefix) || depth > EnrollerEntry.DEPTH_MAX) {
      throw new IllegalArgumentException(
          "the depth counts all levels of a name. With the prefix '" + prefix + "' it must be "
              + EnrollerEntry.levels(prefix) + " to " + EnrollerEntry.DEPTH_MAX + ", not " + depth);
    }
    if (serialMax < 1 || serialMax > SerialSet.SERIAL_MAX) {
      throw new IllegalArgumentException(
          "an enroller's limit must be 1 to " + SerialSet.SERIAL_MAX + " grants, not " + serialMax);
    }
    if (enrollers.values().stream().anyMatch(one -> one.name().equals(name))) {
      throw new IllegalArgumentException("there is an enroller '" + name
          + "' already. A retired one stays for its grants, so choose another name");
    }
    if (enrollers.size() == EnrollerEntry.ENROLLERS_MAX) {
      throw new IllegalStateException("can't add enroller '" + name + "': the limit of "
          + EnrollerEntry.ENROLLERS_MAX + " enrollers is reached");
    }
    if (draft.hasKey(key)
        || enrollers.keySet().stream()
            .anyMatch(other -> EnrollerEntry.tagOf(other) == EnrollerEntry.tagOf(key))) {
      throw new IllegalStateException(
          "the new key resembles one in the policy; repeat the command");
    }
    enrollers.put(
        key,
        new EnrollerEntry(
            key,
            name,
            draft.role(role),
            draft.role(hostRole),
            prefix,
            depth,
            serialMax,
            false,
            null,
            SerialSet.NONE,
            SerialSet.NONE));
    return apply(null);
  }

  /** The enroller of a typed name. */
  public EnrollerEntry find(String name) {
    return enrollers.values().stream()
        .filter(one -> one.name().equals(PolicyEditor.normal(name)))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(
            "there is no enroller " + PolicyEditor.shown(name) + "; known are "
                + enrollers.values().stream().map(EnrollerEntry::name).toList()));
  }

  /** Whether any enroller can grant this name. */
  public boolean covers(String member) {
    return enrollers.values().stream().anyMatch(one -> one.covers(member));
  }

  /** Whatever a seal says. */
  MemberStatus member(Issuer grant) {
    EnrollerEntry enroller = enrollers.get(grant.key());
    return enroller == null ? MemberStatus.UNKNOWN : enroller.member(grant);
  }

  /** An enroller takes no further applications. Its grants stay valid. */
  public PolicyEditor retire(String name) {
    EnrollerEntry enroller = find(name);
    enrollers.put(enroller.key(), enroller.retired(enroller.seal()));
    return apply(null);
  }

  /** Retires an enroller, and leaves only the grants of this manifest valid. */
  public PolicyEditor seal(String name, Manifest grants) {
    EnrollerEntry enroller = find(name);
    enrollers.put(enroller.key(), enroller.retired(grants.name()));
    return apply(grants);
  }

  /** Suspends, resumes or removes the serials of these nodes. A removed one stays removed, unless {@code revives} is set. */
  public PolicyEditor setState(Collection<EnrolledNode> nodes, MemberState state, boolean revives) {
    enrollers.replaceAll((key, enroller) -> enroller.with(
        nodes.stream()
            .map(EnrolledNode::grant)
            .filter(grant -> grant.key().equals(key)
                && grant.serial() <= enroller.serialMax()
                && (revives || !enroller.removed().has(grant.serial())))
            .toList(),
        state));
    return apply(null);
  }
}
