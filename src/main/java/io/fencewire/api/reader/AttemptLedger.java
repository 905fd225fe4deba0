package io.fencewire.api.reader;

import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.Attempts.Count;
import io.fencewire.bus.message.Attempts.Phase;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.MessageId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts a reader's attempts through crashes, and decides when a handler call may begin.
 *
 * <p>A call is saved before it begins only at the reader's start, after a failure of its message, and
 * for a while after a crash. A crash counts for a message that ran alone. Messages that ran together
 * become suspects, and each runs alone next. A caller is any object with one call at a time. Times are in nanoseconds.
 */
final class AttemptLedger {
  /** So many calls are saved after a crash, and each author's first. The last offsets may be lost. */
  static final int CALLS_AFTER_CRASH = 100;

  /** For each doubt, a suspect waits this long for other calls to end, and others wait for it. */
  static final long ISOLATION_NANOS = 5_000_000_000L;

  /** A message that can't be isolated is given up after so many crashes. */
  static final int DOUBTS_MAX = 5;

  private static final int COUNTS_MAX = 10_000;

  private final RetryPolicy policy;
  private final BooleanSupplier hasLocalHandler;
  private final Map<MessageId, Count> counts = new BoundedMap<>(COUNTS_MAX);
  private final Map<Object, Call> calls = new HashMap<>();
  private final Set<AuthorTopic> authorsSinceCrash = new HashSet<>();
  private final boolean hasCrashed;
  private final boolean isCrashUnexplained;
  private int callsToSave;
  private @Nullable MessageId alone;
  private @Nullable Object isolated;
  private long isolatedUntil;
  private long version;
  private long savedVersion;

  // Until this version is saved, a crash would be blamed on the wrong message.
  private long barrier;

  /** A handler call, which may begin once this version is saved. */
  private record Call(List<MessageId> ids, long version) {}

  AttemptLedger(RetryPolicy policy, Attempts saved, BooleanSupplier hasLocalHandler) {
    this.hasLocalHandler = hasLocalHandler;
    this.policy = policy;
    this.hasCrashed = saved.isOpen();
    this.isCrashUnexplained = saved.counts().stream().noneMatch(Count::isRunning);
    this.callsToSave = hasCrashed ? CALLS_AFTER_CRASH : 1;
    saved.counts().forEach(count -> counts.put(count.id(), count.crashed()));
  }

  /** Asks for the turn of some messages, after so many known failures. If false, ask again later. */
  boolean admit(Object caller, AuthorTopic author, List<MessageId> ids, int failures, long now) {
    Call call = calls.get(caller);
    if (call != null && !call.ids.equals(ids)) {
      release(caller);
      call = null;
    }
    if (call == null) {
      if (policy.maxAttempts() == RetryPolicy.UNLIMITED || isExhausted(ids.get(0))) {
        return true;
      }
      if (!takeTurn(caller, counts.get(ids.get(0)), now)) {
        return false;
      }
      call = begin(author, ids, failures);
      calls.put(caller, call);
    }
    return call.version <= savedVersion;
  }

  /** Whether a message has neither crashed, nor failed more often than its reader knows. */
  boolean mayShareCall(MessageId id, int failures) {
    Count count = counts.isEmpty() ? null : counts.get(id);
    return count == null || (count.failures() <= failures && count.phase() != Phase.SUSPECT);
  }

  private boolean takeTurn(Object caller, @Nullable Count count, long now) {
    if (isolated != null && !caller.equals(isolated) && now - isolatedUntil < 0) {
      return false;
    }
    if (count != null && count.phase() == Phase.SUSPECT) {
      long until = now + ISOLATION_NANOS * Math.max(1, Math.min(DOUBTS_MAX, count.doubts()));
      if (!caller.equals(isolated)) {
        isolated = caller;
        isolatedUntil = until;
      }
      if (!calls.isEmpty() && now - isolatedUntil < 0) {
        return false;
      }
      isolatedUntil = until;
    }
    return true;
  }

  private Call begin(AuthorTopic author, List<MessageId> ids, int failures) {
    Count other = alone == null ? null : counts.get(alone);
    if (other != null) {
      put(other.in(Phase.SHARED));
    }
    alone = calls.isEmpty() && ids.size() == 1 ? ids.get(0) : null;
    boolean isFirst = hasCrashed
        && !authorsSinceCrash.contains(author)
        && hasLocalHandler.getAsBoolean()
        && authorsSinceCrash.add(author);
    if (!counts.containsKey(ids.get(0)) && other == null && !isFirst && callsToSave == 0) {
      return new Call(ids, barrier);
    }
    callsToSave = Math.max(0, callsToSave - 1);
    for (MessageId id : ids) {
      Count count = counts.get(id);
      put(
          count != null
              ? count.in(phase(id))
              : new Count(id, failures, isFirst && isCrashUnexplained ? 1 : 0, phase(id)));
    }
    return new Call(ids, version);
  }

  private Phase phase(MessageId id) {
    return id.equals(alone) ? Phase.ALONE : Phase.SHARED;
  }

  /** Whether crashes have used up a message's attempts. The handler must not get it again. */
  boolean isExhausted(MessageId id) {
    Count count = counts.get(id);
    return count != null
        && count.phase() == Phase.SUSPECT
        && !policy.allowsRetryAfter(attempts(count))
        && (count.doubts() == 0 || count.doubts() >= DOUBTS_MAX);
  }

  private static int attempts(Count count) {
    return count.failures() + count.doubts();
  }

  /** The handler has failed, after so many known failures. Returns the message's attempts. */
  int failed(MessageId id, int failures) {
    Count before = counts.get(id);
    int attempts = 1 + (before == null ? failures : before.failures());
    if (policy.maxAttempts() != RetryPolicy.UNLIMITED && policy.allowsRetryAfter(attempts)) {
      put(new Count(id, attempts, 0, Phase.WAITING));
    } else {
      forget(id);
    }
    return attempts;
  }

  /** The same for a crash of the handler's process, which this reader has outlived. */
  int crashed(MessageId id, int failures) {
    Count count = counts.getOrDefault(id, new Count(id, failures, 0, phase(id))).crashed();
    put(count);
    return isExhausted(id) ? attempts(count) : count.failures();
  }

  /** The message is handled, or is a dead letter. */
  void forget(MessageId id) {
    Count before = counts.remove(id);
    if (before != null) {
      changed(before);
    }
  }

  /** A call has ended, or will not begin. That alone is no attempt. */
  void release(Object caller) {
    Call call = calls.remove(caller);
    if (call != null) {
      alone = null;
      for (MessageId id : call.ids) {
        Count count = counts.get(id);
        if (count != null) {
          put(count.stopped());
        }
      }
    }
    if (caller.equals(isolated)) {
      isolated = null;
    }
  }

  private void put(Count count) {
    changed(counts.put(count.id(), count));
  }

  private void changed(@Nullable Count before) {
    version++;
    if (before != null && before.phase() == Phase.ALONE) {
      barrier = version;
    }
  }

  /** What is saved. A call in another process can't crash this one. */
  List<Count> counts() {
    return hasLocalHandler.getAsBoolean()
        ? List.copyOf(counts.values())
        : counts.values().stream().map(Count::stopped).toList();
  }

  long version() {
    return version;
  }

  /** Whether the end of a call may give another its turn. */
  boolean isIsolating() {
    return isolated != null;
  }

  void saved(long saved) {
    savedVersion = Math.max(savedVersion, saved);
  }
}
