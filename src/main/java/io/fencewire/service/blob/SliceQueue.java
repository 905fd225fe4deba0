package io.fencewire.service.blob;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Orders the slices that all fetches request from one peer. Each fetch has a window of its own, but many small windows together
 * would take the connection's request slots, and time out on a slow link. So they share one more, and wait for it here.
 */
final class SliceQueue {
  private final TransferWindow window = new TransferWindow();
  private final ArrayDeque<Slice> waiting = new ArrayDeque<>();
  private int statuses;

  /** One request. */
  interface Slice {
    int bytes();

    /** Sends it. The result must come later, and be reported to the queue. */
    void send();

    /** It is not sent, because the peer has failed. */
    void cancel(Throwable cause);
  }

  /** Returns whether nothing else is in flight. Only then does the status request measure the link, and not a queue. */
  boolean statusSent() {
    boolean isAlone = statuses++ == 0 && window.isIdle();
    if (isAlone) {
      window.restart();
    }
    return isAlone;
  }

  void statusEnded() {
    statuses--;
  }

  void measuredIdle(long rttMillis) {
    window.measuredIdle(rttMillis);
  }

  void add(Slice slice) {
    waiting.add(slice);
    sendNext();
  }

  void replied(Slice slice, long rttMillis) {
    window.received(slice.bytes(), rttMillis);
    sendNext();
  }

  /** The waiting slices fail too, or each would wait for a timeout of its own. */
  void failed(Slice slice, long waitedMillis, Throwable cause) {
    window.received(slice.bytes(), waitedMillis);
    List<Slice> unsent = List.copyOf(waiting);
    waiting.clear();
    unsent.forEach(one -> one.cancel(cause));
  }

  private void sendNext() {
    while (window.hasRoom() && !waiting.isEmpty()) {
      Slice next = waiting.remove();
      window.sent(next.bytes());
      next.send();
    }
  }
}
