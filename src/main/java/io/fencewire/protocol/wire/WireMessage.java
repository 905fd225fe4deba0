package io.fencewire.protocol.wire;

/**
 * One message of the protocol. Each record validates itself in its constructor, so every instance
 * can be sent. Each has a {@code decode} beside its {@code encode}.
 */
public sealed interface WireMessage
    permits AleoBlockRequest,
        EnrolmentMessage,
        AleoBlockResponse,
        ChallengeRequest,
        ChallengeResponse,
        Disconnect,
        AleoNoBlocksResponse,
        AddressRequest,
        AddressResponse,
        Ping,
        Pong,
        AleoPuzzleRequest,
        AleoPuzzleResponse,
        UnconfirmedSolution,
        UnconfirmedTransaction,
        HandshakeVerdict,
        NoncePing,
        NoncePong,
        Batch,
        HaveBatchesMessage,
        WantBatchesMessage,
        StopPushMessage,
        BatchesGoneMessage,
        Request,
        Reply,
        StreamOpen,
        StreamData,
        StreamCredit,
        StreamReset,
        FrameFragment,
        TopicFilter,
        PolicyMessage,
        UplinkStatus {

  /** Which message this is. */
  default MessageType type() {
    return MessageType.of(getClass());
  }

  /** Appends the body: what follows the length and the id. */
  void encode(ByteWriter out);
}
