package io.fencewire.api.reader;

import io.fencewire.api.reader.ReaderItem.State;
import io.fencewire.bus.message.AuthorKey;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished items of a durable reader. It decides which may run, and which offsets may be saved.
 *
 * <p>An author's oldest items form its window. There, the items of each key run in order. The offset is the window's
 * start, so it never passes an unfinished item. Only unfinished items fill a window, so other keys can run any distance
 * ahead of a blocked one. A gap has the window to itself. If too much queues up behind a blocked window, that is dropped
 * and read again later.
 */
final class ReaderQueue<B> {
  /** The limit of the unfinished items in one author's window, and of one call. */
  static final int WINDOW_BYTES = 4 << 20;

  /** Failed and hung messages have their own budget, so that they hold up no other author. */
  static final long FAILED_BYTES_MAX = 16 << 20;

  static final int FAILED_COUNT_MAX = 10_000;

  private static final int DROPPED_RANGES_MAX = 200_000;

  /** So many keys behind each full window are timed. */
  private static final int OUTSIDE_KEYS_MAX = 64;

  /** A call that takes this long no longer blocks other authors. */
  static final long SLOW_NANOS = 5_000_000_000L;

  private final int readAhead;
  private final long heldMax;
  private final Set<AuthorKey> reserved;
  private final Runnable onBudgetSpent;
  private final Map<AuthorTopic, AuthorQueue<B>> authors = new LinkedHashMap<>();
  // The waiting items that are first of their key, by rank.
  private final NavigableMap<Long, ReaderItem<B>> ready = new TreeMap<>();
  private final Set<AuthorTopic> rewindable = new LinkedHashSet<>();
  // The numbers of finished messages that were dropped, so that they don't run again.
  private final RangeMap<LogId> droppedDone = RangeMap.bounded(DROPPED_RANGES_MAX);
  private long arrivals;
  private long held;
  private long doneBytes;
  private int unfinished;
  private long failedBytes;
  private int failedCount;
  private boolean hasReportedBudget;

  /** Since when a key has had items behind its author's window, and the last of them. */
  private record OutsideKey(long sinceNanos, MessageId last) {}

  private static final class AuthorQueue<B> {
    private final ArrayDeque<ReaderItem<B>> window = new ArrayDeque<>(1);
    private final ArrayDeque<ReaderItem<B>> backlog = new ArrayDeque<>(1);
    // The window's unfinished items.
    private final Map<String, ArrayDeque<ReaderItem<B>>> keys = new HashMap<>(2);
    // The offsets to rewind to, if later items were dropped.
    private final Map<LogId, Position> missed = new LinkedHashMap<>(2);
    private final Map<String, OutsideKey> outside = new HashMap<>(2);
    private long windowBytes;
    // Dropped items are read again when the window has shrunk to this size.
    private long rewindBytes;
    private int running;
    private boolean hasVoidItem;

    private ArrayDeque<ReaderItem<B>> ofKey(ReaderItem<B> item) {
      return Objects.requireNonNull(keys.get(item.key));
    }

    private boolean isOverflowing() {
      return !(backlog.isEmpty() && missed.isEmpty());
    }
  }

  /** A key in {@code reserved} begins nothing until it is resumed. See {@link DispatchPolicy#readAhead}. */
  ReaderQueue(int readAhead, Set<AuthorKey> reserved, Runnable onBudgetSpent) {
    this.readAhead = readAhead;
    this.heldMax = readAhead == 1 ? 1 << 20 : 4L * WINDOW_BYTES;
    this.reserved = reserved;
    this.onBudgetSpent = onBudgetSpent;
  }

  /** An earlier reader has finished these messages, so only their offsets are left to save. */
  void skip(List<LogRange> finished) {
    finished.forEach(droppedDone::add);
  }

  void add(ReaderItem<B> item, long now) {
    AuthorQueue<B> author = authors.computeIfAbsent(item.author, none -> new AuthorQueue<>());
    if (!author.missed.isEmpty()) {
      author.missed.putIfAbsent(item.id().log(), item.first());
      noteOutside(item, author, now);
      return;
    }
    MessageId id = item.id();
    if (!droppedDone.isEmpty() && item.gap == null && droppedDone.has(id.log(), id.number())) {
      droppedDone.remove(id.log(), id.number(), id.number());
      item.wasHandled = true;
      item.deadLetter = null;
    }
    item.arrival = arrivals++;
    item.queuedNanos = now;
    held += item.size;
    unfinished++;
    author.backlog.add(item);
    fillWindow(author);
    if (!author.backlog.isEmpty()) {
      noteOutside(item, author, now);
    }
  }

