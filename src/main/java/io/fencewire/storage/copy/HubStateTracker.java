package io.fencewire.storage.copy;

import io.fencewire.bus.message.HubDrainMessage;
import io.fencewire.bus.message.HubDrainMessage.DrainState;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.HubStateReply;
import io.fencewire.bus.message.SyncMessage.HubStateRequest;
import io.fencewire.bus.message.SyncMessage.LogContent;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.ContentIndex.ContentDemand;
import io.fencewire.storage.journal.ContentIndex.ContentMark;
import io.fencewire.storage.journal.ContentIndex.DemandCause;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaState;
import io.fencewire.storage.replica.StoreCatalog;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows for a hub whether it has what each other hub has stored, and whether that has what this one has stored. Health and a drain both
 * use this. Each hub compares for itself, in a {@link HubComparison}, and tells the other how far it is.
 */
public final class HubStateTracker {
  /** A hub that lacks what another one had so long ago has lost redundancy. */
  private static final long OVERDUE_MILLIS = 12_000;

  private static final long ROUND_MILLIS = 3_000;
  /** The interval before the first comparison, and during a drain. */
  private static final long URGENT_MILLIS = 500;

  private static final long CHECK_MILLIS = 500;
  private static final int DEMANDED_MAX = 64;

  private final ReplicaContext node;
  private final StoreCatalog catalog;
  private final BacklogRegistry backlogs;
  private final TaskScheduler clock;
  private final TaskScheduler.Task task;
  private final Map<PeerId, HubState> hubs = new TreeMap<>();
  private long drainBeganAt;

  public HubStateTracker(ReplicaContext node, StoreCatalog catalog, BacklogRegistry backlogs) {
    this.backlogs = backlogs;
    this.node = node;
    this.catalog = catalog;
    this.clock = node.clock();
    this.task = clock.task(this::updateHubs);
    node.replicas().onListed((replica, log) -> {
      HubState hub = hubs.isEmpty() ? null : hubs.get(replica.peer());
      if (hub != null) {
        hub.comparison.changed(log);
      }
    });
    node.replicas()
        .onChange(() -> hubs.values().stream()
            .filter(hub -> hub.listing != null)
            .forEach(hub -> hub.task.soon()));
  }

  /** The policy or the known hubs have changed. */
  public void hubsChanged() {
    task.soon();
  }

  private void updateHubs() {
    List<PeerId> others = node.store().hasFolder() ? node.gossip().otherHubs() : List.of();
    hubs.keySet().retainAll(others);
    others.forEach(id -> hubs.computeIfAbsent(id, HubState::new));
  }

  /** A peer has connected. A hub may have restarted. */
  public void connected(PeerId peer) {
    HubState hub = hubs.get(peer);
    if (hub != null) {
      hub.askSoon();
    }
  }

  /** This store has lost batches of a log. */
  public void lost(LogIndex log) {
    hubs.values().forEach(hub -> hub.comparison.changed(log));
  }

  /** Answers another hub. */
  public SyncReply serve(PeerId from, HubStateRequest request) {
    updateHubs();
    HubState hub = hubs.get(from);
    if (hub == null) {
      return new SyncFailure(FailureKind.TEMPORARY, "it does not know this node as a hub");
    }
    hub.servedAt = clock.now();
    long behindMillis = hub.behindMillis(request.epoch());
    if (behindMillis == HubStateReply.NOT_COMPARED) {
      hub.askSoon();
    }
    long since = request.contentEpoch() == catalog.epoch() ? request.sequence() : 0;
    List<Map.Entry<LogId, Long>> changes =
        node.contents().changedAfter(since, HubStateRequest.LOGS_MAX);
    return new HubStateReply(
        catalog.epoch(),
        changes.isEmpty() ? since : changes.get(changes.size() - 1).getValue(),
        changes.size() == HubStateRequest.LOGS_MAX,
        Stream.concat(request.logs().stream(), changes.stream().map(Map.Entry::getKey))
            .distinct()
            .map(this::contentOf)
            .toList(),
        node.contents().isDraining(),
        behindMillis,
        hub.comparison.lack().isEmpty()
                && Objects.requireNonNull(node.store().disk()).isFailing()
            ? "what its failing disk can't store"
            : hub.comparison.lack());
  }

