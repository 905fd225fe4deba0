package io.fencewire.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerId;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class WireLimitsTest {
  @ParameterizedTest
  @CsvSource({
    "BLOCK_REQUEST, 0, 8192",
    "BLOCK_RESPONSE, 0, 0",
    "CHALLENGE_REQUEST, 89, 8192",
    "CHALLENGE_RESPONSE, 455, 8192",
    "DISCONNECT, 5, 8192",
    "PEER_REQUEST, 2, 8192",
    "PEER_RESPONSE, 4848, 8192",
    "PING, 8, 1048576",
    "PONG, 3, 8192",
    "PUZZLE_REQUEST, 2, 8192",
    "PUZZLE_RESPONSE, 319, 8192",
    "UNCONFIRMED_SOLUTION, 131087, 8192",
    "UNCONFIRMED_TRANSACTION, 131111, 2304039",
    "VERDICT, 4850, 0",
    "NONCE_PING, 10, 0",
    "NONCE_PONG, 10, 0",
    "BATCH, 131607, 0",
    "HAVE, 57348, 0",
    "WANT, 57349, 0",
    "STOP, 40964, 0",
    "GONE, 57348, 0",
    "REQUEST, 131350, 0",
    "REPLY, 131083, 0",
    "STREAM_OPEN, 262, 0",
    "STREAM_DATA, 16380, 0",
    "STREAM_CREDIT, 18, 0",
    "STREAM_RESET, 11, 0",
    "POLICY, 131078, 0",
    "UPLINK, 261, 0",
    "ENROLMENT, 4102, 0",
  })
  void eachProfileHasALimitForEachType(MessageType type, int inPrivate, int inAleo) {
    assertThat(WireLimits.PRIVATE.max(type)).isEqualTo(inPrivate);
    assertThat(WireLimits.ALEO.max(type)).isEqualTo(inAleo);
  }

  @ParameterizedTest
  @EnumSource
  void theLimitIsWaitedForAndOneMoreIsRefusedAfterSixBytes(WireLimits limits) throws WireException {
    for (MessageType type : MessageType.values()) {
      int max = limits.max(type);
      if (max > 2) {
        assertThat(decoder(limits, max, type).next()).as("%s", type).isNull();
      }
      FrameDecoder decoder = decoder(limits, Math.max(2, max + 1), type);
      assertThatExceptionOfType(WireException.class)
          .as("%s", type)
          .isThrownBy(decoder::next)
          .withMessageContaining(type.toString())
          .withMessageContaining(max == 0 ? "does not have" : "at most " + max);
    }
  }

  @ParameterizedTest
  @MethodSource
  void theGreatestMessageOfThePrivateProfilePasses(WireMessage message) throws WireException {
    byte[] frame = Frame.encode(message);
    assertThat(frame).hasSize(4 + WireLimits.PRIVATE.max(message.type()));
    FrameDecoder decoder = new FrameDecoder(WireLimits.PRIVATE);
    decoder.feed(frame);
    assertThat(decoder.next()).isEqualTo(message);
  }

  static List<WireMessage> theGreatestMessageOfThePrivateProfilePasses() {
    Bytes id = Bytes.wrap(new byte[32]);
    Bytes body = Bytes.wrap(new byte[128 * 1024]);
    ListenAddress address = ListenAddress.parse("[2001:db8::1]:4130");
    return List.of(
        new ChallengeResponse(zeros(280), id, zeros(128), 0),
        new Disconnect(14, 1),
        new AddressRequest(),
        new AddressResponse(Collections.nCopies(255, address)),
        new Ping(17, NodeType.CLIENT, null),
        new Pong(Pong.Fork.NO_FORK),
        new AleoPuzzleRequest(),
        new AleoPuzzleResponse(id, zeros(280)),
        new UnconfirmedSolution(1, body),
        new UnconfirmedTransaction(id, body),
        new NoncePing(1),
        new NoncePong(1),
        Batch.signed(
            id,
            Batches.LOG,
            1,
            1,
            1,
            "é".repeat(127) + "e",
            List.of(body),
            Bytes.wrap(new ByteWriter(139)
                .bytes(zeros(Batch.CERTIFICATE_SIZE))
                .bytes(new Issuer(Batches.LOG.author(), 1, 1, "n".repeat(Issuer.NAME_BYTES_MAX))
                    .naming())
                .toArray()),
            digest -> Bytes.wrap(new byte[64])),
        new PolicyMessage(body),
        new EnrolmentMessage(Bytes.wrap(new byte[EnrolmentMessage.BYTES_MAX])),
        new UplinkStatus(
            true,
            true,
            Collections.nCopies(UplinkStatus.HUBS_MAX, PeerId.of(new byte[PeerId.SIZE]))),
        new HaveBatchesMessage(Batches.ranges(1024)),
        new WantBatchesMessage(Batches.ranges(1024), true),
        new StopPushMessage(Collections.nCopies(1024, Batches.LOG)),
        new BatchesGoneMessage(Batches.ranges(1024)));
  }

  @Test
  void aBatchWithoutACertificateHasTheLimitOfReleasedNodes() throws WireException {
    int longest = 131_468 + 4 - Frame.encode(Batches.of(0)).length;
    FrameDecoder decoder = new FrameDecoder(WireLimits.PRIVATE);
    decoder.feed(Frame.encode(Batches.of(longest)));
    assertThat(decoder.next()).isEqualTo(Batches.of(longest));
    decoder.feed(Frame.encode(Batches.of(longest + 1)));
    assertThatExceptionOfType(WireException.class)
        .isThrownBy(decoder::next)
        .withMessageContaining("expected at most 131468 without a certificate");
  }

  /** One that names more than it may is cut, so that no record of ours is as long. */
  @Test
  void ofARefusalThatNamesTooManyTheFirstOnesAreTaken() throws WireException {
    ByteWriter body = new ByteWriter(5_000).u32(4_850).u16(MessageType.VERDICT.id());
    body.u8(1).u8(12).u8(255);
    for (int port = 1; port <= 255; port++) {
      body.address(new ListenAddress("2001:db8::1", port));
    }
    FrameDecoder decoder = new FrameDecoder(WireLimits.PRIVATE);
    decoder.feed(body.toArray());

    HandshakeVerdict verdict = (HandshakeVerdict) decoder.next();

    assertThat(verdict.others()).hasSize(HandshakeVerdict.OTHERS_MAX);
    assertThat(verdict.others().get(0).port()).isEqualTo(1);
  }

  @Test
  void aPrivatePingHasNoLocators() {
    FrameDecoder decoder = new FrameDecoder(WireLimits.PRIVATE);
    WireMessage ping = Golden.all()
        .map(Golden::message)
        .filter(message -> message instanceof Ping p && p.locators() != null)
        .findAny()
        .orElseThrow();
    decoder.feed(Frame.encode(ping));
    assertThatExceptionOfType(WireException.class)
        .isThrownBy(decoder::next)
        .withMessage(
            "PING with a length of 124 was found at byte 0 of the stream;" + " expected at most 8");
  }

  private static FrameDecoder decoder(WireLimits limits, int length, MessageType type) {
    FrameDecoder decoder = new FrameDecoder(limits);
    decoder.feed(new ByteWriter(6).u32(length).u16(type.id()).toArray());
    return decoder;
  }

  private static Bytes zeros(int count) {
    return Bytes.wrap(new byte[count]);
  }
}
