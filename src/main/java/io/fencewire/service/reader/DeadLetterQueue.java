package io.fencewire.service.reader;

import io.fencewire.bus.message.AuthorKey;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.Letter.Changes;
import io.fencewire.bus.message.Letter.KeyRange;
import io.fencewire.bus.message.Letter.Status;
import io.fencewire.bus.message.ReaderCommand.NextRetry;
import io.fencewire.common.AuthorShare;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.journal.LetterMarker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters of one reader, at most one for each message. The copies of several JVMs merge in
 * any order: the keys of removed letters are kept, and a removal wins over every revision.
 */
final class DeadLetterQueue {
  /** Each letter splits one range, and each start that has added letters adds one. */
  private static final int REMOVED_RANGES_MAX = 3 * Letter.COUNT_MAX;

  /** From this part of either limit on, an author has only its {@link AuthorShare}. */
  private static final int OPEN_PERCENT = 90;

  /** The shares end here. The rest is for authors that have no letter. */
  private static final int SHARED_PERCENT = 95;

  /** Of two letters of one message, the greater one stays. */
  private static final Comparator<Letter> PRECEDENCE = Comparator.<Letter>comparingLong(
          one -> one.key().origin())
      .thenComparingLong(one -> one.key().serial())
      .thenComparingLong(Letter::revision)
      .thenComparing(one -> one.status().isRetrying())
      .thenComparingInt(one -> one.status().attempts())
      .thenComparing(one -> one.proof() != null);

  private final long origin;
  private final Map<MessageId, Entry> entries = new LinkedHashMap<>();
  private final Map<PeerId, AuthorUsage> authors = new HashMap<>();
  private final TreeSet<Entry> retries =
      new TreeSet<>(Comparator.comparingLong(Entry::dueMillis).thenComparingLong(Entry::sequence));
  private final RangeMap<Long> removed = RangeMap.bounded(REMOVED_RANGES_MAX);
  private final Set<MessageId> unsaved = new LinkedHashSet<>();
  private final RangeMap<Long> unsavedRemovals = RangeMap.bounded(REMOVED_RANGES_MAX);
  private final Set<MessageId> unsent = new LinkedHashSet<>();
  private Predicate<Letter> isVoid = letter -> false;
  private Consumer<@Nullable MessageId> listener = id -> {};
  private boolean hasUnsent;
  private long serial;
  private long sequence;
  private long bytes;
  private long digest;

  /** A letter, and when its retry is due on the caller's clock. */
  private record Entry(Letter letter, long dueMillis, long sequence, AuthorKey key) {}

  /** The letters of one author. */
  private record AuthorUsage(int count, long bytes) {
    static final AuthorUsage NONE = new AuthorUsage(0, 0);

    /** Null if no letter is left. */
    @Nullable
    AuthorUsage plus(AuthorUsage other) {
      return count + other.count == 0
          ? null
          : new AuthorUsage(count + other.count, bytes + other.bytes);
    }
  }

  /** An empty queue. The origin is random. */
  DeadLetterQueue(long origin) {
    this.origin = origin;
  }

  /** Void letters are neither listed nor retried. They are kept, because a later policy may permit them. */
  void hide(Predicate<Letter> voidLetters) {
    isVoid = voidLetters;
  }

  /** The listener gets the message of each new or changed letter, and null for each removal. */
  void onChange(Consumer<@Nullable MessageId> changeListener) {
    listener = changeListener;
  }

  /** The letters that are not void, oldest first. */
  List<Letter> valid() {
    return letters().stream().filter(isVoid.negate()).toList();
  }

  private boolean hasSpace(MessageId id, Bytes body) {
    AuthorUsage own = authors.getOrDefault(id.log().author(), AuthorUsage.NONE);
    return fits(own.count, 1, entries.size(), Letter.COUNT_MAX)
        && fits(own.bytes, body.size(), bytes, Letter.BYTES_MAX);
  }

  private boolean fits(long own, long added, long used, long limit) {
    return used + added <= limit * OPEN_PERCENT / 100
        || (used + added <= limit
            && AuthorShare.allows(own, added, authors.size(), limit * SHARED_PERCENT / 100 - used));
  }

  /** Removes the oldest void letters until this message fits. Returns whether it has removed any. */
  boolean evictVoid(MessageId id, Bytes body) {
    int before = entries.size();
    for (Letter letter : hasSpace(id, body) ? List.<Letter>of() : letters()) {
      if (!hasSpace(id, body) && isVoid.test(letter)) {
        delete(letter);
      }
    }
    return entries.size() < before;
  }

