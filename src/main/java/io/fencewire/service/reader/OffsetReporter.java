package io.fencewire.service.reader;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.RetentionRule;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells a node whose retention rule waits for a reader how far that reader is. */
public final class OffsetReporter {
  private OffsetReporter() {}

  /**
   * The offsets are fsynced first: the other node deletes what is before them. If that fails, as on a full volume, what is
   * handled is still reported. Freeing it may be the only way to get space.
   */
  public static Future<OffsetReply> report(ReaderRegistry readers, OffsetRequest request) {
    List<ReaderStore> named = readers.named(request.reader());
    // It is read first, so that no later change is taken for reported.
    long revision = 2
            * named.stream()
                .mapToLong(one -> one.revision(request.wantsLetters()))
                .sum()
        + 1;
    List<ReaderStore> patterns =
        named.stream().filter(one -> TopicSelector.isPattern(one.topic())).toList();
    Map<String, ReaderStore> byTopic =
        named.stream().collect(Collectors.toMap(ReaderStore::topic, one -> one));
    Set<ReaderStore> asked = new LinkedHashSet<>();
    List<OffsetReport> offsets = new ArrayList<>();
    List<OffsetReport> handled = new ArrayList<>();
    for (OffsetQuery query : request.logs()) {
      LogId log = query.log();
      List<ReaderStore> stores = Stream.concat(
              Stream.ofNullable(byTopic.get(query.topic())),
              patterns.stream().filter(one -> one.reads(query.topic())))
          .toList();
      OffsetReport report = stores.stream()
          .map(store -> store.query(state -> report(state, log)))
          .reduce(OffsetReporter::slowest)
          .orElse(OffsetReport.none(log));
      offsets.add(report);
      handled.add(withUnsavedLetters(report, stores));
      asked.addAll(stores);
    }
    // An offset passes a message only after it has become a letter, so the letters are read second.
    if (request.wantsLetters()) {
      RangeMap<LogId> letters = new RangeMap<>();
      asked.forEach(store -> store.withLetters(DeadLetterQueue::valid).stream()
          .filter(one -> one.id().number() <= LogRange.NUMBER_MAX)
          .forEach(
              one -> letters.add(one.id().log(), one.id().number(), one.id().number())));
      if (request.wantsSkipped()) {
        asked.forEach(store -> request
            .logs()
            .forEach(query ->
                letters.addAll(query.log(), store.query(state -> state.beforeStart(query.log())))));
      }
      offsets.replaceAll(report -> withLetters(report, letters));
      handled.replaceAll(report -> withLetters(report, letters));
    }
    long deadLetters = named.stream()
        .flatMap(one -> one.withLetters(DeadLetterQueue::letters).stream().map(one::topicOf))
        .filter(topic -> RetentionRule.matches(request.rule(), topic))
        .count();
    List<String> selectors = named.stream()
        .filter(one -> readers.isGroup(one) || mayOverlap(one, request.rule()))
        .map(ReaderStore::topic)
        .toList();
    OffsetReply reply = new OffsetReply(
        offsets,
        deadLetters,
        request.wantsSelectors() && selectors.size() <= OffsetReply.SELECTORS_MAX
            ? selectors
            : null,
        request.wantsRevision() ? revision : OffsetReply.NO_REVISION);
    // The registry logs a failed save, and retries it.
    return Future.all(asked.stream().map(readers::flush).toList())
        .map(reply)
        .otherwise(reply.with(handled));
  }

  /** If a reply has no room for all, one range spans those of a log. */
  private static OffsetReport withLetters(OffsetReport report, RangeMap<LogId> letters) {
    LogId log = report.offset().log();
    RangeSet numbers = letters.get(log);
    return report.withLetters(
        letters.rangeCount() > OffsetReport.LETTER_RANGES_MAX && !numbers.isEmpty()
            ? List.of(new LogRange(log, numbers.next(0), numbers.last()))
            : letters.list(Set.of(log), LogRange::new));
  }

  /** Their batches count as missed, so they stay. The last ranges are joined if a report has no room for all. */
  private static OffsetReport withUnsavedLetters(OffsetReport report, List<ReaderStore> stores) {
    LogId log = report.offset().log();
    RangeSet kept = new RangeSet();
    report.missed().forEach(range -> kept.add(range.from(), range.to()));
    stores.forEach(store -> kept.addAll(store.unsavedBatches(log)));
    kept.all().keySet().stream()
        .skip(AckRequest.RANGES_MAX - 1L)
        .findFirst()
        .ifPresent(from -> kept.add(from, kept.last()));
    return new OffsetReport(report.offset(), last(log, kept), report.gaps());
  }

  /** A reader of other topics may only share the name of one that has yet to start. */
  private static boolean mayOverlap(ReaderStore reader, String rule) {
    String prefix = TopicSelector.of(reader.topic()).prefix();
    return RetentionRule.matches(rule, prefix)
        || (TopicSelector.isPattern(reader.topic()) && rule.startsWith(prefix));
  }

  private static OffsetReport report(ReaderState state, LogId log) {
    Position offset = state.offsetOrStart(log);
    if (offset == null) {
      return OffsetReport.none(log);
    }
    RangeSet missed = state.missing(log);
    RangeSet gaps = new RangeSet();
    if (!missed.isEmpty()) {
      state.skipped().all().stream()
          .filter(gap -> gap.log().equals(log) && gap.reason() != Gap.Reason.UNREADABLE)
          .forEach(gap -> gaps.add(gap.from(), gap.to()));
    }
    state
        .revokedBatches()
        .pending(Set.of(log))
        .forEach(range -> missed.add(range.from(), range.to()));
    return new OffsetReport(offset, last(log, missed), last(log, gaps));
  }

  /** Readers of one name may overlap. The rule then waits for all of them. */
  private static OffsetReport slowest(OffsetReport one, OffsetReport other) {
    LogId log = one.offset().log();
    return new OffsetReport(
        new Position(
            log,
            Math.min(one.offset().batch(), other.offset().batch()),
            Math.min(one.offset().message(), other.offset().message())),
        union(log, one.missed(), other.missed()),
        union(log, one.gaps(), other.gaps()));
  }

  private static List<LogRange> union(LogId log, List<LogRange> some, List<LogRange> others) {
    RangeSet numbers = new RangeSet();
    Stream.concat(some.stream(), others.stream())
        .forEach(range -> numbers.add(range.from(), range.to()));
    return last(log, numbers);
  }

  private static List<LogRange> last(LogId log, RangeSet numbers) {
    return numbers.all().entrySet().stream()
        .skip(Math.max(0, numbers.rangeCount() - AckRequest.RANGES_MAX))
        .map(range ->
            new LogRange(log, range.getKey(), Math.min(range.getValue(), LogRange.NUMBER_MAX)))
        .toList();
  }
}
