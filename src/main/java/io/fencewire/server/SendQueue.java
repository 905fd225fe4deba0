package io.fencewire.server;

import io.fencewire.peer.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The frames that one connection has accepted and the kernel has not. It is bounded in bytes; when
 * it is full, the new frame is refused and its sender is told. Control frames have a small priority
 * lane, so a peer that is slow with gossip still gets its pongs. At most one write is in flight.
 */
final class SendQueue {
  /** Gossip is told how much has left whenever it is this much more: far less than it waits for. */
  private static final int TOLD_BYTES = 32 * 1024;

  private final ServerOptions.Queues limits;
  private final ByteBudget total;
  private final ArrayDeque<byte[]> control = new ArrayDeque<>();
  private final ArrayDeque<byte[]> data = new ArrayDeque<>();
  private int controlBytes;
  private int dataBytes;
  private int controlInFlight;
  private int dataInFlight;
  private boolean inFlight;
  private long sent;
  private long batches;
  private long batchesWritten;
  private long batchesTold;

  SendQueue(ServerOptions.Queues limits, ByteBudget total) {
    this.limits = limits;
    this.total = total;
  }

  /**
   * Accepts a frame of the data lane, or says FULL. One that is longer than the bound goes alone.
   */
  Outcome offer(byte[] frame) {
    boolean fits = dataBytes == 0 || dataBytes + frame.length <= limits.outboundBytes();
    if (!fits || !total.take(frame.length)) {
      return Outcome.FULL;
    }
    data.add(frame);
    dataBytes += frame.length;
    return Outcome.WRITTEN;
  }

  /** The last frame was one of which gossip wants to know when it has left. */
  void counted(int size) {
    batches += size;
  }

  /** Another gossip instance writes from now on, and knows nothing of what went before. */
  void countAnew() {
    batches = 0;
    batchesWritten = 0;
    batchesTold = 0;
  }

  /** Bytes of batches that were accepted, in all. */
  long batches() {
    return batches;
  }

  /** Bytes of batches that have left for the kernel; whatever still waits may be batches. */
  long batchesWritten() {
    return batchesWritten;
  }

  /** The same, if gossip has not been told of enough of them; else 0. */
  long batchesToTell() {
    if (batchesWritten - batchesTold < TOLD_BYTES) {
      return 0;
    }
    batchesTold = batchesWritten;
    return batchesTold;
  }

  /** Accepts a frame of the control lane, or says FULL. */
  Outcome offerControl(byte[] frame) {
    if (controlBytes + frame.length > limits.controlBytes()) {
      return Outcome.FULL;
    }
    control.add(frame);
    controlBytes += frame.length;
    return Outcome.WRITTEN;
  }

  /**
   * Accepts a ping, which may name thousands of blocks: one that the control lane could never hold
   * goes the way of data. Where there is no room for it there the peer hears from us all the same.
   */
  Outcome offerPing(byte[] frame) {
    return frame.length > limits.controlBytes() ? offer(frame) : offerControl(frame);
  }

  /** Accepts the last frame of all: it goes behind everything, whatever the bounds say. */
  void offerLast(byte[] frame) {
    data.add(frame);
    dataBytes += frame.length;
    total.force(frame.length);
  }

  /**
   * Whether a write may be started: there is something to write, and none is in flight.
   *
   * @param room whether the peer reads what it is sent; else it gets control frames alone
   * @param more whether streams have something
   * @param last whether it is the last one, which does not wait for the one in flight
   */
  boolean isReady(boolean room, boolean more, boolean last) {
    return (last || !inFlight) && (!control.isEmpty() || (room && (more || !data.isEmpty())));
  }

  /** Takes a frame back that has not left; false if it has. */
  boolean withdraw(byte[] frame) {
    boolean there = data.removeIf(waiting -> waiting == frame);
    if (there) {
      dataBytes -= frame.length;
      total.give(frame.length);
    }
    return there;
  }

  /**
   * Everything that waits, control first, to be handed over as one write.
   *
   * @param room whether data may go, too
   * @param streams what streams have in turn: it goes last
   */
  List<byte[]> take(boolean room, List<byte[]> streams) {
    List<byte[]> frames = new ArrayList<>(control.size() + data.size() + streams.size());
    frames.addAll(control);
    control.clear();
    sent += controlBytes - controlInFlight;
    controlInFlight = controlBytes;
    if (room) {
      frames.addAll(data);
      frames.addAll(streams);
      streams.forEach(frame -> sent += frame.length);
      data.clear();
      sent += dataBytes - dataInFlight;
      dataInFlight = dataBytes;
    }
    inFlight = true;
    return frames;
  }

  /** The write in flight has left for the kernel. */
  void written() {
    controlBytes -= controlInFlight;
    dataBytes -= dataInFlight;
    batchesWritten = Math.max(batchesWritten, batches - dataBytes);
    total.give(dataInFlight);
    controlInFlight = 0;
    dataInFlight = 0;
    inFlight = false;
  }

  /** Drops everything. */
  void discard() {
    control.clear();
    data.clear();
    total.give(dataBytes);
    controlBytes = 0;
    dataBytes = 0;
    controlInFlight = 0;
    dataInFlight = 0;
  }

  /** How many bytes were handed over, in all. */
  long sent() {
    return sent;
  }

  /** Bytes accepted and not yet with the kernel. */
  int bytes() {
    return controlBytes + dataBytes;
  }
}
