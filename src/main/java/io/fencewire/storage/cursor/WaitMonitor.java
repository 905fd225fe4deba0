package io.fencewire.storage.cursor;

import io.fencewire.bus.message.StoreMessage.WaitSummary;
import io.fencewire.bus.message.WaitReason;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.replica.CursorWait;
import io.fencewire.storage.replica.ReplicaContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Lists what the cursors wait for, and logs long waits. */
final class WaitMonitor {
  private static final long LONG_MILLIS = 10_000;
  private static final long SAMPLE_MILLIS = 1_000;
  private static final long REPEAT_MILLIS = 600_000;
  private static final int LISTED_MAX = 100;

  private final ReplicaContext node;
  private final Collection<StoreCursor> cursors;
  private final Map<WaitReason, Long> quietUntil = new EnumMap<>(WaitReason.class);
  private Map<StoreCursor, Stall> stalls = Map.of();
  private long sampleAt;

  /** A cursor has waited since this time. Each reason is logged once. */
  private record Stall(long since, Set<WaitReason> logged) {}

  WaitMonitor(ReplicaContext node, Collection<StoreCursor> cursors) {
    this.node = node;
    this.cursors = cursors;
  }

  /** Called after each turn. It needs no timer, since a cursor that waits for others polls. */
  void turnEnded() {
    if (node.clock().now() >= sampleAt) {
      sample();
    }
  }

  /** The longest waits first. */
  List<WaitSummary> list() {
    return sample().stream()
        .sorted(Comparator.comparingLong(one -> -one.millis()))
        .limit(LISTED_MAX)
        .toList();
  }

  private List<WaitSummary> sample() {
    long now = node.clock().now();
    Map<StoreCursor, Stall> before = stalls;
    stalls = new HashMap<>();
    sampleAt = now + SAMPLE_MILLIS;
    List<WaitSummary> all = new ArrayList<>();
    Map<WaitReason, List<WaitSummary>> toLog = new EnumMap<>(WaitReason.class);
    for (StoreCursor cursor : cursors) {
      CursorWait wait = cursor.currentWait();
      WaitReason reason = wait.reason();
      if (reason == null) {
        continue;
      }
      Stall stall = before.getOrDefault(cursor, new Stall(now, EnumSet.noneOf(WaitReason.class)));
      stalls.put(cursor, stall);
      WaitSummary summary = new WaitSummary(
          TopicSelector.text(cursor.topic.name),
          reason,
          wait.replica(),
          now - Math.max(stall.since, cursor.progressAt()),
          wait.until() == CursorWait.NO_TIMEOUT ? Long.MAX_VALUE : Math.max(0, wait.until() - now));
      all.add(summary);
      if (summary.millis() >= LONG_MILLIS && stall.logged.add(reason)) {
        toLog.computeIfAbsent(reason, none -> new ArrayList<>()).add(summary);
      }
    }
    toLog.values().forEach(this::log);
    return all;
  }

  /** A slow link causes one wait after another, so a reason is not repeated soon. An application may pause at will. */
  private void log(List<WaitSummary> waits) {
    WaitSummary first = waits.get(0);
    long now = node.clock().now();
    if (first.reason() == WaitReason.SUBSCRIBER
        || now < quietUntil.getOrDefault(first.reason(), now)) {
      return;
    }
    quietUntil.put(first.reason(), now + REPEAT_MILLIS);
    node.port()
        .reportWait("reading '" + first.topic() + "' has waited " + first.millis() / 1_000
            + " s for " + first.reason().text()
            + (first.replica() == null ? "" : " (" + first.replica().brief() + ")")
            + (waits.size() == 1 ? "" : "; waits with this reason: " + waits.size()));
  }
}
