package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import org.jspecify.annotations.Nullable;

/**
 * A device's request for a grant. docs/internals/protocol.md has the format.
 *
 * @param nonce makes the answers of the device's earlier runs worthless
 * @param codeIndex that of its code; 0 if it has none
 * @param proof that of its code; empty if it has none
 * @param data for the callback of the enroller's application
 */
public record EnrolmentApplication(
    PeerId enroller,
    PeerId device,
    long nonce,
    int codeIndex,
    Bytes proof,
    Bytes data,
    Bytes signature) {
  /** The limit of the data. */
  public static final int DATA_BYTES_MAX = 2_048;

  /** The first byte, which tells it from other requests to an enroller. */
  public static final int KIND = 1;

  private static final String LABEL = "application";

  /** Signs one with the device's key. */
  public static EnrolmentApplication sign(
      PrivateNetwork network,
      SigningIdentity device,
      PeerId enroller,
      long nonce,
      @Nullable EnrolmentCode code,
      Bytes data) {
    int index = code == null ? 0 : code.index();
    Bytes proof = code == null ? Bytes.EMPTY : EnrolmentCode.proof(code.secret(), device.peerId());
    byte[] digest = new EnrolmentApplication(
            enroller, device.peerId(), nonce, index, proof, data, Bytes.EMPTY)
        .digest(network);
    return new EnrolmentApplication(
        enroller, device.peerId(), nonce, index, proof, data, device.sign(digest));
  }

  public boolean hasCode() {
    return proof.size() > 0;
  }

  private ByteWriter fields() {
    ByteWriter out = new ByteWriter(256)
        .u8(KIND)
        .bytes(enroller.toBytes())
        .bytes(device.toBytes())
        .u64(nonce)
        .u8(hasCode() ? 1 : 0);
    return (hasCode() ? out.u32(codeIndex).bytes(proof) : out).u16(data.size()).bytes(data);
  }

  byte[] digest(PrivateNetwork network) {
    return network.digest(LABEL, fields().toArray());
  }

  /** Whether the device has signed it. */
  public boolean isAuthentic(PrivateNetwork network, SignatureCheck check) {
    return check.verify(device, digest(network), signature);
  }

  public Bytes encode() {
    return Bytes.wrap(fields().bytes(signature).toArray());
  }

  /** Reads what {@link #encode} has written. It does not verify the signature. */
  public static EnrolmentApplication decode(Bytes bytes) throws WireException {
    ByteReader in = ByteReader.of(bytes);
    int kind = in.u8("kind");
    PeerId enroller = PolicyCodec.key(in);
    PeerId device = PolicyCodec.key(in);
    long nonce = in.u64("nonce");
    boolean hasCode = in.flag("code");
    long index = hasCode ? in.u32("index of the code") : 0;
    Bytes proof = in.bytes(hasCode ? Manifest.DIGEST_SIZE : 0, "proof of the code");
    Bytes data = in.bytes(in.u16("length of the data"), "data");
    Bytes signature = in.bytes(PolicyCodec.SIGNATURE_SIZE, "signature");
    if (kind != KIND
        || index > EnrolmentCode.INDEX_MAX
        || data.size() > DATA_BYTES_MAX
        || in.remaining() > 0) {
      throw new WireException("an application has another kind, trailing bytes, or more than "
          + DATA_BYTES_MAX + " bytes of data");
    }
    return new EnrolmentApplication(enroller, device, nonce, (int) index, proof, data, signature);
  }
}
