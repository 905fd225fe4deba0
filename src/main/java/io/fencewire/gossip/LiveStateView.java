package io.fencewire.gossip;

import io.fencewire.bus.message.StoreMessage.TopicSize;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.GossipView.Validity;
import io.fencewire.storage.replica.LinkView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells replication what gossip holds, awaits and wants, and validates what replication fetches. */
final class LiveStateView implements GossipView, LinkView {
  private final GossipEngine engine;
  private final LogRegistry logs;
  private final JoinBacklogDetector joinTracker;
  private final TopicUsageTracker usage;
  private final WantedTopics wanted;
  private final BatchWriter writer;
  private final PolicyEnforcer policy;
  private final BatchValidator validator;

  /** The stages that need the store are created after this view, so it gets them from the engine. */
  LiveStateView(
      GossipEngine engine,
      LogRegistry logs,
      JoinBacklogDetector joinTracker,
      TopicUsageTracker usage,
      WantedTopics wanted,
      BatchWriter writer,
      PolicyEnforcer policy,
      BatchValidator validator) {
    this.engine = engine;
    this.logs = logs;
    this.joinTracker = joinTracker;
    this.usage = usage;
    this.wanted = wanted;
    this.writer = writer;
    this.policy = policy;
    this.validator = validator;
  }

  @Override
  public @Nullable StoredBatch heldFrom(LogId id, long number) {
    LogState log = logs.get(id);
    CachedBatch entry = log == null ? null : log.heldFrom(number);
    while (entry != null
        && entry.batch().verdicts().hasFailed()) { // cursors have it validated again
      entry = entry.log().heldFrom(entry.number() + 1);
    }
    return entry == null ? null : entry.stored(engine.now());
  }

  @Override
  public TopicSize heldSize(LogId id, long wallMillis) {
    LogState log = logs.get(id);
    return log == null ? TopicSize.EMPTY : log.heldSize(engine.now(), wallMillis);
  }

  @Override
  public long fetchingFrom(LogId id, long number) {
    long validating =
        Objects.requireNonNullElse(engine.validation().firstValidating(id, number), RangeSet.NONE);
    // A cursor asks in every turn, and the search for offers steps through all that is being
    // validated.
    return validating == number
        ? number
        : Math.min(validating, engine.repair().firstOffered(id, number));
  }

  @Override
  public boolean mayValidateAhead(String topic) {
    return validator.mayValidateAhead(topic);
  }

  @Override
  public boolean hasSlowValidator(String topic) {
    return validator.isSlow(topic);
  }

  @Override
  public boolean isVerifying(PeerId sender, LogId id, long number) {
    return engine.validation().isVerifying(sender, id, number)
        || engine.repair().hasShed(sender, id);
  }

  @Override
  public boolean isPending(LogId id, long number) {
    LogState log = logs.get(id);
    return (log == null || !log.isSettled(number))
        && (engine.repair().isSearching(id) || engine.validation().isValidating(id, number));
  }

  @Override
  public boolean awaitsEarlierRun(LogId id) {
    LogState log = logs.get(id);
    LogState before = log == null ? null : logs.before(log);
    return joinTracker.isGathering(engine.now())
        || (log != null && before != null && engine.repair().isAwaited(before, log, engine.now()));
  }

  @Override
  public boolean isCatchingUp(long ageMillis) {
    return joinTracker.isGathering(engine.now())
        || engine.repair().hasBegunBy(engine.now() - (ageMillis - 1) * 1_000_000);
  }

  @Override
  public boolean isRepeat(Batch batch) {
    LogState log = logs.get(batch.log());
    CachedBatch entry = log == null ? null : log.held(batch.number());
    return entry != null && !entry.use().isForSubscribers();
  }

  @Override
  public @Nullable PeerId introducerOf(LogId id) {
    LogState log = logs.get(id);
    return log == null ? null : log.introducer();
  }

  @Override
  public RetentionClass retentionClass(String topic) {
    return usage.retention(topic, engine.now());
  }

  @Override
  public void use(String topic) {
    usage.use(topic, engine.now());
  }

  @Override
  public boolean wants(String topic) {
    return wanted.isGateway() ? wanted.scope().allows(topic) : wanted.has(topic);
  }

  @Override
  public ReadScope readScope() {
    return wanted.scope();
  }

  @Override
  public boolean isDenied(PeerId peer, String topic) {
    GossipLink link = engine.links().of(peer);
    return link != null && !link.scope().allows(topic);
  }

  @Override
  public boolean isConfiguredEdge(PeerId peer) {
    GossipLink link = engine.links().of(peer);
    return link != null && link.requested() != null;
  }

