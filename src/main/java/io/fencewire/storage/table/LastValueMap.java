package io.fencewire.storage.table;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRunNumber;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The latest message of each key. Batches may arrive in any order, and more than once: nodes that
 * have seen the same ones converge.
 *
 * <p>For each key, an author's last message replaces its earlier ones. Between authors the rule
 * decides; by default the later time wins, and then the identity. A future-dated message applies
 * only when its time has come. Tombstones are stored like values. The current time is not taken
 * from the local clock alone: if that is behind, every message would be future-dated.
 *
 * <p>When space runs out, tombstones are evicted, oldest first. Then new keys are refused. A value
 * pins its whole signed batch, so an update may free nothing: updates may use twice the space.
 * Undecodable messages have no key. They are kept beside the values, in a quarter of that limit.
 */
public final class LastValueMap {
  /** Saved keys with this prefix stand for a key that is not known. Each open asks for it again. */
  public static final String UNKNOWN_PREFIX = "\u0000unknown ";

  /** The lowest key above all with that prefix. */
  private static final String AFTER_UNKNOWN = "\u0000unknown!";

  /** The key of all messages that the codec can't decode. */
  public static final String UNDECODABLE = UNKNOWN_PREFIX + "undecodable";

  /** The tolerated clock skew. A message that is further ahead is deferred. */
  static final long AHEAD_MILLIS = 600_000;

  /** The start of 2026. An earlier clock is certainly wrong. */
  private static final long FIRST_MILLIS = 1_767_225_600_000L;

  /** This many authors' clocks are used to estimate the time. */
  private static final int CLOCKS_MAX = 31;

  /** What a tombstone takes on the heap besides its batch, roughly. */
  private static final int TOMBSTONE_BYTES = 256;

  /** What a version, and a batch, take on the heap during a save besides their text, roughly. */
  private static final int VERSION_HEAP_BYTES = 360;

  private static final int BATCH_HEAP_BYTES = 600;

  private final Consumer<Version> onDrop;
  // Tombstones that win their key.
  private final TreeSet<Version> tombstones =
      new TreeSet<>(LATER.thenComparingLong(Version::number).thenComparing(Version::key));
  private final Comparator<Version> rule;
  private final Map<String, Map<PeerId, AuthorVersions>> keys = new LinkedHashMap<>();
  private final TreeSet<String> liveKeys = new TreeSet<>();
  private final TreeMap<BatchId, PinnedBatch> batches = new TreeMap<>();
  private final TreeMap<Long, Set<Version>> due = new TreeMap<>();
  private final Map<PeerId, Long> clocks = new BoundedMap<>(CLOCKS_MAX);
  private final Set<Version> deferred = new LinkedHashSet<>(); // without the dismissed ones
  private final Set<Version> undecodable = new LinkedHashSet<>();
  private final Map<LogId, Long> fingerprints = new HashMap<>();
  private long undecodableBytes;
  private long bytes;
  private long valueBytes;
  private long bytesMax;
  private long heapBytes;
  private long heapBytesMax = Long.MAX_VALUE;

  private long refusals;

  /** One message for one key. */
  public record Version(String key, boolean isRemoved, Batch batch, int index) {
    PeerId author() {
      return batch.log().author();
    }

    public boolean isUndecodable() {
      return key.equals(UNDECODABLE);
    }

    public boolean hasKey() {
      return !key.startsWith(UNKNOWN_PREFIX);
    }

    public long number() {
      return batch.first() + index;
    }

    public byte[] body() {
      return batch.message(index);
    }

    /** Whether the author published this after the other version. */
    private boolean isAfter(@Nullable Version other) {
      if (other == null) {
        return true;
      }
      int byRun = batch.log().equals(other.batch.log())
          ? 0
          : LogRunNumber.compare(batch.log(), batch.time(), other.batch.log(), other.batch.time());
      return byRun != 0 ? byRun > 0 : number() > other.number();
    }
  }

  /** An author's current version of a key, and its deferred one. */
  private static final class AuthorVersions {
    private @Nullable Version now;
    private @Nullable Version ahead;
  }

