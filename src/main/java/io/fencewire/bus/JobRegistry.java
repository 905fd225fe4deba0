package io.fencewire.bus;

import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handlers of one node in this JVM, and the jobs that they run. It decides whether a job may
 * begin, and lets a drain wait for those that have. Requests of the nodes themselves are no jobs. All
 * methods may be called on any thread.
 */
public final class JobRegistry implements Shareable, Closeable {
  /** The default of {@code work.drain}. It also holds where the node does not run in this JVM. */
  public static final Duration DRAIN_LIMIT = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(JobRegistry.class);

  private final Vertx vertx;
  private final String node;
  private final Set<Handler> handlers = new LinkedHashSet<>();
  private final Set<Job> jobs = new LinkedHashSet<>();
  private final Set<String> closedTopics = new HashSet<>();
  private Duration limit = DRAIN_LIMIT;
  private boolean isDraining;
  private boolean isVertxClosing;
  private boolean hasHadHandler;

  /** Guarded by the map of all registries. */
  private int users;

  private JobRegistry(Vertx vertx, String node) {
    this.vertx = vertx;
    this.node = node;
  }

  /** The registry of a node. It exists until each caller has called {@link #release}. */
  public static JobRegistry acquire(Vertx vertx, String node) {
    LocalMap<String, JobRegistry> all = all(vertx);
    synchronized (all) {
      JobRegistry registry = all.get(node);
      if (registry == null) {
        registry = new JobRegistry(vertx, node);
        VertxInternals.addCloseHook(vertx, registry);
        all.put(node, registry);
      }
      registry.users++;
      return registry;
    }
  }

  /** The registry of a node; null if neither the node nor a handler is in this JVM. */
  public static @Nullable JobRegistry find(Vertx vertx, String node) {
    return all(vertx).get(node);
  }

  private static LocalMap<String, JobRegistry> all(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.jobs");
  }

  /** Undoes one {@link #acquire}. */
  public void release() {
    LocalMap<String, JobRegistry> all = all(vertx);
    synchronized (all) {
      if (--users == 0) {
        all.remove(node);
        VertxInternals.removeCloseHook(vertx, this);
      }
    }
  }

  /** Sets how long a drain waits for running jobs. */
  public synchronized void setLimit(Duration drainLimit) {
    limit = drainLimit;
  }

  /** The node has stopped. Handlers that outlive it serve its next start, and its other JVMs. */
  public synchronized void reopen() {
    isDraining = isVertxClosing;
    closedTopics.clear();
  }

  /** Whether an application in this JVM has registered a handler. */
  public synchronized boolean hasHadHandler() {
    return hasHadHandler;
  }

  /** Whether the node or its Vert.x is closing. */
  public synchronized boolean isClosing() {
    return isDraining;
  }

  /** Whether requests on a topic without an active handler are handed back. */
  public synchronized boolean isDraining(String topic) {
    return closedTopics.contains(topic)
        || handlers.stream().anyMatch(one -> one.isCancelled && one.topic.equals(topic));
  }

  /** Keeps requests from a drained JSON handler, whose consumer may still listen; or ends that. */
  public synchronized void setClosed(String topic, boolean isClosed) {
    if (isClosed) {
      closedTopics.add(topic);
    } else {
      closedTopics.remove(topic);
    }
  }

  /**
   * Adds a handler, until it is cancelled and its jobs have ended.
   *
   * @param handBack hands back the jobs that wait for the handler
   */
  public static Handler register(Vertx vertx, String node, String topic, Runnable handBack) {
    JobRegistry registry = acquire(vertx, node);
    Handler handler = registry.new Handler(topic, handBack);
    synchronized (registry) {
      registry.handlers.add(handler);
      registry.hasHadHandler = true;
    }
    return handler;
  }

  /** Begins a job that runs in another JVM, or at a JSON consumer; null if the node drains. */
  synchronized @Nullable Job begin(String topic) {
    return isDraining ? null : add(new Job(topic, null, null));
  }

  private Job add(Job job) {
    jobs.add(job);
    return job;
  }

