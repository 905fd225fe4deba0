package io.fencewire.refresh;

import io.fencewire.bus.message.KnownAddress;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The peer addresses that this node knows: reached ones, which it has dialled successfully, and
 * learned ones, which peers advertised. An attacker with many subnets can fill the book with
 * learned addresses, but can't evict reached ones. Those have few slots, fewer still for each
 * subnet, and keep them while they are reachable. So half of each sample is reached addresses.
 *
 * <p>Each subnet has a quota of learned addresses, so an attacker there evicts only its own. The
 * worst address is evicted first: the one with the most failures, then one that was never reached,
 * then the one that was advertised longest ago.
 */
final class AddressBook {
  /** The limit of learned addresses. */
  static final int TOLD_MAX = 10_000;

  /** The limit of addresses learned from peers in one subnet. */
  static final int TOLD_GROUP_MAX = 32;

  /**
   * Slots for reached addresses; further ones count as learned. More slots would leave more for a
   * later attacker, and a node needs only a few to reconnect.
   */
  static final int REACHED_MAX = 64;

  /** The same for one subnet. */
  static final int REACHED_GROUP_MAX = 2;

  /**
   * After this many failed dials in a row a reached address may be evicted. With one, an attacker
   * that is always up would take the slot of each peer that is down for a moment.
   */
  static final int LOST_FAILURES = 3;

  /** After so many failed dials in a row an address leaves the book. */
  static final int FAILURES_MAX = 10;

  /** An address is advertised for this long after we have reached it. */
  static final long FRESH_NANOS = 3_600_000_000_000L;

  private static final long SECOND_NANOS = 1_000_000_000L;

  private final Map<ListenAddress, Entry> entries = new HashMap<>();
  private final Map<String, List<Entry>> networks = new LinkedHashMap<>();
  private final Set<Entry> reached = new LinkedHashSet<>();
  private List<ListenAddress> anchors = List.of();
  private boolean changed;
  private long evicted;

  /**
   * Adds an address that a peer advertised.
   *
   * @param source that peer's subnet
   * @return false if the book or the subnet's quota is full
   */
  boolean learn(ListenAddress address, String source, long now) {
    Entry known = entries.get(address);
    if (known == null) {
      return addTold(new Entry(address, source, now), now);
    }
    known.seenAt = now;
    if (!reached.contains(known)
        && toldIn(source).size() < toldIn(known.network).size()) {
      move(known, source); // else an attacker could advertise it first, and then evict it
    }
    return true;
  }

  /** A dial of this address has succeeded. A URL stays out: only the configuration may name one. */
  void reached(ListenAddress address, long now) {
    if (address.isWebSocket()) {
      return;
    }
    Entry known = entries.get(address);
    Entry entry = known == null ? new Entry(address, address.network(), now) : known;
    changed |= entry.failures > 0 || entry.reachedAt == null;
    entry.failures = 0;
    entry.seenAt = now;
    entry.reachedAt = now;
    if (!reached.contains(entry) && !addReached(entry) && known == null) {
      addTold(entry, now);
    }
  }

  /** A dial failed; returns the number of failures since the address was reached. */
  int failed(ListenAddress address) {
    Entry entry = entries.get(address);
    if (entry == null) {
      return 0;
    }
    changed = true;
    return ++entry.failures;
  }

  /** Whether the last dial has failed. */
  boolean hasFailed(ListenAddress address) {
    Entry entry = entries.get(address);
    return entry != null && entry.failures > 0;
  }

  void forget(ListenAddress address) {
    Entry entry = entries.get(address);
    if (entry != null) {
      remove(entry);
    }
  }

  /**
   * Up to {@code count} matching addresses, in random order. Half of them were reached, while there
   * are enough. Of the others each subnet has the same share, however many it advertised.
   */
  List<ListenAddress> draw(int count, Predicate<ListenAddress> fits, RandomGenerator random) {
    List<List<Entry>> known = new ArrayList<>(networks.values());
    List<List<Entry>> good = new ArrayList<>();
    reached.forEach(entry -> good.add(List.of(entry)));
    Set<ListenAddress> found = new LinkedHashSet<>();
    while (found.size() < count && !known.isEmpty()) {
      List<List<Entry>> from = !good.isEmpty() && random.nextBoolean() ? good : known;
      Entry next = take(from, random);
      while (next != null && !fits.test(next.address)) {
        next = take(from, random);
      }
      if (next != null) {
        found.add(next.address);
      }
    }
    return List.copyOf(found);
  }

  /** Removes a random entry of a random subnet. */
  private static @Nullable Entry take(List<List<Entry>> from, RandomGenerator random) {
    if (from.isEmpty()) {
      return null;
    }
    int network = random.nextInt(from.size());
    List<Entry> left = new ArrayList<>(from.get(network));
    Entry taken = left.remove(random.nextInt(left.size()));
    from.set(network, left.isEmpty() ? from.get(from.size() - 1) : left);
    if (left.isEmpty()) {
      from.remove(from.size() - 1);
    }
    return taken;
  }

  /**
   * Whether to advertise it: we have reached it within the hour, and no dial failed since.
   * Otherwise dead and fake addresses would circulate forever.
   */
  boolean isFresh(ListenAddress address, long now) {
    Entry entry = entries.get(address);
    return entry != null
        && entry.failures == 0
        && entry.reachedAt != null
        && now - entry.reachedAt < FRESH_NANOS;
  }

