package io.fencewire.storage.copy;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.replica.BatchAdmission;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicationPort;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Answers the nodes whose rules wait for a reader of this node. Such a node keeps or defers what the
 * reader lacks. So a hole in those topics is no gap until that node says so.
 */
final class OffsetServer {

  private static final long DAY_MILLIS = 86_400_000;

  /** A rule that no request has named for so long is forgotten. */
  private static final long RULE_MILLIS = 7 * DAY_MILLIS;

  private static final int RULES_MAX = 1_024;
  private static final int LOGS_MAX = 16_384;

  private final Supplier<LocalStore> store;
  private final ReplicationPort port;
  // For each rule's topic or prefix, the wall time of its last request, to within a day.
  private final Map<String, Long> rules = new BoundedMap<>(RULES_MAX, true);
  private final Map<LogId, List<LogRange>> gone = new BoundedMap<>(LOGS_MAX, true);

  OffsetServer(Supplier<LocalStore> store, ReplicationPort port) {
    this.store = store;
    this.port = port;
  }

  /** The rules that wait for a reader here. The caller saves and restores them. */
  Map<String, Long> rules() {
    return rules;
  }

  /** Answers a request, without remembering its rule. */
  void answer(OffsetRequest request, Consumer<SyncReply> reply) {
    request.logs().forEach(query -> gone.put(query.log(), query.gone()));
    port.readOffsets(
        request,
        answer -> reply.accept(
            answer instanceof OffsetReply offsets
                ? offsets.with(offsets.logs().stream().map(this::passRefused).toList())
                : new SyncFailure(
                    FailureKind.TEMPORARY, "the reader's offsets could not be read")));
  }

  /** Answers a request. Returns whether {@link #rules} has changed. */
  boolean serve(OffsetRequest request, Consumer<SyncReply> reply) {
    answer(request, reply);
    Long askedAt = rules.get(request.rule());
    boolean isNews = askedAt == null || Math.abs(port.wallMillis() - askedAt) > DAY_MILLIS;
    if (isNews) {
      rules.put(request.rule(), port.wallMillis());
    }
    return isNews;
  }

  /** No reader acknowledges what its validator has refused. The other node would keep it for ever. */
  private OffsetReport passRefused(OffsetReport report) {
    Position offset = report.offset();
    LogIndex log = store.get().signedLog(offset.log());
    if (log == null) {
      return report;
    }
    RangeSet missed = MessageRanges.toSet(report.missed());
    log.refused().keySet().forEach(number -> missed.remove(number, number));
    boolean isAtEnd =
        offset.message() >= log.deliverableEnd(store.get().verdicts()).message()
            && offset.message() < log.nextMessage();
    return new OffsetReport(
        isAtEnd ? log.end() : offset,
        MessageRanges.toList(log.id(), missed, 1),
        report.gaps(),
        report.letters());
  }

  /** See {@link BatchAdmission#isExpected}. */
  boolean isExpected(LogIndex log, long batch) {
    return rules.entrySet().stream()
            .anyMatch(rule -> RetentionRule.matches(rule.getKey(), log.topic().name)
                && port.wallMillis() - rule.getValue() < RULE_MILLIS)
        && !isGone(log, batch);
  }

  /** Whether the last request about a log has said that this batch will not come. */
  boolean isGone(LogIndex log, long batch) {
    return MessageRanges.toSet(gone.getOrDefault(log.id(), List.of())).has(batch);
  }
}
