package io.fencewire.protocol.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;

/**
 * An identity as a self-signed X.509 certificate for its Ed25519 key. It certifies nothing. It only
 * carries the public key, so that TLS can prove that the peer has the private key.
 */
final class KeyCertificate {
  /** What stands before the 32 bytes of the key in its SubjectPublicKeyInfo (RFC 8410). */
  private static final byte[] KEY_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  private static final String ED25519 = "1.3.101.112";

  // Parts in DER. An ASN.1 library would load 75 classes for them, at every start.
  private static final byte[] VERSION_AND_SERIAL = HexFormat.of().parseHex("a003020102020101");
  private static final byte[] ALGORITHM = HexFormat.of().parseHex("300506032b6570");
  private static final byte[] COMMON_NAME = HexFormat.of().parseHex("0603550403");

  private static final int BIT_STRING = 0x03;
  private static final int UTF8_STRING = 0x0c;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SEQUENCE = 0x30;
  private static final int SET = 0x31;

  /** A key has no dates, and a certificate must have two: from 1970 until the end of 9999. */
  private static final byte[] VALIDITY = der(
      SEQUENCE,
      der(UTC_TIME, "700101000000Z".getBytes(UTF_8)),
      der(GENERALIZED_TIME, "99991231235959Z".getBytes(UTF_8)));

  private KeyCertificate() {}

  /** A new one, with the identity as its subject's and issuer's common name. */
  static X509Certificate make(SigningIdentity identity) throws CertificateException {
    PeerId peer = identity.peerId();
    byte[] text = der(UTF8_STRING, peer.toString().getBytes(UTF_8));
    byte[] name = der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, text)));
    byte[] draft = der(
        SEQUENCE, VERSION_AND_SERIAL, ALGORITHM, name, VALIDITY, name, KEY_PREFIX, peer.toBytes());
    byte[] signature = der(BIT_STRING, new byte[1], identity.sign(draft).toArray());
    return (X509Certificate) CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(der(SEQUENCE, draft, ALGORITHM, signature)));
  }

  /**
   * The identity in a peer's certificate.
   *
   * @param verifier checks the signature; any identity of the same scheme can
   * @throws CertificateException if the chain is anything but one valid certificate over an Ed25519
   *     key, signed with that key; the message says what was found and what would be right
   */
  static PeerId check(X509Certificate[] chain, Instant now, SigningIdentity verifier)
      throws CertificateException {
    if (chain.length != 1) {
      throw new CertificateException(
          "the peer presented " + chain.length + " certificates; expected one, self-signed");
    }
    X509Certificate certificate = chain[0];
    PeerId peer = keyOf(certificate.getPublicKey());
    certificate.checkValidity(Date.from(now));
    if (!certificate.getSigAlgOID().equals(ED25519)
        || !verifier.verify(
            peer, certificate.getTBSCertificate(), Bytes.wrap(certificate.getSignature()))) {
      throw new CertificateException("the certificate of " + peer + " is not self-signed");
    }
    return peer;
  }

  /**
   * The 32 bytes of an Ed25519 key.
   *
   * @throws CertificateException if it is a key of another kind
   */
  static PeerId keyOf(PublicKey key) throws CertificateException {
    byte[] encoded = key.getEncoded();
    int prefix = KEY_PREFIX.length;
    if (encoded == null
        || encoded.length != prefix + PeerId.SIZE
        || !Arrays.equals(encoded, 0, prefix, KEY_PREFIX, 0, prefix)) {
      throw new CertificateException(
          "the certificate's key algorithm is " + key.getAlgorithm() + "; expected Ed25519");
    }
    return PeerId.of(Arrays.copyOfRange(encoded, prefix, encoded.length));
  }

  /** A DER value of less than 64 KiB. */
  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteBuffer out = ByteBuffer.allocate(4 + length).put((byte) tag);
    if (length > 0xff) {
      out.put((byte) 0x82).put((byte) (length >> 8));
    } else if (length > 0x7f) {
      out.put((byte) 0x81);
    }
    out.put((byte) length);
    for (byte[] part : parts) {
      out.put(part);
    }
    return Arrays.copyOf(out.array(), out.position());
  }
}
