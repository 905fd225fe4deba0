package io.fencewire.protocol.handshake;

import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The per-connection rules and state of a network's protocol. */
public interface ProtocolSession {
  /** What becomes of a request that an application alone can answer. */
  enum Request {
    /** An application is asked. */
    ASKED,
    /** There are too many, or none may be answered. */
    REFUSED,
    /** Nobody here answers such requests. */
    IGNORED
  }

  /** The ping that suits the peer now; the nonce is in it if the peer knows nonces. */
  WireMessage ping(long nonce, long now);

  /**
   * Why a message can't be written now; null if it can.
   *
   * @param size its bytes, with the id and without the length
   * @param vouched whether a role sends it under a lease, which has judged what is in it
   */
  @Nullable
  Outcome refusal(WireMessage message, int size, boolean vouched, long now);

  /** A message that was not refused is on its way. */
  default void written(WireMessage message, long now) {}

  /** The peer has pinged. */
  default void pinged(Ping ping) {}

  /** Whether the peer expects a ping in return for its own. */
  default boolean returnsPings() {
    return false;
  }

  /** The newest block that the peer has named; null if it has named none. */
  default @Nullable Long height() {
    return null;
  }

  /** By which its chain is told from others; empty if it has named no blocks. */
  default List<Locator> landmarks() {
    return List.of();
  }

  /** The peer asks for what an application alone can have. */
  default Request take(WireMessage request, long now) {
    return Request.IGNORED;
  }

  /** No application listens to this request. */
  default void drop(WireMessage request) {}

  /** How many requests wait for an answer. */
  default int open(long now) {
    return 0;
  }
}
