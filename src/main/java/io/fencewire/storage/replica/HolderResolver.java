package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes that have the batches which this one lacks, and decides when to ask again. Cursors and the store only
 * declare a {@link HolderNeed}, and {@link ReplicaTopology} says whom to ask. Each attempt is a {@link HolderSearch}:
 *
 * <ul>
 *   <li>A round has one, which it waits for.
 *   <li>A need with unlisted batches gets one after each backoff, and the backoff starts over at a new hole or a
 *       reconnect.
 *   <li>An edge node asks for the tails of its cursors' topics whenever a hub has news. A gateway's hubs send no
 *       notices, so they are polled.
 *   <li>An author's new run has one from the {@link RunOrderResolver}.
 * </ul>
 */
public final class HolderResolver {
  /** The needs are compared with the listings no more often. */
  private static final long CHECK_MILLIS = 5_000;

  // The backoff is the age of the need, within these limits. The first lets catalogs and live
  // batches arrive.
  private static final long BACKOFF_MIN_MILLIS = 10_000;
  private static final long BACKOFF_MAX_MILLIS = 600_000;

  /** The upper limit if a search needs a connection, whose handshake may cross a site's uplink. */
  private static final long DIAL_BACKOFF_MAX_MILLIS = 3_600_000;

  private static final int STORE_NEEDS_MAX = 16_384;

  /** The authors that one search dials, and the searches beside which one for the store may begin. */
  private static final int DIALS_MAX = 32;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicaSet replicas;
  private final ReplicaTopology topology;
  private final HolderSearch.Context context;
  private final RunOrderResolver runs;
  private final TaskScheduler.Task check;
  private final TaskScheduler.Task poll;
  private final Map<HolderNeed, NeedState> ofCursors = new LinkedHashMap<>();
  private final Map<HolderNeed, NeedState> ofStore = new BoundedMap<>(STORE_NEEDS_MAX);

  // The hubs to ask for tails, and those that are being asked.
  private final Set<ReplicaState> withNews = new LinkedHashSet<>();
  private final Map<ReplicaState, HolderSearch> tailSearches = new HashMap<>();

  /** The backoff of one need. */
  private static final class NeedState {
    /** The last batch of each hole. One that was not among them is new. */
    private Set<BatchId> holes = Set.of();

    /** The holders that were listed since then, and lack those batches too. */
    private Set<PeerId> listed = new HashSet<>();

    private @Nullable HolderSearch search;
    private long onlineSince;
    private long since;
    private long dueAt = Long.MAX_VALUE;
    private int attempts;
  }

  public HolderResolver(
      TaskScheduler clock, LocalStore store, ReplicaSet replicas, ReplicationPort port) {
    this.clock = clock;
    this.store = store;
    this.replicas = replicas;
    this.topology = replicas.topology();
    this.context = new HolderSearch.Context(
        clock, store, replicas, port, replicas.onChange(this::advance), new LinkedHashSet<>());
    this.runs = new RunOrderResolver(context);
    this.check = clock.task(this::checkNeeds);
    this.poll = clock.task(this::poll);
  }

  /** A cursor has opened. */
  public void add(HolderNeed cursor) {
    ofCursors.put(cursor, new NeedState());
    check.after(CHECK_MILLIS);
  }

  public void remove(HolderNeed cursor) {
    ofCursors.remove(cursor);
  }

  /** The store lacks batches that its author may have. The need ends when it has no unlisted ones. */
  void addForStore(HolderNeed need) {
    ofStore.computeIfAbsent(need, none -> new NeedState());
    check.after(CHECK_MILLIS);
  }

  /** See {@link RunOrderResolver#awaited}. */
  public @Nullable ReplicaState awaitedBeforeRun(LogIndex log, TaskScheduler.Task waiter) {
    return runs.awaited(log, waiter);
  }

