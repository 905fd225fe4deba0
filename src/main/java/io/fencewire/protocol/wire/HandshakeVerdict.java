package io.fencewire.protocol.wire;

import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The responder's last handshake message. A refusal lists other nodes, so that a joining node that
 * knows only one full node can still join.
 *
 * @param accepted whether the handshake has succeeded
 * @param code the reason for a refusal, as in {@link Disconnect}; 0 if accepted
 * @param others addresses that the refused peer may try instead
 */
public record HandshakeVerdict(boolean accepted, int code, List<ListenAddress> others)
    implements WireMessage {
  /** The most addresses that a refusal names; of a longer list the first ones are taken. */
  public static final int OTHERS_MAX = 16;

  /** Checks the range, and that only a refusal has a code and names others. */
  public HandshakeVerdict {
    FieldRangeCheck.check(code, 0, accepted ? 0 : 0xff, accepted ? "code (accepted)" : "code");
    FieldRangeCheck.check(
        others.size(), 0, accepted ? 0 : OTHERS_MAX, "the number of other addresses");
    others = List.copyOf(others);
  }

  /** A verdict that names no other nodes. */
  public HandshakeVerdict(boolean accepted, int code) {
    this(accepted, code, List.of());
  }

  @Override
  public void encode(ByteWriter out) {
    out.u8(accepted ? 0 : 1);
    if (!accepted) {
      out.u8(code).u8(others.size());
      others.forEach(out::address);
    }
  }

  static HandshakeVerdict decode(ByteReader in) throws WireException {
    boolean accepted = !in.flag("verdict");
    if (accepted) {
      return new HandshakeVerdict(true, 0);
    }
    int code = in.u8("code");
    List<ListenAddress> others = new ArrayList<>();
    for (int left = in.u8("number of other addresses"); left > 0; left--) {
      others.add(in.address());
    }
    return new HandshakeVerdict(
        false, code, others.subList(0, Math.min(OTHERS_MAX, others.size())));
  }
}
