package io.fencewire.protocol.handshake;

import static io.fencewire.protocol.handshake.HandshakePair.ALICE;
import static io.fencewire.protocol.handshake.HandshakePair.BOB;
import static io.fencewire.protocol.handshake.HandshakePair.messages;
import static io.fencewire.protocol.handshake.HandshakePair.tell;
import static io.fencewire.protocol.handshake.HandshakePair.withoutExtensions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.ChallengeRequest;
import io.fencewire.protocol.wire.ChallengeResponse;
import io.fencewire.protocol.wire.Disconnect;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.HandshakeVerdict;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.PolicyMessage;
import io.fencewire.protocol.wire.RandomMessages;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HandshakeTest {
  /** A way through the messages up to a phase. */
  private record Way(boolean initiator, int messages, MessageType wanted) {}

  private static final List<Way> WAYS = List.of(
      new Way(true, 0, MessageType.CHALLENGE_RESPONSE),
      new Way(true, 1, MessageType.CHALLENGE_REQUEST),
      new Way(true, 2, MessageType.VERDICT),
      new Way(false, 0, MessageType.CHALLENGE_REQUEST),
      new Way(false, 1, MessageType.CHALLENGE_RESPONSE));

  private final HandshakePair honest = new HandshakePair(ALICE, BOB, 7).run();
  private final List<WireMessage> toInitiator = messages(honest.fromResponder);
  private final List<WireMessage> toResponder = messages(honest.fromInitiator);

  @Test
  void bothEndsProveThemselves() {
    assertThat(honest.initiator.isComplete()).isTrue();
    assertThat(honest.responder.isComplete()).isTrue();
    AuthenticatedPeer bob = honest.initiator.proven();
    AuthenticatedPeer alice = honest.responder.proven();
    assertThat(bob.peer()).isEqualTo(BOB.identity().peerId());
    assertThat(bob.listenPort()).isEqualTo(4131);
    assertThat(bob.traits()).isEqualTo(new PeerTraits(NodeType.CLIENT, 17, 8));
    assertThat(alice.peer()).isEqualTo(ALICE.identity().peerId());
    assertThat(alice.listenPort()).isEqualTo(4130);
    assertThat(alice.traits()).isEqualTo(new PeerTraits(NodeType.CLIENT, 17, 8));
  }

  @Test
  void bothEndsNameTheSessionAlikeAndEachHandshakeIsAnother() {
    AuthenticatedPeer alice = honest.responder.proven();
    AuthenticatedPeer bob = honest.initiator.proven();
    assertThat(alice.session()).isEqualTo(bob.session());
    AuthenticatedPeer later = new HandshakePair(ALICE, BOB, 8).run().initiator.proven();
    assertThat(later.session()).isNotEqualTo(bob.session());
  }

  @Test
  void theSessionIsADigestOfTheInitiatorsNonceAndTheRespondersBothLittleEndian() throws Exception {
    RandomGenerator ofInitiator = () -> 0x1122334455667788L;
    RandomGenerator ofResponder = () -> 0x99aabbccddeeff00L;
    Handshake initiator = ALICE.begin(true, ofInitiator);
    Handshake responder = BOB.begin(false, ofResponder);
    for (WireMessage message : tell(responder, messages(initiator.opening()).get(0))) {
      for (WireMessage answer : tell(initiator, message)) {
        tell(responder, answer);
      }
    }
    assertThat(responder.proven().session())
        .isEqualTo(initiator.proven().session())
        .isEqualTo(0xa3c98e93e115fe60L);
  }

  @Test
  void theMessagesAreThoseOfTheProtocol() {
    ChallengeRequest first = (ChallengeRequest) toResponder.get(0);
    ChallengeResponse second = (ChallengeResponse) toInitiator.get(0);
    ChallengeRequest third = (ChallengeRequest) toInitiator.get(1);
    ChallengeResponse fourth = (ChallengeResponse) toResponder.get(1);
    assertThat(first.version()).isEqualTo(17);
    assertThat(first.listenPort()).isEqualTo(4130);
    assertThat(first.address()).isEqualTo(ALICE.identity().peerId());
    assertThat(third.address()).isEqualTo(BOB.identity().peerId());
    assertThat(second.genesis()).isEqualTo(BOB.profile().genesis());
    assertThat(second.restrictionsId()).isEqualTo(Bytes.wrap(new byte[32]));
    assertThat(second.signature())
        .isEqualTo(BOB.identity().sign(littleEndian(first.nonce(), second.nonce())));
    assertThat(fourth.signature())
        .isEqualTo(ALICE.identity().sign(littleEndian(third.nonce(), fourth.nonce())));
    assertThat(Set.of(first.nonce(), second.nonce(), third.nonce(), fourth.nonce()))
        .hasSize(4);
    assertThat(toInitiator).hasSize(3);
    assertThat(toResponder).hasSize(2);
  }

  @Test
  void nobodyIsProvenBeforeItsSignatureIsVerified() throws Exception {
    Handshake initiator = along(new Way(true, 1, MessageType.CHALLENGE_REQUEST));
    Handshake responder = along(new Way(false, 1, MessageType.CHALLENGE_RESPONSE));
    for (Handshake side : List.of(initiator, responder)) {
      assertThat(side.isProven()).isFalse();
      assertThatIllegalStateException()
          .isThrownBy(side::proven)
          .withMessageContaining("not authenticated");
    }
    tell(initiator, toInitiator.get(1));
    tell(responder, toResponder.get(1));
    assertThat(initiator.isProven()).isTrue();
    assertThat(responder.isProven()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true,true,8", "true,false,0", "false,true,0", "false,false,0"})
  void extensionsAreInForceIfBothEndsHaveThem(boolean dialer, boolean dialed, int inForce) {
    HandshakePair pair = new HandshakePair(
            dialer ? ALICE : withoutExtensions(ALICE), dialed ? BOB : withoutExtensions(BOB), 7)
        .run();
    assertThat(pair.initiator.isComplete()).isTrue();
    assertThat(pair.initiator.proven().traits().extensions()).isEqualTo(inForce);
    assertThat(pair.responder.proven().traits().extensions()).isEqualTo(inForce);
    assertThat(pair.fromResponder).hasSize(inForce == 0 ? 2 : 3);
  }

  @Test
  void theInitiatorWaitsForTheVerdictOnlyOfAPeerWithExtensions() throws Exception {
    Handshake waiting = along(WAYS.get(2));
    assertThat(waiting.isProven()).isTrue();
    assertThat(waiting.isComplete()).isFalse();
    HandshakePair plain = new HandshakePair(ALICE, withoutExtensions(BOB), 7).run();
    Handshake initiator = fresh(true);
    tell(initiator, messages(plain.fromResponder).get(0));
    assertThat(tell(initiator, messages(plain.fromResponder).get(1))).hasSize(1);
    assertThat(initiator.isComplete()).isTrue();
  }

  @Test
  void everyOtherMessageIsAViolationInEveryPhase() throws Exception {
    Set<MessageType> tried = EnumSet.noneOf(MessageType.class);
    for (Way way : WAYS) {
      for (WireMessage message : messagesOfEveryType()) {
        boolean isAllowedAside = isAside(message) && way.wanted() == MessageType.VERDICT;
        if (message.type() != way.wanted()
            && message.type() != MessageType.DISCONNECT
            && !isAllowedAside) {
          assertFails(along(way), message, CloseReason.PROTOCOL_VIOLATION, CloseOrigin.SERVER);
          tried.add(message.type());
        }
      }
    }
    assertThat(tried).isEqualTo(EnumSet.complementOf(EnumSet.of(MessageType.DISCONNECT)));
  }

  @ParameterizedTest
  @CsvSource({"12,SURPLUS", "8,ROTATION", "64,TIE_BREAK", "71,OTHER_NETWORK", "200,NO_REASON_GIVEN"
  })
  void aDisconnectEndsEveryPhaseWithThePeersReason(int code, CloseReason reason) throws Exception {
    for (Way way : WAYS) {
      assertFails(along(way), new Disconnect(code, 0), reason, CloseOrigin.PEER);
    }
  }

  @ParameterizedTest
  @CsvSource({"18,ALREADY_CONNECTED", "64,TIE_BREAK", "12,SURPLUS", "67,BANNED"})
  void aRefusalTellsTheInitiatorWhy(int code, CloseReason reason) throws Exception {
    Handshake initiator = along(WAYS.get(2));
    assertFails(initiator, new HandshakeVerdict(false, code), reason, CloseOrigin.PEER);
    assertThat(initiator.proven().peer()).isEqualTo(BOB.identity().peerId());
  }

  @Test
  void nothingIsTakenInOnceItHasFailed() throws Exception {
    Handshake responder = along(WAYS.get(3));
    assertFails(responder, new Disconnect(9, 0), CloseReason.SHUTDOWN, CloseOrigin.PEER);
    for (WireMessage message : messagesOfEveryType()) {
      assertThatIllegalStateException().isThrownBy(() -> tell(responder, message));
    }
    assertThat(responder.isComplete()).isFalse();
  }

  /** The handshake passes these on, and the server decides whether they are in turn. */
  private static boolean isAside(WireMessage message) {
    return message.type() == MessageType.POLICY || message.type() == MessageType.ENROLMENT;
  }

  @Test
  void aCompleteResponderTakesOnlyAPolicyAStepOfAnEnrolmentOrADisconnect() throws Exception {
    Handshake responder = along(new Way(false, 2, MessageType.VERDICT));
    for (WireMessage message : messagesOfEveryType()) {
      if (!isAside(message) && message.type() != MessageType.DISCONNECT) {
        assertThat(catchThrowableOfType(HandshakeException.class, () -> tell(responder, message))
                .reason())
            .isEqualTo(CloseReason.PROTOCOL_VIOLATION);
      }
    }
    HandshakeException left =
        catchThrowableOfType(HandshakeException.class, () -> tell(responder, new Disconnect(9, 0)));
    assertThat(left.reason()).isEqualTo(CloseReason.SHUTDOWN);
    assertThat(left.origin()).isEqualTo(CloseOrigin.PEER);
    assertThat(responder.isComplete()).isTrue();
  }

  @Test
  void anAuthenticatedPeerMaySendAPolicyBeforeTheVerdict() throws Exception {
    PolicyMessage policy = new PolicyMessage(Bytes.parse("01"));
    for (Way way : List.of(WAYS.get(2), new Way(false, 2, MessageType.VERDICT))) {
      FrameDecoder stream = new FrameDecoder(WireLimits.PRIVATE);
      stream.feed(Frame.encode(policy));
      assertThat(along(way).take(stream)).isEqualTo(new Handshake.Taken(null, policy));
    }
  }

  @Test
  void credentialsTravelFromOffset36OfTheGenesisField() {
    HandshakePair pair =
        new HandshakePair(ALICE.withCredentials(Bytes.parse("07".repeat(201))), BOB, 7).run();
    Bytes padded = Bytes.parse("07".repeat(201) + "00".repeat(43));
    assertThat(
            ((ChallengeResponse) messages(pair.fromInitiator).get(1)).genesis().slice(36, 280))
        .isEqualTo(padded);
    assertThat(pair.responder.credentials())
        .isEqualTo(new Handshake.Credentials(ALICE.identity().peerId(), padded));
    assertThat(fresh(true).credentials()).isNull();
  }

  @Test
  void onlyTheRightOrderLeadsToTheEnd() {
    assertThat(ordersThatComplete(true, toInitiator)).containsExactly(toInitiator);
    assertThat(ordersThatComplete(false, toResponder)).containsExactly(toResponder);
  }

  @ParameterizedTest
  @EnumSource
  void everyNodeTypeIsPassedOn(NodeType type) {
    HandshakeSettings terms = new HandshakeSettings(ALICE.identity(), ALICE.profile(), 0, type);
    HandshakePair pair = new HandshakePair(terms, BOB, 7).run();
    assertThat(pair.responder.proven().traits().nodeType()).isEqualTo(type);
    assertThat(pair.responder.proven().listenPort()).isZero();
  }

  /** The orders of the messages in which this side reaches COMPLETE with the last one. */
  private List<List<WireMessage>> ordersThatComplete(
      boolean initiator, List<WireMessage> messages) {
    return permutations(messages)
        .filter(order -> {
          Handshake side = fresh(initiator);
          try {
            for (WireMessage message : order) {
              tell(side, message);
            }
          } catch (HandshakeException e) {
            assertThat(e.reason()).isEqualTo(CloseReason.PROTOCOL_VIOLATION);
          }
          return side.isComplete();
        })
        .toList();
  }

  private static Stream<List<WireMessage>> permutations(List<WireMessage> messages) {
    if (messages.isEmpty()) {
      return Stream.of(List.of());
    }
    return messages.stream().flatMap(first -> {
      List<WireMessage> others = new ArrayList<>(messages);
      others.remove(first);
      return permutations(others)
          .map(rest -> Stream.concat(Stream.of(first), rest.stream()).toList());
    });
  }

  /** A side with the nonces of the honest handshake, which therefore accepts its messages. */
  private static Handshake fresh(boolean initiator) {
    HandshakePair pair = new HandshakePair(ALICE, BOB, 7);
    return initiator ? pair.initiator : pair.responder;
  }

  private Handshake along(Way way) throws HandshakeException {
    Handshake side = fresh(way.initiator());
    List<WireMessage> messages = way.initiator() ? toInitiator : toResponder;
    for (WireMessage message : messages.subList(0, way.messages())) {
      tell(side, message);
    }
    return side;
  }

  private static void assertFails(
      Handshake side, WireMessage message, CloseReason reason, CloseOrigin origin) {
    HandshakeException failure =
        catchThrowableOfType(HandshakeException.class, () -> tell(side, message));
    assertThat(failure).as("%s", message).isNotNull();
    assertThat(failure.reason()).isEqualTo(reason);
    assertThat(failure.origin()).isEqualTo(origin);
    assertThat(failure.getMessage()).isNotBlank();
    assertThatIllegalStateException().isThrownBy(() -> tell(side, message));
  }

  private static List<WireMessage> messagesOfEveryType() {
    RandomMessages messages = new RandomMessages(new Random(1));
    return Stream.of(MessageType.values()).map(messages::next).toList();
  }

  private static byte[] littleEndian(long first, long second) {
    byte[] bytes = new byte[16];
    for (int i = 0; i < 8; i++) {
      bytes[i] = (byte) (first >>> (8 * i));
      bytes[8 + i] = (byte) (second >>> (8 * i));
    }
    return bytes;
  }
}
