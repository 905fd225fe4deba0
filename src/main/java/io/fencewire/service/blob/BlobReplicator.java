package io.fencewire.service.blob;

import io.fencewire.api.FileTransferException;
import io.fencewire.bus.SingleTimer;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.service.blob.BlobRetentionPolicy.Claim;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Fetches the copies that this node wants and lacks, a few at a time, and retries them with a backoff. */
final class BlobReplicator {
  private static final int RUNNING_MAX = 64;

  /** More fetches from one author would only divide its uplink. */
  private static final int RUNNING_PER_AUTHOR_MAX = 2;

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
    private boolean isRefused;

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
    if (isMissing(entry) && !isStopped && jobs.putIfAbsent(entry, new Job(entry)) == null) {
      timer.arm(1, this::tick);
    }
  }

  private boolean isMissing(BlobEntry entry) {
    return store.has(entry) && entry.isWanted && entry.content != BlobEntry.Content.COMPLETE;
  }

  /** A node that has the content waits for this copy. */
  void offered(BlobEntry entry, PeerId sender) {
    check(entry);
    Job job = jobs.get(entry);
    if (job == null) {
      return;
    }
    if (job.senders.size() < SourceRanker.TIER_MAX) {
      job.senders.add(sender);
    }
    if (job.demand != null) {
      job.demand.fetch().addSender(sender);
    } else {
      job.dueAt = Math.min(job.dueAt, job.failedAt + BACKOFF_MIN_MILLIS);
      tick();
    }
  }

  private void tick() {
    if (isStopped) {
      return;
    }
    // Nobody waits for a job without a sender, so it makes way for the others at once.
    for (Job job : List.copyOf(running)) {
      BlobFetch fetch = Objects.requireNonNull(job.demand).fetch();
      if (fetch.lacksSource() || job.entry.isRevoked(node.policy())) {
        ended(job, job.demand, fetch.problem(), false);
      }
    }
    jobs.values().removeIf(job -> job.demand == null && !isMissing(job.entry));
    for (Job job : due()) {
      if (running.size() < RUNNING_MAX
          && job.demand == null
          && ofAuthor(job.entry.id.author()).count() < RUNNING_PER_AUTHOR_MAX) {
        start(job);
      }
    }
    if (!jobs.isEmpty()) {
      timer.arm(TICK_MILLIS, this::tick);
    }
  }

  /** Those that a node waits for come first, and then the newest. */
  private List<Job> due() {
    long now = node.now();
    Authorizer policy = node.policy();
    return jobs.values().stream()
        .filter(job -> job.demand == null && now >= job.dueAt && !job.entry.isRevoked(policy))
        .sorted(Comparator.<Job, Boolean>comparing(job -> job.senders.isEmpty())
            .thenComparingLong(
                job -> job.senders.isEmpty() ? -job.entry.timeMillis : job.entry.timeMillis))
        .toList();
  }

  private Stream<Job> ofAuthor(PeerId author) {
    return running.stream().filter(job -> job.entry.id.author().equals(author));
  }

  private void start(Job job) {
    BlobFetch.Demand demand = fetcher.demandAll(
        job.entry, job.senders.isEmpty() ? Claim.BACKGROUND : Claim.COPY, TIMEOUT_MILLIS);
    job.demand = demand;
    running.add(job);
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
    job.problem = problem;
    job.storedBytes = demand.fetch().storedBytes();
    job.isRefused = isRefused;
    job.failedAt = node.now();
    job.backoffMillis = demand.fetch().receivedBySource().isEmpty() || isRefused
        ? Math.min(BACKOFF_MAX_MILLIS, 2 * job.backoffMillis)
        : BACKOFF_MIN_MILLIS;
    job.dueAt = job.failedAt + job.backoffMillis;
    demand.release();
    timer.arm(1, this::tick);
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

  /** A sentence for each copy that the quota or the disk refuses. */
  List<String> refusals() {
    return jobs.values().stream()
        .filter(
            job -> job.isRefused && isMissing(job.entry) && !problem(job.entry).isEmpty())
        .map(job -> job.entry.id + " can't be stored: " + job.problem)
        .toList();
  }

  void stop() {
    isStopped = true;
    timer.disarm();
  }
}