  private void noteOutside(ReaderItem<B> item, AuthorQueue<B> author, long now) {
    OutsideKey known = author.outside.get(item.key);
    if (known != null) {
      author.outside.put(item.key, new OutsideKey(known.sinceNanos, item.id()));
    } else if (readAhead > 1 && item.gap == null && author.outside.size() < OUTSIDE_KEYS_MAX) {
      author.outside.put(item.key, new OutsideKey(now, item.id()));
    }
  }

  private void fillWindow(AuthorQueue<B> author) {
    while (!author.backlog.isEmpty() && (author.window.isEmpty() || hasRoom(author))) {
      ReaderItem<B> item = author.backlog.remove();
      OutsideKey known = author.outside.get(item.key);
      if (known != null && known.last.equals(item.id())) {
        author.outside.remove(item.key);
      }
      author.window.add(item);
      author.windowBytes += item.size;
      ArrayDeque<ReaderItem<B>> ofKey =
          author.keys.computeIfAbsent(item.key, none -> new ArrayDeque<>(1));
      ofKey.add(item);
      if (ofKey.size() == 1) {
        offer(ofKey);
      }
    }
  }

  private boolean hasRoom(AuthorQueue<B> author) {
    return readAhead > 1
        && author.windowBytes < WINDOW_BYTES
        && author.window.getLast().gap == null
        && author.backlog.element().gap == null;
  }

  private void offer(ArrayDeque<ReaderItem<B>> ofKey) {
    ReaderItem<B> first = ofKey.peek();
    if (first != null && first.state == State.WAITING) {
      ready.put(rank(first), first);
    }
  }

  /** Gaps and dead letters come first. They need no call, so they must not wait for one. */
  private static long rank(ReaderItem<?> item) {
    return item.needsAttempt() ? item.arrival : Long.MIN_VALUE + item.arrival;
  }

  private AuthorQueue<B> authorOf(ReaderItem<B> item) {
    return Objects.requireNonNull(authors.get(item.author));
  }

  // Calls.

  /** The oldest item that may run; null if there is none. */
  @Nullable
  ReaderItem<B> peek() {
    for (; !ready.isEmpty(); ready.pollFirstEntry()) {
      ReaderItem<B> first = ready.firstEntry().getValue();
      if (mayRun(first)) {
        return first;
      }
    }
    return null;
  }

  /** All items that may run, oldest first. */
  List<ReaderItem<B>> runnable() {
    return ready.values().stream().filter(this::mayRun).toList();
  }

  private boolean mayRun(ReaderItem<B> item) {
    return !isReserved(item) && !authorOf(item).hasVoidItem;
  }

  private boolean isReserved(ReaderItem<B> item) {
    return !reserved.isEmpty() && reserved.contains(item.authorKey());
  }

  /** Whether waiting can't give a call more. */
  boolean fills(BatchLimit limit) {
    int count = 0;
    long bytes = 0;
    for (ReaderItem<B> first : ready.values()) {
      for (ReaderItem<B> item : authorOf(first).ofKey(first)) {
        bytes += weight(item);
        if (++count >= limit.size() || bytes >= limit.bytes()) {
          return true;
        }
      }
    }
    return false;
  }

  private static int weight(ReaderItem<?> item) {
    return item.size + 3 * item.author.topic().length();
  }

