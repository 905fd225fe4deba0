package io.fencewire.server;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Attempts;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a connection is admitted. At accept, before a byte is read, it limits attempts
 * per IP address. After authentication it checks bans, the access rules and free slots, inbound and
 * outbound separately. If all slots are taken, {@link PeerEvictionPolicy} picks a peer to evict.
 *
 * <p>Many honest nodes may share an address, behind NAT or on one machine, and dial concurrently.
 * So an address gets ten times as many attempts once one of its peers has authenticated, and as
 * long as a third of its finished attempts did.
 */
final class AdmissionControl {
  /** Bans that are remembered; the oldest is forgotten first. */
  static final int REMEMBERED_MAX = Attempts.REMEMBERED_MAX;

  /** A node that has dialled so many peers can live, and asks no full node to make room for it. */
  static final int COMPANY = 3;

  /** So many times more attempts has an address from which honest peers come. */
  static final int GROUP = 10;

  private final ServerOptions options;
  private final ConnectionTable table;
  private final SiblingConnections siblings;
  private final PeerEvictionPolicy eviction;
  private final Attempts attempts;
  private final Attempts visits;
  private final Map<PeerId, Long> bans = new BoundedMap<>(REMEMBERED_MAX);
  private Set<PeerId> listed = Set.of();

  /** The siblings are asked which peers have places there; no peer may know the secret. */
  AdmissionControl(
      ServerOptions options, ConnectionTable table, SiblingConnections siblings, long secret) {
    this.options = options;
    this.table = table;
    this.siblings = siblings;
    this.eviction = new PeerEvictionPolicy(secret);
    ServerOptions.AdmissionLimits limits = options.admission();
    this.attempts = new Attempts(limits.attemptsMax(), limits.attemptsWindow());
    this.visits = new Attempts(GROUP * limits.attemptsMax(), limits.attemptsWindow());
  }

  /** Counts an attempt from an address, and says why it is refused, or null if it may go on. */
  @Nullable
  CloseReason atAccept(ListenAddress remote, long now) {
    if (!mayTry(remote, now)) {
      return CloseReason.TOO_MANY_ATTEMPTS;
    }
    attempts.add(remote, now);
    return null;
  }

  private boolean mayTry(ListenAddress remote, long now) {
    int max = options.admission().attemptsMax();
    int unproven = attempts.count(remote, now);
    int proven = visits.count(remote, now);
    if (unproven < max || proven == 0) {
      return unproven < max && proven < GROUP * max;
    }
    long failed = unproven
        - table.listPending().stream()
            .filter(pending -> pending.remote().ip().equals(remote.ip()))
            .count();
    return failed <= 2L * proven && unproven + proven < GROUP * max;
  }

  /** The peer of an attempt has proven its identity. */
  void proven(ListenAddress remote, long acceptedAt, long now) {
    attempts.giveBack(remote, acceptedAt);
    visits.add(remote, now);
  }

  /** The handshake that ends when a further one begins, or null if there is room. */
  @Nullable
  ServerConnection displaced() {
    if (table.pending() < options.admission().pendingMax()) {
      return null;
    }
    Map<PeerEvictionPolicy.Place, ServerConnection> underWay = new HashMap<>();
    table.listPending().forEach(one -> underWay.put(one.place(one.isProven(), 0), one));
    return underWay.get(PeerEvictionPolicy.forHandshake(underWay.keySet()));
  }

  /**
   * Says why a peer of this identity is refused, or null if there is a slot for it, or another one
   * makes room.
   */
  @Nullable
  CloseReason atIdentity(PeerId peer, ServerConnection connection, long now) {
    CloseReason refusal = atName(peer, now);
    if (refusal != null) {
      return refusal;
    }
    boolean full = isFull(peer, connection) && evicted(peer, connection, now) == null;
    return full ? CloseReason.SURPLUS : null;
  }

  /** Says why this identity is refused whether there is room or not, or null if it is not. */
  @Nullable
  CloseReason atName(PeerId peer, long now) {
    if (isBanned(peer, now)) {
      return CloseReason.BANNED;
    }
    return mayConnect(peer) ? null : CloseReason.NOT_ADMITTED;
  }

  private boolean isFull(PeerId peer, ServerConnection connection) {
    return connection.direction() == Direction.INBOUND
        ? table.inbound() >= options.inboundMax() && !options.access().isTrusted(peer)
        : table.dialled() >= ServerOptions.DIALLED_MAX;
  }

  /** The peer that makes room for a proven one; null if there is room, or if none does. */
  @Nullable
  ServerConnection evicted(PeerId peer, ServerConnection connection, long now) {
    if (connection.direction() == Direction.OUTBOUND || !isFull(peer, connection)) {
      return null;
    }
    Map<PeerEvictionPolicy.Place, ServerConnection> taken = new HashMap<>();
    table.listHeld().stream()
        .filter(held -> held.direction() == Direction.INBOUND)
        .filter(held -> !options.access().isTrusted(held.facts().peer()))
        .forEach(held -> taken.put(held.place(held.isUsedByUs(), held.age(now)), held));
    return taken.get(eviction.forNewcomer(
        connection.origin(),
        !connection.handshake().isModest(),
        taken.keySet(),
        siblings.origins(id -> !options.access().isTrusted(id)).toList(),
        now));
  }

  /** A peer has made room for this connection. */
  void madeRoom(ServerConnection connection, long now) {
    eviction.madeRoom(connection.origin(), now);
  }

  /** Whether the node has dialled enough peers to live with. A guest needs no place at all. */
  boolean hasCompany() {
    if (options.areForGuests()) {
      return true;
    }
    long elsewhere = siblings
        .held()
        .filter(connection -> connection.direction() == Direction.OUTBOUND)
        .count();
    return table.dialled() + elsewhere >= COMPANY;
  }

  /** The only identity that is accepted at this target, or null if any is. */
  @Nullable
  PeerId expectedAt(DialTarget target) {
    return options.access().trusted().get(target);
  }

  /** Whether we have dialled another identity than this. */
  boolean isAnother(PeerId peer, ServerConnection connection) {
    return connection.direction() == Direction.OUTBOUND
        && (differs(connection.expected(), peer) || differs(expectedAt(connection.remote()), peer));
  }

  /** Whether this identity may connect at all. */
  boolean mayConnect(PeerId peer) {
    AccessRules access = options.access();
    return (!access.listedOnly() || listed.contains(peer))
        && (!access.trustedOnly() || access.trusted().containsValue(peer));
  }

  /** From now on these are the listed ones; before the first list, there are none. */
  void list(Set<PeerId> identities) {
    listed = Set.copyOf(identities);
  }

  /** Refuses an identity until a point of the monotonic clock. */
  void ban(PeerId peer, long until) {
    bans.remove(peer);
    bans.put(peer, until);
  }

  /** How long each ban lasts from now on, in nanoseconds. */
  Map<PeerId, Long> bans(long now) {
    bans.values().removeIf(until -> now - until >= 0);
    Map<PeerId, Long> left = new LinkedHashMap<>();
    bans.forEach((peer, until) -> left.put(peer, until - now));
    return left;
  }

  /** Whether a ban on this identity is in force. */
  boolean isBanned(PeerId peer, long now) {
    Long until = bans.get(peer);
    if (until != null && now - until >= 0) {
      bans.remove(peer);
      return false;
    }
    return until != null;
  }

  private static boolean differs(@Nullable PeerId expected, PeerId peer) {
    return expected != null && !expected.equals(peer);
  }
}