  private LogContent contentOf(LogId log) {
    RangeSet whole = node.contents().whole(log);
    return new LogContent(
        log,
        MessageRanges.toFullList(log, whole),
        node.contents().isDraining()
            ? MessageRanges.toFullList(
                log, whole.intersect(node.contents().marked(log, ContentMark.PINNED)))
            : List.of(),
        MessageRanges.toFullList(log, node.contents().marked(log, ContentMark.EVICTED_AT_HUB)));
  }

  /** For health: why data may be on only one hub. */
  public List<String> findings() {
    updateHubs();
    return Stream.concat(
            node.contents().isDraining() ? Stream.of("this hub is being drained") : Stream.empty(),
            hubs.values().stream().flatMap(hub -> hub.findings().stream()))
        .toList();
  }

  /** Starts or cancels a drain, or only reports on it. */
  public DrainState drain(HubDrainMessage command) {
    updateHubs();
    String refusal = !node.store().hasFolder()
        ? "this node has no storage.directory"
        : hubs.isEmpty()
            ? "this node knows no other hub with its role; a drain needs a private network with two hubs"
            : "";
    if (command instanceof HubDrainMessage.CancelDrain) {
      node.contents().setDraining(false);
    } else if (command instanceof HubDrainMessage.StartDrain && refusal.isEmpty()) {
      node.contents().setDraining(true);
      drainBeganAt = clock.now();
      hubs.values().forEach(HubState::askSoon);
    }
    Map<PeerId, String> missing = new LinkedHashMap<>();
    hubs.forEach((id, hub) -> missing.put(id, hub.obstacleToDrain()));
    return new DrainState(
        node.contents().isDraining(),
        node.contents().isDraining() ? "" : refusal,
        missing,
        backlogs.groups().selectors().keySet().stream().sorted().toList());
  }

  /** A round that waits for the catalogs of a hub. */
  private record Listing(ReplicaState replica, long beganAt, long tick, long epoch) {}

  /** The questions to one store of another hub. A clustered hub has several. */
  private static final class StoreExchange {
    private @Nullable HubStateReply last;
    // When the request for the last reply was sent.
    private long lastAt = TaskScheduler.NEVER;
    private boolean isAsking;
    private String problem = "";
  }

  /** The exchange with one other hub. */
  private final class HubState {
    private final PeerId id;
    private final HubComparison comparison;
    private final TaskScheduler.Task task = clock.task(this::run);
    private @Nullable Listing listing;
    private HubComparison.@Nullable Round compared;
    private final StoreExchange first = new StoreExchange();
    // The store whose catalog stands for the hub. With 0, the JVM that has the connection would
    // answer, which may be another.
    private long firstStore;
    private final Map<Long, StoreExchange> further = new TreeMap<>();
    private long askedAt = TaskScheduler.NEVER;
    // When this store has last listed its content for that hub.
    private long servedAt = TaskScheduler.NEVER;
    private long dueAt;
    private boolean isFsyncing;

    private HubState(PeerId id) {
      this.id = id;
      this.comparison = new HubComparison(node, id);
      task.soon();
    }

    private void askSoon() {
      dueAt = Math.min(dueAt, askedAt + URGENT_MILLIS);
      task.soon();
    }

    private void run() {
      if (!equals(hubs.get(id))) {
        return;
      }
      endListing();
      if (!first.isAsking && clock.now() >= dueAt) {
        askedAt = clock.now();
        dueAt = askedAt + ROUND_MILLIS;
        ask(firstStore, first, logsWithLackingFiles());
      }
      resolve();
      if (!first.isAsking) {
        task.at(dueAt);
      }
    }

