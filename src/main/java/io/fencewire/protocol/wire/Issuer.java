package io.fencewire.protocol.wire;

import io.fencewire.peer.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a node's certificate says, without its signatures. A policy needs no more to judge that node.
 *
 * @param key that of the invitation or the enroller which has signed the certificate
 * @param serial counts the enroller's grants, from 1; 0 for an invitation
 * @param generation counts the nodes that have had this name, from 1; 0 for an invitation
 * @param name what follows the enroller's prefix; empty for an invitation
 */
public record Issuer(PeerId key, long serial, int generation, String name) {
  /** The limit of a name after its prefix. A handshake has no more space. */
  public static final int NAME_BYTES_MAX = 36;

  /** The limit of the bytes that an enroller's grant has more than an invitation's. */
  public static final int NAMING_BYTES_MAX = Integer.BYTES + Short.BYTES + 1 + NAME_BYTES_MAX;

  /** The highest generation. */
  public static final int GENERATION_MAX = 0xffff;

  // How an optional one begins. Earlier releases have written a flag there.
  private static final int ABSENT = 0;
  private static final int INVITATION = 1;
  private static final int ENROLLER = 2;

  /** That of an invitation. */
  public static Issuer of(PeerId key) {
    return new Issuer(key, 0, 0, "");
  }

  /** The key of one that may be absent. */
  public static @Nullable PeerId keyOf(@Nullable Issuer issuer) {
    return issuer == null ? null : issuer.key;
  }

  /** Whether an enroller has signed it. */
  public boolean isNamed() {
    return serial != 0;
  }

  /** The serial, the generation and the name; nothing for an invitation. */
  public Bytes naming() {
    if (!isNamed()) {
      return Bytes.EMPTY;
    }
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    return Bytes.wrap(new ByteWriter(NAMING_BYTES_MAX)
        .u32(serial)
        .u16(generation)
        .u8(utf8.length)
        .bytes(utf8)
        .toArray());
  }

  /** Reads the {@link #naming} of an enroller's grant. */
  public static Issuer readNaming(PeerId key, ByteReader in) throws WireException {
    long serial = in.u32("serial");
    int generation = in.u16("generation");
    byte[] utf8 = in.array(in.u8("length of a name"), "name");
    String name = new String(utf8, StandardCharsets.UTF_8);
    if (serial == 0
        || generation == 0
        || utf8.length > NAME_BYTES_MAX
        || !hasLevels(name)
        || !Arrays.equals(utf8, name.getBytes(StandardCharsets.UTF_8))) {
      throw new WireException("a grant needs a serial, a generation, and a name of at most "
          + NAME_BYTES_MAX + " bytes without an empty level, a space, a wildcard or a brace");
    }
    return new Issuer(key, serial, generation, name);
  }

  /** JDKs know different letters, so a reader refuses only what could change a right or forge a line of a log. */
  private static boolean hasLevels(String name) {
    char before = '/';
    for (int i = 0; i < name.length(); i++) {
      char next = name.charAt(i);
      if (next <= ' '
          || (next >= 0x7f && next <= 0x9f)
          || (next >= 0x2028 && next <= 0x202e)
          || "*{}".indexOf(next) >= 0
          || (next == '/' && before == '/')) {
        return false;
      }
      before = next;
    }
    return before != '/';
  }

  /** The key and the {@link #naming}; nothing for null. */
  public static Bytes toBytes(@Nullable Issuer issuer) {
    return issuer == null
        ? Bytes.EMPTY
        : Bytes.wrap(new ByteWriter(PeerId.SIZE)
            .bytes(issuer.key.toBytes())
            .bytes(issuer.naming())
            .toArray());
  }

  /** Reads what {@link #toBytes} has returned. */
  public static Optional<Issuer> fromBytes(Bytes bytes) throws WireException {
    return bytes.size() == 0
        ? Optional.empty()
        : Optional.of(read(ByteReader.of(bytes), bytes.size() > PeerId.SIZE));
  }

  /** Writes one that may be absent. */
  public static ByteWriter encode(@Nullable Issuer issuer, ByteWriter out) {
    return out.u8(issuer == null ? ABSENT : issuer.isNamed() ? ENROLLER : INVITATION)
        .bytes(toBytes(issuer));
  }

  /** Reads what {@link #encode} has written. */
  public static @Nullable Issuer decode(ByteReader in) throws WireException {
    int kind = in.u8("kind of issuer");
    if (kind > ENROLLER) {
      throw new WireException("an issuer of kind " + kind + " is unknown");
    }
    return kind == ABSENT ? null : read(in, kind == ENROLLER);
  }

  private static Issuer read(ByteReader in, boolean isNamed) throws WireException {
    PeerId key = PeerId.of(in.array(PeerId.SIZE, "issuer"));
    return isNamed ? readNaming(key, in) : of(key);
  }
}
