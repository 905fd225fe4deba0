package io.fencewire.storage.replica;

import io.fencewire.bus.message.WaitReason;
import io.fencewire.peer.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * An answer of {@link CompletenessPolicy}.
 *
 * @param reason null if there is nothing to wait for
 * @param until when the wait ends by itself; {@link #NO_TIMEOUT} if only an event ends it
 * @param replica one of the nodes that it waits for; null for none in particular
 */
public record CursorWait(
    @Nullable WaitReason reason, long until, @Nullable PeerId replica) {
  public static final long NO_TIMEOUT = Long.MAX_VALUE;
  public static final CursorWait READY = new CursorWait(null, 0, null);

  static CursorWait of(WaitReason reason) {
    return new CursorWait(reason, NO_TIMEOUT, null);
  }

  static CursorWait when(boolean condition, WaitReason reason) {
    return condition ? of(reason) : READY;
  }

  public boolean isReady() {
    return reason == null;
  }

  /** This wait, unless its timeout has passed. */
  public CursorWait at(long now) {
    return withDeadline(until, now);
  }

  /** The same wait with this deadline. Ready if that has passed. */
  CursorWait withDeadline(long time, long now) {
    return isReady() || now >= time ? READY : new CursorWait(reason, time, replica);
  }

  CursorWait on(ReplicaState source) {
    return isReady() ? READY : new CursorWait(reason, until, source.peer());
  }

  /** This wait, or the next if this one is over. */
  CursorWait then(CursorWait next) {
    return isReady() ? next : this;
  }
}
