package io.fencewire.api;

import io.fencewire.peer.Gap;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Handler;
import org.jspecify.annotations.Nullable;

/** How a reader with a name reads; without anything, it begins with all there is. */
public final class Reading {
  private boolean isFromNow;
  private @Nullable Handler<Gap> gaps;
  private @Nullable Handler<SyncStatus> statusHandler;

  /** With the first start of its name, a reader begins with what is published from then on. */
  public Reading setFromNow(boolean fromNow) {
    isFromNow = fromNow;
    return this;
  }

  /** Is told of messages that will never come, in their place among those of their author. */
  public Reading setGapHandler(Handler<Gap> handler) {
    gaps = PeerNetwork.given(handler, "handler");
    return this;
  }

  /** Is called with the reader's sync status when it starts to read, and with each change. */
  public Reading setStatusHandler(Handler<SyncStatus> handler) {
    statusHandler = PeerNetwork.given(handler, "handler");
    return this;
  }

  @Nullable
  Handler<SyncStatus> statusHandler() {
    return statusHandler;
  }

  boolean isFromNow() {
    return isFromNow;
  }

  @Nullable
  Handler<Gap> gaps() {
    return gaps;
  }
}