  /** Takes the items of one call, oldest first. It takes whole keys, so that other calls find free ones. */
  List<ReaderItem<B>> take(BatchLimit limit, Predicate<ReaderItem<B>> mayShareCall, long now) {
    List<ReaderItem<B>> taken = new ArrayList<>(1);
    long bytes = 0;
    int size = limit.size();
    for (ReaderItem<B> first = peek(); first != null && taken.size() < size; first = peek()) {
      AuthorQueue<B> author = authorOf(first);
      for (ReaderItem<B> item : author.ofKey(first)) {
        if (taken.isEmpty()) {
          size = Math.min(size, item.batchMax);
        } else if (taken.size() == size
            || item.batchMax != taken.get(0).batchMax
            || bytes + weight(item) > limit.bytes()
            || !mayShareCall.test(item)) {
          break;
        }
        taken.add(item);
        bytes += weight(item);
        markRunning(item, author, now);
      }
      if (first.state == State.WAITING) {
        break;
      }
      ready.remove(rank(first));
    }
    if (taken.size() > 1) {
      taken.sort(Comparator.comparingLong(item -> item.arrival));
    }
    return taken;
  }

  /** Takes one of the {@link #runnable} items as a probe. */
  List<ReaderItem<B>> takeProbe(ReaderItem<B> item, long now) {
    ready.remove(rank(item));
    markRunning(item, authorOf(item), now);
    item.isProbe = true;
    return List.of(item);
  }

  private void markRunning(ReaderItem<B> item, AuthorQueue<B> author, long now) {
    item.state = State.RUNNING;
    item.takenNanos = now;
    item.isProbe = false;
    author.running++;
  }

  /** A call has succeeded. Returns the offsets to save, one for each log. */
  Collection<Position> finish(List<ReaderItem<B>> items) {
    Map<LogId, Position> offsets = new LinkedHashMap<>(2);
    for (int at = 0; at < items.size(); ) {
      ReaderItem<B> first = items.get(at);
      AuthorQueue<B> author = authorOf(first);
      do {
        markDone(items.get(at++), author);
      } while (at < items.size() && items.get(at).author.equals(first.author));

      while (isDone(author.window.peek())) {
        ReaderItem<B> passed = author.window.remove();
        release(passed);
        if (!isDone(author.window.peek())
            || !author.window.element().id().log().equals(passed.id().log())) {
          offsets.put(passed.id().log(), passed.next());
        }
      }
      settle(first.author, author);
    }
    return offsets.values();
  }

  private static boolean isDone(@Nullable ReaderItem<?> item) {
    return item != null && item.state == State.DONE;
  }

  private void markDone(ReaderItem<B> item, AuthorQueue<B> author) {
    ArrayDeque<ReaderItem<B>> ofKey = author.ofKey(item);
    ofKey.remove();
    if (ofKey.isEmpty()) {
      author.keys.remove(item.key);
    }
    offer(ofKey);
    unfinished--;
    author.running--;
    author.windowBytes -= item.size;
    release(item);
    item.doneBytes = item.size;
    doneBytes += item.size;
    item.finish();
    held += item.size;
  }

  /** The items of a call wait for their turn again. */
  void requeue(List<ReaderItem<B>> items) {
    for (ReaderItem<B> item : items) {
      item.state = State.WAITING;
      offer(authorOf(item).ofKey(item));
      stopped(item, authorOf(item));
    }
  }

  /** The only item of a call waits for {@link #endBackoff}. */
  void backOff(ReaderItem<B> item) {
    item.state = State.BACKING_OFF;
    countAsFailed(item);
    stopped(item, authorOf(item));
  }

  void endBackoff(ReaderItem<B> item) {
    if (item.state == State.BACKING_OFF) {
      item.state = State.WAITING;
      ready.put(rank(item), item);
    }
  }

  /** The only item of a call is void. No offset passes it, so what is or becomes valid comes again. */
  void dropVoid(ReaderItem<B> item) {
    authorOf(item).hasVoidItem = true;
    authorOf(item).rewindBytes = 0;
    rewindable.remove(item.author);
    requeue(List.of(item));
  }

  private void stopped(ReaderItem<B> item, AuthorQueue<B> author) {
    author.running--;
    settle(item.author, author);
  }

  private void settle(AuthorTopic key, AuthorQueue<B> author) {
    while (author.hasVoidItem && author.running == 0 && !author.window.isEmpty()) {
      dropLast(author);
    }
    fillWindow(author);
    if (author.window.isEmpty() && author.missed.isEmpty()) {
      authors.remove(key);
    } else if (!author.missed.isEmpty() && author.windowBytes <= author.rewindBytes) {
      rewindable.add(key);
    }
  }

  /** A key may no longer be reserved. */
  void resume(AuthorKey key) {
    ArrayDeque<ReaderItem<B>> items = unfinishedOf(key);
    if (items != null) {
      offer(items);
    }
  }

