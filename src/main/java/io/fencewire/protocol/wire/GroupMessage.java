package io.fencewire.protocol.wire;

import java.util.List;

/** What an instance of a consumer group and its hub send each other. Only the instance sends requests. */
public sealed interface GroupMessage {
  String TOPIC = TopicMessage.OF_KEEPERS + "groups";

  /** The hub keeps a member's calls for this long after its last poll. */
  long LEASE_MILLIS = 6_000;

  /** A call may begin for this long after an accepted poll was sent. So it can't begin after its retry. */
  long START_MILLIS = 3_000;

  /** So many results with the longest texts fit a request. */
  int RESULTS_MAX = 128;

  long TICK_MILLIS = 250;
  int CHUNK_BYTES = WireLimits.PRIVATE_BODY_MAX - 16;
  int CALL_BYTES = 1 << 20;

  /** A hub remembers so many ranges of revoked messages. They fit one call. */
  int REVOKED_RANGES_MAX = 10_000;

  /** A request to the hub. */
  sealed interface ToHub extends GroupMessage {
    String group();
  }

  /** Asks for a session. Before extension version 6, an instance can't read lists of revoked messages. */
  record Join(
      String group, String selector, int batchSize, long batchWaitMillis, boolean takesRevocations)
      implements ToHub {
    public Join(String group, String selector, int batchSize, long batchWaitMillis) {
      this(group, selector, batchSize, batchWaitMillis, true);
    }
  }

  /**
   * Renews the lease, and reports results. It may be repeated.
   *
   * @param capacity how many calls the session may have in flight
   * @param received how many bytes of the session's calls have arrived
   */
  record Poll(
      String group,
      long session,
      Intent intent,
      int capacity,
      long received,
      List<CallResult> results)
      implements ToHub {}

  /** The hub has opened a session. */
  record Joined(long session, long timeoutMillis) implements GroupMessage {}

  /** Accepts a poll. For a fetch, it has the next bytes of the session's calls. */
  record Chunk(Bytes bytes) implements GroupMessage {}

  /** There is no session. */
  record Rejected(Rejection kind, String why) implements GroupMessage {}

  /** How a call has ended. The index is that of an undecodable message. */
  record CallResult(long call, CallEnd end, int index, String why) {
    public CallResult(long call, CallEnd end, String why) {
      this(call, end, 0, why);
    }
  }

  enum Intent {
    /** The hub may hold the poll until it has calls. */
    FETCH,
    /** The hub answers at once. */
    REPORT,
    /** The same, and the instance begins no more calls. */
    DRAIN,
    /** The session ends. Calls without a result are handed back. */
    LEAVE
  }

  enum Rejection {
    /** Another join may succeed. */
    UNAVAILABLE,
    /** The hub has no such group, or it has another topic. */
    MISMATCH,
    /** The instance lacks a right, or is not listed. */
    DENIED
  }

  enum CallEnd {
    /** The handler has succeeded. */
    HANDLED,
    /** The handler has failed. */
    FAILED,
    /** The handler has exceeded the group's timeout. */
    TIMED_OUT,
    /** The codec has thrown. */
    UNDECODABLE,
    /** The instance was lost while it had the call. */
    CRASHED,
    /** The call uses up no attempt. */
    HANDED_BACK
  }
}
