package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks hubs which other nodes have what they lack: for a round, and for an edge node's open cursors. */
final class HolderClient {
  private final HolderLookup.Context context;
  private final ReplicaSet replicas;
  private final Map<ReplicaState, HolderLookup> background = new LinkedHashMap<>();

  HolderClient(HolderLookup.Context context, ReplicaSet replicas) {
    this.context = context;
    this.replicas = replicas;
  }

  /** A peer has connected, or has sent a notice. */
  void refresh(ReplicaState peer, Collection<TopicIndex> topics) {
    if (!topics.isEmpty() && peer.isConnected() && replicas.topology().mayNameHolders(peer)) {
      topics.forEach(lookupAt(peer)::addTopic);
    }
  }

  /** A device asks a hub of its gateway. */
  void poll(ReplicaState hub, Collection<TopicIndex> topics) {
    if (replicas.topology().mayNameHolders(hub)) {
      topics.forEach(lookupAt(hub)::addTopic);
    }
  }

  /** Asks the connected hubs who has these batches now. */
  void findLate(String topic, List<LogRange> ranges) {
    replicas.all().stream()
        .filter(peer -> peer.isConnected() && replicas.topology().mayNameHolders(peer))
        .forEach(hub -> lookupAt(hub).addRanges(topic, null, ranges));
  }

  private HolderLookup lookupAt(ReplicaState hub) {
    context.task().soon();
    return background.computeIfAbsent(
        hub, same -> new HolderLookup(context, hub, false, this::found));
  }

  void advance() {
    background
        .entrySet()
        .removeIf(one -> !isReachable(one.getKey()) || one.getValue().advance());
  }

  private boolean isReachable(ReplicaState hub) {
    return hub.isConnected() || (replicas.topology().reliesOn(hub) && !hub.isDown());
  }

  private void found(PeerId holder, long revision) {
    replicas.foundAuthor(holder, Long.toString(revision));
  }

  /** What a round asks one of its members; null if it asks nothing. */
  @Nullable
  RoundLookup of(SyncRound round, ReplicaState member) {
    boolean isNeeded = switch (round.purpose) {
      case START, LAST ->
        replicas.topology().reliesOn(member)
            || topics(round).anyMatch(one -> !one.tables().isEmpty());
      case HOLE -> true;
      case LOCAL, RUN_ORDER -> false;
    };
    return isNeeded && replicas.topology().mayNameHolders(member)
        ? new RoundLookup(round, member)
        : null;
  }

  private Stream<TopicIndex> topics(SyncRound round) {
    return round.topics.stream().map(context.store()::findTopic).filter(Objects::nonNull);
  }

  private enum Step {
    /** What the catalog does not show is asked for. */
    TOPICS,
    /** The catalog is awaited. */
    CATALOG,
    /** The holes that it leaves are asked for. */
    HOLES
  }

  /** The holders that it finds become members of its round. */
  final class RoundLookup {
    private final SyncRound round;
    private final ReplicaState hub;
    private final HolderLookup lookup;
    private Step step = Step.TOPICS;
    private long listingTick;

    private RoundLookup(SyncRound round, ReplicaState hub) {
      this.round = round;
      this.hub = hub;
      this.listingTick = round.listingTick();
      this.lookup = new HolderLookup(context, hub, true, this::add);
      if (round.purpose != SyncRound.Purpose.HOLE) {
        topics(round).forEach(lookup::addTopic);
      }
    }

    private void add(PeerId holder, long revision) {
      ReplicaAddress address = new ReplicaAddress(holder, "");
      if (!replicas.isConnected(address) && round.holders.add(holder)) {
        found(holder, revision);
        round.members.add(replicas.found(address, true, false));
      }
    }

    /** Returns whether the round need not wait for it. A hub that is lost holds it as a member only. */
    boolean advance() {
      if (hub.isDown()
          || !hub.isTrusted()
          || hub.isUnresponsive()
          || !replicas.topology().mayNameHolders(hub)) {
        return true;
      }
      if (step == Step.TOPICS
          && (hub.isConnected() || hub.catalog().wasListedAfter(listingTick))
          && lookup.advance()) {
        step = Step.CATALOG;
        if (lookup.hasWaited()) {
          listingTick = context.clock().tick();
          hub.joinedRound(round.topics);
          replicas.changed();
        }
      }
      if (step == Step.CATALOG && hub.catalog().wasListedAfter(listingTick)) {
        step = Step.HOLES;
        topics(round).forEach(this::addHoles);
      }
      return step == Step.HOLES && lookup.advance();
    }

    private void addHoles(TopicIndex topic) {
      if (round.purpose == SyncRound.Purpose.HOLE) {
        addHoles(
            topic,
            null,
            log -> round.authors.contains(log.id().author()) ? log.holes() : new RangeSet());
      } else {
        topic.tables().forEach(table -> addHoles(topic, table.name(), log -> holesOf(table, log)));
        if (replicas.topology().findsHubs()
            && topic.tables().stream().anyMatch(table -> lacksHolder(hub, table))) {
          addFarHubs();
        }
      }
    }

    /** No hub names them to a node that carries all, and only they know their edge nodes' tables. */
    private void addFarHubs() {
      replicas.all().stream()
          .filter(one -> !one.isConnected()
              && !one.isDown()
              && replicas.mayAsk(one)
              && replicas.topology().mayNameHolders(one))
          .limit(ReplicaSet.PARTNERS_MAX)
          .filter(one -> round.holders.add(one.peer()))
          .forEach(one -> {
            round.members.add(one);
            one.joinedRound(round.topics);
          });
      replicas.changed();
    }

    private void addHoles(
        TopicIndex topic, @Nullable String table, Function<LogIndex, RangeSet> holesOf) {
      List<LogRange> ranges = new ArrayList<>();
      for (LogIndex log : topic.logs.values()) {
        RangeSet holes = holesOf.apply(log);
        holes.remove(0, 0);
        holes.all().forEach((from, to) -> ranges.add(new LogRange(log.id(), from, to)));
      }
      lookup.addRanges(topic.name, table, ranges);
    }
  }

  /** What an open table lacks, and neither a log nor a table of its name offers. */
  static RangeSet holesOf(TableCursor table, LogIndex log) {
    RangeSet holes = log.holes().minus(table.covered(log.id()));
    holes.remove(0, 0);
    log.listings().stream()
        .filter(one -> table.name().equals(one.table())
            && one.revision() != CatalogEntry.NOT_SERVED
            && !one.replica().isDown())
        .forEach(one -> holes.removeAll(one.ranges()));
    return holes;
  }

  /** Whether the hub has evicted batches that the table can get nowhere so far. */
  static boolean lacksHolder(ReplicaState hub, TableCursor table) {
    Collection<LogIndex> logs = table.topic.logs.values();
    return logs.stream().anyMatch(log -> !holesOf(table, log).isEmpty())
        || (hasUnreadEnds(hub, table)
            && logs.stream()
                .flatMap(log -> log.listings().stream())
                .noneMatch(one -> table.name().equals(one.table())));
  }

  /** A table skips the ends of many evicted logs, and does not see those holes. */
  static boolean hasUnreadEnds(ReplicaState hub, TableCursor table) {
    return hub.catalog().hasSkipped(new CatalogSection(table.topic.name, LogEndFetcher.TABLE));
  }
}
