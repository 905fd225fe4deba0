package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.peer.PeerId;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Options of a load-balanced request, which any node that handles the topic may answer.
 *
 * <p>This job may take a minute, and may be repeated on another worker if the first does not answer:
 *
 * <pre>{@code
 * PeerRequestOptions options = new PeerRequestOptions()
 *     .setIdempotent(true)
 *     .setTimeout(Duration.ofMinutes(1));
 * network.request("resize", photo, options).onSuccess(small -> log(small.length() + " bytes"));
 * }</pre>
 */
public final class PeerRequestOptions {
  private Duration timeout = PeerNetwork.REQUEST_TIMEOUT;
  private boolean idempotent;
  private Consumer<PeerId> tried = peer -> {};

  /** Creates the defaults: a timeout of 5 s, and no retry once a node may have processed it. */
  public PeerRequestOptions() {}

  /**
   * Sets the timeout, at most an hour. It covers all nodes that are tried. With more than 5 s, the
   * request also stays queued that long while all nodes are busy.
   */
  public PeerRequestOptions setTimeout(Duration timeout) {
    this.timeout = ArgumentCheck.given(timeout, "timeout");
    return this;
  }

  /**
   * Declares the request idempotent: several nodes may process it. It is then retried on another
   * node if the connection closes, and hedged if the first node takes much longer than usual.
   */
  public PeerRequestOptions setIdempotent(boolean idempotent) {
    this.idempotent = idempotent;
    return this;
  }

  /** Sets a listener that is called with each node that the request is sent to. */
  public PeerRequestOptions setTried(Consumer<PeerId> listener) {
    tried = ArgumentCheck.given(listener, "listener");
    return this;
  }

  PeerRequestOptions copy() {
    return new PeerRequestOptions()
        .setTimeout(timeout)
        .setIdempotent(idempotent)
        .setTried(tried);
  }

  Duration timeout() {
    return timeout;
  }

  boolean isPatient() {
    return timeout.compareTo(PeerNetwork.REQUEST_TIMEOUT) > 0;
  }

  boolean isIdempotent() {
    return idempotent;
  }

  Consumer<PeerId> tried() {
    return tried;
  }
}
