package io.fencewire.api.group;

import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.StatePart;
import org.jspecify.annotations.Nullable;

/**
 * The transfers of a group's changes between this hub and one other. One transfer runs in each direction, in parts. It is
 * merged only as a whole, so no offset arrives before the dead letter that it passes.
 */
final class HubLink {
  private long peerRun;
  private boolean needsAll = true;
  private boolean hasWholeState;

  private @Nullable Bytes outgoing;
  private long outgoingNumber;
  private int confirmedBytes;

  private ByteWriter incoming = new ByteWriter(0);
  private long incomingNumber;
  private long mergedNumber;
  private long previousRun;
  private long previousMergedNumber;

  /** The other hub has this run. A new one may have lost anything, so it gets the whole state. */
  void setPeerRun(long run) {
    if (run != peerRun) {
      // A late status of an earlier run interrupts the present one, which does not send its state
      // again.
      long merged = run == previousRun ? previousMergedNumber : 0;
      previousRun = peerRun;
      previousMergedNumber = mergedNumber;
      peerRun = run;
      restart();
      incomingNumber = 0;
      mergedNumber = merged;
    }
  }

  /** Whether this is the other hub's present run. */
  boolean isFrom(long run) {
    return run == peerRun;
  }

  /** Frees what is in transit. The other hub notices that its part is missing, and sends it again. */
  void restart() {
    needsAll = true;
    hasWholeState = false;
    outgoing = null;
    incoming = new ByteWriter(0);
  }

  /** Whether its state has arrived since it started. */
  boolean hasMerged() {
    return mergedNumber > 0;
  }

  // Sending.

  /** Whether it has confirmed all that {@link #send} has got. */
  boolean isIdle() {
    return outgoing == null;
  }

  /** Whether the next transfer must have the whole state. */
  boolean needsAll() {
    return needsAll;
  }

  /** Whether it has confirmed the whole state since it last needed it. Later changes may be in transit. */
  boolean hasWholeState() {
    return hasWholeState;
  }

  /** Begins the next transfer. */
  void send(Bytes changes) {
    if (changes.size() > GroupMessage.TRANSFER_BYTES) {
      needsAll = true;
      hasWholeState = false;
      throw new IllegalStateException("the group's state has " + changes.size()
          + " bytes, and the limit is " + GroupMessage.TRANSFER_BYTES);
    }
    needsAll = false;
    outgoing = changes;
    outgoingNumber++;
    confirmedBytes = 0;
  }

  /** The first part that is not confirmed; null if there is none. */
  @Nullable
  StatePart nextPart(int bytesMax) {
    return outgoing == null
        ? null
        : new StatePart(
            peerRun,
            outgoingNumber,
            outgoing.size(),
            confirmedBytes,
            outgoing.slice(confirmedBytes, Math.min(outgoing.size(), confirmedBytes + bytesMax)));
  }

  /** The other hub has so many bytes of that part's transfer. */
  void confirmed(StatePart part, int bytes) {
    if (outgoing != null && part.transfer() == outgoingNumber) {
      confirmedBytes = bytes;
      if (bytes >= outgoing.size()) {
        outgoing = null;
        hasWholeState = true;
      }
    }
  }

  // Receiving.

  /** Takes a part, which may be repeated or late. Returns its transfer if that is complete now. */
  @Nullable
  Bytes receive(StatePart part) {
    if (part.transfer() <= mergedNumber || part.transfer() < incomingNumber) {
      return null;
    }
    if (part.transfer() > incomingNumber) {
      incomingNumber = part.transfer();
      incoming = new ByteWriter(0);
    }
    if (part.offset() == incoming.size()) {
      incoming.bytes(part.bytes());
    }
    if (incoming.size() < part.total()) {
      return null;
    }
    Bytes whole = Bytes.wrap(incoming.toArray());
    incoming = new ByteWriter(0); // if the merge fails, the transfer begins again
    return whole;
  }

  void merged(StatePart last) {
    mergedNumber = last.transfer();
  }

  /** How many bytes of that part's transfer are here. */
  int receivedBytes(StatePart part) {
    return part.transfer() == mergedNumber
        ? part.total()
        : part.transfer() == incomingNumber ? incoming.size() : 0;
  }
}
