package io.fencewire.policy;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;

/**
 * The answer to an {@link EnrolmentApplication}. docs/internals/protocol.md has the format.
 *
 * @param content the grant, or else the reason in UTF-8
 */
public record EnrolmentAnswer(Outcome outcome, Bytes content) {
  private static final int REASON_CHARS_MAX = 400;

  /** The order is that of the codes. */
  public enum Outcome {
    /** The forwarder has not reached the enroller. Only this answer is unsigned. */
    UNREACHED,
    GRANTED,
    REFUSED,
    /** The enroller's application will decide later. */
    DEFERRED,
    /** The enroller runs, but has a fault. The device may ask another. */
    UNAVAILABLE,
    /** The enroller has reached its limit of grants. The device may ask another. */
    FULL
  }

  /** One without a grant. A long reason is cut. */
  public static EnrolmentAnswer of(Outcome outcome, String reason) {
    return new EnrolmentAnswer(
        outcome,
        Bytes.wrap(reason
            .substring(0, Math.min(reason.length(), REASON_CHARS_MAX))
            .getBytes(StandardCharsets.UTF_8)));
  }

  /** The reason, fit for a log. */
  public String reason() {
    return InvisibleCharacters.shown(new String(content.toArray(), StandardCharsets.UTF_8));
  }

  private ByteWriter fields() {
    return new ByteWriter(256).constant(outcome).u16(content.size()).bytes(content);
  }

  private byte[] digest(PrivateNetwork network, EnrolmentApplication application) {
    return network.digest("answer", fields().bytes(application.digest(network)).toArray());
  }

  /** The bytes of a forwarder's answer. */
  public static Bytes unreached(String reason) {
    return Bytes.wrap(of(Outcome.UNREACHED, reason).fields().toArray());
  }

  /** Its bytes, with the enroller's signature. */
  public Bytes sign(
      PrivateNetwork network, EnrolmentApplication application, SigningIdentity enroller) {
    return Bytes.wrap(
        fields().bytes(enroller.sign(digest(network, application))).toArray());
  }

  /**
   * Verifies and reads an answer.
   *
   * @throws WireException unless the application's enroller has signed it, and its grant if it has one
   */
  public static EnrolmentAnswer decode(
      PrivateNetwork network, EnrolmentApplication application, Bytes bytes, SignatureCheck check)
      throws WireException {
    ByteReader in = ByteReader.of(bytes);
    EnrolmentAnswer answer = new EnrolmentAnswer(
        in.constant(Outcome.values(), "outcome"), in.bytes(in.u16("length"), "content"));
    if (answer.outcome != Outcome.UNREACHED
        && !check.verify(
            application.enroller(),
            answer.digest(network, application),
            in.bytes(PolicyCodec.SIGNATURE_SIZE, "signature"))) {
      throw new WireException("the enroller has not signed the answer");
    }
    if (answer.outcome == Outcome.GRANTED) {
      ByteReader grant = ByteReader.of(answer.content);
      Issuer issuer = Batch.issuerOf(grant);
      if (grant.remaining() > 0
          || !issuer.isNamed()
          || !issuer.key().equals(application.enroller())
          || !MemberCertificate.isGranted(network, application.device(), answer.content, check)) {
        throw new WireException("the answer has no grant of this enroller for this node");
      }
    }
    return answer;
  }
}
