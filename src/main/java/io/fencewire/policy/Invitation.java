package io.fencewire.policy;

import io.fencewire.peer.DialTarget;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * All that a node needs to join a private network. Its text is a secret, and so is in no message.
 *
 * @param seed of the invitation key; null for a node that the policy lists by its own key
 * @param lowest the policy under which it was made, with an empty hash
 * @param policy empty unless the node has to start the network
 * @param isForApplicants whether it only permits to apply to an enroller
 */
public record Invitation(
    PrivateNetwork network,
    @Nullable Bytes seed,
    PolicyVersion lowest,
    List<DialTarget> addresses,
    Bytes policy,
    boolean isForApplicants) {
  /** The limit of addresses. */
  public static final int ADDRESSES_MAX = 16;

  /** What the text is for. The keys have the same fields, so that a root key suffices for a recovery. */
  public enum Kind {
    INVITATION("fwinv", "the invitation"),
    OWNER_KEY("fwowner", "the owner key"),
    ROOT_KEY("fwroot", "the root key"),
    ENROLLER_KEY("fwenrol", "an enroller's key");

    private final String prefix;
    private final String noun;

    Kind(String prefix, String noun) {
      this.prefix = prefix;
      this.noun = noun;
    }
  }

  private static final char FORMAT = '1';

  /** The same fields, with a URL among the addresses. */
  private static final char URL_FORMAT = '2';

  private static final int SEED_SIZE = 32;
  private static final int APPLICANTS_SEED = 2;

  /** The escapes of JSON, and each character that base64url lacks. */
  private static final Pattern FILLER =
      Pattern.compile("\\\\(?:[nrt]|u\\p{XDigit}{4})|[^A-Za-z0-9_-]");

  /** The length comes first, in three bytes, which are four characters. */
  private static final int LENGTH_CHARS = 4;

  /** Keeps a copy of the addresses, and drops the hash. */
  public Invitation {
    addresses = List.copyOf(addresses);
    lowest = new PolicyVersion(lowest.epoch(), lowest.number(), PolicyVersion.NONE.hash());
  }

  /** One that makes its node a member, or the text of a key. */
  public Invitation(
      PrivateNetwork network,
      @Nullable Bytes seed,
      PolicyVersion lowest,
      List<DialTarget> addresses,
      Bytes policy) {
    this(network, seed, lowest, addresses, policy, false);
  }

  /** Whether a text may hold a part of an invitation or a key, and must not be shown. */
  public static boolean mayBeIn(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    return Stream.of(Kind.values()).anyMatch(kind -> lower.contains(kind.prefix));
  }

  /** The secret text. */
  public String encode(Kind kind) {
    ByteWriter out = new ByteWriter(128);
    network.encode(out);
    out.u8(seed == null ? 0 : isForApplicants ? APPLICANTS_SEED : 1)
        .bytes(seed == null ? Bytes.EMPTY : seed)
        .u32(lowest.epoch())
        .u32(lowest.number());
    encodeAddresses(addresses, out);
    byte[] fields = out.bytes(policy).toArray();
    ByteWriter all = new ByteWriter(fields.length)
        .u16(fields.length)
        .u8(fields.length >>> 16)
        .bytes(fields)
        .u32(checksum(fields));
    return kind.prefix
        + (hasUrl(addresses) ? URL_FORMAT : FORMAT)
        + Base64.getUrlEncoder().withoutPadding().encodeToString(all.toArray());
  }

  /**
   * Reads a text as people pass it on: wrapped, quoted, or within a sentence.
   *
   * @throws IllegalArgumentException with the cause, and without the text
   */
  public static Invitation parse(String typed, Kind kind) {
    String text = FILLER.matcher(typed).replaceAll("");
    // A word before it may have the prefix, too. So may the base64 of another kind.
    ToIntFunction<Kind> position = Stream.of(Kind.values()).anyMatch(any -> find(any, text, 0) >= 0)
        ? any -> find(any, text, 0)
        : any -> text.indexOf(any.prefix);
    Kind first = Stream.of(Kind.values())
        .filter(any -> position.applyAsInt(any) >= 0)
        .min(Comparator.comparingInt(position))
        .orElseThrow(() ->
            wrong(kind, typed.isBlank() ? "is empty" : "does not start with " + starts(kind)));
    if (first != kind) {
      throw wrong(kind, "is " + first.noun + " of a network instead");
    }
    String rest = text.substring(position.applyAsInt(kind) + kind.prefix.length());
    if (!rest.isEmpty() && rest.charAt(0) != FORMAT && rest.charAt(0) != URL_FORMAT) {
      throw wrong(kind, "has a format that this version can't read; expected " + starts(kind));
    }
    try {
      Invitation read = decode(fields(rest.substring(Math.min(1, rest.length())), kind));
      if (hasUrl(read.addresses) != (rest.charAt(0) == URL_FORMAT)) { // no checksum covers it
        throw wrong(kind, "has a wrong digit after " + kind.prefix + "; copy it again");
      }
      return read;
    } catch (WireException malformed) {
      throw wrong(kind, "is malformed: " + malformed.getMessage());
    }
  }

  /** The index of the next prefix with a known format; -1 if there is none. */
  private static int find(Kind kind, String text, int from) {
    Matcher start =
        Pattern.compile(kind.prefix + "[" + FORMAT + URL_FORMAT + "]").matcher(text);
    return start.find(from) ? start.start() : -1;
  }

  private static String starts(Kind kind) {
    return kind.prefix + FORMAT + " or " + kind.prefix + URL_FORMAT;
  }

  /** Whether one of these is the URL of a WebSocket, which releases up to 4 can't read. */
  public static boolean hasUrl(List<DialTarget> addresses) {
    return addresses.stream().anyMatch(DialTarget::isWebSocket);
  }

  private static ByteReader fields(String text, Kind kind) throws WireException {
    if (text.length() < LENGTH_CHARS) {
      throw wrong(kind, "is cut off; copy all of it");
    }
    ByteReader head = reader(text.substring(0, LENGTH_CHARS));
    int size = head.u16("length") | head.u8("length") << 16;
    int end = LENGTH_CHARS + (4 * (size + Integer.BYTES) + 2) / 3;
    if (text.length() < end) {
      throw wrong(
          kind, "is cut off: " + (end - text.length()) + " characters are missing; copy all of it");
    }
    if (find(kind, text, end) >= 0) {
      throw wrong(kind, "is followed by another one; give only one");
    }
    ByteReader in = reader(text.substring(LENGTH_CHARS, end));
    byte[] fields = in.array(size, "fields");
    if (in.u32("checksum") != checksum(fields)) {
      throw wrong(
          kind, "has a wrong checksum: a character was changed, added or lost; copy it again");
    }
    return new ByteReader(fields, 0, size);
  }

  private static Invitation decode(ByteReader in) throws WireException {
    PrivateNetwork network = PrivateNetwork.decode(in);
    int seedKind = in.u8("seed");
    if (seedKind > APPLICANTS_SEED) {
      throw new WireException("its seed has the unknown kind " + seedKind);
    }
    return new Invitation(
        network,
        seedKind > 0 ? in.bytes(SEED_SIZE, "seed") : null,
        new PolicyVersion(in.u32("epoch"), in.u32("version"), Bytes.EMPTY),
        decodeAddresses(in),
        in.bytes(in.remaining(), "policy"),
        seedKind == APPLICANTS_SEED);
  }

  /** Writes a count and each address as text. */
  public static void encodeAddresses(List<DialTarget> addresses, ByteWriter out) {
    out.u8(addresses.size());
    for (DialTarget address : addresses) {
      byte[] text = address.toString().getBytes(StandardCharsets.UTF_8);
      out.u16(text.length).bytes(text);
    }
  }

  /** Reads what {@link #encodeAddresses} has written. */
  public static List<DialTarget> decodeAddresses(ByteReader in) throws WireException {
    List<DialTarget> addresses = new ArrayList<>();
    for (int left = in.u8("addresses"); left > 0; left--) {
      try {
        addresses.add(DialTarget.parse(
            new String(in.array(in.u16("length"), "address"), StandardCharsets.UTF_8)));
      } catch (IllegalArgumentException wrong) {
        throw new WireException("an address is neither ip:port, name:port nor a URL");
      }
    }
    return addresses;
  }

  private static ByteReader reader(String base64) {
    byte[] bytes = Base64.getUrlDecoder().decode(base64);
    return new ByteReader(bytes, 0, bytes.length);
  }

  private static long checksum(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes);
    return checksum.getValue();
  }

  private static IllegalArgumentException wrong(Kind kind, String cause) {
    return new IllegalArgumentException(kind.noun + " " + cause);
  }

  /** Without the seed. */
  @Override
  public String toString() {
    return "an invitation to " + network;
  }
}