  /** Adds a letter, or renews that of the same message. False if there is no space for its author. */
  boolean add(
      String topic,
      MessageId id,
      long time,
      Bytes body,
      Status status,
      @Nullable Long publishedMillis,
      Letter.@Nullable Proof proof) {
    Entry known = entries.get(id);
    if (known != null && isVoid.test(known.letter)) { // a valid batch may have a void one's number
      delete(known.letter);
      known = null;
    }
    if (known == null && !hasSpace(id, body)) {
      return false;
    }
    change(
        known == null
            ? new Letter(
                new Letter.Key(origin, ++serial),
                0,
                id,
                time,
                body,
                status,
                publishedMillis,
                topic,
                proof)
            : known.letter.with(status),
        Long.MIN_VALUE);
    return true;
  }

  /**
   * Marks one letter, or with null all, for a retry without a backoff. Returns how many there are.
   */
  int retry(@Nullable MessageId id) {
    List<Letter> some = select(id);
    for (Letter letter : some) {
      Status was = letter.status();
      change(
          letter.with(new Status(was.reason(), was.cause(), was.attempts(), true)), Long.MIN_VALUE);
    }
    return some.size();
  }

  /** Removes one letter, or with null all. Returns how many there were. */
  int discard(@Nullable MessageId id) {
    List<Letter> some = select(id);
    some.forEach(this::delete);
    return some.size();
  }

  /** Removes a letter, also a void one. */
  void delete(Letter letter) {
    remove(letter);
    hasUnsent = true;
  }

  /** Drops a letter that another reader has taken over. Its key is not removed, so it may come back. */
  void handOver(Letter letter) {
    uncount(entries.remove(letter.id()));
    unsaved.remove(letter.id());
    unsent.remove(letter.id());
  }

  private List<Letter> select(@Nullable MessageId id) {
    Entry one = id == null ? null : entries.get(id);
    return id == null
        ? valid()
        : one == null || isVoid.test(one.letter) ? List.of() : List.of(one.letter);
  }

  /**
   * Returns whether a message that is valid again needs a new letter. A letter that is set aside stays so. One that is
   * marked for a retry is removed, because its running attempt may have begun before the revocation.
   */
  boolean prepareRedelivery(MessageId id) {
    if (isRetrying(id)) {
      discard(id);
    }
    return select(id).isEmpty();
  }

  boolean isRetrying(MessageId id) {
    return select(id).stream().anyMatch(letter -> letter.status().isRetrying());
  }

  /** The next letter whose retry is due, or null. */
  @Nullable
  Letter nextRetry(long nowMillis) {
    return nextRetry(nowMillis, NextRetry.ANY);
  }

  /** The same among the keys that are not busy. */
  @Nullable
  Letter nextRetry(long nowMillis, NextRetry wanted) {
    Set<AuthorKey> busy = Set.copyOf(wanted.busy());
    Set<AuthorKey> preferred = Set.copyOf(wanted.preferred());
    Letter first = null;
    for (Entry entry : retries) {
      if (entry.dueMillis > nowMillis || (first != null && preferred.isEmpty())) {
        break;
      }
      AuthorKey key = wanted.isKeyed() ? entry.key : entry.letter.authorKey(false);
      if (preferred.contains(key) && !isVoid.test(entry.letter)) {
        return entry.letter;
      }
      if (first == null && !busy.contains(key) && !isVoid.test(entry.letter)) {
        first = entry.letter;
      }
    }
    return first;
  }

  /**
   * Ends an attempt; without a failure it has succeeded. A letter that was discarded meanwhile
   * stays so.
   */
  void endRetry(MessageId id, Letter.Key key, @Nullable Status failure, long dueMillis) {
    Entry known = entries.get(id);
    if (known == null || !known.letter.key().equals(key)) {
      return;
    }
    if (failure == null) {
      delete(known.letter);
    } else {
      change(known.letter.with(failure), dueMillis);
    }
  }

  /**
   * Takes in the changes of another JVM, or a file. Returns the letters that are new or changed.
   */
  List<Letter> merge(Changes other) {
    boolean hasNewRemovals = false;
    for (KeyRange range : other.removed()) {
      hasNewRemovals |= markRemoved(range);
    }
    if (hasNewRemovals) {
      letters().stream().filter(this::isRemoved).forEach(this::remove);
    }
    List<Letter> taken = new ArrayList<>();
    for (Letter letter : other.letters()) {
      if (!isRemoved(letter) && merge(letter)) {
        taken.add(letter);
      }
    }
    return taken;
  }

  private boolean merge(Letter letter) {
    Entry known = entries.get(letter.id());
    boolean wins = known == null || PRECEDENCE.compare(letter, known.letter) > 0;
    if (known != null && !known.letter.key().equals(letter.key())) {
      markRemoved(range((wins ? known.letter : letter).key()));
    }
    if (wins) {
      put(letter, Long.MIN_VALUE);
    }
    return wins;
  }

  /** The key of a message's letter, which must exist. */
  Letter.Key keyOf(MessageId id) {
    return Objects.requireNonNull(entries.get(id)).letter.key();
  }

  /** Whether it has a letter of this message, or has removed the one with this key. */
  boolean knows(MessageId id, long keyOrigin, long keySerial) {
    return entries.containsKey(id) || removed.has(keyOrigin, keySerial);
  }

