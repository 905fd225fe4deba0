package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Options of a request to one node, by its member's name or its identity.
 *
 * <p>This door opens within 3 s of the call, or not at all:
 *
 * <pre>{@code
 * DirectRequestOptions options = new DirectRequestOptions().setTimeout(Duration.ofSeconds(3));
 * network.requestMember("station-17", "doors", Buffer.buffer("open"), options)
 *     .onFailure(problem -> log("failed: " + problem));
 * }</pre>
 */
public final class DirectRequestOptions {
  private Duration timeout = PeerNetwork.REQUEST_TIMEOUT;
  private @Nullable Boolean hasDeadline;

  /** Creates the defaults: a timeout of 5 s, which is a deadline only for a request by name. */
  public DirectRequestOptions() {}

  /** Sets the timeout, at most an hour. It includes the time to find the node. */
  public DirectRequestOptions setTimeout(Duration timeout) {
    this.timeout = ArgumentCheck.given(timeout, "timeout");
    return this;
  }

  /**
   * Sets whether the timeout is a deadline: after it, the other node starts no handler, whatever the clocks say. That costs
   * one more round trip. A handler that has started may still end later; {@link RequestDeadline} tells it the remaining time.
   */
  public DirectRequestOptions setDeadline(boolean hasDeadline) {
    this.hasDeadline = hasDeadline;
    return this;
  }

  Duration timeout() {
    return timeout;
  }

  boolean hasDeadline(boolean usual) {
    return hasDeadline == null ? usual : hasDeadline;
  }
}
