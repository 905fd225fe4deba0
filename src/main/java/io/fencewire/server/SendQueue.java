package io.fencewire.server;

import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.FrameFragment;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The frames that one connection has accepted and the kernel has not. It is bounded in bytes; when
 * it is full, the new frame is refused and its sender is told. Control and urgent frames overtake
 * bulk data. The bulk lanes and the streams share the rest evenly. At most one write is in flight.
 */
final class SendQueue {
  /** A request or reply up to this size is urgent. */
  static final int SMALL_BYTES = 2 * 1024;

  /** Urgent frames may exceed the bound by this fraction of it, so bulk data can't lock them out. */
  static final int URGENT_SHARE = 16;

  /** Frames keep their order within a lane. */
  enum Lane {
    /** Small requests and replies, and gossip's requests. The congestion window does not apply. */
    URGENT,
    /** Long requests and replies. */
    EXCHANGE,
    /** Slices of files. They take turns with the lane before, so a reply does not wait for all that a fetch has requested. */
    FILES,
    /** Batches, what must not overtake them, and all that peers without extensions are sent. */
    GOSSIP
  }

  private final ServerOptions.Queues limits;
  private final ByteBudget total;
  private final FrameLane control = new FrameLane();
  private final FrameLane urgent = new FrameLane();
  private final FrameLane exchange = new FrameLane();
  private final FrameLane files = new FrameLane();
  private final FrameLane gossip = new FrameLane();
  private byte @Nullable [] last;
  // The last policy, and the bytes of policies in the control lane. Its bound does not count them.
  private byte @Nullable [] policy;
  private int policyBytes;
  private boolean inFlight;
  private long sent;
  private long batches;
  private long batchesWritten;

  // The bytes by which the first of two competitors is ahead of the second.
  private long gossipLead;
  private long framesLead;
  private long filesLead;

  SendQueue(ServerOptions.Queues limits, ByteBudget total) {
    this.limits = limits;
    this.total = total;
  }

  /** The frames of one lane. Their bytes count until they have left for the kernel. */
  private static final class FrameLane {
    private final ArrayDeque<byte[]> frames = new ArrayDeque<>();
    private int bytes;
    private int bytesInFlight;

    /** How much of the first frame was sent in fragments. */
    private int offset;

    private void add(byte[] frame) {
      frames.add(frame);
      bytes += frame.length;
    }

    private boolean isEmpty() {
      return frames.isEmpty();
    }

    /** Whether it is this lane's turn, if it is ahead by so many bytes. A frame in fragments is finished first. */
    private boolean precedes(FrameLane other, long lead) {
      return offset > 0 || other.isEmpty() || (other.offset == 0 && !isEmpty() && lead <= 0);
    }

    /** The first frame, or its next fragment if it is much longer than {@code max}. */
    private byte[] next(int max) {
      byte[] frame = frames.element();
      int rest = frame.length - offset;
      boolean isWhole = offset == 0 && rest - FrameFragment.BODY_MIN <= max;
      int size = isWhole ? rest : Math.min(rest, Math.min(max, FrameFragment.BODY_MAX));
      byte[] piece = isWhole
          ? frame
          : Frame.encode(new FrameFragment(Bytes.wrap(frame).slice(offset, offset + size)));
      bytesInFlight += size;
      offset = size == rest ? 0 : offset + size;
      if (offset == 0) {
        frames.remove();
      }
      return piece;
    }

    private void takeAll(List<byte[]> into) {
      while (!isEmpty()) {
        into.add(next(Integer.MAX_VALUE));
      }
    }

    @SuppressWarnings("ReferenceEquality") // only the same instance counts
    private boolean withdraw(byte[] frame) {
      boolean isThere =
          (offset == 0 || frames.peek() != frame) && frames.removeIf(waiting -> waiting == frame);
      bytes -= isThere ? frame.length : 0;
      return isThere;
    }

    /** Returns the bytes that have left. */
    private int written() {
      int left = bytesInFlight;
      bytes -= left;
      bytesInFlight = 0;
      return left;
    }

    private void clear() {
      frames.clear();
      bytes = 0;
      bytesInFlight = 0;
      offset = 0;
    }
  }

  /** Accepts a frame, or says FULL. One that is longer than the bound goes alone. */
  Outcome offer(Lane lane, byte[] frame) {
    if (!fits(lane, frame.length) || !total.take(frame.length)) {
      return Outcome.FULL;
    }
    FrameLane frames = switch (lane) {
      case URGENT -> urgent;
      case EXCHANGE -> exchange;
      case FILES -> files;
      case GOSSIP -> gossip;
    };
    frames.add(frame);
    return Outcome.WRITTEN;
  }

  /** Whether this connection's bound allows a frame of this length. */
  boolean fits(Lane lane, int length) {
    int limit = limits.outboundBytes();
    return dataBytes() == 0
        || (dataBytes() + length <= limit
            && (lane == Lane.URGENT || lane == Lane.GOSSIP || leavesRoom(length)))
        || (lane == Lane.URGENT && urgent.bytes + length <= limit / URGENT_SHARE);
  }

  /** Waiting replies refill the queue at once, so they must leave a part of it to gossip. */
  private boolean leavesRoom(int length) {
    int queued = exchange.bytes + files.bytes;
    return queued == 0 || queued + length <= limits.outboundBytes() / 4 * 3;
  }

  private int dataBytes() {
    return urgent.bytes + exchange.bytes + files.bytes + gossip.bytes;
  }

  /** The last frame was one of which gossip wants to know when it has left. */
  void counted(int size) {
    batches += size;
  }

