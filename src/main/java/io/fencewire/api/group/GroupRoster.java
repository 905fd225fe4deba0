package io.fencewire.api.group;

import io.fencewire.api.reader.BatchLimit;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.CallEnd;
import io.fencewire.protocol.wire.GroupMessage.CallResult;
import io.fencewire.protocol.wire.GroupMessage.Intent;
import io.fencewire.protocol.wire.GroupMessage.Poll;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The members of one consumer group, and their calls. It decides who gets a call, and what a result counts as.
 *
 * <p>A member is a suspect while it has failed more calls in a row than another. It then gets one call at a time, with
 * a backoff, and its failures use up no attempt. Times are in milliseconds.
 */
final class GroupRoster {
  static final int MEMBERS_MAX = 1_024;

  private static final long BACKOFF_STEP_MILLIS = 250;
  private static final long BACKOFF_MAX_MILLIS = 5_000;

  /** Each try of an instance that hangs stalls a key for the whole timeout. So the pauses grow up to this. */
  private static final long AVOIDED_MAX_MILLIS = 600_000;

  /** An instance times out its own calls. This is the allowance for their transfer. */
  private static final long TRANSFER_MILLIS = 60_000;

  /** A chunk delays the answers to reports. So its size follows the link, and it adds about this much to a round trip. */
  private static final long CHUNK_MILLIS = 1_500;

  private static final int CHUNK_BYTES_MIN = 4 << 10;

  /** Failures don't count here. Else a suspect would get no call with which to clear itself, unless the others are full. */
  private static final Comparator<Seat> PREFERENCE = Comparator.<Seat, Boolean>comparing(
          member -> !member.isFetching)
      .thenComparingInt(Seat::inFlight)
      .thenComparingLong(member -> member.lastCall);

  private final long timeoutMillis;
  private final long opensAt;
  private final Map<Long, Seat> members = new LinkedHashMap<>();
  private long lastCall;
  private long checkedAt;

  /** A call in flight. Its bytes end at this offset of the session. */
  private record Assignment(int count, long end, long since, Consumer<CallResult> listener) {}

  /** One member's session. */
  static final class Seat {
    final PeerId peer;
    final @Nullable Issuer issuer;
    final BatchLimit limit;

    /** Whether the hub holds its fetch, so that a call leaves at once. */
    boolean isFetching;

    /** The revoked messages that it was last sent. */
    List<LogRange> revoked = List.of();

    private final Map<Long, Assignment> calls = new LinkedHashMap<>();
    private final ArrayDeque<Bytes> outbox = new ArrayDeque<>();
    private long outboxStart;
    private long outboxEnd;
    private long received;
    private long sent;
    private long sentAt;
    // From its join to its first poll.
    private long roundTrip = -1;
    private int chunkBytes = CHUNK_BYTES_MIN;
    // When the last full chunk of its oldest call arrived.
    private long transferredAt = Long.MIN_VALUE;
    private int capacity;
    private long heardAt;
    private long lastCall;
    private long handled;
    private long failures;
    private long probeAt = Long.MIN_VALUE;
    // The time of its first timeout since a success.
    private long hangsSince = Long.MAX_VALUE;

    // Until then it gets only calls that nobody else can take.
    private long avoidedUntil = Long.MIN_VALUE;
    private long resumeAt = Long.MIN_VALUE;
    private boolean isLeaving;
    private boolean isEvicted;

    Seat(PeerId peer, @Nullable Issuer issuer, BatchLimit limit) {
      this.peer = peer;
      this.issuer = issuer;
      this.limit = limit;
    }

    int inFlight() {
      return calls.size();
    }

    /** An instance that asks several hubs at once uses only one of the sessions. */
    boolean hasPolled() {
      return roundTrip >= 0;
    }

    long handled() {
      return handled;
    }

    boolean hasChunk() {
      return !isEvicted && received < outboxEnd;
    }

    /** Appends to the session's bytes. */
    void send(Bytes bytes) {
      outbox.add(bytes);
      outboxEnd += bytes.size();
    }

