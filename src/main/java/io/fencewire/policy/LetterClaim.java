package io.fencewire.policy;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;

/** A node's statement that it has dead letters of a batch. Nobody else can verify it. */
public record LetterClaim(BatchOrigin origin, Bytes digest) {
  private static final Bytes DOMAIN =
      Bytes.wrap("dead letter of fencewire".getBytes(StandardCharsets.US_ASCII));

  /** In a manifest it keeps these letters valid. It is no batch's digest, so a false claim validates no batch. */
  public Bytes hash() {
    ByteWriter out = new ByteWriter(160).bytes(DOMAIN);
    encode(out);
    return Bytes.wrap(Sha256.of(out.toArray()));
  }

  /** Whether neither a role nor a manifest keeps these letters valid. */
  public boolean isVoid(Authorizer policy) {
    return policy.isVoid(origin.author(), origin.issuer(), origin.topic(), digest)
        && policy.isVoid(origin.author(), origin.issuer(), origin.topic(), hash());
  }

  /** docs/internals/protocol.md has the format. */
  public void encode(ByteWriter out) {
    Issuer issuer = origin.issuer();
    byte[] topic = origin.topic().getBytes(StandardCharsets.UTF_8);
    out.bytes(origin.author().toBytes());
    Issuer.encode(issuer, out).u8(topic.length).bytes(topic).bytes(digest);
  }

  /** Reads what {@link #encode} has written. */
  public static LetterClaim decode(ByteReader in) throws WireException {
    return new LetterClaim(
        new BatchOrigin(
            PeerId.of(in.array(PeerId.SIZE, "author")), Issuer.decode(in), TopicMessage.decode(in)),
        in.bytes(Manifest.DIGEST_SIZE, "digest"));
  }
}
