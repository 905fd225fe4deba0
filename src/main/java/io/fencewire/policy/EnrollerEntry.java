package io.fencewire.policy;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An enroller in a policy of format 3.
 *
 * @param role the one that its grants give
 * @param hostRole that of the nodes which may answer for it
 * @param prefix the start of each name that it grants; it ends with a slash
 * @param depth the number of levels of each such name
 * @param serialMax no grant with a higher serial is valid
 * @param isRetired whether it takes no further applications
 * @param seal the manifest of its only valid grants; null unless the owner has sealed it
 */
public record EnrollerEntry(
    PeerId key,
    String name,
    String role,
    String hostRole,
    String prefix,
    int depth,
    long serialMax,
    boolean isRetired,
    Manifest.@Nullable Name seal,
    SerialSet suspended,
    SerialSet removed) {
  /** The limit of a prefix. With the rest, a name fits an entry of the policy. */
  public static final int PREFIX_BYTES_MAX = PolicyCodec.NAME_BYTES_MAX - Issuer.NAME_BYTES_MAX;

  /** The limit of the levels of a name. */
  public static final int DEPTH_MAX = 8;

  /** The limit of enrollers in a policy. */
  public static final int ENROLLERS_MAX = 128;

  /** So many bits of its key name it in a code. */
  public static final int TAG_BITS = 20;

  private static final String TOPICS = TopicMessage.OF_NODES + "enrol.";

  /** The topic of the requests that it answers. */
  public String topic() {
    return TOPICS + name;
  }

  /** The name of the enroller that has this topic; null for any other topic. */
  public static @Nullable String nameIn(String topic) {
    return topic.startsWith(TOPICS) ? topic.substring(TOPICS.length()) : null;
  }

  /** The first bits of a key. No two enrollers of a policy share them. */
  public static int tagOf(PeerId key) {
    return ByteBuffer.wrap(key.toBytes()).getInt() >>> (Integer.SIZE - TAG_BITS);
  }

  static int levels(String text) {
    int count = 1;
    for (int at = text.indexOf('/'); at >= 0; at = text.indexOf('/', at + 1)) {
      count++;
    }
    return count;
  }

  /** Whether a whole name has its prefix and its depth. */
  public boolean covers(String member) {
    return member.startsWith(prefix) && levels(member) == depth;
  }

  /**
   * The part of a typed name that a grant carries.
   *
   * @throws IllegalArgumentException if it can't grant that name
   */
  public String suffixOf(String typed) {
    String member = PolicyEditor.memberName(typed);
    if (!covers(member)) {
      throw new IllegalArgumentException("enroller '" + name + "' can't grant the name '" + member
          + "': expected " + depth + " levels, which begin with '" + prefix + "'");
    }
    String suffix = member.substring(prefix.length());
    int bytes = suffix.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > Issuer.NAME_BYTES_MAX) {
      throw new IllegalArgumentException("the name '" + member + "' has " + bytes + " bytes after '"
          + prefix + "', and the limit is " + Issuer.NAME_BYTES_MAX);
    }
    return suffix;
  }

  /** The member that one of its grants names, whatever its seal says. */
  public MemberStatus member(Issuer grant) {
    String member = prefix + grant.name();
    if (grant.serial() > serialMax || levels(member) != depth) {
      return MemberStatus.UNKNOWN;
    }
    return new MemberStatus(member, role, stateOf(grant.serial()));
  }

  /** What the owner has decided about a serial. */
  public MemberState stateOf(long serial) {
    return removed.has(serial)
        ? MemberState.REMOVED
        : suspended.has(serial) ? MemberState.SUSPENDED : MemberState.ACTIVE;
  }

  /** The same with these serials in one state. */
  EnrollerEntry with(List<Issuer> grants, MemberState state) {
    return new EnrollerEntry(
        key,
        name,
        role,
        hostRole,
        prefix,
        depth,
        serialMax,
        isRetired,
        seal,
        suspended.with(grants.stream().mapToLong(Issuer::serial), state == MemberState.SUSPENDED),
        removed.with(grants.stream().mapToLong(Issuer::serial), state == MemberState.REMOVED));
  }

  /** The same when it takes no further applications. */
  EnrollerEntry retired(Manifest.@Nullable Name itsSeal) {
    return new EnrollerEntry(
        key, name, role, hostRole, prefix, depth, serialMax, true, itsSeal, suspended, removed);
  }

  /** Whether a later entry gives each grant that this one has not removed the same name and role. */
  boolean isKeptBy(@Nullable EnrollerEntry later) {
    return later != null
        && later.removed.countMissingIn(removed) == 0
        && later.role.equals(role)
        && later.prefix.equals(prefix)
        && later.depth == depth
        && later.serialMax >= serialMax
        && Objects.equals(later.seal, seal);
  }

  void encode(List<String> roles, ByteWriter out) {
    TopicMessage.encode(name, out.bytes(key.toBytes()));
    TopicMessage.encode(prefix, out.u8(roles.indexOf(role)).u8(roles.indexOf(hostRole)));
    out.u8(depth).u32(serialMax).u8(isRetired ? 1 : 0).u8(seal == null ? 0 : 1);
    if (seal != null) {
      out.bytes(seal.hash()).u32(seal.count());
    }
    suspended.encode(out);
    removed.encode(out);
  }

  static EnrollerEntry decode(List<RoleRights> roles, ByteReader in) throws WireException {
    PeerId key = PolicyCodec.key(in);
    String name = PolicyCodec.name(in);
    int role = in.u8("role");
    int hostRole = in.u8("host role");
    String prefix = PolicyCodec.name(in);
    int depth = in.u8("depth");
    long serialMax = in.u32("highest serial");
    if (Math.max(role, hostRole) >= roles.size()
        || !prefix.endsWith("/")
        || prefix.getBytes(StandardCharsets.UTF_8).length > PREFIX_BYTES_MAX
        || depth < levels(prefix)
        || depth > DEPTH_MAX
        || serialMax > SerialSet.SERIAL_MAX) {
      throw new WireException(
          "a policy has an enroller with an unknown role, or a wrong prefix, depth or highest serial");
    }
    return new EnrollerEntry(
        key,
        name,
        roles.get(role).name(),
        roles.get(hostRole).name(),
        prefix,
        depth,
        serialMax,
        in.flag("retired"),
        in.flag("sealed") ? decodeSeal(in) : null,
        SerialSet.decode(in),
        SerialSet.decode(in));
  }

  private static Manifest.Name decodeSeal(ByteReader in) throws WireException {
    Bytes hash = in.bytes(Manifest.DIGEST_SIZE, "seal");
    long count = in.u32("grants of a seal");
    if (count > SerialSet.SERIAL_MAX) {
      throw new WireException("a policy has a seal of " + count + " grants");
    }
    return new Manifest.Name(hash, (int) count);
  }
}
