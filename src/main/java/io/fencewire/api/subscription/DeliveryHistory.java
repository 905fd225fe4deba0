package io.fencewire.api.subscription;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The offsets that one replay had after each of its first messages, and after its last one. */
final class DeliveryHistory {
  /** More than a JSON page has. */
  private static final int STEPS_MAX = 2_048;

  private final Map<LogId, Position> start;
  private final Map<LogId, Position> end;
  private final List<Step> steps = new ArrayList<>();

  // A client that resumes after a message may not have seen the gaps that followed it.
  private final Map<LogId, Position> trailingGaps = new HashMap<>();
  private @Nullable MessageId last;

  private record Step(Position next, boolean isMessage) {}

  /** It begins at these offsets, which follow that message if there is one. */
  DeliveryHistory(Map<LogId, Position> start, @Nullable MessageId after) {
    this.start = start;
    this.end = new HashMap<>(start);
    this.last = after;
  }

  /** Of a live subscription it is only known which messages it has passed. */
  static DeliveryHistory ofLive(Map<LogId, Long> firsts, Map<LogId, Position> end) {
    DeliveryHistory history = new DeliveryHistory(new HashMap<>(), null);
    firsts.forEach((log, first) -> history.start.put(log, new Position(log, 1, first)));
    history.end.putAll(end);
    return history;
  }

  boolean hasPassed(MessageId id) {
    Position from = start.get(id.log());
    Position to = end.get(id.log());
    return to != null
        && id.number() < to.message()
        && (from == null || from.message() <= id.number());
  }

  void addMessage(MessageId id, long batch) {
    if (!trailingGaps.isEmpty()) {
      trailingGaps.values().forEach(next -> add(next, false));
      trailingGaps.clear();
    }
    add(new Position(id.log(), batch, id.number() + 1), true);
    last = id;
  }

  void addGap(Position next) {
    if (trailingGaps.size() < STEPS_MAX) {
      trailingGaps.put(next.log(), next);
    }
  }

  private void add(Position next, boolean isMessage) {
    if (end.size() < ResumeCache.OFFSETS_MAX) { // else it is too large to be cached
      end.put(next.log(), next);
    }
    if (steps.size() < STEPS_MAX) {
      steps.add(new Step(next, isMessage));
    }
  }

  boolean endsWith(MessageId id) {
    return id.equals(last);
  }

  /** The offsets after this message; null if they are not known. */
  @Nullable
  Map<LogId, Position> after(MessageId id) {
    if (endsWith(id)) {
      return new HashMap<>(end);
    }
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      if (step.isMessage
          && step.next.message() == id.number() + 1
          && step.next.log().equals(id.log())) {
        Map<LogId, Position> offsets = new HashMap<>(start);
        steps.subList(0, i + 1).forEach(one -> offsets.put(one.next.log(), one.next));
        return offsets;
      }
    }
    return null;
  }

  /** How many offsets it holds. */
  int size() {
    return start.size() + end.size() + steps.size() + trailingGaps.size();
  }
}
