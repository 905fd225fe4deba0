package io.fencewire.api.reader;

import io.fencewire.api.client.UndeployHook;
import io.fencewire.api.subscription.SubscriptionClient;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.ReaderCommand.AddLate;
import io.fencewire.bus.message.ReaderCommand.ListGaps;
import io.fencewire.bus.message.ReaderMessage.Done;
import io.fencewire.bus.message.ReaderMessage.GapList;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns the messages that arrive after their gap, or that are valid again after a revocation, into a reader's dead
 * letters. It has a subscription of its own, from the reader's first gap or revocation on.
 * If the node does not answer, the bookmark restarts the reader.
 */
final class LateMessageWatcher {
  /** Gaps come in bursts, and one new subscription covers them. */
  private static final long REFRESH_MILLIS = 1_000;

  /** So many authors can each have a batch that waits for space. Beyond that, all late messages wait. */
  private static final int PARKED_MAX = 64;

  private final Context context;
  private final NodeBus bus;
  private final Bookmark bookmark;
  private final long generation;
  private final ReaderHandler<?> handler;
  private final Runnable onAdded;
  private final UndeployHook hook;
  private final ArrayDeque<LateBatch> waiting = new ArrayDeque<>();
  // The authors with a batch that waits for space. Their further batches are dropped, and read
  // again afterwards.
  private final Set<PeerId> parked = new HashSet<>();
  private List<LogRange> missing = List.of();
  private @Nullable SubscriptionClient feed;
  private boolean isAdding;
  private long revocationCount;
  private boolean isRefreshDue;
  private boolean hasReportedFull;
  private volatile boolean over;

  private record LateBatch(Batch batch, long publishedAt) {
    PeerId author() {
      return batch.log().author();
    }
  }

  LateMessageWatcher(
      Context context,
      NodeBus bus,
      Bookmark bookmark,
      long generation,
      ReaderHandler<?> handler,
      Runnable onAdded) {
    this.context = context;
    this.bus = bus;
    this.bookmark = bookmark;
    this.generation = generation;
    this.handler = handler;
    this.onAdded = onAdded;
    this.hook = new UndeployHook(context, () -> {
      SubscriptionClient open = end();
      if (open != null) {
        open.abandon();
      }
      return Future.succeededFuture();
    });
    hook.add();
  }

  /** The reader has passed a gap. */
  void refreshSoon() {
    if (!isRefreshDue) {
      isRefreshDue = true;
      later(REFRESH_MILLIS, this::refresh);
    }
  }

  /** Messages may have been revoked. */
  void checkRevocations() {
    if (!over && revocationCount != bookmark.revocationCount()) {
      refreshSoon();
    }
  }

  /** Subscribes to all batches that the reader has missed, or must get again. */
  void refresh() {
    isRefreshDue = false;
    revocationCount = bookmark.revocationCount();
    if (!over) {
      bookmark
          .call(new ListGaps())
          .onSuccess(gaps -> bus.run(context, () -> subscribe(((GapList) gaps).missing())));
    }
  }

  private synchronized void subscribe(List<LogRange> batches) {
    if (over || batches.isEmpty()) {
      return;
    }
    missing = batches;
    if (feed != null) {
      feed.resubscribe();
    } else {
      RuntimeEnvironment environment = RuntimeEnvironment.of(context.owner());
      long id = environment.random().nextLong();
      feed = new SubscriptionClient(
          bus,
          context,
          id,
          attempt -> subscribeCommand(id, attempt),
          this::take,
          environment.nanoTime());
      feed.begin();
    }
  }

  /** Queued batches are redelivered. The node ignores a batch that it has already added. */
  private Subscribe subscribeCommand(long id, long attempt) {
    waiting.clear();
    return Subscribe.late(id, attempt, bus.jvm(), handler.topic(), missing);
  }

  /** The node logs and retries read errors itself. */
  private void take(List<Delivery.Part> parts) {
    for (Delivery.Part part : parts) {
      if (part.batch() != null) {
        waiting.add(new LateBatch(part.batch(), Objects.requireNonNull(feed).publishedAt(part)));
      }
    }
    addNext();
  }

  private void addNext() {
    while (!isAdding && feed != null && !waiting.isEmpty()) {
      LateBatch late = waiting.remove();
      isAdding = !parked.contains(late.author());
      feed.took(late.batch.size());
      feed.grantCredit();
      if (isAdding) {
        add(late, 0);
      }
    }
  }

  private void add(LateBatch late, int from) {
    Batch batch = late.batch;
    PolicyState policy = bus.policy();
    if (policy != null && policy.current().isVoid(batch)) {
      refreshSoon(); // the gap stays open
      bus.run(context, () -> ended(late));
    } else if (!over) {
      long age = RuntimeEnvironment.of(context.owner()).elapsedNanos() - late.publishedAt;
      bookmark
          .call(new AddLate(
              generation,
              batch.aged(Math.max(0, age) / 1_000_000),
              from,
              handler.policy().retriesLate()))
          .onSuccess(reply -> bus.run(context, () -> added(late, from, ((Done) reply).count())));
    }
  }

  private void added(LateBatch late, int from, int to) {
    onAdded.run();
    Batch batch = late.batch;
    if (to == batch.count()) {
      ended(late);
      return;
    }
    later(ReaderHandler.FULL_RETRY_MILLIS, () -> add(late, to));
    if (to == from && !parked.contains(late.author()) && !bookmark.isStale()) {
      if (!hasReportedFull) {
        hasReportedFull = true;
        handler.reportFailure(
            context, handler.full(new MessageId(batch.log(), batch.first() + to)));
      }
      if (parked.size() < PARKED_MAX) { // other authors may still have space
        parked.add(late.author());
        startNext();
      }
    }
  }

  private void ended(LateBatch late) {
    if (parked.remove(late.author())) {
      refreshSoon();
    } else {
      startNext();
    }
  }

  private void startNext() {
    isAdding = false;
    hasReportedFull = false;
    addNext();
  }

  private void later(long millis, Runnable task) {
    context.owner().setTimer(millis, due -> bus.run(context, task));
  }

  private synchronized @Nullable SubscriptionClient end() {
    over = true;
    return feed;
  }

  /** Unsubscribes. May be called on any thread. */
  Future<Void> cancel() {
    hook.remove();
    SubscriptionClient open = end();
    if (open == null) {
      return Future.succeededFuture();
    }
    open.end();
    return open.stop();
  }
}