  boolean isRunning(AuthorKey key) {
    ArrayDeque<ReaderItem<B>> items = unfinishedOf(key);
    return items != null && items.element().state == State.RUNNING;
  }

  private @Nullable ArrayDeque<ReaderItem<B>> unfinishedOf(AuthorKey key) {
    AuthorQueue<B> author = authors.get(key.author());
    return author == null ? null : author.keys.get(key.key());
  }

  /** The first item of each blocked window that has no room for its author's later items. */
  Stream<ReaderItem<B>> overflowing(long now) {
    return authors.values().stream()
        .filter(author -> author.isOverflowing() && isBlocked(author, now))
        .map(author -> author.window.element());
  }

  /**
   * Finds the full windows that have too few keys for so many calls, and behind which another key has waited since this
   * time. Returns the next item of the key with the most items in each.
   */
  Stream<ReaderItem<B>> crowding(int calls, long since) {
    return authors.values().stream()
        .filter(author -> author.isOverflowing()
            && author.keys.size() < calls
            && author.outside.entrySet().stream()
                .anyMatch(one -> since - one.getValue().sinceNanos >= 0
                    && !author.keys.containsKey(one.getKey())))
        .flatMap(author ->
            author.keys.values().stream().max(Comparator.comparingInt(ArrayDeque::size)).stream())
        .map(ArrayDeque::element);
  }

  /** The first unfinished item of each key. */
  Stream<ReaderItem<B>> firstOfKeys() {
    return authors.values().stream()
        .flatMap(author -> author.keys.values().stream())
        .map(ArrayDeque::element);
  }

  /** The items in all windows. */
  Stream<ReaderItem<B>> windows() {
    return authors.values().stream().flatMap(author -> author.window.stream());
  }

  // Memory.

  /** Whether it has the items for the running calls, and for the next two of each. */
  boolean isAhead() {
    return unfinished >= 3 * readAhead;
  }

  boolean isFull() {
    return held > heldMax;
  }

  boolean isHalfEmpty() {
    return held < heldMax / 2;
  }

  boolean needsCompaction() {
    return doneBytes > WINDOW_BYTES / (isFull() ? 16 : 1);
  }

  /** Merges the finished items between unfinished ones. Those of such windows must let go of their batches. */
  void compact(Consumer<ReaderItem<B>> detach) {
    for (AuthorQueue<B> author : authors.values()) {
      if (author.window.stream().anyMatch(item -> item.doneBytes > 0)) {
        compact(author.window, detach);
      }
    }
    doneBytes = 0;
  }

  private void compact(ArrayDeque<ReaderItem<B>> window, Consumer<ReaderItem<B>> detach) {
    Map<LogId, ReaderItem<B>> adjacent = new TreeMap<>();
    for (int left = window.size(); left > 0; left--) {
      ReaderItem<B> item = window.remove();
      item.doneBytes = 0;
      ReaderItem<B> earlier = null;
      if (isDone(item)) {
        earlier = adjacent.putIfAbsent(item.id().log(), item);
      } else {
        adjacent.clear();
        detach.accept(item);
      }
      if (earlier == null) {
        window.add(item);
      } else {
        earlier.merge(item);
        release(item);
      }
    }
  }

  /** Drops what waits behind blocked or slow windows and those of {@code isHeldBack}, the longest queue first, until it is not full. */
  void makeRoom(Predicate<AuthorTopic> isHeldBack, int freeSlots, long now) {
    List<AuthorQueue<B>> blocked = authors.values().stream()
        .filter(author -> isBlocked(author, now)
            || (!author.window.isEmpty() && isHeldBack.test(author.window.element().author)))
        .sorted(Comparator.comparingInt(author -> -author.window.size() - author.backlog.size()))
        .toList();
    for (AuthorQueue<B> author :
        Stream.concat(blocked.stream(), slow(freeSlots, now)).toList()) {
      while (!author.backlog.isEmpty()) {
        dropLast(author);
      }
      if (!isFull()) {
        return;
      }
    }
    shrinkWindows(blocked);
    for (AuthorQueue<B> author : blocked) {
      countAsFailed(author.window.element());
      author.window.stream()
          .filter(item -> item.state == State.RUNNING)
          .forEach(this::countAsFailed);
    }
  }

