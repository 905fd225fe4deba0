package io.fencewire.service.reader;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.RevocationMark;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** What the reader of a changed consumer group takes over from the group's earlier readers. */
final class GroupSuccession {
  private final TopicSelector selector;
  private final String name;
  private final Set<LogId> logs;
  private final List<Position> starts = new ArrayList<>();
  private final List<Position> offsets = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();
  private final List<LogRange> missed = new ArrayList<>();
  private final List<LogRange> recovered = new ArrayList<>();
  private final List<LogRange> finished = new ArrayList<>();
  private final List<RevocationMark> revocations = new ArrayList<>();
  private final List<Letter> letters = new ArrayList<>();
  private final List<Letter.KeyRange> removed = new ArrayList<>();
  // For each log, the generation of the first reader that has had its topic.
  private final Map<LogId, Long> generations = new HashMap<>();
  private final Set<String> withOtherGaps = new HashSet<>();

  /**
   * A reader that has taken over nothing yet.
   *
   * @param logs those of its topics
   */
  GroupSuccession(String selector, String name, Set<LogId> logs) {
    this.selector = TopicSelector.of(selector);
    this.name = name;
    this.logs = logs;
  }

  /**
   * Adds a reader. That with the latest seek must come first, because a seek outdates the others' offsets in its topics.
   * An offset does not name its topic, and does no harm in another. So those of dropped topics are kept too.
   *
   * @param earlierLogs those of that reader's topics
   */
  void add(ReaderProgress earlier, Set<LogId> earlierLogs) {
    earlierLogs.forEach(log -> generations.putIfAbsent(log, earlier.generation()));
    Predicate<LogId> isCurrent =
        log -> generations.getOrDefault(log, earlier.generation()) == earlier.generation();
    Predicate<LogId> isDropped = log -> earlierLogs.contains(log) && !logs.contains(log);
    Predicate<LogId> isTaken = isCurrent.and(isDropped.negate());
    earlier.starts().stream().filter(one -> isCurrent.test(one.log())).forEach(starts::add);
    earlier.offsets().stream().filter(one -> isCurrent.test(one.log())).forEach(offsets::add);
    earlier.finished().stream().filter(one -> isCurrent.test(one.log())).forEach(finished::add);
    earlier.skipped().stream().filter(one -> isTaken.test(one.log())).forEach(gaps::add);
    earlier.missed().stream().filter(one -> isTaken.test(one.log())).forEach(missed::add);
    earlier.recovered().stream().filter(one -> isTaken.test(one.log())).forEach(recovered::add);
    RangeMap<LogId> missing = RangeMap.of(earlier.missed());
    earlier.recovered().forEach(missing::remove);
    if (missing.keys().stream().anyMatch(isDropped)) {
      withOtherGaps.add(earlier.topic());
    }
    revocations.addAll(earlier.revocations());
    addLetters(earlier);
  }

  /** They keep their keys, so that a removal holds whichever hub makes it, before or after its change. */
  private void addLetters(ReaderProgress earlier) {
    removed.addAll(earlier.letters().removed());
    for (Letter letter : earlier.letters().letters()) {
      String topic = letter.topic().isEmpty() ? earlier.topic() : letter.topic();
      if (selector.matches(topic)) {
        letters.add(new Letter(
            letter.key(),
            letter.revision(),
            letter.id(),
            letter.time(),
            letter.body(),
            letter.status(),
            letter.publishedMillis(),
            TopicSelector.isPattern(selector.name()) ? topic : "",
            letter.proof()));
      }
    }
  }

  /** Whether the reader of this topic or pattern awaits late messages of a topic that the group no longer has. */
  boolean leavesGapsIn(String earlierSelector) {
    return withOtherGaps.contains(earlierSelector);
  }

  /** It has no start time: that of an earlier seek would skip the waiting messages of a new topic. */
  ReaderProgress toProgress(long generation) {
    return new ReaderProgress(
        selector.name(),
        name,
        generation,
        null,
        starts,
        offsets,
        gaps,
        missed,
        recovered,
        new Letter.Changes(letters, removed),
        null,
        finished,
        revocations);
  }
}
