package io.fencewire.api;

import io.fencewire.peer.PeerId;
import java.time.Duration;
import java.util.function.Consumer;

/** The old name of {@link PeerRequestOptions}; use that in new code. */
public final class Asking extends PeerRequestOptions {
  // A subclass, so that no call of an overload is ambiguous, not even with null.

  /** Creates the defaults. */
  public Asking() {}

  /** The old name of {@link #setTimeout}. */
  public Asking setPatience(Duration timeout) {
    setTimeout(timeout);
    return this;
  }

  /** The old name of {@link #setIdempotent}. */
  public Asking setRepeatable(boolean idempotent) {
    setIdempotent(idempotent);
    return this;
  }

  @Override
  public Asking setTried(Consumer<PeerId> listener) {
    super.setTried(listener);
    return this;
  }
}