  /** Another gossip instance writes from now on, and knows nothing of what went before. */
  void countAnew() {
    batches = 0;
    batchesWritten = 0;
  }

  /** Bytes of batches that were accepted, in all. */
  long batches() {
    return batches;
  }

  /** A lower bound of the batch bytes that were handed to the socket. */
  long batchesTaken() {
    return Math.max(batchesWritten, batches - gossip.bytes + gossip.bytesInFlight);
  }

  /** Those that have left for the kernel. */
  long batchesWritten() {
    return batchesWritten;
  }

  /** Accepts a frame of the control lane, or says FULL. */
  Outcome offerControl(byte[] frame) {
    if (control.bytes - policyBytes + frame.length > limits.controlBytes()) {
      return Outcome.FULL;
    }
    control.add(frame);
    return Outcome.WRITTEN;
  }

  /** Accepts a policy, ahead of all data. It replaces one that has not begun to leave. */
  void offerPolicy(byte[] frame) {
    if (policy != null && control.withdraw(policy)) {
      policyBytes -= policy.length;
    }
    policy = frame;
    policyBytes += frame.length;
    control.add(frame);
  }

  /** Accepts a ping. One that names thousands of blocks is too long for the control lane. */
  Outcome offerPing(byte[] frame) {
    return frame.length > limits.controlBytes() ? offer(Lane.GOSSIP, frame) : offerControl(frame);
  }

  /** Accepts the last frame of all: it goes behind everything, whatever the bounds say. */
  void offerLast(byte[] frame) {
    last = frame;
  }

  /** Takes a request back that has not begun to leave; false if it has. */
  boolean withdraw(byte[] frame) {
    boolean isThere = urgent.withdraw(frame) || exchange.withdraw(frame);
    total.give(isThere ? frame.length : 0);
    return isThere;
  }

  /** Whether a long request or reply waits. */
  boolean hasExchanges() {
    return !exchange.isEmpty();
  }

  boolean hasBulk() {
    return !exchange.isEmpty() || !files.isEmpty() || !gossip.isEmpty();
  }

  /** Whether a write is in flight. */
  boolean isWriting() {
    return inFlight;
  }

  /** Takes the control and the urgent frames. */
  void takeUrgent(List<byte[]> into) {
    control.takeAll(into);
    urgent.takeAll(into);
  }

  /**
   * Takes about {@code chunk} bytes of bulk data, and returns their number.
   *
   * @param mayFragment whether the peer takes fragments
   * @param streams gives the next frame of a stream, with at most so many bytes; or null
   */
  int takeBulk(
      List<byte[]> into, int chunk, boolean mayFragment, IntFunction<byte @Nullable []> streams) {
    int taken = 0;
    while (taken < chunk) {
      int rest = Math.max(FrameFragment.BODY_MIN, chunk - taken);
      boolean hasFrames = hasBulk();
      byte[] piece = hasFrames && framesLead <= 0 ? null : streams.apply(rest);
      if (piece != null) {
        framesLead = hasFrames ? framesLead - piece.length : 0;
      } else if (hasFrames) {
        piece = nextBulk(mayFragment ? rest : Integer.MAX_VALUE);
        framesLead = Math.min(framesLead, 0) + piece.length;
      } else {
        break;
      }
      into.add(piece);
      taken += piece.length;
    }
    return taken;
  }

  private byte[] nextBulk(int max) {
    boolean isFile = files.precedes(exchange, filesLead);
    FrameLane other = isFile ? files : exchange;
    boolean isGossip = gossip.precedes(other, gossipLead);
    boolean competes = !gossip.isEmpty() && !other.isEmpty();
    boolean filesCompete = !isGossip && !files.isEmpty() && !exchange.isEmpty();
    byte[] piece = (isGossip ? gossip : other).next(max);
    gossipLead += !competes ? 0 : isGossip ? piece.length : -piece.length;
    filesLead += !filesCompete ? 0 : isFile ? piece.length : -piece.length;
    return piece;
  }

  /** Takes everything, for the last write. */
  void takeAll(List<byte[]> into) {
    takeUrgent(into);
    while (hasBulk()) {
      into.add(nextBulk(Integer.MAX_VALUE));
    }
    if (last != null) {
      into.add(last);
      last = null;
    }
  }

  /** These frames are handed to the socket. */
  void writing(List<byte[]> frames) {
    for (byte[] frame : frames) {
      sent += frame.length;
    }
    inFlight = true;
  }

  /** The write in flight has left for the kernel. */
  void written() {
    control.written();
    policy = control.frames.contains(policy) ? policy : null;
    policyBytes = policy == null ? 0 : policy.length;
    total.give(urgent.written() + exchange.written() + files.written() + gossip.written());
    batchesWritten = Math.max(batchesWritten, batches - gossip.bytes);
    inFlight = false;
  }

  /** Whether any frame but the server's own has yet to be handed to the socket. */
  boolean hasWaitingData() {
    return !urgent.isEmpty() || hasBulk();
  }

  /** Drops those frames. Only for a connection that is closing. */
  void dropData() {
    total.give(dataBytes());
    List.of(urgent, exchange, files, gossip).forEach(FrameLane::clear);
  }

  /** Drops everything. */
  void discard() {
    dropData();
    control.clear();
    last = null;
  }

  /** How many bytes were handed over, in all. */
  long sent() {
    return sent;
  }

  /** Bytes accepted and not yet with the kernel. */
  int bytes() {
    return control.bytes + dataBytes();
  }
}