    /** The next bytes that it has not confirmed. */
    Bytes chunk(long now) {
      if (!hasChunk()) {
        return Bytes.EMPTY;
      }
      byte[] chunk = new byte[(int) Math.min(chunkBytes, outboxEnd - received)];
      int skip = (int) (received - outboxStart);
      Iterator<Bytes> all = outbox.iterator();
      for (int at = 0; at < chunk.length; skip = 0) {
        Bytes call = all.next();
        int length = Math.min(call.size() - skip, chunk.length - at);
        System.arraycopy(call.unwrap(), skip, chunk, at, length);
        at += length;
      }
      sent = received + chunk.length;
      sentAt = now;
      return Bytes.wrap(chunk);
    }

    /** It has the bytes up to this offset. */
    private void confirm(long offset, long now) {
      if (offset - received >= chunkBytes) {
        long fitting =
            chunkBytes * CHUNK_MILLIS / Math.max(CHUNK_MILLIS / 4, now - sentAt - roundTrip);
        chunkBytes = (int) Math.max(CHUNK_BYTES_MIN, Math.min(GroupMessage.CHUNK_BYTES, fitting));
        if (!calls.isEmpty() && received < oldestCall().end) {
          transferredAt = now;
        }
      }
      received = Math.max(received, offset);
    }

    private Assignment oldestCall() {
      return calls.values().iterator().next();
    }

    /** It gets nothing more. Its calls wait for the end of its lease, because they may still begin. */
    void evict() {
      isEvicted = true;
      capacity = 0;
    }
  }

  /** It assigns nothing before {@code opensAt}. */
  GroupRoster(long timeoutMillis, long opensAt, long now) {
    this.timeoutMillis = timeoutMillis;
    this.opensAt = opensAt;
    this.checkedAt = now;
  }

  /** False if the group is full. A member gets no call before its first poll. */
  boolean join(long session, Seat member, long now) {
    member.heardAt = now;
    return members.size() < MEMBERS_MAX && members.putIfAbsent(session, member) == null;
  }

  List<Seat> members() {
    return members.values().stream().filter(member -> !member.isEvicted).toList();
  }

  /** Whether a call has no result, also at an evicted member. */
  boolean hasCalls() {
    return members.values().stream().anyMatch(member -> !member.calls.isEmpty());
  }

  /** Applies a poll. Null if that peer has no such session. */
  @Nullable
  Seat poll(PeerId peer, Poll poll, long now) {
    Seat member = members.get(poll.session());
    if (member == null
        || !member.peer.equals(peer)
        || member.isEvicted
        || isSilent(member, now)
        || poll.received() > member.sent) {
      return null;
    }
    if (member.roundTrip < 0) {
      member.roundTrip = Math.min(now - member.heardAt, GroupMessage.START_MILLIS);
    }
    member.heardAt = now;
    member.isLeaving |= poll.intent() == Intent.DRAIN || poll.intent() == Intent.LEAVE;
    member.capacity = member.isLeaving ? 0 : poll.capacity();
    member.confirm(poll.received(), now);
    while (!member.outbox.isEmpty()
        && member.outboxStart + member.outbox.element().size() <= member.received) {
      member.outboxStart += member.outbox.remove().size();
    }
    for (CallResult result : poll.results()) {
      Assignment call = member.calls.get(result.call());
      if (call != null && call.end <= member.received && result.index() < call.count) {
        member.calls.remove(result.call());
        call.listener.accept(judge(member, call, result, now));
      }
    }
    if (poll.intent() == Intent.LEAVE) {
      remove(poll.session(), false);
    }
    return member;
  }

