package io.fencewire.refresh;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.TrustedPeer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of peer selection.
 *
 * @param dialled the target number of outbound peers; inbound peers don't count
 * @param interval between two rotations
 * @param bootstrap addresses or host names to begin with when nothing else is known
 * @param trusted peers that are always dialled again, and never rotated away
 * @param book where the address book is kept, or null to keep it in memory only
 * @param trustedOnly whether only trusted addresses are dialled, requested or advertised; then
 *     there are no bootstrap peers
 * @param prefersGateway whether hubs are dialled only while no gateway can be used
 */
public record RefreshOptions(
    int dialled,
    Duration interval,
    List<DialTarget> bootstrap,
    List<TrustedPeer> trusted,
    @Nullable Path book,
    boolean trustedOnly,
    boolean prefersGateway) {

  /** For a node that dials hubs and gateways alike. */
  public RefreshOptions(
      int dialled,
      Duration interval,
      List<DialTarget> bootstrap,
      List<TrustedPeer> trusted,
      @Nullable Path book,
      boolean trustedOnly) {
    this(dialled, interval, bootstrap, trusted, book, trustedOnly, false);
  }

  /** Checks that all addresses can be dialled, and that the keys go together. */
  public RefreshOptions {
    bootstrap.forEach(target -> requireDialable("bootstrap", target));
    trusted.forEach(peer -> requireDialable("trusted", peer.address()));
    bootstrap = List.copyOf(bootstrap);
    trusted = List.copyOf(trusted);
    if (trustedOnly && !bootstrap.isEmpty()) {
      throw new IllegalArgumentException("peers.bootstrap = " + bootstrap
          + " has no effect with peers.trustedOnly: name whom to dial in peers.trusted");
    }
  }

  private static void requireDialable(String what, DialTarget target) {
    if (!AddressRules.isDialable(target)) {
      throw new IllegalArgumentException("peers."
          + what
          + " must name one listener each, ip:port or host:port with a port of 1 to 65535, not "
          + target);
    }
  }

  /** Eight outbound peers, a rotation every 30 minutes, and no bootstrap peers. */
  public static RefreshOptions defaults() {
    return new RefreshOptions(8, Duration.ofMinutes(30), List.of(), List.of(), null, false);
  }
}
