package io.fencewire.protocol.wire;

/**
 * One message of the protocol. Each record below checks itself when it is made, so that a message
 * that exists can be sent; each has a {@code decode} beside its {@code encode}.
 */
public sealed interface WireMessage
    permits BlockRequest,
        BlockResponse,
        ChallengeRequest,
        ChallengeResponse,
        Disconnect,
        NoBlocks,
        AddressRequest,
        AddressResponse,
        Ping,
        Pong,
        PuzzleRequest,
        PuzzleResponse,
        UnconfirmedSolution,
        UnconfirmedTransaction,
        HandshakeVerdict,
        NoncePing,
        NoncePong,
        Batch,
        Have,
        Want,
        Stop,
        Gone,
        Request,
        Reply,
        StreamOpen,
        StreamData,
        StreamCredit,
        StreamReset {

  /** Which message this is. */
  default MessageType type() {
    return MessageType.of(getClass());
  }

  /** Appends the body: what follows the length and the id. */
  void encode(ByteWriter out);
}