  /** Takes no new job, hands back the waiting ones, and waits for the others. Never fails. */
  public Future<Void> drain() {
    List<Handler> all;
    List<Job> running;
    synchronized (this) {
      isDraining = true;
      all = List.copyOf(handlers);
      running = List.copyOf(jobs);
    }
    all.forEach(handler -> handler.handBack.run());
    return await(running);
  }

  /** Vert.x calls this before it undeploys anything, so jobs still have all verticles. */
  @Override
  public void close(Completable<Void> completion) {
    synchronized (this) {
      isVertxClosing = true;
    }
    drain().onComplete(drained -> completion.succeed());
  }

  /** Jobs that exceed the limit are forgotten, so that no other drain waits for them again. */
  private Future<Void> await(List<Job> running) {
    if (running.isEmpty()) {
      return Future.succeededFuture();
    }
    long millis;
    synchronized (this) {
      millis = limit.toMillis();
    }
    Future<Void> ended = Future.join(
            running.stream().map(job -> job.ended.future()).toList())
        .transform(all -> Future.succeededFuture());
    return ShutdownWaitTracker.record(
            vertx, millis, FutureLoops.withTimeout(vertx.getOrCreateContext(), ended, millis))
        .otherwise(timeout -> {
          List<Job> late = running.stream().filter(Job::end).toList();
          if (!late.isEmpty()) {
            LOG.warn(
                "{}: the drain timed out with {} jobs on {} still running after {} ms (work.drain)",
                node,
                late.size(),
                late.stream().map(job -> job.topic).distinct().toList(),
                millis);
          }
          return null;
        });
  }

  /** The handler of one topic. */
  public final class Handler {
    private final String topic;
    private final Runnable handBack;
    private final Promise<Void> removed = Promise.promise();
    private boolean isCancelled;
    private int running;

    private Handler(String topic, Runnable handBack) {
      this.topic = topic;
      this.handBack = handBack;
    }

    /** Whether it takes new jobs. */
    public boolean isOpen() {
      synchronized (JobRegistry.this) {
        return !isCancelled && !isDraining;
      }
    }

    /** Begins a job on a context of its own; null if the handler takes no new job. */
    public @Nullable Job begin(Context context) {
      synchronized (JobRegistry.this) {
        if (!isOpen()) {
          return null;
        }
        running++;
        return add(new Job(topic, this, context));
      }
    }

    /** Whether one of its running jobs has this context. */
    @SuppressWarnings("ReferenceEquality") // only the same instance counts
    public boolean hasJobOn(@Nullable Context context) {
      return runningJobs().stream().anyMatch(job -> job.context == context);
    }

    /** Drains this handler for good. Never fails. */
    public Future<Void> cancel() {
      synchronized (JobRegistry.this) {
        isCancelled = true;
      }
      handBack.run();
      removeIfDrained();
      return await(runningJobs());
    }

    /** Completes when it is cancelled, and has no job left. */
    public Future<Void> whenRemoved() {
      return removed.future();
    }

    private List<Job> runningJobs() {
      synchronized (JobRegistry.this) {
        return jobs.stream().filter(job -> job.handler == this).toList();
      }
    }

    private void removeIfDrained() {
      synchronized (JobRegistry.this) {
        if (!isCancelled || running > 0 || !handlers.remove(this)) {
          return;
        }
      }
      release();
      removed.complete();
    }
  }

  /** A job that has begun. */
  public final class Job {
    private final String topic;
    private final @Nullable Handler handler;
    private final @Nullable Context context;
    private final Promise<Void> ended = Promise.promise();

    private Job(String topic, @Nullable Handler handler, @Nullable Context context) {
      this.topic = topic;
      this.handler = handler;
      this.context = context;
    }

    /** Ends it; false if it had ended before. */
    public boolean end() {
      synchronized (JobRegistry.this) {
        if (!jobs.remove(this)) {
          return false;
        }
        if (handler != null) {
          handler.running--;
        }
      }
      if (handler != null) {
        handler.removeIfDrained();
      }
      ended.complete();
      return true;
    }
  }
}
