package io.fencewire.server;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerOrigin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Picks the peer to evict when all slots are taken. Identities are free (Sybil attack), addresses
 * are not. So the subnet with the most connections loses one, and within it the address with the
 * most.
 *
 * <p>If all subnets have equally many, a peer is still evicted for a joining node that has hardly
 * any peers. Otherwise an attacker with one address in each of many subnets could keep all others
 * out. But most slots are protected from this, and one subnet can take only a few. A joining node
 * with enough peers waits for a free slot, so that honest nodes don't evict each other for ever.
 */
final class PeerEvictionPolicy {
  /** Among equal subnets, one subnet can cause one eviction within this time. */
  static final long SUBNET_COOLDOWN_NANOS = 1_800_000_000_000L;

  /** Among equal subnets, a peer younger than this stays if there is another candidate. */
  static final long GRACE_NANOS = 60_000_000_000L;

  /** The maximum number of subnets whose last eviction is tracked. */
  static final int SUBNETS_MAX = 10_000;

  /** One slot in this many is protected for subnets ranked with a secret seed. */
  private static final int PER_SUBNET_SLOT = 15;

  /** One slot in this many is protected for the lowest RTT, and one for the most recent reply. */
  private static final int PER_EARNED_SLOT = 7;

  private static final Comparator<Slot> OLDEST = Comparator.comparingLong(Slot::number);
  private static final Comparator<Slot> SPARED_LAST = Comparator.comparing(Slot::isSpared);

  private final long secret;
  private final Map<String, Long> lastEvictions = new BoundedMap<>(SUBNETS_MAX);

  /** No peer may know the secret. */
  PeerEvictionPolicy(long secret) {
    this.secret = secret;
  }

  /**
   * The slot to free for a joining peer, or null if that peer is refused. It is the youngest: long
   * connections are worth most, and an attacker can't get them quickly.
   *
   * @param inNeed whether the joining peer says that it has hardly any peers
   * @param taken the slots of this server
   * @param elsewhere the peers of the node's other servers: they count, but can't be evicted here
   */
  @Nullable
  Slot forNewcomer(
      PeerOrigin newcomer,
      boolean inNeed,
      Collection<Slot> taken,
      Collection<PeerOrigin> elsewhere,
      long now) {
    List<PeerOrigin> here =
        Stream.concat(taken.stream().map(Slot::from), Stream.of(newcomer)).toList();
    Set<PeerOrigin> largest = largest(here, elsewhere);
    if (!largest.contains(newcomer)) {
      return taken.stream()
          .filter(slot -> largest.contains(slot.from))
          .min(SPARED_LAST.thenComparing(OLDEST.reversed()))
          .orElse(null);
    }
    if (!inNeed || !mayEvict(newcomer, now)) {
      return null;
    }
    List<Slot> evictable = evictable(taken).stream()
        .filter(slot -> largest.contains(slot.from) && !slot.from.equals(newcomer))
        .toList();
    return evictable.stream()
        .filter(slot -> slot.age >= GRACE_NANOS)
        .max(OLDEST)
        .or(() -> evictable.stream().min(OLDEST))
        .orElse(null);
  }

  private boolean mayEvict(PeerOrigin newcomer, long now) {
    Long before = lastEvictions.get(newcomer.network());
    return before == null || now - before >= SUBNET_COOLDOWN_NANOS;
  }

  /** A peer was evicted for a peer from this origin. */
  void recordEviction(PeerOrigin newcomer, long now) {
    lastEvictions.remove(newcomer.network());
    lastEvictions.put(newcomer.network(), now);
  }

  /**
   * The slots that can be evicted among equal subnets: about a third. The others are protected, a
   * few for each property that an attacker can't get at will: a subnet's secret rank, a low RTT, a
   * reply to our request, and age.
   */
  private List<Slot> evictable(Collection<Slot> taken) {
    List<Slot> rest =
        new ArrayList<>(taken.stream().filter(slot -> !slot.isSpared).toList());
    int earned = taken.size() / PER_EARNED_SLOT;
    spare(rest, taken.size() / PER_SUBNET_SLOT, Comparator.comparingLong(this::subnetRank));
    spare(rest, earned, Comparator.comparingLong(Slot::fastest));
    spare(rest, earned, Comparator.comparingLong(Slot::servedAt).reversed());
    spare(rest, rest.size() / 2, OLDEST);
    return rest;
  }

  private static void spare(List<Slot> rest, int count, Comparator<Slot> first) {
    rest.sort(first.thenComparing(OLDEST));
    rest.subList(0, Math.min(count, rest.size())).clear();
  }

  private long subnetRank(Slot slot) {
    return new SplittableRandom(secret ^ slot.from.network().hashCode()).nextLong();
  }

  /**
   * The handshake to close for a new one: the oldest. An honest one is quick, and completes before
   * it is the oldest.
   */
  static Slot forHandshake(Collection<Slot> inFlight) {
    Set<PeerOrigin> largest = largest(inFlight.stream().map(Slot::from).toList(), List.of());
    return inFlight.stream()
        .filter(slot -> largest.contains(slot.from))
        .min(SPARED_LAST.thenComparing(OLDEST))
        .orElseThrow();
  }

  /** The origins here that have the most connections, counting those elsewhere too. */
  private static Set<PeerOrigin> largest(List<PeerOrigin> here, Collection<PeerOrigin> elsewhere) {
    List<PeerOrigin> all = Stream.concat(here.stream(), elsewhere.stream()).toList();
    return new HashSet<>(
        largest(largest(here, all, PeerOrigin::network), all, PeerOrigin::machine));
  }

  private static List<PeerOrigin> largest(
      List<PeerOrigin> here, List<PeerOrigin> all, Function<PeerOrigin, String> group) {
    Map<String, Long> sizes =
        all.stream().collect(Collectors.groupingBy(group, Collectors.counting()));
    Long most = Collections.max(here.stream().map(group).map(sizes::get).toList());
    return here.stream().filter(one -> most.equals(sizes.get(group.apply(one)))).toList();
  }

  /**
   * An occupied slot.
   *
   * @param number of its connection: the higher, the newer
   * @param age how long it has been occupied, in nanoseconds
   * @param isSpared whether an otherwise equal slot is evicted first
   * @param fastest the lowest ping RTT, in nanoseconds
   * @param servedAt when the peer last replied to a request of ours
   */
  record Slot(
      long number, PeerOrigin from, long age, boolean isSpared, long fastest, long servedAt) {}
}
