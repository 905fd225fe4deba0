package io.fencewire.service.history;

import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.engine.FilteredRequest;
import io.fencewire.storage.journal.RetentionRule;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the names that a peer may not read out of our sync requests to it. */
final class SyncRequestFilter {
  private SyncRequestFilter() {}

  /** Why a request is not sent at all; null if it is. */
  static @Nullable SyncFailure refusal(SyncRequest request, ReadScope own, ReadScope peer) {
    if (peer.equals(ReadScope.NONE)) {
      return new SyncFailure(FailureKind.TEMPORARY, "it is not known as an active member");
    }
    if (request instanceof HolderRequest ask
        && !((ask.isForEarlierRuns() ? peer.allows(ask.topic()) : peer.isAll())
            && own.overlaps(TopicSelector.of(ask.topic())))) {
      return new SyncFailure(
          FailureKind.UNSUPPORTED, "only a hub names holders, and only to a reader");
    }
    if (request instanceof OffsetRequest ask && !overlaps(peer, ask.rule())) {
      return new SyncFailure(FailureKind.TEMPORARY, "its role may not read '" + ask.rule() + "'");
    }
    return null;
  }

  private static boolean overlaps(ReadScope scope, String rule) {
    return scope.allows(rule)
        || Stream.concat(scope.topics().topics().stream(), scope.topics().prefixes().stream())
            .anyMatch(name -> RetentionRule.matches(rule, name));
  }

  /** What is sent. A pull names only what the peer has listed. */
  static FilteredRequest filter(SyncRequest request, ReadScope own, ReadScope peer) {
    if (request instanceof CatalogRequest list) {
      TopicFilter topics = list.topics();
      boolean isPlain = topics == null ? own.isAll() : peer.topics().covers(topics);
      return FilteredRequest.of(
          isPlain
              ? list
              : new CatalogRequest(
                  list.epoch(), list.sequence(), list.after(), own.toWildcard(), list.skips()));
    }
    return peer.isAll() ? FilteredRequest.of(request) : FilteredRequest.of(request, peer::allows);
  }

  /** Cursors wait out a denial without a timeout. Only a member that reads everything may cause that. */
  static SyncReply withoutDenial(SyncReply reply) {
    return reply instanceof SyncFailure failure && failure.kind() == FailureKind.DENIED
        ? new SyncFailure(FailureKind.TEMPORARY, failure.cause())
        : reply;
  }
}