    private List<LogId> logsWithLackingFiles() {
      return List.copyOf(comparison.filesToFetch(HubStateRequest.LOGS_MAX).keySet());
    }

    /** Asks the store with this number, or any store with 0. */
    private void ask(long number, StoreExchange store, List<LogId> logs) {
      long sentAt = clock.now();
      HubStateReply before = store.last;
      HubStateRequest request = new HubStateRequest(
          catalog.epoch(),
          before == null ? 0 : before.epoch(),
          before == null ? 0 : before.sequence(),
          logs);
      store.isAsking = true;
      node.port().send(new SendRequest(new ReplicaAddress(id, ""), number, request), answer -> {
        task.soon();
        store.isAsking = false;
        if (before != null && store.last == null) {
          return; // its listing is forgotten, so the next round starts again
        }
        if (answer instanceof HubStateReply reply) {
          take(number, store, reply, sentAt);
        } else {
          store.problem = answer instanceof SyncFailure failure
              ? failure.cause()
              : "its reply does not match the request";
        }
      });
    }

    private void take(long number, StoreExchange store, HubStateReply reply, long sentAt) {
      HubStateReply before = store.last;
      store.problem = "";
      if (before != null && before.epoch() != reply.epoch()) {
        forgetContent(before.epoch());
      }
      if (before != null && reply.isDraining() && !before.isDraining()) {
        store.last = null; // only now does it name what its tables and dead letters need
        ask(number, store, List.of());
        return;
      }
      store.last = reply;
      store.lastAt = sentAt;
      reply.logs().forEach(log -> comparison.changed(reply.epoch(), log));
      if (reply.hasMore()) {
        ask(number, store, List.of());
      } else if (store.equals(first)) {
        compareWith(reply);
      }
    }

    /** The hub's first store has listed its content. Its catalogs and its other stores follow. */
    private void compareWith(HubStateReply reply) {
      comparison.setDraining(reply.isDraining());
      ReplicaState replica = node.replicas().relist(id);
      firstStore = replica.store();
      if (listing == null || listing.epoch != reply.epoch()) {
        listing = new Listing(replica, askedAt, clock.tick(), reply.epoch());
      }
      askFurtherStores(replica.secondaries().stream().map(ReplicaState::store).toList());
      if (reply.isDraining()
          || node.contents().isDraining()
          || reply.behindMillis() == HubStateReply.NOT_COMPARED) {
        dueAt = Math.min(dueAt, askedAt + URGENT_MILLIS);
      }
      comparison.filesToFetch(HubStateRequest.LOGS_MAX).forEach(this::fetch);
    }

    private void askFurtherStores(List<Long> numbers) {
      further.forEach((number, store) -> {
        if (!numbers.contains(number) && store.last != null) {
          forgetContent(store.last.epoch());
        }
      });
      further.keySet().retainAll(numbers);
      for (long number : numbers) {
        StoreExchange store = further.computeIfAbsent(number, none -> new StoreExchange());
        if (!store.isAsking) {
          ask(number, store, logsWithLackingFiles());
        }
      }
    }

    /** Two exchanges may have reached one store, and then both must list it again. */
    private void forgetContent(long epoch) {
      comparison.forgetContent(epoch);
      Stream.concat(Stream.of(first), further.values().stream())
          .filter(store -> store.last != null && store.last.epoch() == epoch)
          .forEach(store -> store.last = null);
    }

    private boolean hasListedContent(ReplicaState secondary, long since) {
      StoreExchange store = further.get(secondary.store());
      return store != null && store.last != null && !store.last.hasMore() && store.lastAt >= since;
    }

