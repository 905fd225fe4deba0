package io.fencewire.api.reader;

import io.fencewire.api.subscription.BodySlice;
import io.fencewire.bus.DownloadActivity;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells the node's health whether a durable reader is stuck, and why. */
final class ReaderHealthCheck {
  private final DispatchPolicy policy;
  private final ReaderQueue<BodySlice> queue;
  private final Supplier<@Nullable DownloadActivity> downloads;
  private final ReaderCircuitBreaker breaker;
  private final DeadLetterRetrier retrier;
  private final IntSupplier calls;
  private final LongSupplier nanoTime;
  private final Runnable removeCheck;

  /**
   * Registers the check.
   *
   * @param calls how many calls of the reader are running
   */
  ReaderHealthCheck(
      Context context,
      NodeBus bus,
      ReaderHandler<?> handler,
      ReaderQueue<BodySlice> queue,
      ReaderCircuitBreaker breaker,
      DeadLetterRetrier retrier,
      IntSupplier calls) {
    this.policy = handler.dispatch();
    this.queue = queue;
    this.downloads =
        () -> DownloadActivity.all(context.owner()).get(bus.addresses().node());
    this.breaker = breaker;
    this.retrier = retrier;
    this.calls = calls;
    this.nanoTime = RuntimeEnvironment.of(context.owner()).nanoTime();
    long callNanos = ReaderStallPolicy.callNanos(handler.policy().timeoutMillis());
    ReaderStallProbe probe =
        new ReaderStallProbe(context, () -> stallCause(callNanos), callNanos, nanoTime);
    this.removeCheck = bus.health()
        .add(
            HealthRegistry.Subject.READER,
            () -> probe.ask().map(cause -> cause.isEmpty() ? "" : handler.stuck(cause)));
  }

  private String stallCause(long callNanos) {
    long now = nanoTime.getAsLong();
    if (calls.getAsInt() == 0
        && policy.target().capacity() == 0
        && queue
            .windows()
            .anyMatch(item -> now - item.queuedNanos >= ReaderStallPolicy.STUCK_NANOS)) {
      return "no instance of its group takes messages";
    }
    DownloadActivity activity = downloads.get();
    Predicate<byte[]> isDownloading =
        body -> activity != null && activity.hasAdvanced(body, now - callNanos);
    // The messages of a batch were taken at the same time, and wait for each other's files.
    Set<Long> downloadingCalls = queue
        .windows()
        .filter(item -> ReaderStallPolicy.mayAwaitDownload(item)
            && !ReaderStallPolicy.cause(item, callNanos, now).isEmpty())
        .filter(item ->
            item.message != null && isDownloading.test(item.message.body().toArray()))
        .map(item -> item.takenNanos)
        .collect(Collectors.toSet());
    if (downloadingCalls.isEmpty()
        && breaker.outageNanos(now) >= ReaderStallPolicy.STUCK_NANOS
        && (queue.peek() != null || !retrier.reserved().isEmpty())) {
      return "all its calls have failed for " + breaker.outageNanos(now) / 1_000_000_000 + " s";
    }
    return Stream.concat(
            queue
                .windows()
                .filter(item -> !ReaderStallPolicy.mayAwaitDownload(item)
                    || !downloadingCalls.contains(item.takenNanos))
                .map(item -> ReaderStallPolicy.cause(item, callNanos, now)),
            queue
                .overflowing(now)
                .filter(item -> policy.isKeyed())
                .map(item -> ReaderStallPolicy.overflow(item, now)))
        .filter(cause -> !cause.isEmpty())
        .findFirst()
        .or(() -> slowKeys(now).map(ReaderStallPolicy::slowKey).findFirst())
        .orElseGet(() -> retrier.stallCause(callNanos, now, isDownloading));
  }

  /** The next item of each key that keeps its author's other keys from free slots. Without those, it is only a backlog. */
  private Stream<ReaderItem<BodySlice>> slowKeys(long now) {
    int slots = Math.min(policy.concurrency(), policy.target().capacity());
    return policy.isKeyed() && calls.getAsInt() + retrier.running() < slots
        ? queue.crowding(slots, now - ReaderStallPolicy.STUCK_NANOS)
        : Stream.empty();
  }

  /** The oldest blocking message of each author, the longest wait first. Must be called on the reader's context. */
  List<ReaderBlockage> blockages() {
    long now = nanoTime.getAsLong();
    Map<PeerId, ReaderBlockage> authors = new LinkedHashMap<>();
    Stream.concat(
            queue
                .firstOfKeys()
                .sorted(Comparator.comparingLong(item -> item.arrival))
                .map(item -> blockage(
                    item,
                    ReaderStallPolicy.blockage(
                        item, retrier.reserved().contains(item.authorKey()), now),
                    now)),
            slowKeys(now).map(item -> blockage(item, ReaderStallPolicy.slowKey(item), now)))
        .filter(one -> !one.cause().isEmpty())
        .forEach(one -> authors.putIfAbsent(one.id().log().author(), one));
    return authors.values().stream()
        .sorted(Comparator.comparingLong(one -> -one.waitNanos()))
        .toList();
  }

  private static ReaderBlockage blockage(ReaderItem<?> item, String cause, long now) {
    return new ReaderBlockage(
        item.id(), item.author.topic(), item.key, item.attempts, now - item.queuedNanos, cause);
  }

  /** Removes the check. May be called on any thread. */
  void close() {
    removeCheck.run();
  }
}
