package io.fencewire.server;

import io.fencewire.peer.AddressKind;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.protocol.wire.HandshakeVerdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Selects the addresses that a full server gives to a peer that it refuses. Half are connected
 * peers, and half were refused themselves within the last minute. The latter have free slots and
 * are unknown to other nodes. Without them, all joining nodes would rush to the same few.
 */
final class ReferralSelector {
  /** The maximum number of refused peers that are tracked. */
  static final int REFUSED_MAX = 256;

  /** How long they are tracked, in nanoseconds. */
  static final long REFUSED_NANOS = 60_000_000_000L;

  private final ConnectionTable table;
  private final SiblingConnections siblings;
  private final RandomGenerator random;
  private final Map<ListenAddress, Long> recentlyRefused = new LinkedHashMap<>();

  ReferralSelector(ConnectionTable table, SiblingConnections siblings, RandomGenerator random) {
    this.table = table;
    this.siblings = siblings;
    this.random = random;
  }

  /** The referrals for this authenticated peer, which is then tracked as refused itself. */
  List<ListenAddress> instead(ServerConnection refused, long now) {
    recentlyRefused.values().removeIf(at -> now - at >= REFUSED_NANOS);
    ListenAddress asker = refused.claimedAddress();
    List<ListenAddress> recent = spread(reachable(recentlyRefused.keySet().stream(), asker));
    List<ListenAddress> live = spread(reachable(
        Stream.concat(table.listHeld().stream().map(ServerConnection::facts), siblings.held())
            .map(PeerConnection::address)
            .filter(address -> !recentlyRefused.containsKey(address)),
        asker));
    remember(asker, now);
    int half = HandshakeVerdict.OTHERS_MAX / 2;
    int first = Math.min(recent.size(), Math.max(half, HandshakeVerdict.OTHERS_MAX - live.size()));
    List<ListenAddress> named = new ArrayList<>(recent.subList(0, first));
    live.stream().limit(HandshakeVerdict.OTHERS_MAX - first).forEach(named::add);
    return named;
  }

  private static List<ListenAddress> reachable(
      Stream<ListenAddress> addresses, ListenAddress asker) {
    return addresses
        .filter(address -> address.port() != 0 && !address.equals(asker))
        .filter(address -> AddressKind.reaches(asker, address))
        .distinct()
        .toList();
  }

  /**
   * Shuffles, and then interleaves by subnet. So an attacker with many addresses in few subnets
   * can't fill the reply.
   */
  private List<ListenAddress> spread(Collection<ListenAddress> addresses) {
    List<ListenAddress> shuffled = new ArrayList<>(addresses);
    for (int i = shuffled.size() - 1; i > 0; i--) {
      Collections.swap(shuffled, i, random.nextInt(i + 1));
    }
    Map<String, Integer> seen = new HashMap<>();
    List<List<ListenAddress>> rounds = new ArrayList<>();
    for (ListenAddress address : shuffled) {
      int round = seen.merge(address.network(), 1, Integer::sum) - 1;
      if (round == rounds.size()) {
        rounds.add(new ArrayList<>());
      }
      rounds.get(round).add(address);
    }
    return rounds.stream().flatMap(List::stream).toList();
  }

  private void remember(ListenAddress peer, long now) {
    if (peer.port() == 0) {
      return;
    }
    recentlyRefused.remove(peer);
    if (recentlyRefused.size() == REFUSED_MAX) {
      recentlyRefused.remove(oldestOfTheLargestSubnet());
    }
    recentlyRefused.put(peer, now);
  }

  private ListenAddress oldestOfTheLargestSubnet() {
    Map<String, Integer> sizes = new HashMap<>();
    recentlyRefused.keySet().forEach(address -> sizes.merge(address.network(), 1, Integer::sum));
    int largest = Collections.max(sizes.values());
    return recentlyRefused.keySet().stream()
        .filter(address -> sizes.getOrDefault(address.network(), 0) == largest)
        .findFirst()
        .orElseThrow();
  }
}