  /** See {@link RunOrderResolver#awaitedSource}. */
  @Nullable
  ReplicaState awaitedSource(LogIndex log) {
    return runs.awaitedSource(log);
  }

  /** A replica has connected, has sent a notice or is polled, or this node may read other topics. */
  public void noticed(ReplicaState replica) {
    if (!ofCursors.isEmpty() && topology.reliesOn(replica) && topology.mayNameHolders(replica)) {
      withNews.add(replica);
      context.task().soon();
    }
  }

  /** This device's gateways have other hubs. These were just listed, so a request needs no further handshake. */
  public void gatewaysChanged(List<ReplicaState> newHubs) {
    newHubs.forEach(this::noticed);
    poll.at(nextPollAt());
  }

  /** All that need a connection share one, because they are due at the same time. */
  private long nextPollAt() {
    return (clock.now() / DIAL_BACKOFF_MAX_MILLIS + 1) * DIAL_BACKOFF_MAX_MILLIS;
  }

  /** A table has no gaps, so it needs no proof of a lost tail. */
  private void poll() {
    List<ReplicaState> hubs = topology.farRoundMembers();
    if (ofCursors.keySet().stream().anyMatch(cursor -> cursor.table() == null)) {
      hubs.forEach(hub -> noticed(replicas.found(hub.address(), true, false)));
    }
    if (!topology.storesBehindCaches().isEmpty()) {
      poll.at(nextPollAt());
    }
  }

  /** The search of a round. The round adds those of its members that the search {@link HolderSearch#isAsked asks}. */
  HolderSearch forRound(SyncRound round) {
    if (round.purpose == SyncRound.Purpose.HOLE) {
      List<HoleNeed> holes = round.topics.stream()
          .map(store::findTopic)
          .filter(Objects::nonNull)
          .map(topic -> new HoleNeed(topic, round.authors))
          .toList();
      return new HolderSearch(context, List.of(), holes, topology::mayNameHolders, new HashSet<>());
    }
    boolean isStart =
        round.purpose == SyncRound.Purpose.START || round.purpose == SyncRound.Purpose.LAST;
    List<HolderNeed> cursors = ofCursors.keySet().stream()
        .filter(cursor -> isStart && round.topics.contains(cursor.topic().name))
        .toList();
    List<HolderNeed> tables =
        cursors.stream().filter(cursor -> cursor.table() != null).toList();
    return new HolderSearch(
        context,
        tails(cursors),
        tables,
        one -> isStart
            && (!tables.isEmpty() || topology.reliesOn(one))
            && topology.mayNameHolders(one),
        new HashSet<>());
  }

  /** The holes of some authors' logs, at which replays or readers wait. */
  private record HoleNeed(TopicIndex topic, Set<PeerId> authors) implements HolderNeed {
    @Override
    public List<LogRange> unlisted() {
      return authors.stream()
          .flatMap(author -> topic.logsOf(author).stream())
          .flatMap(log -> log.ranges(log.holes()))
          .toList();
    }
  }

  private static List<HolderRequest> tails(Collection<HolderNeed> cursors) {
    return cursors.stream()
        .map(cursor -> new HolderRequest(cursor.topic().name, cursor.table(), true, List.of()))
        .toList();
  }

  private void advance() {
    List.copyOf(context.running()).stream()
        .filter(HolderSearch::advance)
        .forEach(context.running()::remove);
    tailSearches.values().removeIf(search -> !search.isRunning());
    for (ReplicaState hub : List.copyOf(withNews)) {
      if (!tailSearches.containsKey(hub)) {
        HolderSearch search = new HolderSearch(
            context, tails(ofCursors.keySet()), List.of(), topology::mayNameHolders, null);
        search.add(hub, 0);
        tailSearches.put(hub, search);
        withNews.remove(hub);
      }
    }
    if (!ofStore.isEmpty() || !ofCursors.isEmpty()) {
      check.after(CHECK_MILLIS); // a listing may have shown a hole, or the node may be back online
    }
  }

