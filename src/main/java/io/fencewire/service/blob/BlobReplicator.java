package io.fencewire.service.blob;

import io.fencewire.api.FileTransferException;
import io.fencewire.bus.SingleTimer;
import io.fencewire.peer.PeerId;
import io.fencewire.service.blob.BlobRetentionPolicy.Claim;
import io.fencewire.service.blob.CopySlots.Lane;
import io.fencewire.storage.journal.ContentIndex.DemandCause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Fetches the copies that this node wants and lacks, a few at a time, and retries them with a backoff. */
final class BlobReplicator {
  private static final long TIMEOUT_MILLIS = 60_000;
  private static final long BACKOFF_MIN_MILLIS = 2_000;
  private static final long BACKOFF_MAX_MILLIS = 300_000;
  private static final long TICK_MILLIS = 1_000;

  private final BlobContext node;
  private final BlobStore store;
  private final BlobFetcher fetcher;
  private final SingleTimer timer;
  private final Map<BlobEntry, Job> jobs = new LinkedHashMap<>();
  private final List<Job> running = new ArrayList<>();
  private final CopySlots slots = new CopySlots();
  // The jobs that wait for their turn.
  private final Map<Lane, ArrayDeque<Job>> due = new LinkedHashMap<>();
  // Those of them that another node has asked for since the last tick. They go first.
  private final Map<Lane, ArrayDeque<Job>> urgent = new LinkedHashMap<>();
  private boolean isStarting;
  private boolean isStopped;

  /** One missing copy. */
  private static final class Job {
    private final BlobEntry entry;
    private final Set<PeerId> senders = new LinkedHashSet<>();
    private BlobFetch.@Nullable Demand demand;
    private long dueAt;
    private long failedAt = Long.MIN_VALUE / 2;
    private long backoffMillis = BACKOFF_MIN_MILLIS;
    private long storedBytes;
    private String problem = "";

    private boolean isHurried;
    // Whether an author waits for it, or a gateway for its author.
    private boolean isDelivered;

    private Job(BlobEntry entry) {
      this.entry = entry;
    }
  }

  BlobReplicator(BlobContext node, BlobStore store, BlobFetcher fetcher) {
    this.node = node;
    this.store = store;
    this.fetcher = fetcher;
    this.timer = new SingleTimer(node.vertx());
  }

  /** Fetches this entry if it is wanted and incomplete. */
  void check(BlobEntry entry) {
    if (isMissing(entry) && !isStopped && !jobs.containsKey(entry)) {
      if (jobs.isEmpty()) {
        timer.arm(TICK_MILLIS, this::tick);
      }
      Job job = new Job(entry);
      jobs.put(entry, job);
      queueOf(job).addLast(job);
      startSoon();
    }
  }

  private boolean isMissing(BlobEntry entry) {
    return store.has(entry) && entry.isWanted && entry.content != BlobEntry.Content.COMPLETE;
  }

  private ArrayDeque<Job> queueOf(Job job) {
    return due.computeIfAbsent(Lane.of(job.entry.id), lane -> new ArrayDeque<>());
  }

  /** A node has the content, and wants this one to have it too. */
  void offered(BlobEntry entry, PeerId sender, DemandCause cause) {
    if (cause == DemandCause.DELIVERY && store.noteArrival(entry)) {
      store.saveInBackground(entry);
    }
    check(entry);
    Job job = jobs.get(entry);
    if (job == null) {
      return;
    }
    boolean isDelivered = cause == DemandCause.DELIVERY || cause == DemandCause.DRAIN;
    job.isDelivered |= isDelivered;
    if (isDelivered && entry.lacksRoom) {
      entry.lacksRoom = false;
      store.changed(entry);
    }
    if (job.senders.size() < SourceRanker.TIER_MAX) {
      job.senders.add(sender);
    }
    if (job.demand != null) {
      job.demand.fetch().addSender(sender);
    }
    if (cause != DemandCause.CATCH_UP) {
      hurry(entry);
    } else {
      job.dueAt = Math.min(job.dueAt, job.failedAt + BACKOFF_MIN_MILLIS);
    }
  }

  /** Another node waits for this entry, so its backoff ends. */
  void hurry(BlobEntry entry) {
    Job job = jobs.get(entry);
    if (job != null && job.demand == null && !job.isHurried) {
      job.isHurried = true;
      job.dueAt = Math.min(job.dueAt, job.failedAt + BACKOFF_MIN_MILLIS);
      urgent.computeIfAbsent(Lane.of(entry.id), lane -> new ArrayDeque<>()).add(job);
      startDue();
    }
  }

  /** Only this looks through all jobs. */
  private void tick() {
    // A job without a source makes way for the others.
    for (Job job : List.copyOf(running)) {
      BlobFetch fetch = Objects.requireNonNull(job.demand).fetch();
      if (fetch.lacksSource() || job.entry.isRevoked(node.policy())) {
        ended(job, job.demand, fetch.problem(), false);
      }
    }
    jobs.values().removeIf(job -> job.demand == null && !isMissing(job.entry));
    long now = node.now();
    due.clear();
    urgent.clear();
    jobs.values().forEach(job -> job.isHurried = false);
    jobs.values().stream()
        .filter(job -> now >= job.dueAt)
        .sorted(Comparator.<Job, Boolean>comparing(job -> !job.isDelivered)
            .thenComparing(job -> !isAwaited(job))
            .thenComparingLong(
                job -> isAwaited(job) ? job.entry.timeMillis : -job.entry.timeMillis))
        .forEach(job -> queueOf(job).addLast(job));
    startDue();
    if (!jobs.isEmpty()) {
      timer.arm(TICK_MILLIS, this::tick);
    }
  }

