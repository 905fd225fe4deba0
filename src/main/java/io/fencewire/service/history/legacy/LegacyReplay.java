package io.fencewire.service.history.legacy;

import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.service.history.legacy.LegacyCodec.LogListing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Orders the batches that a released node asked for. Each author's are in the order written, which
 * that node relies on. Authors are merged oldest first, as far as a bounded buffer allows.
 */
final class LegacyReplay {
  private static final int BUFFER_BYTES = 1024 * 1024;
  private static final int PULL_BYTES = 64 * 1024;

  private final Deque<AuthorQueue> drained = new ArrayDeque<>();
  private final PriorityQueue<AuthorQueue> ready = new PriorityQueue<>(Comparator.comparingLong(
      (AuthorQueue author) -> author.readAt - author.batches.element().age()));
  private final int pullBytes;
  private int buffered;

  private static final class AuthorQueue {
    private final Deque<LogRange> ranges = new ArrayDeque<>();
    private final Queue<AgedBatch> batches = new ArrayDeque<>();
    private long readAt;
  }

  /** Only logs that are listed for the topic are served. */
  LegacyReplay(List<LogListing> listed, List<LogListing> wanted) {
    Map<LogId, List<LogRange>> ranges = new HashMap<>();
    wanted.forEach(one -> ranges.put(one.log(), one.ranges()));
    Map<PeerId, AuthorQueue> authors = new LinkedHashMap<>();
    listed.stream()
        .filter(one -> ranges.containsKey(one.log()))
        .sorted(
            (one, other) -> LogRunNumber.compare(one.log(), one.time(), other.log(), other.time()))
        .forEachOrdered(one -> authors
            .computeIfAbsent(one.log().author(), none -> new AuthorQueue())
            .ranges
            .addAll(ranges.getOrDefault(one.log(), List.of())));
    drained.addAll(authors.values());
    pullBytes = Math.min(PULL_BYTES, 1 + BUFFER_BYTES / 2 / Math.max(1, authors.size()));
  }

  /** The logs of a page. A positive {@code newest} cuts each to that many of its last batches. */
  static List<LogListing> listing(CatalogPage page, long newest) {
    List<LogListing> logs = new ArrayList<>();
    int room = LegacyCodec.RANGES_MAX;
    for (CatalogEntry entry : page.entries()) {
      Deque<LogRange> ranges = new ArrayDeque<>();
      long left = newest > 0 ? newest : Long.MAX_VALUE;
      for (int i = entry.ranges().size() - 1;
          i >= 0 && left > 0 && room > 0 && entry.table() == null;
          i--) {
        LogRange range = entry.ranges().get(i);
        long from = Math.max(range.from(), range.to() - left + 1);
        ranges.addFirst(new LogRange(range.log(), from, range.to()));
        left -= range.to() - from + 1;
        room--;
      }
      if (!ranges.isEmpty()) {
        logs.add(new LogListing(entry.log(), entry.time(), List.copyOf(ranges)));
      }
    }
    return logs;
  }

  private boolean needsPull() {
    return !drained.isEmpty() && buffered < BUFFER_BYTES;
  }

  /** What to read once {@link #take} is empty; null at the end. */
  @Nullable
  PullRequest nextPull() {
    return needsPull()
        ? new PullRequest(
            List.of(drained.element().ranges.element()), pullBytes, Long.MAX_VALUE, null)
        : null;
  }

  /** Takes the reply to {@link #nextPull}. */
  void pulled(PullReply reply, long nowMillis) {
    AuthorQueue author = drained.remove();
    LogRange range = author.ranges.remove();
    RangeSet done = new RangeSet();
    reply.batches().forEach(one -> done.add(one.batch().number()));
    reply.absent().forEach(one -> done.add(one.from(), one.to()));
    reply.omitted().forEach(one -> done.add(one.from(), one.to()));
    long next = done.nextAbsent(range.from());
    if (next == range.from()) {
      throw new IllegalStateException("the store did not account for " + range);
    }
    if (next <= range.to()) {
      author.ranges.addFirst(new LogRange(range.log(), next, range.to()));
    }
    for (AgedBatch one : reply.batches()) {
      if (one.batch().number() < next) {
        author.batches.add(one);
        buffered += one.batch().size();
      }
    }
    author.readAt = nowMillis;
    enqueue(author);
  }

  /** The batches that can be sent now. */
  List<AgedBatch> take(long nowMillis) {
    List<AgedBatch> some = new ArrayList<>();
    while (!ready.isEmpty() && !needsPull()) {
      AuthorQueue author = ready.remove();
      AgedBatch next = author.batches.remove();
      buffered -= next.batch().size();
      some.add(new AgedBatch(next.batch(), next.age() + nowMillis - author.readAt));
      enqueue(author);
    }
    return some;
  }

  private void enqueue(AuthorQueue author) {
    if (!author.batches.isEmpty()) {
      ready.add(author);
    } else if (!author.ranges.isEmpty()) {
      drained.addFirst(author);
    }
  }
}