  /** A batch that is pinned by at least one version. */
  private static final class PinnedBatch {
    private final Batch batch;
    private final BitSet messages = new BitSet();
    private int uses;
    private int undecodable;

    private PinnedBatch(Batch batch) {
      this.batch = batch;
    }
  }

  /** The later time, and then the identity. */
  public static final Comparator<Version> LATER =
      Comparator.comparingLong((Version one) -> one.batch.time()).thenComparing(Version::author);

  /**
   * Creates an empty table.
   *
   * @param bytesMax how many bytes of batches it may hold
   * @param onDrop gets each tombstone that it drops, and the values that go with it
   */
  LastValueMap(long bytesMax, Comparator<Version> rule, Consumer<Version> onDrop) {
    this.bytesMax = bytesMax;
    this.rule = rule;
    this.onDrop = onDrop;
  }

  /** Sets the limit for what is applied from now on. */
  void limit(long max) {
    bytesMax = max;
  }

  /** Sets the limit for {@link #heapBytes}. Updates may take a quarter more. */
  public void limitHeap(long max) {
    heapBytesMax = max;
  }

  /** An estimate of its heap, with the copy that a save makes. */
  public long heapBytes() {
    return heapBytes;
  }

  /** Whether it is closer to its share of the heap than to its own limit. */
  public boolean isHeapScarcer() {
    return (double) heapBytes / heapBytesMax > (double) bytes / bytesMax;
  }

  /** What was saved is loaded without any limit. */
  private boolean exceedsHeap(long heap) {
    return heap > heapBytesMax && bytesMax != Long.MAX_VALUE;
  }

  private static long heapOf(Version version) {
    return VERSION_HEAP_BYTES + 3L * version.key.length();
  }

  private static long heapOf(Batch batch) {
    return BATCH_HEAP_BYTES + 2L * batch.size();
  }

  private long heapWith(Version version, @Nullable Version replaced) {
    PinnedBatch added = batches.get(BatchId.of(version.batch));
    PinnedBatch freed = replaced == null ? null : batches.get(BatchId.of(replaced.batch));
    return heapBytes
        + (replaced == null ? heapOf(version) : 0)
        + (added == null ? heapOf(version.batch) : 0)
        - (freed != null && freed != added && freed.uses + freed.undecodable == 1
            ? heapOf(freed.batch)
            : 0);
  }

  private boolean fitsHeap(Version version, @Nullable Version replaced) {
    return !exceedsHeap(heapBytes + heapOf(version) + heapOf(version.batch))
        || !exceedsHeap(heapWith(version, replaced));
  }

  /** The current time: the later of the local clock and the median of the authors' clocks. */
  public long now(long wall) {
    long[] all = LongStream.concat(
            clocks.values().stream().mapToLong(Long::longValue), LongStream.of(wall))
        .filter(clock -> clock >= FIRST_MILLIS)
        .sorted()
        .toArray();
    return all.length == 0 ? wall : Math.max(wall, all[(all.length - 1) / 2]);
  }

  /**
   * Applies a message.
   *
   * @param wall the local clock, in milliseconds since 1970
   * @return whether the value of its key has changed
   */
  boolean apply(Version version, long wall) {
    if (!undecodable.isEmpty()) {
      dropUndecodable(new Version(UNDECODABLE, false, version.batch, version.index));
    }
    long time = version.batch.time();
    clocks.put(version.author(), time);
    boolean isAhead = time - wall > AHEAD_MILLIS && time - now(wall) > AHEAD_MILLIS;
    AuthorVersions known = keys.getOrDefault(version.key, Map.of()).get(version.author());
    if (known != null
        && (!version.isAfter(known.now) || (isAhead && !version.isAfter(known.ahead)))) {
      return false;
    }
    Version before = winner(version.key);
    Version replaced = known == null ? null : isAhead ? known.ahead : known.now;
    if ((isAhead || !version.isRemoved) && !makeSpace(version, replaced, isAhead ? null : before)) {
      refusals++;
      return false;
    }
    hold(version);
    Map<PeerId, AuthorVersions> authors =
        keys.computeIfAbsent(version.key, none -> new LinkedHashMap<>(2));
    AuthorVersions authored =
        authors.computeIfAbsent(version.author(), none -> new AuthorVersions());
    if (isAhead) {
      release(takeAhead(authored));
      authored.ahead = version;
      deferred.add(version);
      due.computeIfAbsent(time - AHEAD_MILLIS, none -> new LinkedHashSet<>()).add(version);
      return false;
    }
    release(authored.now);
    authored.now = version;
    if (authored.ahead != null && !authored.ahead.isAfter(version)) {
      release(takeAhead(authored));
    }
    Version after = winner(version.key);
    boolean hasChanged = changeWinner(before, after);
    while ((bytes + (long) TOMBSTONE_BYTES * tombstones.size() > bytesMax || exceedsHeap(heapBytes))
        && !tombstones.isEmpty()) {
      dropTombstone(tombstones.first());
    }
    if (version.isRemoved && isValue(after) && (bytes > bytesMax || exceedsHeap(heapBytes))) {
      drop(version.key, List.of(authored)); // it beat only its own author's value
    }
    return hasChanged;
  }

