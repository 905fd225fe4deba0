package io.fencewire.refresh;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Picks the addresses that a {@link PeerSelector} dials and probes. */
final class DialCandidatePicker {
  /** With fewer peers than this, a node also dials those that it has closed on purpose lately. */
  private static final int PEERS_MIN = 3;

  /**
   * The listen address that an inbound peer claims is not dialled while that peer is connected. The
   * claim may be false, to keep us from another peer. So it is dialled after this time without a
   * candidate.
   */
  private static final long CLAIMS_NANOS = 30_000_000_000L;

  /**
   * How often a node with enough peers probes an address of its book. So it knows reachable peers
   * before it needs them. Rotations that are as frequent replace the probes.
   */
  private static final long PROBE_NANOS = 120_000_000_000L;

  private final RefreshOptions options;
  private final RandomGenerator random;
  private final AddressRules rules;
  private final AddressBook book;
  private final DialBackoff backoff;
  private final ConnectedPeers peers;
  private final PendingDials dials;
  private final BootstrapTracker bootstrapTracker;
  private final Supplier<List<DialTarget>> bootstrap;
  private long candidateAt;
  private long probedAt;

  DialCandidatePicker(
      RefreshOptions options,
      RandomGenerator random,
      AddressRules rules,
      AddressBook book,
      DialBackoff backoff,
      ConnectedPeers peers,
      PendingDials dials,
      BootstrapTracker bootstrapTracker,
      Supplier<List<DialTarget>> bootstrap,
      long now) {
    this.options = options;
    this.random = random;
    this.rules = rules;
    this.book = book;
    this.backoff = backoff;
    this.peers = peers;
    this.dials = dials;
    this.bootstrapTracker = bootstrapTracker;
    this.bootstrap = bootstrap;
    this.candidateAt = now;
    this.probedAt = now;
  }

  /** Trusted peers are dialled first, however many others there are. */
  List<DialTarget> missingTrusted(long now) {
    List<DialTarget> absent = options.trusted().stream()
        .filter(peer -> !isConnected(peer))
        .map(TrustedPeer::address)
        .filter(address -> isFree(address)
            && (lacksUplink()
                ? backoff.isOverWithoutPeers(address, now)
                : backoff.isOver(address, now)))
        .distinct()
        .toList();
    return RandomSample.draw(absent, absent.size(), random);
  }

  /** An edge node with only neighbours or devices dials as soon as a node without any peer. */
  private boolean lacksUplink() {
    return peers.isEdge() && peers.dialled() == 0;
  }

  boolean isConnected(TrustedPeer peer) {
    PeerId identity = peer.identity();
    return identity == null ? peers.isConnected(peer.address()) : peers.isConnected(identity);
  }

  /**
   * Up to {@code count} addresses to dial. They come from the book; from the bootstrap peers only
   * if the book has too few, or if the node has no peer at all. Then the anchors are tried too. If
   * that finds none, and peers are few, it takes addresses that are in their cooldown or backoff.
   */
  List<DialTarget> candidates(int count, long now) {
    if (count <= 0) {
      candidateAt = now;
      return List.of();
    }
    Set<DialTarget> chosen = new LinkedHashSet<>();
    if (peers.live().isEmpty()) {
      chosen.addAll(fromBootstrap(1, now));
      book.anchors().stream().filter(address -> mayDialNow(address, now)).forEach(chosen::add);
    }
    chosen.addAll(fromBook(count, now));
    if (chosen.size() < count) {
      chosen.addAll(fromBootstrap(count - chosen.size(), now));
    }
    if (!chosen.isEmpty()) {
      candidateAt = now;
    } else if (now - candidateAt >= CLAIMS_NANOS) {
      chosen.addAll(book.draw(1, address -> mayDialNow(address, now), random));
    }
    int expected = peers.size() + dials.unseen(peers);
    int fewest = Math.min(PEERS_MIN, options.dialled());
    if (chosen.isEmpty() && expected < fewest) {
      chosen.addAll(shortestCooldown(fewest - expected, now));
    }
    if (chosen.isEmpty() && expected == 0) {
      chosen.addAll(lastResort(now));
    }
    if (chosen.isEmpty() && peers.dialled() + dials.unseen(peers) == 0) {
      chosen.addAll(failedBootstrap(now));
    }
    return chosen.stream().limit(count).toList();
  }

  /**
   * Prefers subnets without an outbound peer. But not an address whose last dial failed: it may not
   * be dialable. And not after a peer was full: a small subnet that all nodes prefer fills up.
   */
  List<ListenAddress> fromBook(int count, long now) {
    Predicate<ListenAddress> fits = address ->
        !bootstrap.get().contains(address) && !peers.isClaimed(address) && mayDialNow(address, now);
    Set<String> networks = peers.live().stream()
        .filter(Peer::isDialled)
        .map(peer -> peer.address().network())
        .collect(Collectors.toSet());
    int choosy = dials.isRefused() ? 0 : count;
    Set<ListenAddress> found = new LinkedHashSet<>(book.draw(
        choosy,
        address ->
            fits.test(address) && !book.hasFailed(address) && networks.add(address.network()),
        random));
    found.addAll(book.draw(
        count - found.size(), address -> fits.test(address) && !found.contains(address), random));
    return List.copyOf(found);
  }

