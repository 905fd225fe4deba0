package io.fencewire;

import static io.fencewire.FencewireOptions.given;

import io.fencewire.bus.BusAddresses;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.CoalescingQuery;
import io.fencewire.monitor.MeterSet;
import io.fencewire.monitor.MetricsCollector;
import io.fencewire.monitor.SampleList;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.config.MeterFilter;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports a node's metrics to Micrometer: {@code new NodeMeterBinder(node).bindTo(registry)}. In
 * Prometheus they have the names and labels of the standalone node.
 *
 * <p>The binder polls the node, so a scrape never waits. The meters are removed when the binder or
 * the node is closed. This is the only public class that needs {@code
 * io.micrometer:micrometer-core}.
 */
public final class NodeMeterBinder implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMeterBinder.class);
  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(5);
  private static final long NO_TIMER = -1;

  private final Node node;
  private final Vertx vertx;
  private final NodeBus bus;
  private final long intervalMillis;
  private final Context context; // its own: the binder outlives the verticle that creates it
  private final ExecutorService writer;
  private final CoalescingQuery<Void> updates = new CoalescingQuery<>(this::update);
  private final Map<MeterRegistry, MeterSet> meters = new ConcurrentHashMap<>();
  private final Supplier<Future<?>> stopListener = this::stop;
  private Future<Void> writing = Future.succeededFuture();
  private long timer = NO_TIMER;
  private volatile boolean isClosed;

  /** A binder that polls the node every 5 seconds. */
  public NodeMeterBinder(Node node) {
    this(node, DEFAULT_INTERVAL);
  }

  /** A binder that polls the node at this interval, which is at least 1 ms. */
  public NodeMeterBinder(Node node, Duration interval) {
    this.node = given(node, "node");
    this.intervalMillis = given(interval, "interval").toMillis();
    if (intervalMillis < 1) {
      throw new IllegalArgumentException("the interval must be at least 1 ms, and is " + interval);
    }
    this.vertx = node.vertx();
    this.bus = new NodeBus(vertx, node.name());
    this.context = bus.loops().newInternalContext();
    this.writer = Executors.newSingleThreadExecutor(task -> {
      Thread thread = new Thread(task, "fencewire-meters-" + node.name());
      thread.setDaemon(true);
      return thread;
    });
  }

  /**
   * A filter for the registry of Vert.x's own metrics, if they have the {@code address} label. It
   * merges Fencewire's event-bus addresses into one, {@code fencewire}. Otherwise each stream and
   * each subscription leaves series behind. Add it before Vert.x is created.
   */
  public static MeterFilter busAddressFilter() {
    Pattern ours = Pattern.compile(BusAddresses.PATTERN);
    Tag alias = Tag.of("address", BusAddresses.METRICS_ALIAS);
    return new MeterFilter() {
      @Override
      public Meter.Id map(Meter.Id id) {
        String address = id.getTag(alias.getKey());
        return address != null && ours.matcher(address).matches() ? id.withTag(alias) : id;
      }
    };
  }

  /**
   * Adds a registry. Its meters appear with the first poll, which starts now. Does nothing if the
   * binder or the node is closed.
   *
   * @throws IllegalStateException if another binder has bound a node of this name to the registry
   */
  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    given(registry, "registry");
    if (isClosed || !node.verticle().addStopListener(stopListener)) {
      close();
      return;
    }
    meters.computeIfAbsent(registry, absent -> new MeterSet(registry, node.name()));
    bus.run(context, this::poll);
  }

  /** Polls the node now. Completes when the meters have the new values. */
  public Future<Void> refresh() {
    return bus.call(() -> {
      Promise<Void> done = Promise.promise();
      context.runOnContext(turn -> updates.ask().onComplete(done));
      return done.future();
    });
  }

  private void poll() {
    updates.ask().onComplete(done -> {
      if (done.failed() && !isClosed) {
        LOG.warn("Failed to update the meters of node '{}'", node.name(), done.cause());
      }
      scheduleNext();
    });
  }

  private synchronized void scheduleNext() {
    if (!isClosed) {
      vertx.cancelTimer(timer);
      timer = vertx.setTimer(intervalMillis, due -> poll());
    }
  }

  private Future<Void> update() {
    return isClosed
        ? Future.succeededFuture()
        : bus.call(() -> MetricsCollector.collect(bus)).compose(this::write);
  }

  /** On its own thread, because a registry may block and the worker pool may be full. */
  private synchronized Future<Void> write(SampleList samples) {
    if (!isClosed) {
      writing = Future.fromCompletionStage(
          CompletableFuture.runAsync(
              () -> meters.values().forEach(set -> set.update(samples)), writer),
          context);
    }
    return writing;
  }

  /** The node waits for the writer thread, which needs an event loop to report to. */
  private synchronized Future<?> stop() {
    close();
    return writing.otherwiseEmpty(); // the poll has reported a failure
  }

  /** Stops polling, and removes the meters from all registries. Idempotent. */
  @Override
  public synchronized void close() {
    isClosed = true;
    if (writing.isComplete()) {
      node.verticle().removeStopListener(stopListener);
    } else {
      writing.onComplete(done -> node.verticle().removeStopListener(stopListener));
    }
    vertx.cancelTimer(timer);
    writer.shutdown();
    meters.values().forEach(MeterSet::close);
    meters.clear();
  }
}