    /** A hub that is being drained delivers what had no room and what it pins, as an author would. */
    private void fetch(LogId log, RangeSet files) {
      RangeSet delivered =
          files.intersect(node.contents().with(log, ContentIndex.ContentState.NO_ROOM));
      delivered.addAll(files.intersect(comparison.pinned(log)));
      node.contents()
          .port()
          .fetch(new ContentDemand(
              id,
              log,
              MessageRanges.first(delivered.isEmpty() ? files : delivered, DEMANDED_MAX),
              false,
              delivered.isEmpty() ? DemandCause.CATCH_UP : DemandCause.DRAIN));
    }

    /** A catalog that exceeds the limits of the index hides entries, so it ends no round. */
    private void endListing() {
      Listing open = listing;
      if (open == null) {
        return;
      }
      List<ReplicaState> stores = Stream.concat(
              Stream.of(open.replica), open.replica.secondaries().stream())
          .toList();
      if (!open.replica.isActive()) {
        listing = null;
      } else if (stores.stream()
              .allMatch(one ->
                  one.catalog().wasListedAfter(open.tick) && !one.catalog().isTruncated())
          && open.replica.secondaries().stream()
              .allMatch(one -> hasListedContent(one, open.beganAt))) {
        listing = null;
        Set<Long> epochs =
            stores.stream().map(one -> one.catalog().epoch()).collect(Collectors.toSet());
        if (open.replica.catalog().epoch() == open.epoch) {
          comparison.addRound(open.beganAt, epochs);
        }
      }
    }

    private void resolve() {
      HubComparison.Round round = isFsyncing ? null : comparison.resolve();
      if (round != null) {
        isFsyncing = true;
        node.port().fsync(() -> {
          isFsyncing = false;
          compared = Objects.requireNonNull(node.store().disk()).isFailing() ? compared : round;
          task.soon();
        });
      } else if (comparison.openLogs() > 0) {
        task.after(CHECK_MILLIS + comparison.openLogs() / 10);
      }
    }

    /** This store has all that the store with this epoch had so long ago. */
    private long behindMillis(long epoch) {
      return compared == null || !compared.epochs().contains(epoch)
          ? HubStateReply.NOT_COMPARED
          : clock.now() - compared.beganAt();
    }

    private List<String> findings() {
      String hub = "hub " + id.brief();
      HubStateReply reply = first.last;
      if (reply == null || clock.now() - first.lastAt >= OVERDUE_MILLIS) {
        return List.of("this hub has not compared its data with " + hub
            + (first.problem.isEmpty() ? "" : " (" + first.problem + ")"));
      }
      List<String> findings = new ArrayList<>();
      if (behindMillis(reply.epoch()) >= OVERDUE_MILLIS) {
        findings.add(
            comparison.lack().isEmpty()
                ? "this hub has not compared its data with " + hub
                : "this hub has yet to fetch " + comparison.lack() + " from " + hub);
      }
      if (reply.behindMillis() >= OVERDUE_MILLIS) {
        findings.add(hub
            + (reply.lack().isEmpty()
                ? " has not compared its data with this hub"
                : " has yet to fetch " + reply.lack() + " from this hub"));
      }
      if (reply.isDraining()) {
        findings.add(hub + " is being drained");
      }
      return Collections.unmodifiableList(findings);
    }

    /** Empty if that hub has said, since the drain began, that it has all that this store had then. */
    private String obstacleToDrain() {
      HubStateReply reply = first.last;
      if (reply == null
          || !first.problem.isEmpty()
          || first.lastAt < drainBeganAt
          || clock.now() - first.lastAt >= OVERDUE_MILLIS) {
        return "it is unknown what it has: "
            + (first.problem.isEmpty() ? "it has not answered" : first.problem);
      } else if (reply.isDraining()) {
        return "it is being drained too";
      } else if (servedAt < drainBeganAt && !node.contents().changedAfter(0, 1).isEmpty()) {
        return "it has not asked for the files of this store";
      } else if (first.lastAt - reply.behindMillis() > drainBeganAt) {
        return "";
      }
      return reply.lack().isEmpty()
          ? "it has not compared its data with this hub"
          : "it has yet to fetch " + reply.lack();
    }
  }
}