  /** Half of them were reached before: they may be gone. An edge node saves these handshakes. */
  List<ListenAddress> probes(int missing, long now) {
    boolean isTime = now - probedAt >= PROBE_NANOS && options.interval().toNanos() > PROBE_NANOS;
    if (!isTime || missing > 0 || options.trustedOnly() || peers.isEdge()) {
      return List.of();
    }
    probedAt = now;
    return book.draw(1, address -> !book.isFresh(address, now) && mayDialNow(address, now), random);
  }

  /** A name may lead to many peers, so it is dialled again though one of them is connected. */
  List<DialTarget> fromBootstrap(int count, long now) {
    List<DialTarget> free = bootstrap.get().stream()
        .filter(address -> address instanceof HostAddress
            ? isFree(address) && backoff.isOver(address, now)
            : mayDialNow(address, now))
        .toList();
    return RandomSample.draw(free, count, random);
  }

  /** Peers that were closed on purpose, with the shortest remaining cooldown: better than none. */
  private List<ListenAddress> shortestCooldown(int count, long now) {
    return book
        .draw(
            book.size(),
            address -> isFree(address)
                && !peers.isConnected(address)
                && backoff.isOnlyInCooldown(address, now),
            random)
        .stream()
        .sorted(Comparator.comparingLong(address -> backoff.cooldownNanos(address, now)))
        .limit(count)
        .toList();
  }

  /** One of all known addresses, however often it has failed: the node has no peer at all. */
  private List<DialTarget> lastResort(long now) {
    Set<DialTarget> all = new LinkedHashSet<>(book.draw(
        1, address -> isFree(address) && backoff.isOverWithoutPeers(address, now), random));
    Stream.concat(bootstrap.get().stream(), options.trusted().stream().map(TrustedPeer::address))
        .filter(address -> isFree(address) && backoff.isOverWithoutPeers(address, now))
        .forEach(all::add);
    return RandomSample.draw(all, 1, random);
  }

  /** Inbound peers must not lengthen the backoff: they may be attackers who know no honest node. */
  private List<DialTarget> failedBootstrap(long now) {
    List<DialTarget> due = bootstrap.get().stream()
        .filter(address -> isFree(address) && !peers.isConnected(address))
        .filter(address -> (backoff.hasFailed(address) || lacksUplink())
            && backoff.isOverWithoutPeers(address, now))
        .toList();
    return RandomSample.draw(due, 1, random);
  }

  /** All lost addresses, however often they have failed, and at most one spare address. */
  List<DialTarget> lostBootstrap(long now) {
    Map<Boolean, List<DialTarget>> bySpare = bootstrapTracker.due(peers::isConnected, now).stream()
        .filter(address -> isFree(address) && backoff.isOverWithoutPeers(address, now))
        .filter(address -> backoff.cooldownNanos(address, now) <= 0)
        .collect(Collectors.partitioningBy(bootstrapTracker::isSpare));
    List<DialTarget> due = new ArrayList<>(bySpare.getOrDefault(false, List.of()));
    due.addAll(RandomSample.draw(bySpare.getOrDefault(true, List.of()), 1, random));
    return due;
  }

  /** A bootstrap address for a device without an uplink: one that has not failed, if there is any. */
  List<DialTarget> nextHub(long now) {
    Map<Boolean, List<DialTarget>> byFailure = bootstrap.get().stream()
        .filter(address -> mayRedial(address, now))
        .collect(Collectors.partitioningBy(backoff::hasFailed));
    List<DialTarget> good = byFailure.getOrDefault(false, List.of());
    return RandomSample.draw(
        good.isEmpty() ? byFailure.getOrDefault(true, List.of()) : good, 1, random);
  }

  /** Whether an uplink's address may be dialled now. Its backoff is short, and it has no cooldown. */
  boolean mayRedial(DialTarget address, long now) {
    return isFree(address)
        && !peers.isConnected(address)
        && backoff.isOverWithoutPeers(address, now);
  }

  /** The same for an address whose peer may be connected at another one. */
  boolean mayReplace(DialTarget address, long now) {
    return isFree(address) && backoff.isOverWithoutPeers(address, now);
  }

  /** Whether the whole backoff of an address is over. */
  boolean isRested(DialTarget address, long now) {
    return backoff.isOver(address, now);
  }

  /** The configured addresses without a connection that were not dialled in the last seconds. */
  List<DialTarget> furtherBootstrap(long now) {
    return bootstrapTracker
        .rested(now)
        .filter(address -> mayRedial(address, now))
        .toList();
  }

  /** Whether an address may be dialled now in place of another one. */
  boolean mayFallBack(DialTarget address, long now) {
    return mayRedial(address, now) && backoff.cooldownNanos(address, now) <= 0;
  }

  private boolean mayDialNow(DialTarget address, long now) {
    return isFree(address) && !peers.isConnected(address) && backoff.isOver(address, now);
  }

  private boolean isFree(DialTarget address) {
    return rules.mayDial(address) && !dials.contains(address);
  }
}
