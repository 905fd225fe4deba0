package io.fencewire.service.reader;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.RetentionRule;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Tells a node whose retention rule waits for a reader how far that reader is. */
public final class OffsetReporter {
  private OffsetReporter() {}

  /** The offsets are fsynced first: the other node deletes what is before them. */
  public static Future<OffsetReply> report(ReaderRegistry readers, OffsetRequest request) {
    Set<ReaderStore> asked = new LinkedHashSet<>();
    List<OffsetReport> offsets = new ArrayList<>();
    for (OffsetQuery query : request.logs()) {
      ReaderStore store = readers.find(query.topic(), request.reader());
      offsets.add(
          store == null
              ? OffsetReport.none(query.log())
              : store.query(state -> report(state, query.log())));
      if (store != null) {
        asked.add(store);
      }
    }
    long deadLetters = readers.stores().stream()
        .filter(one -> one.name().equals(request.reader())
            && RetentionRule.matches(request.rule(), one.topic()))
        .mapToLong(one -> one.withLetters(DeadLetterQueue::size))
        .sum();
    return Future.all(asked.stream().map(readers::flush).toList())
        .map(new OffsetReply(offsets, deadLetters));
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
    return new OffsetReport(offset, last(log, missed), last(log, gaps));
  }

  private static List<LogRange> last(LogId log, RangeSet numbers) {
    return numbers.all().entrySet().stream()
        .skip(Math.max(0, numbers.rangeCount() - AckRequest.RANGES_MAX))
        .map(range ->
            new LogRange(log, range.getKey(), Math.min(range.getValue(), LogRange.NUMBER_MAX)))
        .toList();
  }
}
