package io.fencewire.protocol.wire;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The messages of the protocol: the id, the class and the decoder of each. 0 to 12 are snarkOS's
 * ids, those from 256 on Fencewire's extensions.
 */
@SuppressWarnings("ImmutableEnumChecker") // a decoder has no state
public enum MessageType {
  BLOCK_REQUEST(0, AleoBlockRequest.class, AleoBlockRequest::decode),
  BLOCK_RESPONSE(1, AleoBlockResponse.class, AleoBlockResponse::decode),
  CHALLENGE_REQUEST(2, ChallengeRequest.class, ChallengeRequest::decode),
  CHALLENGE_RESPONSE(3, ChallengeResponse.class, ChallengeResponse::decode),
  DISCONNECT(4, Disconnect.class, Disconnect::decode, Disconnect::decodeLonger),
  PEER_REQUEST(5, AddressRequest.class, in -> new AddressRequest()),
  PEER_RESPONSE(6, AddressResponse.class, AddressResponse::decode, AddressResponse::decodeLonger),
  PING(7, Ping.class, Ping::decode),
  PONG(8, Pong.class, Pong::decode),
  PUZZLE_REQUEST(9, AleoPuzzleRequest.class, in -> new AleoPuzzleRequest()),
  PUZZLE_RESPONSE(10, AleoPuzzleResponse.class, AleoPuzzleResponse::decode),
  UNCONFIRMED_SOLUTION(11, UnconfirmedSolution.class, UnconfirmedSolution::decode),
  UNCONFIRMED_TRANSACTION(12, UnconfirmedTransaction.class, UnconfirmedTransaction::decode),
  /** The responder's last word of the handshake. */
  VERDICT(256, HandshakeVerdict.class, HandshakeVerdict::decode),
  /** A ping that is answered with the same number. */
  NONCE_PING(257, NoncePing.class, NoncePing::decode),
  NONCE_PONG(258, NoncePong.class, NoncePong::decode),
  /** Messages of one author on one topic, with the author's signature. */
  BATCH(259, Batch.class, Batch::decode),
  /** What the sender has. */
  HAVE(260, HaveBatchesMessage.class, HaveBatchesMessage::decode),
  /** What the sender asks for. */
  WANT(261, WantBatchesMessage.class, WantBatchesMessage::decode),
  /** What the sender gets from another peer. */
  STOP(262, StopPushMessage.class, StopPushMessage::decode),
  /** What the sender was asked for but does not have. */
  GONE(263, BatchesGoneMessage.class, BatchesGoneMessage::decode),
  /** A question to one peer, and its answer. */
  REQUEST(264, Request.class, Request::decode),
  REPLY(265, Reply.class, Reply::decode),
  /** Streams of bytes between two peers. */
  STREAM_OPEN(266, StreamOpen.class, StreamOpen::decode),
  STREAM_DATA(267, StreamData.class, StreamData::decode),
  STREAM_CREDIT(268, StreamCredit.class, StreamCredit::decode),
  STREAM_RESET(269, StreamReset.class, StreamReset::decode),
  /** A part of a long frame. */
  FRAGMENT(270, FrameFragment.class, FrameFragment::decode),
  /** The topics that an edge node wants. */
  TOPICS(271, TopicFilter.class, TopicFilter::decode),
  /** The policy of a private network. */
  POLICY(272, PolicyMessage.class, PolicyMessage::decode),
  /** Whether a hub or a gateway can serve its edge nodes. */
  UPLINK(273, UplinkStatus.class, UplinkStatus::decode),
  /** A step of an enrolment. */
  ENROLMENT(274, EnrolmentMessage.class, EnrolmentMessage::decode);

  /** Reads the body of a message. */
  private interface Decoder {
    WireMessage decode(ByteReader in) throws WireException;
  }

  private static final int EXTENSIONS_FROM = 256;

  /** How many types stand above the first extension; their ids count from 0 without a gap. */
  private static final int OTHERS = 13;

  private static final MessageType[] VALUES = values();

  private static final Map<Class<?>, MessageType> BY_CLASS =
      Arrays.stream(VALUES).collect(Collectors.toMap(type -> type.messages, Function.identity()));

  /** All ids, as an error message names them. */
  static final String IDS = String.format(
      Locale.ROOT,
      "0 to %d or %d to %d",
      OTHERS - 1,
      EXTENSIONS_FROM,
      VALUES[VALUES.length - 1].id);

  private final int id;
  private final Class<? extends WireMessage> messages;
  private final Decoder decoder;
  private final Decoder longer;

  MessageType(int id, Class<? extends WireMessage> messages, Decoder decoder) {
    this(id, messages, decoder, decoder);
  }

  /** One that snarkOS has had a longer form of since 2025. */
  MessageType(int id, Class<? extends WireMessage> messages, Decoder decoder, Decoder longer) {
    this.id = id;
    this.messages = messages;
    this.decoder = decoder;
    this.longer = longer;
  }

  /** The number in the first two bytes of the payload. */
  public int id() {
    return id;
  }

  /** Whether only peers with extensions may be sent this. */
  public boolean isExtension() {
    return id >= EXTENSIONS_FROM;
  }

  /** Whether a connection with this extension version has it. */
  public boolean isIn(int extensions) {
    return !isExtension() || extensions > 0;
  }

  /** The type with this id, or null if there is none. */
  public static @Nullable MessageType ofId(int id) {
    if (id < EXTENSIONS_FROM) {
      return id >= 0 && id < OTHERS ? VALUES[id] : null;
    }
    int index = id - EXTENSIONS_FROM + OTHERS;
    return index < VALUES.length ? VALUES[index] : null;
  }

  /** The type whose class in the table is this one. */
  static MessageType of(Class<? extends WireMessage> messages) {
    return Objects.requireNonNull(BY_CLASS.get(messages), "a message without a type");
  }

  /** Reads the body, which may have the longer form only if the caller says so. */
  WireMessage decodeBody(ByteReader in, boolean mayBeLonger) throws WireException {
    return (mayBeLonger ? longer : decoder).decode(in);
  }
}