  /** While slots stay free, the authors that are a minute behind. Reading a faster one's backlog twice would cost too much. */
  private Stream<AuthorQueue<B>> slow(int freeSlots, long now) {
    return ready.size() >= freeSlots
        ? Stream.empty()
        : authors.values().stream()
            .filter(author -> !author.backlog.isEmpty()
                && now - author.window.element().queuedNanos >= ReaderStallPolicy.STUCK_NANOS);
  }

  /** Blocked windows may keep half of the memory. Beyond that their ends are dropped, and read again. */
  private void shrinkWindows(List<AuthorQueue<B>> blocked) {
    long kept = blocked.stream()
        .flatMap(author -> author.window.stream())
        .filter(item -> !item.isCountedAsFailed && item.state != State.RUNNING)
        .mapToLong(item -> item.size)
        .sum();
    long target = held - kept + heldMax / 2;
    for (AuthorQueue<B> author : blocked) {
      while (held > target
          && author.window.size() > 1
          && author.window.getLast().state != State.RUNNING) {
        dropLast(author);
      }
    }
  }

  /** Whether each key of a window fails, hangs or is reserved. */
  private boolean isBlocked(AuthorQueue<B> author, long now) {
    return !author.window.isEmpty()
        && author.keys.values().stream()
            .map(ArrayDeque::element)
            .allMatch(first -> first.attempts > 0
                || (first.state == State.RUNNING
                    ? now - first.takenNanos >= SLOW_NANOS
                    : first.state == State.BACKING_OFF || isReserved(first)));
  }

  private void dropLast(AuthorQueue<B> author) {
    boolean isInWindow = author.backlog.isEmpty();
    ReaderItem<B> item = (isInWindow ? author.window : author.backlog).removeLast();
    if (isInWindow && item.state != State.DONE) {
      author.ofKey(item).removeLast();
      if (author.ofKey(item).isEmpty()) {
        author.keys.remove(item.key);
      }
      author.windowBytes -= item.size;
      ready.remove(rank(item));
    }
    author.rewindBytes = author.hasVoidItem ? 0 : author.windowBytes * 7 / 8;
    rewindable.remove(item.author);
    if ((isDone(item) || item.wasHandled) && !author.hasVoidItem) {
      droppedDone.add(item.id().log(), item.id().number(), item.next().message() - 1);
    }
    unfinished -= item.state == State.DONE ? 0 : 1;
    author.missed.put(item.id().log(), item.first());
    release(item);
    item.finish();
  }

  boolean needsRewind() {
    return !rewindable.isEmpty();
  }

  /** Where to read again, for the authors that have room for their dropped items. They take items again. */
  Map<AuthorTopic, Map<LogId, Position>> takeRewinds() {
    Map<AuthorTopic, Map<LogId, Position>> rewinds = new LinkedHashMap<>();
    for (AuthorTopic key : rewindable) {
      AuthorQueue<B> author = Objects.requireNonNull(authors.get(key));
      rewinds.put(key, new LinkedHashMap<>(author.missed));
      author.missed.clear();
      if (author.window.isEmpty()) {
        authors.remove(key);
      }
    }
    rewindable.clear();
    return rewinds;
  }

  private void release(ReaderItem<B> item) {
    doneBytes -= item.doneBytes;
    if (item.isCountedAsFailed) {
      item.isCountedAsFailed = false;
      failedBytes -= item.size;
      failedCount--;
      hasReportedBudget &= failedCount > 0;
    } else {
      held -= item.size;
    }
  }

  /** Beyond their budget, failed messages take the space of the other authors' messages. */
  private void countAsFailed(ReaderItem<B> item) {
    if (item.isCountedAsFailed) {
      return;
    }
    if (failedCount < FAILED_COUNT_MAX && failedBytes + item.size <= FAILED_BYTES_MAX) {
      item.isCountedAsFailed = true;
      failedBytes += item.size;
      failedCount++;
      held -= item.size;
    } else if (!hasReportedBudget) {
      hasReportedBudget = true;
      onBudgetSpent.run();
    }
  }

  void clear() {
    authors.clear();
    ready.clear();
    rewindable.clear();
  }
}
