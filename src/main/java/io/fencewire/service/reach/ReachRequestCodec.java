package io.fencewire.service.reach;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of reach request and their encoding: a kind byte, then its arguments.
 */
enum ReachRequestCodec {
  /** Are you connected to this peer, and do you relay for it? A hub adds a {@link HubReferral} to a no. */
  WHERE,
  /** Publish a query for this peer's record. */
  ASK_NETWORK,
  /**
   * At which address do you see this peer? Only the peer itself gets the address, or a node that
   * has a circuit to it through the recipient.
   */
  WHO_IS,
  /** Where can you be dialled? Sent over a relayed connection. */
  WHERE_ARE_YOU,
  /** I can't dial you, so dial me. Sent over a relayed connection. */
  DIAL_ME,
  /** Do you provide this service? */
  DO_YOU,
  /** Publish a query for the providers of this service. */
  ASK_NETWORK_WHO_DOES,
  /** Close your circuit through me to this peer, if it is idle. */
  RELEASE,
  /** Where do you see this connection of mine, and this peer, to which I have a circuit through you? It may know my address. */
  OBSERVE,
  /** Try a direct connection with me. Sent over a relayed connection. */
  TRY_DIRECT,
  /** These are my addresses for that attempt. Sent over a relayed connection. */
  OFFER;

  private static final ReachRequestCodec[] ALL = values();

  /** A decoded request. */
  record Request(
      ReachRequestCodec kind,
      @Nullable PeerId peer,
      @Nullable ProviderQuery wanted,
      long session,
      @Nullable DirectOffer offer) {
    Request(ReachRequestCodec kind, @Nullable PeerId peer, @Nullable ProviderQuery wanted) {
      this(kind, peer, wanted, 0, null);
    }
  }

  Buffer of(ProviderQuery wanted) {
    ByteWriter out = new ByteWriter(64).u8(ordinal() + 1);
    wanted.writeTo(out);
    return buffer(out);
  }

  Buffer of(PeerId peer) {
    return buffer(new ByteWriter(1 + PeerId.SIZE).u8(ordinal() + 1).bytes(peer.toBytes()));
  }

  Buffer of(PeerId peer, long session) {
    return buffer(
        new ByteWriter(9 + PeerId.SIZE).u8(ordinal() + 1).bytes(peer.toBytes()).u64(session));
  }

  Buffer of(DirectOffer offer) {
    ByteWriter out = new ByteWriter(80).u8(ordinal() + 1);
    offer.writeTo(out);
    return buffer(out);
  }

  Buffer alone() {
    return buffer(new ByteWriter(1).u8(ordinal() + 1));
  }

  private static Buffer buffer(ByteWriter out) {
    return Buffer.buffer(out.toArray());
  }

  /** Decodes a request; fails for an unknown kind. */
  static Request read(Buffer body) throws WireException {
    ByteReader in = new ByteReader(body.getBytes(), 0, body.length());
    int kind = in.u8("request kind");
    if (kind < 1 || kind > ALL.length) {
      throw new WireException("unknown reach request " + kind);
    }
    ReachRequestCodec request = ALL[kind - 1];
    return switch (request) {
      case WHERE, ASK_NETWORK, WHO_IS, RELEASE ->
        new Request(request, PeerId.of(in.array(PeerId.SIZE, "identity")), null);
      case WHERE_ARE_YOU, DIAL_ME, TRY_DIRECT -> new Request(request, null, null);
      case OBSERVE ->
        new Request(
            request, PeerId.of(in.array(PeerId.SIZE, "identity")), null, in.u64("session"), null);
      case OFFER -> new Request(request, null, null, 0, DirectOffer.read(in));
      case DO_YOU, ASK_NETWORK_WHO_DOES -> new Request(request, null, ProviderQuery.read(in));
    };
  }

  /** Encodes yes or no as a reply. */
  static Buffer answer(boolean isYes) {
    return Buffer.buffer(new byte[] {(byte) (isYes ? 1 : 0)});
  }

  /** Whether the reply is yes. */
  static boolean isYes(Buffer answer) {
    return answer.length() > 0 && answer.getByte(0) == 1;
  }

  /** Encodes an address as a reply; empty for none. */
  static Buffer answer(@Nullable ListenAddress address) {
    return address == null || address.port() == 0
        ? Buffer.buffer()
        : buffer(new ByteWriter(20).address(address));
  }

  /** Decodes an address reply; null if it is empty or malformed. */
  static @Nullable ListenAddress address(Buffer answer) {
    try {
      return answer.length() == 0
          ? null
          : new ByteReader(answer.getBytes(), 0, answer.length()).address();
    } catch (WireException problem) {
      return null;
    }
  }
}
