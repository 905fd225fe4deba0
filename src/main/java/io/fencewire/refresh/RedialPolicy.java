package io.fencewire.refresh;

import io.fencewire.peer.CloseReason;

/**
 * When to dial an address again, by the reason for which its peer refused us or a connection ended.
 */
enum RedialPolicy {
  /** It is our own address. */
  NEVER,
  /** The peer is healthy, but full, or still holds another connection of ours. */
  SOON,
  /** A working connection closed without a reason: that does not count as a failure. */
  AT_ONCE,
  /** One side closed on purpose, so that both find other peers. */
  AFTER_COOLDOWN,
  /** One side does not admit the other. Only an operator can change that. */
  RARELY,
  /** One side has banned the other, and does not say until when: each time wait longer. */
  AFTER_BAN,
  /** No usable peer is there: back off exponentially, unless we have no peer. */
  BACK_OFF;

  /** After the end of a connection that was LIVE. */
  static RedialPolicy afterLive(CloseReason reason) {
    return reason == CloseReason.SOCKET_CLOSED || reason == CloseReason.SOCKET_FAILED
        ? AT_ONCE
        : after(reason);
  }

  static RedialPolicy after(CloseReason reason) {
    return switch (reason) {
      case SELF_CONNECTION -> NEVER;
      case ALREADY_CONNECTING,
          ALREADY_CONNECTED,
          TIE_BREAK,
          SUPERSEDED,
          SURPLUS,
          EVICTED,
          PENDING_FULL,
          TOO_MANY_ATTEMPTS,
          LOOKED,
          SHUTDOWN -> SOON;
      case ROTATION, REQUESTED -> AFTER_COOLDOWN;
      case NOT_ADMITTED -> RARELY;
      case BANNED -> AFTER_BAN;
      case EXCEEDED_FORK_RANGE,
          INVALID_CHALLENGE_RESPONSE,
          INVALID_FORK_DEPTH,
          I_NEED_TO_SYNC_FIRST,
          NO_REASON_GIVEN,
          PROTOCOL_VIOLATION,
          OUTDATED_VERSION,
          PEER_HAS_DISCONNECTED,
          SYNC_COMPLETE,
          TOO_MANY_FAILURES,
          YOU_NEED_TO_SYNC_FIRST,
          YOUR_PORT_IS_CLOSED,
          SILENT,
          STALLED,
          FLOODING,
          SOCKET_CLOSED,
          SOCKET_FAILED,
          HANDSHAKE_TIMEOUT,
          OTHER_NETWORK,
          CHANNEL_MISMATCH,
          TLS_FAILED,
          PLAIN_ON_TLS,
          TLS_ON_PLAIN,
          DIAL_FAILED,
          DIAL_TIMEOUT -> BACK_OFF;
    };
  }

  /**
   * Whether a dial may end like this although the peer runs. An overloaded node gives no reason before a
   * handshake. A timeout may be due to its accept queue, to a proxy, or to this JVM's own queue of dials.
   */
  static boolean mayBeBusy(CloseReason refusal, String detail) {
    return switch (refusal) {
      case DIAL_FAILED ->
        detail.contains("timed out"); // the system may give up before this node does

      case SOCKET_CLOSED, SOCKET_FAILED, TLS_FAILED, HANDSHAKE_TIMEOUT, DIAL_TIMEOUT -> true;
      default -> after(refusal) == SOON;
    };
  }
}
