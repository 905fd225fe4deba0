package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.FindReplicas;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.replica.CompletenessPolicy.Lookup;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs replica searches and rounds. All cursors that wait at the same time share one. */
public final class RoundScheduler {
  private static final long POLL_MILLIS = 250;
  private static final long RETRY_MILLIS = 1_000;

  /** After this many failed searches in a row, the waiting cursors are told. */
  private static final int QUIET_FAILURES = 3;

  private static final int TOPICS_MAX = 10_000;
  private static final long COPY_SEARCH_MILLIS = 15_000;

  /** The authors of a round must stay known until their batches are fetched. */
  private static final int AUTHORS_MAX = ReplicaSet.AUTHORS_MAX / 2;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicaSet replicas;
  private final ReplicationPort port;
  private final TaskScheduler.Task task;
  private final Map<SyncRound.Purpose, SyncRound> waiting = new EnumMap<>(SyncRound.Purpose.class);
  private final HolderResolver holders;
  // Rounds before a gap that take no further author.
  private final ArrayDeque<SyncRound> full = new ArrayDeque<>();
  private final Set<String> uncopiedTopics = new LinkedHashSet<>();
  private final List<SyncRound> running = new ArrayList<>();
  private final Map<RoundKey, SyncRound> latest = new BoundedMap<>(TOPICS_MAX);

  // The last search since the node got its first link or lost its last; null if there is none.
  private @Nullable SearchResult discovery;
  private @Nullable SyncRound searchingRound;
  private long linkChanges;
  private boolean isSearching;
  private long searchedTick;
  private long changedTick; // of the last change of a link, or the last call for a round
  private long requiredTick; // "caught up" needs a search that began later
  private long retryAt;
  private long copySearchAt;
  private int failures;

  private record RoundKey(
      SyncRound.Purpose purpose, String topic, @Nullable PeerId author, boolean isEvicted) {}

  public RoundScheduler(
      TaskScheduler clock,
      LocalStore store,
      ReplicaSet replicas,
      HolderResolver holders,
      ReplicationPort port) {

    this.clock = clock;
    this.store = store;
    this.replicas = replicas;
    this.port = port;
    this.task = replicas.onChange(this::run);
    this.holders = holders;
  }

  /** Searches the network, because the hubs can't give enough copies. Returns when it may do so again. */
  public long findCopies(String topic) {
    if (clock.now() >= copySearchAt) {
      copySearchAt = clock.now() + COPY_SEARCH_MILLIS;
      uncopiedTopics.add(topic);
      task.soon();
    }
    return copySearchAt;
  }

  /** A round that begins after this tick. It may be finished already. */
  public SyncRound after(long tick, SyncRound.Purpose purpose, String topic) {
    return after(
        tick, CompletenessPolicy.ROUND_VALID_MILLIS, new RoundKey(purpose, topic, null, false));
  }

  /** A round that begins after the last change of this log's holes, and asks its author.
   *
   * @param batch the first of the hole
   * @param validMillis how long ago it may have finished
   */
  public SyncRound forHole(LogIndex log, long batch, long validMillis) {
    return after(
        log.holeTick(),
        validMillis,
        new RoundKey(
            SyncRound.Purpose.HOLE,
            log.topic().name,
            log.id().author(),
            batch <= store.floor(log)));
  }

  private SyncRound after(long tick, long validMillis, RoundKey key) {
    SyncRound round = latest.get(key);
    if (round == null || round.begunTick < tick || round.wasDoneBefore(clock.now() - validMillis)) {
      round = waiting.computeIfAbsent(key.purpose, SyncRound::new);
      round.topics.add(key.topic);
      if (key.author != null) {
        round.authors.add(key.author);
        if (!key.isEvicted) {
          round.awaitedAuthors.add(key.author);
        }
      }
      if (round.authors.size() == AUTHORS_MAX && replicas.hasLinks()) {
        full.add(round);
        waiting.remove(key.purpose);
      }
      round.hadPeers &= replicas.hasLinks();
      changedTick = clock.tick();
      if (key.purpose == SyncRound.Purpose.START
          && discovery != null
          && (!discovery.redundant().isEmpty() || replicas.hasEdgeOffers())) {
        requiredTick = changedTick; // an edge node may have more of this topic than its peer
      }
      latest.put(key, round);
      if (discovery != null && !discovery.hasPeers() && key.purpose == SyncRound.Purpose.START) {
        discovery = null; // the node may have learned an address since
      }
      task.soon();
    }
    return round;
  }

  /** A link has begun or ended. The first and the last make the previous search worthless. */
  public void linksChanged(boolean hadLinks) {
    changedTick = clock.tick();
    if (hadLinks != replicas.hasLinks() || (discovery != null && !discovery.hasPeers())) {
      discovery = null;
      linkChanges++;
      retryAt = 0;
    }
  }

  public Lookup lookup() {
    if (discovery == null) {
      return Lookup.PENDING;
    }
    return !discovery.hasPeers() && discovery.isDialing() ? Lookup.DIALING : Lookup.DONE;
  }

  private void run() {
    if (replicas.isActive()) {

      search();
      waiting
          .values()
          .removeIf(round -> round.purpose != SyncRound.Purpose.HOLE && tryBegin(round));
    }
    running.removeIf(round -> round.tryFinish(task, replicas, clock.now()));
    if (replicas.isActive() && (!running.isEmpty() || !waiting.isEmpty() || !full.isEmpty())) {
      task.after(POLL_MILLIS);
    }
  }

