package io.fencewire.api.group;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.CallResult;
import io.fencewire.protocol.wire.GroupMessage.Intent;
import io.fencewire.protocol.wire.GroupMessage.Joined;
import io.fencewire.protocol.wire.GroupMessage.Poll;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An instance's side of one session. It decides what to send, and whether a call may begin. One fetch and one other poll may
 * be in flight. A busy instance does not fetch, so that its next fetch carries its results. Times are in milliseconds.
 */
final class GroupSession {
  private static final long HEARTBEAT_MILLIS = 1_500;

  final PeerId hub;
  final boolean isLocal;
  final long timeoutMillis;
  final boolean hasStandbys;

  /** The start of a call whose rest has not arrived. */
  Bytes partial = Bytes.EMPTY;

  private final String group;
  private final long id;
  private final ArrayDeque<CallResult> results = new ArrayDeque<>();

  private long received;
  private long receivedAtLastCheck;
  private long sentAt;
  private long answeredAt;
  private long fetchAt;
  private long reportAt;
  private @Nullable Poll fetch;
  private boolean isReporting;
  private boolean hasSentDrain;
  private volatile long startsUntil = Long.MIN_VALUE;

  GroupSession(PeerId hub, boolean isLocal, String group, Joined joined, long now) {
    this.hub = hub;
    this.isLocal = isLocal;
    this.group = group;
    this.id = joined.session();
    this.timeoutMillis = joined.timeoutMillis();
    this.hasStandbys = joined.hasStandbys();
    this.sentAt = now;
    this.answeredAt = now;
    this.fetchAt = now;
    this.reportAt = now;
  }

  /** Whether the hub can't have given the session's calls to another. May be called on any thread. */
  boolean mayBegin(long now) {
    return now < startsUntil;
  }

  boolean isLost(long now) {
    return now - answeredAt > GroupMessage.LEASE_MILLIS;
  }

  /** For a session that has begun a call. May be called on any thread. */
  boolean hasEnded() {
    return startsUntil == Long.MIN_VALUE;
  }

  void end() {
    startsUntil = Long.MIN_VALUE;
  }

  void add(CallResult result) {
    results.add(result);
  }

  /** The poll to send now, with so many unfinished calls; null if none is due. */
  @Nullable
  Poll next(int capacity, int calls, boolean isDraining, long now) {
    if (!isDraining && fetch == null && calls < capacity && now >= fetchAt) {
      fetch = poll(Intent.FETCH, capacity, now);
      return fetch;
    }
    // A leave must not overtake a result.
    boolean isLast = isDraining
        && calls == 0
        && results.size() <= GroupMessage.RESULTS_MAX
        && (fetch == null || fetch.results().isEmpty());
    boolean isDue = isLast
        || !results.isEmpty()
        || isDraining != hasSentDrain
        || now - sentAt >= HEARTBEAT_MILLIS
        || (calls > 0 && !mayBegin(now));
    if (isReporting || !isDue || now < reportAt) {
      return null;
    }
    isReporting = true;
    hasSentDrain = isDraining;
    return poll(isLast ? Intent.LEAVE : isDraining ? Intent.DRAIN : Intent.REPORT, capacity, now);
  }

  private Poll poll(Intent intent, int capacity, long now) {
    List<CallResult> taken = new ArrayList<>();
    while (!results.isEmpty() && taken.size() < GroupMessage.RESULTS_MAX) {
      taken.add(results.remove());
    }
    sentAt = now;
    return new Poll(group, id, intent, capacity, received, taken);
  }

  /** The hub has accepted a poll that was sent at this time. */
  void accepted(Poll poll, long since, Bytes chunk, long now) {
    answeredAt = now;
    startsUntil = Math.max(startsUntil, since + GroupMessage.START_MILLIS);

    if (poll.intent() == Intent.FETCH) {
      fetch = null;
      // A hub that holds too many fetches answers at once.
      fetchAt =
          chunk.size() == 0 && poll.results().isEmpty() ? since + GroupMessage.TICK_MILLIS : now;
      received += chunk.size();

    } else {
      isReporting = false;
    }
  }

  /** Whether a full chunk's worth of calls has arrived since this was last true. */
  boolean hasReceivedMuch() {
    boolean isMuch = received - receivedAtLastCheck >= GroupMessage.CHUNK_BYTES;
    receivedAtLastCheck = isMuch ? received : receivedAtLastCheck;
    return isMuch;
  }

  /** A poll has got no answer. Its results are sent again. */
  void failed(Poll poll, long now) {
    results.addAll(poll.results());
    if (poll.intent() == Intent.FETCH) {
      fetch = null;
      fetchAt = now + GroupMessage.TICK_MILLIS;
    } else {
      isReporting = false;
      reportAt = now + GroupMessage.TICK_MILLIS;
    }
  }
}
