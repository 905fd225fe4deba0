package io.fencewire.server;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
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
  /** Among equals, a network pushes out one peer within this time. */
  static final long NETWORK_NANOS = 1_800_000_000_000L;

  /** Among equals, a peer that came within this time stays, as long as there is another. */
  static final long WELCOME_NANOS = 60_000_000_000L;

  /** Networks that are remembered for having pushed out a peer. */
  static final int NETWORKS_MAX = 10_000;

  /** One place of so many belongs to a network that no outsider can guess. */
  private static final int PER_NETWORK_PLACE = 15;

  /**
   * One place of so many belongs to the fastest peer, and one to that which has answered us last.
   */
  private static final int PER_EARNED_PLACE = 7;

  private static final Comparator<Place> OLDEST = Comparator.comparing(Place::number);
  private static final Comparator<Place> SPARED_LAST = Comparator.comparing(Place::isSpared);

  private static final Set<AddressKind> LOCAL =
      EnumSet.of(AddressKind.LOOPBACK, AddressKind.PRIVATE, AddressKind.LINK_LOCAL);

  private final long secret;
  private final Map<String, Long> pushed = new BoundedMap<>(NETWORKS_MAX);

  /** No peer has been pushed out yet, and none may know the secret. */
  PeerEvictionPolicy(long secret) {
    this.secret = secret;
  }

  /**
   * The place that a newcomer gets, or null if the newcomer has to go. It is the youngest: long
   * connections are worth most, and can't be had in a hurry.
   *
   * @param inNeed whether the newcomer says that it has hardly any peers
   * @param taken the places of this server
   * @param elsewhere the peers of the node's other servers: they count, and can't be pushed out
   *     here
   */
  @Nullable
  Place forNewcomer(
      Origin newcomer,
      boolean inNeed,
      Collection<Place> taken,
      Collection<Origin> elsewhere,
      long now) {
    List<Origin> here =
        Stream.concat(taken.stream().map(Place::from), Stream.of(newcomer)).toList();
    Set<Origin> largest = largest(here, elsewhere);
    if (!largest.contains(newcomer)) {
      return taken.stream()
          .filter(place -> largest.contains(place.from))
          .min(SPARED_LAST.thenComparing(OLDEST.reversed()))
          .orElse(null);
    }
    if (!inNeed || !mayPush(newcomer, now)) {
      return null;
    }
    List<Place> exposed = exposed(taken).stream()
        .filter(place -> largest.contains(place.from) && !place.from.equals(newcomer))
        .toList();
    return exposed.stream()
        .filter(place -> place.age >= WELCOME_NANOS)
        .max(OLDEST)
        .or(() -> exposed.stream().min(OLDEST))
        .orElse(null);
  }

  private boolean mayPush(Origin newcomer, long now) {
    Long before = pushed.get(newcomer.network);
    return before == null || now - before >= NETWORK_NANOS;
  }

  /** A peer has had to go for this newcomer. */
  void madeRoom(Origin newcomer, long now) {
    pushed.remove(newcomer.network);
    pushed.put(newcomer.network, now);
  }

  /**
   * The places that can be lost among equals: about a third. The others belong to peers with
   * something that strangers can't have at will, each kind to a few: a network that a secret
   * favours, a short way, an answer that we had asked for, and time.
   */
  private List<Place> exposed(Collection<Place> taken) {
    List<Place> rest =
        new ArrayList<>(taken.stream().filter(place -> !place.isSpared).toList());
    int earned = taken.size() / PER_EARNED_PLACE;
    spare(rest, taken.size() / PER_NETWORK_PLACE, Comparator.comparing(this::favour));
    spare(rest, earned, Comparator.comparing(Place::fastest));
    spare(rest, earned, Comparator.comparing(Place::servedAt).reversed());
    spare(rest, rest.size() / 2, OLDEST);
    return rest;
  }

  private static void spare(List<Place> rest, int count, Comparator<Place> first) {
    rest.sort(first.thenComparing(OLDEST));
    rest.subList(0, Math.min(count, rest.size())).clear();
  }

  private long favour(Place place) {
    return new SplittableRandom(secret ^ place.from.network.hashCode()).nextLong();
  }

  /**
   * Which handshake makes room for one that begins: the oldest. An honest one takes a moment, and
   * is over before it is the oldest.
   */
  static Place forHandshake(Collection<Place> underWay) {
    Set<Origin> largest = largest(underWay.stream().map(Place::from).toList(), List.of());
    return underWay.stream()
        .filter(place -> largest.contains(place.from))
        .min(SPARED_LAST.thenComparing(OLDEST))
        .orElseThrow();
  }

  /** Of those here, the ones from where most come, if those elsewhere are counted too. */
  private static Set<Origin> largest(List<Origin> here, Collection<Origin> elsewhere) {
    List<Origin> all = Stream.concat(here.stream(), elsewhere.stream()).toList();
    return new HashSet<>(largest(largest(here, all, Origin::network), all, Origin::machine));
  }

  private static List<Origin> largest(
      List<Origin> here, List<Origin> all, Function<Origin, String> group) {
    Map<String, Long> sizes =
        all.stream().collect(Collectors.groupingBy(group, Collectors.counting()));
    Long most = Collections.max(here.stream().map(group).map(sizes::get).toList());
    return here.stream().filter(one -> most.equals(sizes.get(group.apply(one)))).toList();
  }

  /**
   * A place that is taken.
   *
   * @param number of its connection: the higher, the newer
   * @param age for how long it has been taken, in nanoseconds
   * @param isSpared whether another one goes if there is one that is as much in the way
   * @param fastest how long the fastest answer to a ping has taken, in nanoseconds
   * @param servedAt when the peer has last answered a request of ours
   */
  record Place(long number, Origin from, long age, boolean isSpared, long fastest, long servedAt) {}

  /**
   * Where a peer comes from, as far as its address tells.
   *
   * @param network the IPv4 /16, the IPv6 /32; among private addresses and on loopback the machine
   * @param machine the IPv4 address; the IPv6 /64, of which one machine has every address
   */
  record Origin(String network, String machine) {
    /** The origin of the peer at this address; the port doesn't matter. */
    static Origin of(ListenAddress remote) {
      if (LOCAL.contains(AddressKind.of(remote))) {
        return new Origin(remote.ip(), remote.ip());
      }
      byte[] ip = remote.ipBytes();
      String machine = ip.length == 4 ? remote.ip() : Arrays.toString(Arrays.copyOf(ip, 8));
      return new Origin(remote.network(), machine);
    }
  }
}