  /** Drops tombstones of other keys until the version fits; false if it does not. */
  private boolean makeSpace(Version version, @Nullable Version replaced, @Nullable Version winner) {
    while (bytesWith(version, replaced) > bytesMax || !fitsHeap(version, replaced)) {
      Version oldest = tombstones.stream()
          .filter(one -> !one.key.equals(version.key))
          .findFirst()
          .orElse(null);
      if (oldest == null) {
        int growth = length(version) - length(winner);
        long heap = heapWith(version, replaced);
        return isValue(winner)
            && (heap <= heapBytes || !exceedsHeap(heap / 5 * 4))
            && (growth <= 0 || valueBytes + growth <= bytesMax)
            && bytesWith(version, replaced) <= Math.max(bytes, 2 * bytesMax);
      }
      dropTombstone(oldest);
    }
    return true;
  }

  private long bytesWith(Version version, @Nullable Version replaced) {
    PinnedBatch added = batches.get(BatchId.of(version.batch));
    PinnedBatch freed = replaced == null ? null : batches.get(BatchId.of(replaced.batch));
    return bytes
        + (added == null || added.uses == 0 ? version.batch.size() : 0)
        - (freed != null && freed != added && freed.uses == 1 ? freed.batch.size() : 0);
  }

  /** Drops a tombstone with every version that it beats. */
  private void dropTombstone(Version tombstone) {
    tombstones.remove(tombstone);
    drop(tombstone.key, keys.getOrDefault(tombstone.key, Map.of()).values());
  }

  private void drop(String key, Collection<AuthorVersions> some) {
    for (AuthorVersions one : some) {
      if (one.now != null) {
        onDrop.accept(one.now);
      }
      release(one.now);
      one.now = null;
    }
    keys.computeIfPresent(key, (same, authors) -> {
      authors.values().removeIf(one -> one.now == null && one.ahead == null);
      return authors.isEmpty() ? null : authors;
    });
  }

  private @Nullable Version takeAhead(AuthorVersions authored) {
    Version ahead = authored.ahead;
    authored.ahead = null;
    if (ahead != null) {
      deferred.remove(ahead);
      due.computeIfPresent(
          ahead.batch.time() - AHEAD_MILLIS,
          (time, some) -> some.remove(ahead) && some.isEmpty() ? null : some);
    }
    return ahead;
  }

  /** Updates the totals; returns whether the key's value has changed. */
  private boolean changeWinner(@Nullable Version before, @Nullable Version after) {
    if (before != null && before.isRemoved) {
      tombstones.remove(before);
    }
    if (after != null && after.isRemoved) {
      tombstones.add(after);
    }
    valueBytes += length(after) - length(before);
    if (after != null && isValue(after) && !isValue(before)) {
      liveKeys.add(after.key);
    } else if (before != null && !isValue(after)) {
      liveKeys.remove(before.key);
    }
    return !Objects.equals(before, after) && (isValue(before) || isValue(after));
  }

  private static int length(@Nullable Version version) {
    return version == null || version.isRemoved ? 0 : version.body().length;
  }

