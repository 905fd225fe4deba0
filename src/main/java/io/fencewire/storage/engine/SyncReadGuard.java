package io.fencewire.storage.engine;

import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.bus.message.SyncMessage.TableName;
import io.fencewire.peer.LogId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogEndFetcher;
import io.fencewire.storage.replica.LogIndex;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Checks one sync request of a restricted member, and its reply. What it may not read fails, and is never "absent". */
final class SyncReadGuard {
  // It names no topic: the client may have sent only a log's id.
  private static final SyncFailure DENIED = new SyncFailure(
      FailureKind.DENIED, "its policy does not let this node read all that it asks for");

  private final LocalStore store;
  private final Authorizer policy;
  private final ServeRequest asked;
  private final ReadScope scope;

  SyncReadGuard(LocalStore store, Authorizer policy, ServeRequest asked, ReadScope scope) {
    this.store = store;
    this.policy = policy;
    this.asked = asked;
    this.scope = scope;
  }

  /** Passes on to the server what is permitted. */
  void serve(BiConsumer<SyncRequest, Consumer<SyncReply>> server, Consumer<SyncReply> reply) {
    SyncRequest request = asked.request();
    if (!isPermitted(request)) {
      reply.accept(DENIED);
    } else if (request instanceof CatalogRequest list) {
      list(list, list.after(), server, reply);
    } else {
      FilteredRequest part = FilteredRequest.of(request, this::mayAskAbout);
      server.accept(part.request(), answer -> reply.accept(check(part.toReply().apply(answer))));
    }
  }

  private boolean isPermitted(SyncRequest request) {
    if (scope.equals(ReadScope.NONE)) {
      return false;
    }
    if (request instanceof CatalogRequest list) {
      TopicFilter topics = list.topics();
      return topics != null && (scope.topics().covers(topics) || topics.equals(scope.toWildcard()));
    }
    if (request instanceof PullRequest pull) {
      TableName table = pull.table();
      return (table == null || mayKnow(new CatalogSection(table.topic(), table.name())))
          && pull.ranges().stream().noneMatch(range -> isHidden(range.log()));
    }
    if (request instanceof HolderRequest ask) {
      return scope.overlaps(TopicSelector.of(ask.topic()));
    }
    return request instanceof AckRequest
        || request instanceof OffsetRequest
        || request instanceof ChangeNotice;
  }

  private boolean isHidden(LogId id) {
    LogIndex log = store.signedLog(id);
    return log != null && !scope.allows(id, log.topic().name);
  }

  /** An author gets its own logs and their ends, but no table of a topic that it may not read. */
  private boolean mayKnow(CatalogSection section) {
    return section.table() == null
        || LogEndFetcher.TABLE.equals(section.table())
        || scope.allows(section.topic());
  }

  /** An answer shows whether this node uses the topic. */
  private boolean mayAskAbout(LogId id, String topic) {
    LogIndex log = store.signedLog(id);
    return scope.allows(id, topic)
        && (log == null ? mayUse(topic) : log.topic().name.equals(topic));
  }

  private boolean mayUse(String topic) {
    return scope.allows(topic) || policy.permits(asked.from().peer(), asked.issuer(), topic);
  }

  private void list(
      CatalogRequest list,
      long after,
      BiConsumer<SyncRequest, Consumer<SyncReply>> server,
      Consumer<SyncReply> reply) {
    TopicFilter topics = scope.limit(list.topics());
    server.accept(
        new CatalogRequest(list.epoch(), list.sequence(), after, topics, list.skips()), answer -> {
          if (answer instanceof CatalogPage page
              && !page.digests().stream().allMatch(one -> mayKnow(one.section()))) {
            list(list, 0, server, reply);
          } else {
            reply.accept(check(answer));
          }
        });
  }

  private SyncReply check(SyncReply reply) {
    if (reply instanceof CatalogPage page) {
      return new CatalogPage(
          page.store(),
          page.epoch(),
          page.sequence(),
          page.next(),
          page.kind(),
          page.entries().stream().filter(one -> mayKnow(one.section())).toList(),
          page.siblings(),
          page.isMirrored(),
          page.digests());
    }
    // A log may have entered the index while the pull was queued, or have left only its end.
    if (reply instanceof PullReply pull
        && !pull.batches().stream()
            .allMatch(one -> scope.allows(one.batch().log(), one.batch().topic()))) {
      return DENIED;
    }
    if (reply instanceof OffsetReply offsets && asked.request() instanceof OffsetRequest ask) {
      // The count and the selectors may be about other members' topics.
      List<String> selectors = offsets.selectors();
      return new OffsetReply(
          offsets.logs(),
          mayUse(ask.rule()) ? offsets.deadLetters() : 0,
          selectors != null
                  && mayUse(ask.rule())
                  && selectors.stream().map(TopicSelector::text).allMatch(this::mayUse)
              ? selectors
              : null,
          offsets.revision());
    }
    return reply;
  }
}
