package io.fencewire.service.reach;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/** What nodes ask each other to reach a peer: a kind, and an identity or an address. */
enum ReachRequestCodec {
  /** Are you connected to this peer, and do you pass on what comes for it? */
  WHERE,
  /** Ask the network for this peer. */
  ASK_NETWORK,
  /**
   * At which address do you know this peer? Answered to the peer itself, and to one with which it
   * speaks through the node that is asked.
   */
  WHO_IS,
  /** Where can you be dialled? Asked over a connection that runs through another peer. */
  WHERE_ARE_YOU,
  /** I can't dial you: dial me. Said over such a connection. */
  DIAL_ME,
  /** Do you provide this service? */
  DO_YOU,
  /** Ask the network who does. */
  ASK_NETWORK_WHO_DOES;

  private static final ReachRequestCodec[] ALL = values();

  /** What is asked, with its kind. */
  record Asked(
      ReachRequestCodec kind,
      @Nullable PeerId peer,
      @Nullable ProviderQuery wanted) {}

  Buffer of(ProviderQuery wanted) {
    ByteWriter out = new ByteWriter(64).u8(ordinal() + 1);
    wanted.writeTo(out);
    return buffer(out);
  }

  Buffer of(PeerId peer) {
    return buffer(new ByteWriter(1 + PeerId.SIZE).u8(ordinal() + 1).bytes(peer.toBytes()));
  }

  Buffer alone() {
    return buffer(new ByteWriter(1).u8(ordinal() + 1));
  }

  private static Buffer buffer(ByteWriter out) {
    return Buffer.buffer(out.toArray());
  }

  /** Reads a question; fails if it is none that this version knows. */
  static Asked read(Buffer body) throws WireException {
    ByteReader in = new ByteReader(body.getBytes(), 0, body.length());
    int kind = in.u8("request kind");
    if (kind < 1 || kind > ALL.length) {
      throw new WireException("unknown reach request " + kind);
    }
    ReachRequestCodec question = ALL[kind - 1];
    return switch (question) {
      case WHERE, ASK_NETWORK, WHO_IS ->
        new Asked(question, PeerId.of(in.array(PeerId.SIZE, "identity")), null);
      case WHERE_ARE_YOU, DIAL_ME -> new Asked(question, null, null);
      case DO_YOU, ASK_NETWORK_WHO_DOES -> new Asked(question, null, ProviderQuery.read(in));
    };
  }

  /** Whether the answer is yes. */
  static boolean isYes(Buffer answer) {
    return answer.length() > 0 && answer.getByte(0) == 1;
  }

  /** An address as an answer; empty for none. */
  static Buffer answer(@Nullable ListenAddress address) {
    return address == null || address.port() == 0
        ? Buffer.buffer()
        : buffer(new ByteWriter(20).address(address));
  }

  /** Reads such an answer. */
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
