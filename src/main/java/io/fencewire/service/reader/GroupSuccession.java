package io.fencewire.service.reader;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.RevocationMark;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What the reader of a changed consumer group takes over from the group's earlier readers. */
final class GroupSuccession {
  private final TopicSelector selector;
  private final String name;
  private final long origin;
  private final Map<LogId, Position> starts = new LinkedHashMap<>();
  private final List<Position> offsets = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();
  private final List<LogRange> missed = new ArrayList<>();
  private final List<LogRange> recovered = new ArrayList<>();
  private final List<RevocationMark> revocations = new ArrayList<>();
  private final List<Letter> letters = new ArrayList<>();
  private final Set<LogId> inherited = new HashSet<>();
  private final Set<LogId> logs;

  /**
   * A reader that has taken over nothing yet.
   *
   * @param ends where the logs of its topics end
   * @param origin random; see {@link Letter.Key}
   */
  GroupSuccession(String selector, String name, List<Position> ends, long origin) {
    this.selector = TopicSelector.of(selector);
    this.name = name;
    this.origin = origin;
    this.logs = ends.stream().map(Position::log).collect(Collectors.toSet());
  }

  /** An offset does not name its topic, and does no harm in another. So all offsets are kept. */
  void add(ReaderProgress earlier, List<Position> earlierEnds) {

    earlierEnds.forEach(end -> inherited.add(end.log()));
    earlier.starts().forEach(start -> starts.put(start.log(), start));
    offsets.addAll(earlier.offsets());
    Set<LogId> dropped = earlierEnds.stream()
        .map(Position::log)
        .filter(log -> !logs.contains(log))
        .collect(Collectors.toSet());
    earlier.skipped().stream().filter(gap -> !dropped.contains(gap.log())).forEach(gaps::add);
    earlier.missed().stream().filter(range -> !dropped.contains(range.log())).forEach(missed::add);
    recovered.addAll(earlier.recovered());
    revocations.addAll(earlier.revocations());
    for (Letter letter : earlier.letters().letters()) {
      String topic = letter.topic().isEmpty() ? earlier.topic() : letter.topic();
      if (selector.matches(topic)) {
        letters.add(new Letter(
            new Letter.Key(origin, letters.size() + 1L),
            0,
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

  /**
   * It has no start time: that of an earlier seek would skip the waiting messages of a new topic.
   *
   * @param formerStarts how far the group was when it last had this topic or pattern
   */
  ReaderProgress toProgress(long generation, List<Position> formerStarts) {
    formerStarts.stream()
        .filter(start -> !inherited.contains(start.log()))
        .forEach(start -> starts.put(start.log(), start));
    return new ReaderProgress(
        selector.name(),
        name,
        generation,
        null,
        List.copyOf(starts.values()),
        offsets,
        gaps,
        missed,
        recovered,
        new Letter.Changes(letters, List.of()),
        null,
        revocations);
  }
}
