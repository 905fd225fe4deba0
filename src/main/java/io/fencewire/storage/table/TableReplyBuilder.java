package io.fencewire.storage.table;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.List;

/** Builds a table's reply to one pull. */
final class TableReplyBuilder {
  private final List<AgedBatch> batches = new ArrayList<>();
  private final List<LogRange> absent = new ArrayList<>();
  private final List<LogRange> omitted = new ArrayList<>();
  private final LastValueMap table;
  private long bytesLeft;

  private TableReplyBuilder(LastValueMap table, long bytesMax) {
    this.table = table;
    this.bytesLeft = Math.max(1, Math.min(bytesMax, SyncMessage.PULL_BYTES));
  }

  /** The reply of a table that has applied or covered the {@code known} batches. */
  static PullReply read(
      LastValueMap table, RangeMap<LogId> known, long horizon, PullRequest request) {
    TableReplyBuilder page = new TableReplyBuilder(table, request.bytesMax());
    request.ranges().forEach(range -> page.add(range, known));
    return new PullReply(
        page.batches,
        page.absent,
        page.omitted,
        horizon == Compaction.NO_HORIZON
            ? null
            : new Compaction(
                horizon,
                page.batches.stream().map(one -> table.mask(one.batch())).toList()));
  }

  private void add(LogRange range, RangeMap<LogId> known) {
    LogId log = range.log();
    long from = range.from();
    while (from <= range.to()
        && bytesLeft > 0
        && absent.size() + omitted.size() < SyncMessage.RANGES_MAX) {
      long to = Math.min(range.to(), known.next(log, from) - 1);
      if (to >= from) {
        absent.add(new LogRange(log, from, to));
      } else {
        to = addBatches(log, from, Math.min(range.to(), known.nextAbsent(log, from) - 1));
        omitted.add(new LogRange(log, from, to));
      }
      from = to + 1;
    }
  }

  /** Returns the last number that the reply accounts for. */
  private long addBatches(LogId log, long from, long to) {
    Batch next = table.nextBatch(log, from);
    while (next != null && next.number() <= to) {
      batches.add(new AgedBatch(next, next.age()));
      bytesLeft -= next.size();
      if (bytesLeft <= 0) {
        return next.number();
      }
      next = table.nextBatch(log, next.number() + 1);
    }
    return to;
  }
}