  /** Markers for the letters that have none among these, as far as an offset file has space for them. */
  List<LetterMarker> markersBeside(List<LetterMarker> present) {
    Set<MessageId> marked = present.stream().map(LetterMarker::message).collect(Collectors.toSet());
    List<LetterMarker> all = letters().stream()
        .filter(one -> !marked.contains(one.id()))
        .map(one -> new LetterMarker(
            new Position(one.id().log(), 1, one.id().number()),
            one.key().origin(),
            one.key().serial()))
        .toList();
    int space = Math.max(0, LetterMarker.COUNT_MAX - present.size());
    return all.subList(Math.max(0, all.size() - space), all.size());
  }

  private boolean isRemoved(Letter letter) {
    return removed.has(letter.key().origin(), letter.key().serial());
  }

  private void change(Letter letter, long dueMillis) {
    put(letter, dueMillis);
    unsent.add(letter.id());
    hasUnsent = true;
  }

  private void put(Letter letter, long dueMillis) {
    Entry entry = new Entry(letter, dueMillis, sequence++, letter.authorKey(true));
    uncount(entries.put(letter.id(), entry));
    bytes += letter.body().size();
    authors.merge(
        letter.id().log().author(), new AuthorUsage(1, letter.body().size()), AuthorUsage::plus);
    digest ^= hash(letter);
    if (letter.status().isRetrying()) {
      retries.add(entry);
    }
    unsaved.add(letter.id());
    listener.accept(letter.id());
  }

  private void remove(Letter letter) {
    uncount(entries.remove(letter.id()));
    unsaved.remove(letter.id());
    unsent.remove(letter.id());
    markRemoved(range(letter.key()));
  }

  private void uncount(@Nullable Entry entry) {
    if (entry != null) {
      bytes -= entry.letter.body().size();
      authors.merge(
          entry.letter.id().log().author(),
          new AuthorUsage(-1, -entry.letter.body().size()),
          AuthorUsage::plus);
      digest ^= hash(entry.letter);
      retries.remove(entry);
    }
  }

  private boolean markRemoved(KeyRange range) {
    boolean isNew = removed.add(range.origin(), range.from(), range.to());
    if (isNew) {
      unsavedRemovals.add(range.origin(), range.from(), range.to());
      listener.accept(null);
    }
    return isNew;
  }

  private static KeyRange range(Letter.Key key) {
    return new KeyRange(key.origin(), key.serial(), key.serial());
  }

  private static long hash(Letter letter) {
    long hash = letter.key().origin();
    for (long part : List.of(
        letter.key().serial(),
        letter.revision(),
        2L * letter.status().attempts() + (letter.status().isRetrying() ? 1 : 0))) {
      hash = (hash + part) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 32;
    }
    return hash;
  }

  /** All letters, oldest first. */
  List<Letter> letters() {
    return entries.values().stream().map(Entry::letter).toList();
  }

  /** All letters and all removals. */
  Changes all() {
    return new Changes(letters(), removed.list(KeyRange::new));
  }

  /** The letters that are left of these messages, and all removals or none. */
  Changes some(Set<MessageId> ids, boolean withRemovals) {
    return new Changes(
        ids.stream()
            .map(entries::get)
            .filter(Objects::nonNull)
            .map(Entry::letter)
            .toList(),
        withRemovals ? removed.list(KeyRange::new) : List.of());
  }

  int size() {
    return entries.size();
  }

  /** The size of all bodies. */
  long bytes() {
    return bytes;
  }

  /** Is equal for queues with the same letters. */
  long digest() {
    return digest;
  }

  /** Whether it has ever had a letter. */
  boolean wasUsed() {
    return !entries.isEmpty() || removed.rangeCount() > 0;
  }

  /** What this JVM has changed since the last call. A change comes with all removals. */
  Changes takeUnsent() {
    Changes changes =
        hasUnsent ? new Changes(lettersOf(unsent), removed.list(KeyRange::new)) : Changes.NONE;
    unsent.clear();
    hasUnsent = false;
    return changes;
  }

  boolean hasUnsaved() {
    return !unsaved.isEmpty() || unsavedRemovals.rangeCount() > 0;
  }

  /** What has changed since the last call, also by a merge. */
  Changes takeUnsaved() {
    Changes changes = new Changes(lettersOf(unsaved), unsavedRemovals.list(KeyRange::new));
    unsaved.clear();
    unsavedRemovals.clear();
    return changes;
  }

  /** These changes could not be saved. */
  void restoreUnsaved(Changes changes) {
    changes.letters().stream().map(Letter::id).filter(entries::containsKey).forEach(unsaved::add);
    changes.removed().forEach(one -> unsavedRemovals.add(one.origin(), one.from(), one.to()));
  }

  private List<Letter> lettersOf(Set<MessageId> ids) {
    return ids.stream()
        .map(id -> Objects.requireNonNull(entries.get(id)).letter)
        .toList();
  }
}
