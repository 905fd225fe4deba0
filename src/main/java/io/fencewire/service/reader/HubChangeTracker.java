package io.fencewire.service.reader;

import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Remembers which changes of a group's reader each other hub has not been sent. The reader's store guards it. */
final class HubChangeTracker {
  /** A hub that lacks more logs or dead letters than this gets the whole state. */
  private static final int CHANGES_MAX = 20_000;

  // A hub without an entry needs everything.
  private final Map<PeerId, UnsentChanges> unsent = new HashMap<>();
  private @Nullable PeerId source;

  /** What one hub lacks. */
  static final class UnsentChanges {
    final Set<LogId> logs = new LinkedHashSet<>();
    final Set<MessageId> letters = new LinkedHashSet<>();
    final RangeMap<LogId> finished = RangeMap.bounded(ReaderState.FINISHED_RANGES_MAX);
    boolean hasRemovals;
    boolean hasAttempts;

    boolean isEmpty() {
      return logs.isEmpty()
          && letters.isEmpty()
          && finished.isEmpty()
          && !hasRemovals
          && !hasAttempts;
    }
  }

  /** The next changes come from this hub, so it has them; or with null from this node. */
  void setSource(@Nullable PeerId hub) {
    source = hub;
  }

  void logChanged(LogId log) {
    add(changes -> changes.logs.add(log));
  }

  /** A message has a new or changed dead letter; or with null, one was removed. */
  void letterChanged(@Nullable MessageId id) {
    add(changes -> {
      if (id == null) {
        changes.hasRemovals = true;
      } else {
        changes.letters.add(id);
      }
    });
  }

  void attemptsChanged() {
    add(changes -> changes.hasAttempts = true);
  }

  void finished(LogRange messages) {
    add(changes -> changes.finished.add(messages));
  }

  void allChanged() {
    unsent.keySet().removeIf(hub -> !hub.equals(source));
  }

  private void add(Consumer<UnsentChanges> change) {
    if (!unsent.isEmpty()) {
      unsent.entrySet().removeIf(one -> {
        if (!one.getKey().equals(source)) {
          change.accept(one.getValue());
        }
        return one.getValue().logs.size() + one.getValue().letters.size() > CHANGES_MAX;
      });
    }
  }

  /** What a hub lacks, which then counts as sent; null if it needs everything. */
  @Nullable
  UnsentChanges take(PeerId hub) {
    return unsent.put(hub, new UnsentChanges());
  }
}