  /** What an author or a rule's reader waits for is fetched in order. Of the rest, the newest comes first. */
  private boolean isAwaited(Job job) {
    return job.isDelivered || node.settings().backpressure(job.entry.id.topic()) != null;
  }

  private void startSoon() {
    if (!isStarting) {
      isStarting = true;
      node.context().runOnContext(turn -> {
        isStarting = false;
        startDue();
      });
    }
  }

  private void startDue() {
    startDue(urgent);
    startDue(due);
  }

  /** The lanes take turns, with one job each. */
  private void startDue(Map<Lane, ArrayDeque<Job>> due) {
    ArrayDeque<Lane> turns = due.keySet().stream()
        .filter(slots::hasRoom)
        .sorted(slots.order())
        .collect(Collectors.toCollection(ArrayDeque::new));
    while (!isStopped && !turns.isEmpty()) {
      Lane lane = turns.remove();
      Job job = slots.hasRoom(lane) ? pollReady(due.getOrDefault(lane, new ArrayDeque<>())) : null;
      if (job != null) {
        start(job);
        turns.add(lane);
      }
    }
    due.values().removeIf(ArrayDeque::isEmpty);
  }

  private @Nullable Job pollReady(ArrayDeque<Job> queue) {
    Job job = queue.poll();
    while (job != null && !isReady(job)) {
      job = queue.poll();
    }
    return job;
  }

  private boolean isReady(Job job) {
    return job.demand == null
        && node.now() >= job.dueAt
        && isMissing(job.entry)
        && !job.entry.isRevoked(node.policy());
  }

  private Stream<Job> ofAuthor(PeerId author) {
    return running.stream().filter(job -> job.entry.id.author().equals(author));
  }

  private void start(Job job) {
    BlobFetch.Demand demand = fetcher.demandAll(
        job.entry, job.isDelivered ? Claim.COPY : Claim.BACKGROUND, TIMEOUT_MILLIS);
    job.demand = demand;
    running.add(job);
    slots.take(job.entry.id);
    job.senders.forEach(demand.fetch()::addSender);
    demand
        .awaitWhole()
        .onComplete(end -> ended(
            job,
            demand,
            end.succeeded() ? "" : BlobContext.describe(end.cause()),
            end.cause() instanceof FileTransferException failure
                && (failure.reason() == FileTransferException.Reason.QUOTA
                    || failure.reason() == FileTransferException.Reason.DISK)));
  }

  private void ended(Job job, BlobFetch.Demand demand, String problem, boolean isRefused) {
    if (!demand.equals(job.demand)) {
      return;
    }
    job.demand = null;
    running.remove(job);
    slots.release(job.entry.id);
    job.problem = problem;
    job.storedBytes = demand.fetch().storedBytes();
    job.entry.isRefused = isRefused;
    job.entry.hadNoSource = demand.fetch().lacksSource();

    job.entry.isNotFound =
        demand.fetch().isHopeless() || (job.entry.isNotFound && demand.fetch().lacksSource());
    job.entry.isDeniedByAuthor = demand.fetch().isDeniedByAuthor();
    store.changed(job.entry);

    job.isDelivered &= !isRefused; // an author that still waits will ask again
    job.failedAt = node.now();
    job.backoffMillis = demand.fetch().receivedBySource().isEmpty() || isRefused
        ? Math.min(BACKOFF_MAX_MILLIS, 2 * job.backoffMillis)
        : BACKOFF_MIN_MILLIS;
    job.dueAt = job.failedAt + job.backoffMillis;
    demand.release();
    if (!isMissing(job.entry)) {
      jobs.remove(job.entry);
    } else if (isRefused) { // the next ones would be refused too
      due.remove(Lane.of(job.entry.id));
      urgent.remove(Lane.of(job.entry.id));
    }
    startSoon();
  }

  /** Changes while any fetch from this author advances. */
  long progress(PeerId author) {
    return ofAuthor(author)
        .mapToLong(job -> Objects.requireNonNull(job.demand).fetch().progress())
        .sum();
  }

  /** Why the last attempt has failed; empty if it has not, or if the present one has got further. */
  String problem(BlobEntry entry) {
    Job job = jobs.get(entry);
    return job == null || (job.demand != null && job.demand.fetch().storedBytes() > job.storedBytes)
        ? ""
        : job.problem;
  }

  /** A sentence for each copy that the quota or the disk refuses, or whose repair has failed. */
  List<String> refusals() {
    return jobs.values().stream()
        .filter(job -> ((job.entry.isRefused && !job.entry.lacksRoom)
                || job.entry.integrity == BlobEntry.Integrity.DAMAGED)
            && isMissing(job.entry)
            && !job.entry.isRevoked(node.policy())
            && !problem(job.entry).isEmpty())
        .map(job -> job.entry.id
            + (job.entry.isRefused ? " can't be stored: " : " is damaged, and can't be repaired: ")
            + job.problem)
        .toList();
  }

  void stop() {
    isStopped = true;
    timer.disarm();
  }
}