  @Override
  public Map<PeerId, ReadScope> uplinkScopes() {
    return engine.links().uplinkScopes();
  }

  @Override
  public void reportUplinkDenials(
      Function<TopicSelector, @Nullable String> causeOf, long graceMillis) {
    engine.subscriptions().reportUplinkDenials(causeOf, graceMillis * 1_000_000, engine.now());
  }

  @Override
  public LinkView links() {
    return this;
  }

  @Override
  public boolean isGateway() {
    return wanted.isGateway();
  }

  @Override
  public boolean isDownlink(PeerId peer) {
    GossipLink link = engine.links().of(peer);
    return link != null && wanted.isDownlink(link);
  }

  @Override
  public boolean prefersGateway() {
    return engine.filters().prefersGateway();
  }

  @Override
  public boolean isUnused(PeerId peer) {
    GossipLink link = engine.links().of(peer);
    return link != null && link.isUnused();
  }

  @Override
  public @Nullable TopicFilter filter() {
    return wanted.isEdge() ? wanted.ofNode() : null;
  }

  @Override
  public @Nullable TopicFilter filterOf(PeerId peer) {
    GossipLink link = engine.links().of(peer);
    return link == null ? null : link.filter();
  }

  @Override
  public boolean awaitsFilter(PeerId peer) {
    GossipLink link = engine.links().of(peer);
    return link != null && link.awaitsFilter();
  }

  @Override
  public void validate(Batch batch, PeerId from, BiConsumer<Batch, Validity> result) {
    validator.validateFetched(batch, from, from.equals(writer.self()), (judged, validity) -> {
      if (validity != Validity.FORGED) {
        writer.observe(batch.log());
      }
      result.accept(judged, validity);
    });
  }

  @Override
  public Authorizer authorizer() {
    return policy.authorizer();
  }

  @Override
  public boolean isExpelled(PeerId node) {
    return policy.isRemoved(node);
  }

  @Override
  public List<PeerId> hubs(HubRole role) {
    return policy.hubs(role);
  }

  @Override
  public List<PeerId> otherHubs() {
    return policy.otherHubs();
  }

  @Override
  public void voided(VoidRange range) {
    policy.voided(range);
  }

  @Override
  public void stored(LogId id) {
    engine.subscriptions().stored(id);
  }

  @Override
  public void added(Batch batch, boolean isFetched) {
    if (isFetched) {
      logs.fetched(batch, writer.self(), engine.now());
      stored(batch.log());
    }
    engine.subscriptions().added(batch, engine.now());
  }

  @Override
  public void fetched(Batch batch, long order) {
    if (engine.filters().servesFailover()) {
      engine.forwarder().forward(batch, order, engine.now());
    }
  }

  @Override
  public void verify(Batch batch, Consumer<Boolean> isSigned) {
    validator.verify(batch, false, (result, now) -> isSigned.accept(result));
  }

  @Override
  public void markOvertaken(String topic) {
    engine.subscriptions().markOvertaken(topic);
  }

  @Override
  public long lastTold(PeerId peer, LogId log) {
    GossipLink link = engine.links().of(peer);
    return link == null ? 0 : link.lastTold(log);
  }

  @Override
  public boolean isBehind(PeerId peer) {
    GossipLink link = engine.links().of(peer);
    return link == null || link.sender().hasBacklog();
  }

  @Override
  public void acknowledged(PeerId peer, LogId log, long number) {
    GossipLink link = engine.links().of(peer);
    if (link != null) {
      link.stateOf(log).acknowledged(number);
    }
  }

  @Override
  public void postpone(PeerId hub, LogId id, long number) {
    GossipLink link = engine.links().of(hub);
    LogState log = logs.get(id);
    if (link != null && log != null) {
      link.postpone(log, number, engine.now());
    }
  }

  @Override
  public boolean hasExtensions(PeerId peer) {
    GossipLink link = engine.links().of(peer);
    return link != null && link.isFencewirePeer();
  }

  @Override
  public void rankHubs(List<PeerId> hubs, List<PeerId> standbys) {
    for (PeerId hub : hubs) {
      GossipLink link = engine.links().of(hub);
      if (link != null) {
        link.sender()
            .setRank(standbys.contains(hub) ? BatchSender.Rank.STANDBY : BatchSender.Rank.PRIMARY);
      }
    }
    engine.filters().hubsRanked();
  }

  @Override
  public void sendDirectly(PeerId hub, LogId id) {
    GossipLink link = engine.links().of(hub);
    LogState log = logs.get(id);
    if (link != null && log != null) {
      if (link.sender().isStandby(engine.now())) {
        link.announce(Stream.of(log), engine.now());
      }
      link.sender().sendDirectly(engine.now());
    }
  }
}