  private CallResult judge(Seat member, Assignment call, CallResult result, long now) {
    if (result.end() == CallEnd.HANDLED) {
      member.handled += call.count;
      member.failures = 0;
      member.hangsSince = Long.MAX_VALUE;
      member.avoidedUntil = Long.MIN_VALUE;
      return result;
    }
    if (result.end() == CallEnd.FAILED_FINALLY) { // it says nothing about the instance
      return result;
    }
    boolean isSuspect = member.failures > fewestFailures();
    member.probeAt = now
        + (result.end() == CallEnd.TIMED_OUT
            ? BACKOFF_MAX_MILLIS
            : Math.min(BACKOFF_MAX_MILLIS, member.failures * BACKOFF_STEP_MILLIS));
    member.failures++;
    if (result.end() == CallEnd.TIMED_OUT) {
      member.hangsSince = Math.min(member.hangsSince, now);
      member.avoidedUntil = now + Math.min(AVOIDED_MAX_MILLIS, 3 * (now - member.hangsSince));
    }
    if (result.end() == CallEnd.HANDED_BACK) { // the reader retries these without a backoff
      member.resumeAt = now + BACKOFF_STEP_MILLIS;
    }
    return isSuspect && result.end() != CallEnd.CRASHED
        ? new CallResult(result.call(), CallEnd.HANDED_BACK, result.why())
        : result;
  }

  private long fewestFailures() {
    long fewest = Long.MAX_VALUE;
    for (Seat member : members.values()) {
      if (member.capacity > 0) {
        fewest = Math.min(fewest, member.failures);
      }
    }
    return fewest;
  }

  private int freeSlots(Seat member, long fewestFailures, long now) {
    if (now < opensAt
        || now < member.resumeAt
        || now - member.heardAt > GroupMessage.START_MILLIS) {
      return 0;
    }
    int slots = member.failures > fewestFailures
        ? Math.min(member.capacity, now < member.probeAt ? 0 : 1)
        : member.capacity;
    return Math.max(0, slots - member.calls.size());
  }

  /** The calls in flight, and those that could be assigned. */
  int capacity(long now) {
    long fewest = fewestFailures();
    int sum = 0;
    for (Seat member : members.values()) {
      sum += member.calls.size() + freeSlots(member, fewest, now);
    }
    return sum;
  }

  /** Who gets a call of so many messages; null if nobody is free. */
  @Nullable
  Seat choose(int count, long now) {
    long fewest = fewestFailures();
    Seat best = null;
    for (Seat member : members.values()) {
      if (member.limit.size() >= count
          && freeSlots(member, fewest, now) > 0
          && (best == null || isPreferred(member, best, now))) {
        best = member;
      }
    }
    return best;
  }

  private static boolean isPreferred(Seat member, Seat other, long now) {
    int order = Boolean.compare(now < member.avoidedUntil, now < other.avoidedUntil);
    return (order == 0 ? PREFERENCE.compare(member, other) : order) < 0;
  }

  /** Queues a call. The encoder gets its id, and the listener its result. */
  void assign(
      Seat member,
      int count,
      LongFunction<Bytes> encoder,
      Consumer<CallResult> listener,
      long now) {
    member.lastCall = ++lastCall;
    member.send(encoder.apply(lastCall));
    member.calls.put(lastCall, new Assignment(count, member.outboxEnd, now, listener));
  }

  /** Removes the members whose lease has ended, and returns them. Call it at each tick. */
  List<Seat> expire(long now) {
    boolean wasPaused = now - checkedAt > GroupMessage.START_MILLIS;
    checkedAt = now;
    List<Seat> lost = new ArrayList<>();
    new LinkedHashMap<>(members).forEach((session, member) -> {
      if (isSilent(member, now)) {
        lost.add(member);
        remove(session, !wasPaused && !member.isLeaving && !member.isEvicted);
      } else if (!member.calls.isEmpty()
          && now - Math.max(member.oldestCall().since, member.transferredAt)
              > 2 * timeoutMillis + TRANSFER_MILLIS) {
        member.evict();
      }
    });
    return lost;
  }

  private static boolean isSilent(Seat member, long now) {
    return now - member.heardAt > GroupMessage.LEASE_MILLIS;
  }

  /** Removes all members, and hands back their calls. */
  void clear() {
    List.copyOf(members.keySet()).forEach(session -> remove(session, false));
  }

  private void remove(long session, boolean isCrash) {
    Seat member = Objects.requireNonNull(members.remove(session));
    member.evict();
    member.calls.forEach((id, call) -> call.listener.accept(new CallResult(
        id,
        isCrash && call.end <= member.sent ? CallEnd.CRASHED : CallEnd.HANDED_BACK,
        "it has left")));
  }
}
