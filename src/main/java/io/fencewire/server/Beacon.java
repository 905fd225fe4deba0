package io.fencewire.server;

import io.fencewire.bus.message.LanPeer;
import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;

/**
 * The datagram by which a node announces itself on the LAN. docs/internals/protocol.md has the format.
 *
 * @param network the {@link #tagOf tag} of the sender's network
 * @param port the sender's TCP port; 0 if it takes no inbound peers
 * @param solicits whether the receivers are to answer with their beacons
 */
public record Beacon(
    Bytes network, PeerId identity, LanPeer.Kind kind, int port, boolean solicits) {
  /** The only version that is read. Fields may be added at the end without a new one. */
  static final int VERSION = 1;

  private static final Bytes MAGIC = Bytes.of("fwln".getBytes(StandardCharsets.US_ASCII));
  private static final int TAG_BYTES = 16;
  private static final int SOLICITS = 1;

  /** What names a network in beacons. It does not reveal the network's id. */
  public static Bytes tagOf(Bytes networkId) {
    byte[] text = new ByteWriter(64).bytes(MAGIC).bytes(networkId).toArray();
    return Bytes.wrap(Sha256.of(text)).slice(0, TAG_BYTES);
  }

  /** The datagram. */
  public byte[] encode() {
    return new ByteWriter(64)
        .bytes(MAGIC)
        .u8(VERSION)
        .u8(solicits ? SOLICITS : 0)
        .bytes(network)
        .bytes(identity.toBytes())
        .constant(kind)
        .u16(port)
        .toArray();
  }

  /**
   * Reads a datagram. Unknown flags and further bytes are ignored.
   *
   * @throws WireException if it is no beacon of this version; nothing else is thrown
   */
  static Beacon decode(byte[] datagram) throws WireException {
    ByteReader in = new ByteReader(datagram, 0, datagram.length);
    if (!in.bytes(MAGIC.size(), "magic").equals(MAGIC)) {
      throw new WireException("the datagram is no beacon");
    }
    int version = in.u8("version");
    if (version != VERSION) {
      throw new WireException("unsupported beacon version " + version + "; expected " + VERSION);
    }
    int flags = in.u8("flags");
    return new Beacon(
        in.bytes(TAG_BYTES, "network"),
        PeerId.of(in.array(PeerId.SIZE, "identity")),
        in.constant(LanPeer.Kind.values(), "kind"),
        in.u16("port"),
        (flags & SOLICITS) != 0);
  }
}
