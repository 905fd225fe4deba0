package io.fencewire.policy;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The bytes of a policy, without its signature. docs/internals/protocol.md has the format. */
final class PolicyCodec {
  static final int FORMAT_MAX = 3;
  static final int SIGNATURE_SIZE = 64;
  static final int ROLES_MAX = 64;
  static final int PATTERNS_MAX = 64;
  static final int MANIFESTS_MAX = 256;

  /** In all manifests together. */
  static final int DIGESTS_MAX = 1 << 20;

  /** Of a network, a role or a member. */
  static final int NAME_BYTES_MAX = 64;

  private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}._@-]*");

  /** JDKs know different letters, so a reader refuses only what could forge a line of a log. */
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\x00-\\x20\\x7f-\\x9f\\u2028-\\u202e]");

  private static final List<MemberState> STATES =
      List.of(MemberState.ACTIVE, MemberState.SUSPENDED, MemberState.REMOVED);

  private PolicyCodec() {}

  static byte[] encode(Policy.Content plain) {
    Policy.Content content = UrlRole.embed(plain);
    OwnerCertificate owner = content.owner();
    Policy.Extension extension = content.extension();
    ByteWriter out = new ByteWriter(1_024)
        .u8(content.format())
        .u32(owner.epoch())
        .bytes(owner.key().toBytes())
        .bytes(owner.signature())
        .u32(content.number());
    out.u8(content.roles().size());
    for (RoleRights role : content.roles()) {
      TopicMessage.encode(role.name(), out);
      for (Right right : Right.values()) {
        encode(right.patterns(role), out);
      }
    }
    List<String> roles = content.roles().stream().map(RoleRights::name).toList();
    out.u16(content.entries().size());
    for (PolicyEntry entry : content.entries()) {
      MemberStatus member = entry.member();
      out.bytes(entry.key().toBytes())
          .u8(entry.isInvitation() ? 1 : 0)
          .u8(STATES.indexOf(member.state()))
          .u8(roles.indexOf(member.role()));
      TopicMessage.encode(member.name(), out);
    }
    out.u16(content.manifests().size());
    content.manifests().forEach(name -> out.bytes(name.hash()).u32(name.count()));
    if (extension != null) {
      roles.forEach(role -> encode(extension.reads().getOrDefault(role, List.of()), out));
      Invitation.encodeAddresses(extension.bootstrap(), out);
      out.u16(extension.ancestors().size());
      extension.ancestors().forEach(out::bytes);
      Policy.Notice notice = extension.notice();
      out.u8(notice == null ? 0 : 1);
      if (notice != null) {
        TopicMessage.encode(notice.subject(), out.u8(notice.isRole() ? 1 : 0));
        encode(notice.publish(), out);
      }
      if (extension.delegation() != null) {
        extension.delegation().encode(roles, content.manifests(), out);
      }
    }
    return out.toArray();
  }

  static void encode(List<String> patterns, ByteWriter out) {
    out.u8(patterns.size());
    patterns.forEach(pattern -> TopicMessage.encode(pattern, out));
  }

  /** Reads the first byte. */
  static int format(ByteReader in) throws WireException {
    int format = in.u8("format");
    require(
        format >= 1 && format <= FORMAT_MAX,
        "has format " + format + "; this version reads formats 1 to " + FORMAT_MAX);
    return format;
  }

  /** Reads the certificate that follows it. */
  static OwnerCertificate owner(ByteReader in) throws WireException {
    return new OwnerCertificate(in.u32("epoch"), key(in), in.bytes(SIGNATURE_SIZE, "signature"));
  }

  /** Reads the rest. */
  static Policy.Content content(int format, OwnerCertificate owner, ByteReader in)
      throws WireException {
    long number = in.u32("version");
    List<RoleRights> roles = roles(in);
    List<PolicyEntry> entries = entries(in, roles);
    List<Manifest.Name> manifests = manifests(in);
    Policy.Extension extension = format == 1 ? null : extension(in, roles);
    Policy.Content content = new Policy.Content(
        owner,
        number,
        roles,
        entries,
        manifests,
        extension != null && format == 3
            ? extension.withDelegation(Delegation.decode(roles, manifests, in))
            : extension);
    require(in.remaining() == 0, "has trailing bytes");
    return UrlRole.extract(content);
  }

  private static Policy.Extension extension(ByteReader in, List<RoleRights> roles)
      throws WireException {
    Map<String, List<String>> reads = new HashMap<>();
    for (RoleRights role : roles) {
      reads.put(role.name(), List.copyOf(patterns(in)));
    }
    List<DialTarget> bootstrap = Invitation.decodeAddresses(in);
    count(bootstrap.size(), Invitation.ADDRESSES_MAX, "bootstrap addresses");
    require(bootstrap.stream().noneMatch(DialTarget::isWebSocket), "has a URL as an address");
    List<Bytes> ancestors = new ArrayList<>();
    for (int left = count(in.u16("ancestors"), PolicyEditor.ANCESTORS_MAX, "ancestors");
        left > 0;
        left--) {
      ancestors.add(in.bytes(Integer.BYTES, "ancestor"));
    }
    return new Policy.Extension(
        Map.copyOf(reads),
        List.copyOf(bootstrap),
        false,
        List.copyOf(ancestors),
        in.flag("notice")
            ? new Policy.Notice(in.flag("role"), name(in), List.copyOf(patterns(in)))
            : null,
        null);
  }

  private static List<RoleRights> roles(ByteReader in) throws WireException {
    Map<String, RoleRights> roles = new LinkedHashMap<>();
    for (int left = count(in.u8("roles"), ROLES_MAX, "roles"); left > 0; left--) {
      RoleRights role = new RoleRights(name(in), patterns(in), patterns(in), patterns(in));
      require(
          roles.put(role.name(), role) == null && !role.name().equals(Policy.OWNER.role()),
          "repeats a role");
    }
    return List.copyOf(roles.values());
  }

  static List<String> patterns(ByteReader in) throws WireException {
    List<String> patterns = new ArrayList<>();
    for (int left = count(in.u8("patterns"), PATTERNS_MAX, "patterns of one right");
        left > 0;
        left--) {
      patterns.add(TopicMessage.decode(in));
    }
    return patterns;
  }

  private static List<PolicyEntry> entries(ByteReader in, List<RoleRights> roles)
      throws WireException {
    Map<PeerId, PolicyEntry> entries = new LinkedHashMap<>();
    for (int left = in.u16("entries"); left > 0; left--) {
      PeerId key = key(in);
      boolean isInvitation = in.flag("kind");
      int state = in.u8("state");
      int role = in.u8("role");
      require(
          state < STATES.size() && role < roles.size(),
          "has an entry with an unknown state or role");
      MemberStatus member = new MemberStatus(name(in), roles.get(role).name(), STATES.get(state));
      require(
          entries.put(key, new PolicyEntry(key, isInvitation, member)) == null, "repeats a key");
    }
    return List.copyOf(entries.values());
  }

  private static List<Manifest.Name> manifests(ByteReader in) throws WireException {
    List<Manifest.Name> names = new ArrayList<>();
    long total = 0;
    for (int left = count(in.u16("manifests"), MANIFESTS_MAX, "manifests"); left > 0; left--) {
      Bytes hash = in.bytes(Manifest.DIGEST_SIZE, "hash");
      long digests = in.u32("digests");
      total += digests;
      count(total, DIGESTS_MAX, "batches in its manifests");
      require(digests > 0, "names an empty manifest");
      names.add(new Manifest.Name(hash, (int) digests));
    }
    return List.copyOf(names);
  }

  static PeerId key(ByteReader in) throws WireException {
    return PeerId.of(in.array(PeerId.SIZE, "key"));
  }

  static String name(ByteReader in) throws WireException {
    String name = TopicMessage.decode(in);
    if (name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX
        || UNPRINTABLE.matcher(name).find()) {
      throw new WireException("a name is too long, or has a space or a control character");
    }
    return name;
  }

  /** Whether an owner may choose this name. */
  static boolean isName(String name) {
    return NAME.matcher(name).matches()
        && name.getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX;
  }

  /** The same for a member in format 3, whose name may have levels. */
  static boolean hasLevels(String name) {
    return name.getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX
        && EnrollerEntry.levels(name) <= EnrollerEntry.DEPTH_MAX
        && Stream.of(name.split("/", -1)).allMatch(PolicyCodec::isName);
  }

  private static int count(long count, int max, String what) throws WireException {
    require(count <= max, "has " + count + " " + what + "; at most " + max + " are allowed");
    return (int) count;
  }

  private static void require(boolean isRight, String problem) throws WireException {
    if (!isRight) {
      throw new WireException("a policy " + problem);
    }
  }
}