  private static boolean isValue(@Nullable Version version) {
    return version != null && !version.isRemoved;
  }

  private void hold(Version version) {
    PinnedBatch held = pin(version);
    if (held.uses++ == 0) {
      bytes += held.batch.size();
    }
  }

  private void release(@Nullable Version version) {
    PinnedBatch held = version == null ? null : batches.get(BatchId.of(version.batch));
    if (version != null && held != null) {
      bytes -= --held.uses == 0 ? held.batch.size() : 0;
      unpin(held, version);
    }
  }

  private PinnedBatch pin(Version version) {
    PinnedBatch held =
        batches.computeIfAbsent(BatchId.of(version.batch), none -> new PinnedBatch(version.batch));
    heapBytes += heapOf(version) + (held.uses + held.undecodable == 0 ? heapOf(held.batch) : 0);
    if (held.uses + held.undecodable == 0) {
      addFingerprint(held.batch, 1);
    }
    held.messages.set(version.index);
    return held;
  }

  private void unpin(PinnedBatch held, Version version) {
    held.messages.clear(version.index);
    heapBytes -= heapOf(version);
    if (held.uses + held.undecodable == 0) {
      heapBytes -= heapOf(held.batch);
      batches.remove(BatchId.of(held.batch));
      addFingerprint(held.batch, -1);
    }
  }

  /** Keeps a message until it can be decoded; false if it has no space. */
  boolean keepUndecodable(Version version) {
    PinnedBatch held = batches.get(BatchId.of(version.batch));
    if (held != null && held.messages.get(version.index)) {
      return true;
    }
    long growth = held != null && held.undecodable > 0 ? 0 : version.batch.size();
    long heap =
        2 * (undecodableBytes + growth) + undecodable.size() * (heapOf(version) + BATCH_HEAP_BYTES);
    if (undecodableBytes + growth > bytesMax / 4
        || exceedsHeap(4 * heap)
        || !fitsHeap(version, null)) {
      return false;
    }
    undecodable.add(version);
    undecodableBytes += growth;
    pin(version).undecodable++;
    return true;
  }

  /** Returns false if it was not kept. */
  boolean dropUndecodable(Version version) {
    if (!undecodable.remove(version)) {
      return false;
    }
    PinnedBatch held = Objects.requireNonNull(batches.get(BatchId.of(version.batch)));
    undecodableBytes -= --held.undecodable == 0 ? held.batch.size() : 0;
    unpin(held, version);
    return true;
  }

  /** The next undecodable messages, in rotation. */
  public List<Version> nextUndecodable(int most) {
    List<Version> next = undecodable.stream().limit(most).toList();
    next.forEach(undecodable::remove);
    undecodable.addAll(next);
    return next;
  }

  public int undecodableCount() {
    return undecodable.size();
  }

  public int deferredCount() {
    return deferred.size();
  }

  /** The undecodable and the deferred messages. */
  List<Version> unapplied() {
    return Stream.concat(undecodable.stream(), deferred.stream()).toList();
  }

  /** Drops an undecodable message. A deferred one is no longer counted, and still applies when due. */
  void dismiss(Version version) {
    dropUndecodable(version);
    deferred.remove(version);
  }

  /** About this many values and tombstones, evenly spread. */
  public List<Version> samples(int count) {
    List<Version> samples = new ArrayList<>();
    int step = 1 + keys.size() / count;
    int index = 0;
    for (String key : keys.keySet()) {
      Version version = index++ % step == 0 ? winner(key) : null;
      if (version != null) {
        samples.add(version);
      }
    }
    return samples;
  }

  private @Nullable Version winner(String key) {
    Version best = null;
    for (AuthorVersions one : keys.getOrDefault(key, Map.of()).values()) {
      if (one.now != null && (best == null || rule.compare(one.now, best) > 0)) {
        best = one.now;
      }
    }
    return best;
  }

  /** The current value of a key; null if there is none. */
  public @Nullable Version get(String key) {
    Version best = winner(key);
    return isValue(best) ? best : null;
  }

  /** The keys that have a value. */
  public Collection<String> keys() {
    return keys.keySet().stream().filter(key -> get(key) != null).toList();
  }

