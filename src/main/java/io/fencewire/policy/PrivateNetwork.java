package io.fencewire.policy;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** Names a private network. Its root key never changes. */
public record PrivateNetwork(String name, PeerId root) {
  /** No UTF-8 text starts with this byte, so no open network has the same id. */
  private static final int ID_PREFIX = 0xff;

  /** The 32 bytes that name it in handshakes and in all signatures. */
  public Bytes id() {
    ByteWriter out = new ByteWriter(64).u8(ID_PREFIX);
    encode(out);
    return Bytes.wrap(Sha256.of(out.toArray()));
  }

  /** What is signed: the label keeps a signature from serving another purpose. */
  byte[] digest(String label, byte[] fields) {
    MessageDigest digest = Sha256.begin();
    digest.update(("fencewire " + label + " 1\n").getBytes(StandardCharsets.US_ASCII));
    digest.update(id().toArray());
    return digest.digest(fields);
  }

  /** Writes the root key and the name. */
  public void encode(ByteWriter out) {
    TopicMessage.encode(name, out.bytes(root.toBytes()));
  }

  /** Reads what {@link #encode} has written. */
  public static PrivateNetwork decode(ByteReader in) throws WireException {
    PeerId root = PolicyCodec.key(in);
    return new PrivateNetwork(PolicyCodec.name(in), root);
  }

  @Override
  public String toString() {
    return "'" + name + "' (root key " + root.brief() + ")";
  }
}
