package io.fencewire.gossip;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A fair queue for signature checks, the most expensive step, and the one budget for all batches that wait for theirs.
 *
 * <p>Each batch has a <em>path</em>, such as its sender's subnet, its link and its author. The first element is its
 * <em>flow</em>. The flows take turns, and so do the branches within one, so a flood delays only its sender. Half of the
 * budget is for any flow. The rest is for those that have less than an equal share of it.
 */
final class SignatureQueue {
  /** Concurrent checks for a few flows: enough to keep the threads busy, too few to form a second queue. */
  static final int CHECKED_MIN = 64;

  /** Results return once in an iteration of the event loop, and that gets long when it reads from a whole fleet. */
  static final int CHECKED_PER_FLOW = 4;

  static final int CHECKED_MAX = 8_192;

  /** A batch takes at least this much of the budget, for its objects and for the time of its check. */
  static final int BATCH_BYTES_MIN = 1_024;

  private final long budgetBytes;
  private final Branch root = new Branch();
  private final Map<Object, Long> bytesByFlow = new HashMap<>();
  private long bytes;
  private int checked;

  /** The check gets what it must call when it has ended. */
  private record Waiting(Object flow, int bytes, Consumer<Runnable> check) {}

  /** Either further branches, in the order of their turns, or checks. */
  private static final class Branch {
    private final Map<Object, Branch> branches = new LinkedHashMap<>(2);
    private final ArrayDeque<Waiting> checks = new ArrayDeque<>(1);

    private Waiting next() {
      if (!checks.isEmpty()) {
        return checks.remove();
      }
      Iterator<Map.Entry<Object, Branch>> all = branches.entrySet().iterator();
      Map.Entry<Object, Branch> first = all.next();
      Object key = first.getKey();
      Branch branch = first.getValue();
      all.remove();
      Waiting next = branch.next();
      if (!branch.isEmpty()) {
        branches.put(key, branch); // behind the others
      }
      return next;
    }

    private boolean isEmpty() {
      return checks.isEmpty() && branches.isEmpty();
    }
  }

  SignatureQueue(long budgetBytes) {
    this.budgetBytes = budgetBytes;
  }

  /**
   * The budget for a heap. A node with few peers should not reach it: their own limits pause their links, which costs
   * less than to drop their batches.
   */
  static long budgetFor(long heapBytes) {
    return Math.max(heapBytes / 16, Math.min(heapBytes / 4, 32L << 20));
  }

  /** How many more small batches a flow may add. If it is not 0, one of any size fits. */
  long room(Object flow) {
    long half = budgetBytes / 2;
    long share = Math.max(1, half / (bytesByFlow.size() + 1));
    long free = Math.max(
        half - bytes, Math.min(budgetBytes - bytes, share - bytesByFlow.getOrDefault(flow, 0L)));
    return free <= 0 ? 0 : Math.max(1, free / BATCH_BYTES_MIN);
  }

  /** Adds the check of a batch for which there is {@link #room}. */
  void add(List<Object> path, int batchBytes, Consumer<Runnable> check) {
    Branch branch = root;
    for (Object key : path) {
      branch = branch.branches.computeIfAbsent(key, none -> new Branch());
    }
    Waiting next = new Waiting(path.get(0), Math.max(BATCH_BYTES_MIN, batchBytes), check);
    branch.checks.add(next);
    count(next.flow, next.bytes);
  }

  private void count(Object flow, long change) {
    bytes += change;
    bytesByFlow.merge(flow, change, (before, more) -> before + more == 0 ? null : before + more);
  }

  /** What the unverified batches take of the budget. */
  long bytes() {
    return bytes;
  }

  /** Whether one check runs, and none waits. */
  boolean isAlone() {
    return checked == 1 && root.isEmpty();
  }

  /** Starts checks up to the concurrency limit. */
  void turn() {
    int limit = Math.max(CHECKED_MIN, Math.min(CHECKED_MAX, CHECKED_PER_FLOW * bytesByFlow.size()));
    while (checked < limit && !root.isEmpty()) {
      checked++;
      Waiting next = root.next();
      next.check.accept(() -> {
        checked--;
        count(next.flow, -next.bytes);
      });
    }
  }
}