  /** The next known key that has a value; null if there is none. */
  public @Nullable String keyAfter(String key) {
    String next = liveKeys.higher(key);
    return next != null && next.startsWith(UNKNOWN_PREFIX) ? liveKeys.ceiling(AFTER_UNKNOWN) : next;
  }

  /** How many keys have a value. */
  public int size() {
    return liveKeys.size();
  }

  /** When the next deferred message is due, in milliseconds since 1970. */
  public OptionalLong nextDue() {
    return due.isEmpty() ? OptionalLong.empty() : OptionalLong.of(due.firstKey());
  }

  /** Applies the deferred messages that are due. Returns the keys that have changed. */
  Collection<String> wake(long wall) {
    long now = now(wall);
    Map<String, Boolean> changed = new LinkedHashMap<>();
    while (!due.isEmpty() && due.firstKey() <= now) {
      for (Version ahead : due.pollFirstEntry().getValue()) {
        String key = ahead.key;
        Version before = winner(key);
        for (AuthorVersions one : keys.getOrDefault(key, Map.of()).values()) {
          if (one.ahead != null && one.ahead.batch.time() - now <= AHEAD_MILLIS) {
            release(one.now);
            one.now = takeAhead(one);
          }
        }
        if (changeWinner(before, winner(key))) {
          changed.put(key, true);
        }
      }
    }
    return changed.keySet();
  }

  /** All current, deferred and undecodable versions, for saving. */
  Collection<Version> versions() {
    Stream<Version> keyed = keys.values().stream()
        .flatMap(some -> some.values().stream())
        .flatMap(one -> Stream.of(one.now, one.ahead))
        .filter(Objects::nonNull)
        .map(Objects::requireNonNull);
    return Stream.concat(keyed, undecodable.stream()).toList();
  }

  public long bytes() {
    return bytes;
  }

  /** How many keys it holds anything of, removed ones included. */
  int entries() {
    return keys.size();
  }

  /** How many messages it had no space for. */
  long refusals() {
    return refusals;
  }

  /** Removes a key as a dropped tombstone would have. */
  void discard(String key) {
    changeWinner(winner(key), null);
    drop(key, keys.getOrDefault(key, Map.of()).values());
  }

  /** Removes versions as if they had never come. Returns the keys whose values have changed. */
  Set<String> remove(Collection<Version> versions) {
    Set<String> changed = new LinkedHashSet<>();
    for (Version version : versions) {
      if (dropUndecodable(version)) {
        continue;
      }
      Version before = winner(version.key);
      AuthorVersions authored = Objects.requireNonNull(
          Objects.requireNonNull(keys.get(version.key)).get(version.author()));
      if (version.equals(authored.now)) {
        authored.now = null;
      } else {
        takeAhead(authored);
      }
      release(version);
      clocks.remove(version.author());
      drop(version.key, List.of());
      if (changeWinner(before, winner(version.key))) {
        changed.add(version.key);
      }
    }
    return changed;
  }

  /** The first batch of a log, from this number on, of which it holds a message. */
  @Nullable
  Batch nextBatch(LogId log, long from) {
    Map.Entry<BatchId, PinnedBatch> next = batches.ceilingEntry(new BatchId(log, from));
    return next == null || !next.getKey().log().equals(log) ? null : next.getValue().batch;
  }

  /** A bit for each message of this batch that it holds. */
  Bytes mask(Batch batch) {
    PinnedBatch held = batches.get(BatchId.of(batch));
    return held == null ? Bytes.EMPTY : Bytes.wrap(held.messages.toByteArray());
  }

  /** A positive hash of the batches that it holds of a log; 0 if there are none. */
  long fingerprint(LogId log) {
    return fingerprints.getOrDefault(log, 0L);
  }

  private void addFingerprint(Batch batch, int sign) {
    CRC32C checksum = new CRC32C();
    checksum.update(batch.signature().unwrap());
    long sum = fingerprint(batch.log()) + sign * (1 + checksum.getValue());
    fingerprints.compute(batch.log(), (same, old) -> sum == 0 ? null : sum);
  }
}