  /** All addresses that may be advertised. */
  List<ListenAddress> fresh(long now) {
    return entries.keySet().stream().filter(address -> isFresh(address, now)).toList();
  }

  /** The addresses that a node without peers dials first. */
  List<ListenAddress> anchors() {
    return anchors;
  }

  /** These are the anchors from now on. */
  void anchor(List<ListenAddress> lasting) {
    changed |= !anchors.equals(lasting);
    anchors = lasting;
  }

  /** Whether the book has changed since the last call. */
  boolean takeChanged() {
    boolean was = changed;
    changed = false;
    return was;
  }

  /** All addresses, as they are saved: reached ones first, so that they get their slots back. */
  List<KnownAddress> saved(long now) {
    return Stream.concat(reached.stream(), told().stream())
        .map(entry -> entry.saved(anchors.contains(entry.address), now))
        .toList();
  }

  /** Loads saved addresses, up to the limits; they replace known entries. */
  void load(Collection<KnownAddress> saved, long now) {
    boolean news = changed;
    List<ListenAddress> lasting = new ArrayList<>(anchors);
    for (KnownAddress one : saved) {
      Entry known = entries.get(one.address());
      news |= known == null || (known.reachedAt == null && one.reachedSeconds() != null);
      forget(one.address());
      lasting.remove(one.address());
      if (one.anchor()) {
        lasting.add(one.address());
      }
      Entry entry = new Entry(one, now);
      if (entry.reachedAt == null || !addReached(entry)) {
        addTold(entry, now);
      }
    }
    changed = news || !Set.copyOf(anchors).equals(Set.copyOf(lasting));
    anchors = List.copyOf(lasting);
  }

  int size() {
    return entries.size();
  }

  /** How many addresses were evicted for better ones. */
  long evictedCount() {
    return evicted;
  }

  private boolean addTold(Entry entry, long now) {
    List<Entry> near = toldIn(entry.network);
    boolean crowded = near.size() >= TOLD_GROUP_MAX;
    if (crowded || entries.size() - reached.size() >= TOLD_MAX) {
      Comparator<Entry> badness = Comparator.<Entry>comparingInt(one -> one.failures)
          .thenComparing(one -> one.reachedAt == null)
          .thenComparingLong(one -> now - one.seenAt);
      Entry worst = (crowded ? near : told()).stream().max(badness).orElseThrow();
      if (badness.compare(worst, entry) <= 0) {
        return false;
      }
      evict(worst);
    }
    add(entry);
    return true;
  }

  private boolean addReached(Entry entry) {
    String network = entry.address.network();
    List<Entry> near = in(network).stream().filter(reached::contains).toList();
    boolean crowded = near.size() >= REACHED_GROUP_MAX;
    if (crowded || reached.size() >= REACHED_MAX) {
      Entry worst = (crowded ? near : reached)
          .stream().max(Comparator.comparingInt(one -> one.failures)).orElseThrow();
      if (worst.failures < LOST_FAILURES) {
        return false;
      }
      evict(worst);
    }
    move(entry, network);
    reached.add(entry);
    return true;
  }

  private List<Entry> in(String network) {
    return networks.getOrDefault(network, List.of());
  }

  private List<Entry> toldIn(String network) {
    return in(network).stream().filter(entry -> !reached.contains(entry)).toList();
  }

  private List<Entry> told() {
    return entries.values().stream().filter(entry -> !reached.contains(entry)).toList();
  }

  private void evict(Entry entry) {
    remove(entry);
    evicted++;
  }

  private void move(Entry entry, String network) {
    if (entries.containsKey(entry.address)) {
      remove(entry);
    }
    entry.network = network;
    add(entry);
  }

  private void add(Entry entry) {
    entries.put(entry.address, entry);
    networks.computeIfAbsent(entry.network, network -> new ArrayList<>()).add(entry);
    changed = true;
  }

  private void remove(Entry entry) {
    entries.remove(entry.address);
    reached.remove(entry);
    List<Entry> near = in(entry.network);
    near.remove(entry);
    if (near.isEmpty()) {
      networks.remove(entry.network);
    }
    changed = true;
  }

  /** What the book knows of one address. */
  private static final class Entry {
    private final ListenAddress address;
    // The subnet that advertised it; for a reached address, its own.
    private String network;
    private long seenAt;
    private int failures;
    private @Nullable Long reachedAt;

    private Entry(ListenAddress address, String source, long now) {
      this.address = address;
      this.network = source;
      this.seenAt = now;
    }

    private Entry(KnownAddress saved, long now) {
      this(saved.address(), saved.source(), now - saved.seenSeconds() * SECOND_NANOS);
      failures = saved.failures();
      Long reachedSeconds = saved.reachedSeconds();
      reachedAt = reachedSeconds == null ? null : now - reachedSeconds * SECOND_NANOS;
    }

    private KnownAddress saved(boolean anchor, long now) {
      Long age = reachedAt == null ? null : ageSeconds(reachedAt, now);
      return new KnownAddress(address, network, ageSeconds(seenAt, now), failures, age, anchor);
    }

    private static long ageSeconds(long at, long now) {
      return Math.max(0, Math.min(KnownAddress.SECONDS_MAX, (now - at) / SECOND_NANOS));
    }
  }

  /** Whether it has this address. */
  boolean has(DialTarget address) {
    return address instanceof ListenAddress listen && entries.containsKey(listen);
  }
}
