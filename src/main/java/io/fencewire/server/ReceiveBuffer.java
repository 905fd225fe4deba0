package io.fencewire.server;

import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.FrameFragment;
import io.fencewire.protocol.wire.FrameLimits;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * What a connection has received and not yet handled: bytes in the decoder, and messages that
 * arrived before this end was LIVE. One decoder serves the whole connection, so nothing that
 * follows the handshake is lost.
 */
final class ReceiveBuffer {
  private final FrameDecoder decoder;
  private final FrameDecoder fragments;
  private final ServerOptions.Queues limits;
  private final ArrayDeque<Arrived> held = new ArrayDeque<>();
  private int heldBytes;
  private long fed;
  private boolean acceptsFragments;

  ReceiveBuffer(FrameLimits frameLimits, ServerOptions.Queues limits) {
    this.decoder = new FrameDecoder(frameLimits);
    this.fragments = new FrameDecoder(frameLimits);
    this.limits = limits;
  }

  /** A message and the bytes it took on the wire. */
  record Arrived(WireMessage message, int size) {}

  /** Takes in bytes from the socket. */
  void feed(byte[] bytes) {
    decoder.feed(bytes);
    fed += bytes.length;
  }

  /** How many bytes have come, in all. */
  long fed() {
    return fed;
  }

  /** The bytes from the socket that nobody has taken: a handshake cuts them in its own way. */
  FrameDecoder stream() {
    return decoder;
  }

  /** The next message from the socket, or null if it is not all there. */
  @Nullable
  Arrived decode() throws WireException {
    Arrived next = decode(decoder);
    while (acceptsFragments && next != null && next.message instanceof FrameFragment fragment) {
      Arrived whole = assemble(fragment);
      if (whole != null) {
        return whole;
      }
      next = decode(decoder);
    }
    return next;
  }

  private static @Nullable Arrived decode(FrameDecoder from) throws WireException {
    int before = from.buffered();
    WireMessage message = from.next();
    return message == null ? null : new Arrived(message, before - from.buffered());
  }

  private @Nullable Arrived assemble(FrameFragment fragment) throws WireException {
    fragments.feed(fragment.body().unwrap());
    Arrived whole = decode(fragments);
    if (whole == null && fragment.body().size() < FrameFragment.BODY_MIN) {
      throw new WireException("a fragment of " + fragment.body().size()
          + " bytes does not end its frame; expected at least " + FrameFragment.BODY_MIN);
    }
    if (whole != null && (fragments.buffered() > 0 || whole.message instanceof FrameFragment)) {
      throw new WireException("fragments must hold exactly one frame, which is no fragment");
    }
    return whole;
  }

  /** The peer has extensions, and so may send fragments. */
  void acceptFragments() {
    acceptsFragments = true;
  }

  /** Whether a part of a frame has arrived. */
  boolean hasPartialFrame() {
    return decoder.buffered() > 0 || fragments.buffered() > 0;
  }

  /** Keeps a message until this end is LIVE. */
  void hold(Arrived arrived) {
    held.add(arrived);
    heldBytes += arrived.size();
  }

  /** The oldest message that was kept, or null. */
  @Nullable
  Arrived release() {
    Arrived oldest = held.poll();
    if (oldest != null) {
      heldBytes -= oldest.size();
    }
    return oldest;
  }

  /** Whether no more may be kept. */
  boolean isFull() {
    return held.size() >= limits.inboundMessages() || heldBytes >= limits.inboundBytes();
  }
}