  private boolean tryBegin(SyncRound round) {
    if (!admit(round)) {
      return false;
    }
    begin(round);
    return true;
  }

  private void begin(SyncRound round) {
    if (round.purpose != SyncRound.Purpose.LOCAL) {
      for (ReplicaState hub : replicas.topology().farRoundMembers()) {
        hub.catalog().noticed();
        round.members.add(hub);
      }
    }
    round.begin(replicas, holders.forRound(round), clock.tick());
    running.add(round);
    replicas.changed();
  }

  private boolean admit(SyncRound round) {
    // An application that asks before it has a peer may be about to dial several.
    boolean isSettled = wasSettled() && round.hadPeers && searchedTick > changedTick;
    boolean needsLookup = round.purpose == SyncRound.Purpose.START && searchedTick < requiredTick;
    return round.admit(CompletenessPolicy.beforeRound(
        round.purpose,
        replicas.links(),
        replicas.awaitsAdmission(lookup() == Lookup.DIALING),
        isSettled ? Lookup.SETTLED : lookup(),
        failures > 0,
        needsLookup,
        clock.now()));
  }

  private boolean wasSettled() {
    return discovery != null && discovery.isSettled();
  }

  private void search() {
    if (isSearching) {
      return;
    }
    if (clock.now() < retryAt) {
      task.at(retryAt);
      return;
    }
    SyncRound hole = full.isEmpty() ? waiting.get(SyncRound.Purpose.HOLE) : full.element();
    if (searchingRound == null
        && hole != null
        && running.stream().allMatch(round -> round.authors.size() < AUTHORS_MAX)
        && admit(hole)) {
      searchingRound = full.isEmpty() ? waiting.remove(SyncRound.Purpose.HOLE) : full.remove();
      hole.begunTick = clock.tick();
    }
    Set<String> topics =
        new LinkedHashSet<>(searchingRound == null ? List.of() : searchingRound.topics);
    topics.addAll(uncopiedTopics);
    uncopiedTopics.clear();
    // A dial may have begun since. One more probe is quicker than the wait for peers.
    boolean isStale = wasSettled()
        && searchedTick < changedTick
        && !CompletenessPolicy.forMorePeers(replicas.links(), clock.now()).isReady()
        && !waiting.isEmpty();
    if (discovery == null || isStale || searchedTick < requiredTick || !topics.isEmpty()) {
      isSearching = true;
      long tick = clock.tick();
      long changes = linkChanges;
      port.search(new FindReplicas(!topics.isEmpty()), result -> {
        isSearching = false;
        if (changes == linkChanges) {
          searchedTick = result == null ? searchedTick : tick;
          searched(result, topics);
        }
        replicas.changed();
      });
    }
  }

  private void searched(@Nullable SearchResult result, Set<String> topics) {
    if (result == null) {
      failed(topics);
      return;
    }
    failures = 0;
    discovery = result;
    result.authors().forEach(replicas::foundAuthor);
    if (result.authors().size() > ReplicaSet.AUTHORS_MAX) {
      report(ReplicaSet.TOO_MANY_AUTHORS, topics);
    }
    Set<PeerId> redundant = new HashSet<>(result.redundant());
    Map<Boolean, List<PeerId>> offers =
        result.replicas().stream().collect(Collectors.partitioningBy(redundant::contains));
    List<PeerId> edges = Objects.requireNonNull(offers.get(true));
    List<ReplicaState> found = Objects.requireNonNull(offers.get(false)).stream()
        .map(peer -> found(peer, false))
        .toList();
    SyncRound hole = searchingRound;
    if (hole == null) {
      edges.forEach(peer -> replicas.foundRedundant(new ReplicaAddress(peer, ""), true));
      return;
    }
    searchingRound = null;
    hole.members.addAll(found);
    // The author may have what its peer has evicted. So may an edge node that reads the topic.
    Stream.concat(
            result.redundant().stream()
                .filter(hole.authors::contains)
                .limit(ReplicaSet.PARTNERS_MAX),
            edges.stream().limit(ReplicaSet.REDUNDANT_MAX))
        .forEach(peer -> hole.members.add(found(peer, true)));
    hole.authors.stream()
        .filter(replicas.topology()::isAskedDirectly)
        .forEach(author -> hole.members.add(found(author, true)));
    begin(hole);
  }

  private ReplicaState found(PeerId peer, boolean isRedundant) {
    return replicas.found(new ReplicaAddress(peer, ""), true, isRedundant);
  }

  private void failed(Set<String> topics) {
    retryAt = clock.now() + RETRY_MILLIS * Math.min(++failures, 10);
    if (failures > QUIET_FAILURES) {
      report("the search for replicas has failed " + failures + " times, and is retried", topics);
    }
  }

  /** Tells the cursors of these topics, and those that wait for a round. */
  private void report(String cause, Set<String> topics) {
    port.report("find replicas", cause);
    waiting.values().forEach(round -> topics.addAll(round.topics));
    for (String name : topics) {
      TopicIndex topic = store.findTopic(name);
      if (topic != null) {
        topic.report(cause);
      }
    }
  }
}