  private void checkNeeds() {
    List<ReplicaState> hubs = topology.lookupTargets();
    ofCursors.forEach((need, state) -> check(need, state, hubs));
    // The store fetches what its peers have anyway, so only authors are asked for it.
    ofStore.entrySet().removeIf(one -> !check(one.getKey(), one.getValue(), List.of()));
  }

  /** Begins a search if one is due. Returns whether anything may be lacking. */
  private boolean check(HolderNeed need, NeedState state, List<ReplicaState> hubs) {
    if (!need.isFirstRoundDone() || (state.search != null && state.search.isRunning())) {
      check.after(CHECK_MILLIS);
      return true;
    }
    boolean isLeftToHubs = isLeftTo(hubs, need);
    List<LogRange> ranges = isLeftToHubs ? List.of() : need.unlisted();
    Set<BatchId> before = state.holes;
    state.holes =
        ranges.stream().map(one -> new BatchId(one.log(), one.to())).collect(Collectors.toSet());
    if (isLeftToHubs
        || (ranges.isEmpty()
            && hubs.stream().noneMatch(hub -> HolderSearch.hidesHoles(hub, need)))) {
      state.dueAt = Long.MAX_VALUE;
      return false;
    }
    long now = clock.now();
    if (state.dueAt == Long.MAX_VALUE
        || !before.containsAll(state.holes)
        || state.onlineSince != replicas.onlineSince()) {
      state.onlineSince = replicas.onlineSince();
      state.listed = new HashSet<>();
      state.search = null;
      state.since = now;
      state.dueAt = Math.min(state.dueAt, now + BACKOFF_MIN_MILLIS);
    }
    if (now >= state.dueAt
        && (ofCursors.containsKey(need) || context.running().size() < DIALS_MAX)) {
      search(need, state, ranges, hubs);
    }
    check.at(Math.max(state.dueAt, now + CHECK_MILLIS));
    return true;
  }

  /** A table needs no search if there is no hub to ask, or if one has the table and so fetches it from the others. */
  private static boolean isLeftTo(List<ReplicaState> hubs, HolderNeed need) {
    String table = need.table();
    return table != null
        && (hubs.isEmpty()
            || need.topic().logs.values().stream()
                .flatMap(log -> log.listings().stream())
                .anyMatch(one -> one.serves(table) && hubs.contains(one.replica())));
  }

  private void search(
      HolderNeed need, NeedState state, List<LogRange> ranges, List<ReplicaState> hubs) {
    HolderSearch search = new HolderSearch(
        context,
        need.table() == null ? List.of() : tails(List.of(need)),
        List.of(need),
        one -> !hubs.isEmpty() && topology.mayNameHolders(one),
        state.listed);
    if (state.search != null) {
      need.stillUnlisted();
    }
    hubs.forEach(hub -> search.addAndList(hub.peer()));
    List<PeerId> authors = ranges.stream()
        .map(range -> range.log().author())
        .filter(author -> topology.isAskedDirectly(author) && !search.isSettled(author))
        .distinct()
        .collect(Collectors.toCollection(ArrayList::new));
    Collections.rotate(
        authors, -DIALS_MAX * state.attempts++); // authors that stay away hide no others
    authors.stream().limit(DIALS_MAX).forEach(search::addAndList);

    boolean dials = Stream.of(search, Objects.requireNonNullElse(state.search, search))
        .flatMap(one -> one.replicas().stream())
        .anyMatch(one -> !one.isConnected());
    long backoff = Math.max(BACKOFF_MIN_MILLIS, clock.now() - state.since);
    state.search = search;
    state.dueAt = dials && backoff >= DIAL_BACKOFF_MAX_MILLIS
        ? nextPollAt()
        : clock.now() + (dials ? backoff : Math.min(backoff, BACKOFF_MAX_MILLIS));
  }
}
