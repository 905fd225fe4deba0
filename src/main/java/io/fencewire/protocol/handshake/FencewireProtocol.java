package io.fencewire.protocol.handshake;

import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.AleoPuzzleResponse;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.protocol.wire.WireMessage;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of a Fencewire network: a peer may be sent every message that it understands.
 *
 * @param ping for peers without extensions
 */
public record FencewireProtocol(Ping ping) implements NetworkProtocol {
  @Override
  public ProtocolSession with(PeerTraits traits) {
    return new ProtocolSession() {
      @Override
      public WireMessage ping(long nonce, long now) {
        return traits.hasExtensions() ? new NoncePing(nonce) : ping;
      }

      @Override
      public @Nullable Outcome refusal(WireMessage message, int size, boolean vouched, long now) {
        int max = WireLimits.PRIVATE.max(message.type());
        if (max == 0
            || message instanceof AleoPuzzleResponse) { // nobody is asked for a puzzle here
          return Outcome.UNSUPPORTED;
        }
        return size > max ? Outcome.TOO_LARGE : null;
      }
    };
  }

  @Override
  public String tellBlocks(@Nullable AleoBlockLocators blocks, long now) {
    return blocks == null ? "" : "cannot advertise blocks: only a client of an Aleo network does";
  }
}
