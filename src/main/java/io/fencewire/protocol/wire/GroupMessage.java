package io.fencewire.protocol.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the instances and the hubs of a consumer group send each other. A hub sends no request to an instance. */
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

  /** The most bytes of a group's state in one {@link Update}. */
  int PART_BYTES = 64 << 10;

  /** The most bytes of one transfer. The dead letters of several hubs may meet in it. */
  int TRANSFER_BYTES = 128 << 20;

  /** A request to the hub. */
  sealed interface ToHub extends GroupMessage {
    String group();
  }

  /** Asks for a session. */
  record Join(String group, String selector, int batchSize, long batchWaitMillis)
      implements ToHub {}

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

  /**
   * The hub has opened a session.
   *
   * @param hasStandbys whether the group's hubs share their state, so that it does not matter which one the instance joins
   */
  record Joined(long session, long timeoutMillis, boolean hasStandbys) implements GroupMessage {}

  /** A hub tells another its status, and sends it the next part of the group's changes, if there are any. For a drain, it asks for an fsync of all that is merged. */
  record Update(
      String group,
      String selector,
      HubStatus status,
      @Nullable StatePart part,
      boolean wantsFsync) implements ToHub {}

  /**
   * Answers an {@link Update}.
   *
   * @param received how many bytes of the part's transfer have arrived. All of them means that it is merged
   * @param isFlushed whether the asking hub has confirmed all changes of this one
   * @param isFsynced whether an fsync was asked for, and has succeeded
   */
  record Updated(HubStatus status, int received, boolean isFlushed, boolean isFsynced)
      implements GroupMessage {}

  /**
   * What a hub does for a group.
   *
   * @param run random for each start of the hub, and never 0
   * @param sequence grows with each status of that run
   * @param term of two active hubs, the one with the higher term has taken over later
   * @param rank its place in its own list of hubs
   * @param isAsked whether it has instances, or one has lately tried to join
   * @param newMillis how long ago it has created the group; -1 once any hub is known to have had the group before, or to have run it
   */
  record HubStatus(
      long run,
      long sequence,
      HubPhase phase,
      long term,
      int rank,
      boolean isAsked,
      long newMillis,
      boolean isStalled) {
    /** The same in another phase. */
    public HubStatus in(HubPhase other) {
      return new HubStatus(run, sequence, other, term, rank, isAsked, newMillis, isStalled);
    }

    /** The same of a hub whose disk works, or does not. */
    public HubStatus stalled(boolean value) {
      return new HubStatus(run, sequence, phase, term, rank, isAsked, newMillis, value);
    }
  }

  /**
   * Some bytes of a transfer of the group's changes.
   *
   * @param receiverRun the run of the hub for which they were chosen
   * @param transfer grows with each transfer of the sender's run
   */
  record StatePart(long receiverRun, long transfer, int total, int offset, Bytes bytes) {}

  enum HubPhase {
    /** It only merges what the others send. */
    STANDBY,
    /** It asks the others whether it may deliver. */
    CLAIMING,
    /** It delivers. */
    ACTIVE,
    /** It assigns no call, but earlier ones may still begin or run. */
    DRAINING,
    /** It is shutting down, and has no calls left. */
    STOPPED
  }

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
    HANDED_BACK,
    /** The handler has failed, and a retry is useless. */
    FAILED_FINALLY
  }
}
