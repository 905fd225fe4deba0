package io.fencewire.refresh;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Gives the configured TCP addresses a head start over the configured URLs, as Happy Eyeballs (RFC
 * 8305) does for IPv6. Which addresses lead to one peer is known only after a handshake. Until
 * then, any two of one list may.
 */
final class WebSocketFallback {

  /** How long a URL waits for a TCP dial in flight. */
  static final long HEAD_START_NANOS = 500_000_000L;

  /** A TCP address that has lost gets its next head start after this time. */
  static final long RETRY_NANOS = 30_000_000_000L;

  private final ConnectedPeers peers;
  private final PendingDials dials;
  private final Function<DialTarget, List<DialTarget>> listOf;
  private final BiPredicate<DialTarget, Long> mayDial;
  private final Map<DialTarget, Long> racingSince = new LinkedHashMap<>();
  private final Map<DialTarget, Long> lostAt = new BoundedMap<>(ConnectedPeers.OWNERS_MAX);

  /** {@code listOf} gives the configured addresses that serve the same purpose as one. {@code mayDial} says whether an address is free to be dialled at a time. */
  WebSocketFallback(
      ConnectedPeers peers,
      PendingDials dials,
      Function<DialTarget, List<DialTarget>> listOf,
      BiPredicate<DialTarget, Long> mayDial) {
    this.peers = peers;
    this.dials = dials;
    this.listOf = listOf;
    this.mayDial = mayDial;
  }

  /** What to dial in place of a wanted address: itself, a TCP address, or nothing yet. */
  Optional<DialTarget> choose(DialTarget wanted, long now) {
    DialTarget chosen = !wanted.isWebSocket()
        ? wanted
        : alternatives(wanted)
            .filter(tcp ->
                racingSince.containsKey(tcp) || (!hasLost(tcp, now) && mayDial.test(tcp, now)))
            .min(Comparator.comparing(tcp -> !racingSince.containsKey(tcp)))
            .orElse(wanted);
    return dials.contains(chosen) ? Optional.empty() : Optional.of(chosen);
  }

  /** A dial has begun. */
  void dialled(DialTarget address, long now) {
    if (!address.isWebSocket()
        && !hasLost(address, now)
        && alternatives(address).findAny().isPresent()) {
      racingSince.put(address, now);
    }
  }

  /** A peer has authenticated there, so the address works. */
  void reached(DialTarget address) {
    racingSince.remove(address);
    lostAt.remove(address);
  }

  /** Whether a TCP dial has a head start now. */
  boolean isRacing() {
    return !racingSince.isEmpty();
  }

  /** A URL for each TCP dial that has failed, or has used up its head start. */
  List<DialTarget> due(long now) {
    List<DialTarget> lost = racingSince.entrySet().stream()
        .filter(race -> !dials.contains(race.getKey()) || now - race.getValue() >= HEAD_START_NANOS)
        .map(Map.Entry::getKey)
        .toList();
    Set<DialTarget> urls = new LinkedHashSet<>();
    for (DialTarget tcp : lost) {
      racingSince.remove(tcp);
      lostAt.put(tcp, now);
      if (!peers.isConnected(tcp)) {
        alternatives(tcp)
            .filter(url -> !urls.contains(url) && mayDial.test(url, now))
            .findFirst()
            .ifPresent(urls::add);
      }
    }
    return List.copyOf(urls);
  }

  private boolean hasLost(DialTarget tcp, long now) {
    Long at = lostAt.get(tcp);
    return at != null && now - at < RETRY_NANOS;
  }

  /** The configured addresses of the other kind that may lead to the same peer. */
  private Stream<DialTarget> alternatives(DialTarget address) {
    List<DialTarget> all = listOf.apply(address);
    PeerId owner = peers.ownerOf(address);
    return !all.contains(address)
        ? Stream.empty()
        : all.stream()
            .filter(
                other -> other.isWebSocket() != address.isWebSocket() && !peers.isConnected(other))
            .filter(other -> owner == null
                || peers.ownerOf(other) == null
                || owner.equals(peers.ownerOf(other)));
  }
}
