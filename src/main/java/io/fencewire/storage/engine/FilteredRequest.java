package io.fencewire.storage.engine;

import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.peer.LogId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A sync request without the logs that one end may not know of.
 *
 * @param toReply turns its reply into that of the original. A log that was left out has no copy and no progress
 */
public record FilteredRequest(SyncRequest request, UnaryOperator<SyncReply> toReply) {
  private static final LogAck NO_COPY = new LogAck(false, false, List.of(), List.of());

  /** With nothing left out. */
  public static FilteredRequest of(SyncRequest request) {
    return new FilteredRequest(request, reply -> reply);
  }

  /** Keeps these logs of a request for acknowledgements or offsets. Any other request stays whole. */
  public static FilteredRequest of(SyncRequest request, BiPredicate<LogId, String> isKept) {
    if (request instanceof AckRequest ask) {
      List<AckQuery> kept =
          ask.logs().stream().filter(one -> isKept.test(one.log(), one.topic())).toList();
      return new FilteredRequest(
          new AckRequest(ask.mode(), kept, ask.wantsDetails(), ask.holder()),
          reply -> reply instanceof AckReply acks
              ? new AckReply(
                  acks.store(), acks.kind(), merge(ask.logs(), kept, acks.logs(), query -> NO_COPY))
              : reply);
    }
    if (request instanceof OffsetRequest ask) {
      List<OffsetQuery> kept =
          ask.logs().stream().filter(one -> isKept.test(one.log(), one.topic())).toList();
      return new FilteredRequest(
          ask.with(kept),
          reply -> reply instanceof OffsetReply offsets
              ? offsets.with(
                  merge(ask.logs(), kept, offsets.logs(), query -> OffsetReport.none(query.log())))
              : reply);
    }
    return of(request);
  }

  private static <Q, A> List<A> merge(
      List<Q> all, List<Q> kept, List<A> answers, Function<Q, A> otherwise) {
    List<A> merged = new ArrayList<>();
    int next = 0;
    for (Q query : all) {
      merged.add(
          next < kept.size() && kept.get(next).equals(query)
              ? answers.get(next++)
              : otherwise.apply(query));
    }
    return merged;
  }
}
