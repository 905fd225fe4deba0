package io.fencewire.server.exchange;

import io.fencewire.peer.Failure;
import io.fencewire.protocol.wire.DrainNotice;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.Request;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.HashSet;
import java.util.Set;

/**
 * The worker's side of a drain on one connection. It keeps requests that are on the wire at the close
 * from ending as "may have been processed". A caller learns from the {@link DrainNotice} which ones
 * were not begun. If it does not acknowledge the notice, the close waits until it is quiet.
 */
public final class ConnectionDrain {
  /** A caller sends nothing for a second after NO_HANDLER. The close falls into that. */
  static final long QUIET_NANOS = 700_000_000L;

  private static final int TOPICS_MAX = 64;

  private final Set<String> answeredTopics = new HashSet<>();
  private long lastId;
  private boolean hasRequest;
  private boolean isCaller;
  private boolean isNotified;
  private boolean isAcknowledged;
  private boolean isQuiet;
  private long activeAt;

  /** A request has arrived, whether or not it is begun. */
  public void received(Request request, long now) {
    // A small request may overtake a long one.
    lastId = !hasRequest || DrainNotice.isAfter(request.id(), lastId) ? request.id() : lastId;
    hasRequest = true;
    if (!TopicMessage.isInternal(request.topic())) {
      isCaller = true;
      isQuiet = false;
      activeAt = now;
    }
  }

  void answered(Request request) {
    if (answeredTopics.size() < TOPICS_MAX) {
      answeredTopics.add(request.topic());
    }
  }

  /** Whether an application of the peer has sent a request on this connection. */
  public boolean isCaller() {
    return isCaller;
  }

  /** Whether the notice has been written. */
  public boolean isNotified() {
    return isNotified;
  }

  /** The notice to write. No request of an application may be begun after it. */
  public Reply notice() {
    return DrainNotice.after(lastId);
  }

  /** The notice has been written. */
  public void notified(long now) {
    isNotified = true;
    activeAt = now;
  }

  /** The peer has read the notice. */
  public void acknowledged() {
    isAcknowledged = isNotified;
  }

  /**
   * Sees whether the peer has been quiet for long enough.
   *
   * @param hasOpenRequest whether a request is open, whose reply will make the peer send the next one
   */
  public void check(boolean hasOpenRequest, long now) {
    activeAt = hasOpenRequest ? now : activeAt;
    isQuiet = isNotified && now - activeAt >= QUIET_NANOS;
  }

  /**
   * Refuses a request. NO_HANDLER makes a caller that has not noted the drain pause. But that pause is ten minutes if it
   * never had an answer on the topic, so such a caller gets BUSY.
   */
  public Reply handBack(Request request) {
    return DrainNotice.handBack(
        request.id(), answeredTopics.contains(request.topic()) ? Failure.NO_HANDLER : Failure.BUSY);
  }

  /** Whether a close now would leave no request of the peer in doubt. */
  public boolean mayClose() {
    return !isCaller || isAcknowledged || isQuiet;
  }
}
