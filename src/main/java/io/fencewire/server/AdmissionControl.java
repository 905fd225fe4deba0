package io.fencewire.server;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Attempts;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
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
  /** The maximum number of bans; the oldest is evicted first. */
  static final int REMEMBERED_MAX = Attempts.REMEMBERED_MAX;

  /** A node with this many outbound peers asks no full node to evict a peer for it. */
  static final int ENOUGH_PEERS = 3;

  /** The factor on the attempt limit of an address from which honest peers come. */
  static final int SHARED_ADDRESS_FACTOR = 10;

  private final ServerOptions options;
  private final ConnectionTable table;
  private final SiblingConnections siblings;
  private final PeerEvictionPolicy eviction;
  private final Attempts attempts;
  private final Attempts authenticated;
  private final Map<PeerId, Long> bans = new BoundedMap<>(REMEMBERED_MAX);
  private Set<PeerId> listed = Set.of();

  /** The siblings' peers count for eviction. No peer may know the secret. */
  AdmissionControl(
      ServerOptions options, ConnectionTable table, SiblingConnections siblings, long secret) {
    this.options = options;
    this.table = table;
    this.siblings = siblings;
    this.eviction = new PeerEvictionPolicy(secret);
    ServerOptions.AdmissionLimits limits = options.admission();
    this.attempts = new Attempts(limits.attemptsMax(), limits.attemptsWindow());
    this.authenticated =
        new Attempts(SHARED_ADDRESS_FACTOR * limits.attemptsMax(), limits.attemptsWindow());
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
    int proven = authenticated.count(remote, now);
    if (unproven < max || proven == 0) {
      return unproven < max && proven < SHARED_ADDRESS_FACTOR * max;
    }
    long failed = unproven
        - table.listPending().stream()
            .filter(pending -> pending.remote().ip().equals(remote.ip()))
            .count();
    return failed <= 2L * proven && unproven + proven < SHARED_ADDRESS_FACTOR * max;
  }

  /** The peer of an attempt has authenticated. */
  void proven(ListenAddress remote, long acceptedAt, long now) {
    attempts.giveBack(remote, acceptedAt);
    authenticated.add(remote, now);
  }

  /** An attempt has ended in our queue. That is no fault of its address. */
  void refund(ServerConnection queued) {
    attempts.giveBack(queued.remote(), queued.openedAt());
  }

  /** The handshake to close when another one starts, or null if there is capacity. */
  @Nullable
  ServerConnection displaced() {
    if (table.pending() < options.admission().pendingMax()) {
      return null;
    }
    Map<PeerEvictionPolicy.Slot, ServerConnection> inFlight = new HashMap<>();
    List<ServerConnection> pending = table.listPending();
    boolean hasQueue = pending.stream().anyMatch(one -> one.socket().isQueued());
    for (ServerConnection one : pending) {
      // A queued one has cost no CPU time yet.
      boolean isSpared = hasQueue
          ? !one.socket().isQueued()
          : one.isProven()
              && !one.membership().owesPolicy()
              && !one.membership().isEnrolling();
      inFlight.put(one.slot(isSpared, 0), one);
    }
    return inFlight.get(PeerEvictionPolicy.forHandshake(inFlight.keySet()));
  }

  /** The applicant to close if one more waits; null while they have less than a quarter of the handshakes. A newcomer displaces only one of a larger subnet. */
  @Nullable
  ServerConnection surplusApplicant(ServerConnection newcomer) {
    Map<PeerEvictionPolicy.Slot, ServerConnection> waiting = new HashMap<>();
    table.listPending().stream()
        .filter(one -> one.membership().isEnrolling())
        .forEach(one -> waiting.put(one.slot(true, 0), one));
    if (waiting.size() < Math.max(1, options.admission().pendingMax() / 4)) {
      return null;
    }
    waiting.put(newcomer.slot(false, 0), newcomer);
    return waiting.get(PeerEvictionPolicy.forHandshake(waiting.keySet()));
  }

  /** Why this peer is refused; null if there is a free slot, or another peer can be evicted. */
  @Nullable
  CloseReason atIdentity(PeerId peer, ServerConnection connection, long now) {
    CloseReason refusal = atName(peer, now);
    if (refusal != null) {
      return refusal;
    }
    boolean full = isFull(peer, connection)
        && released(peer, connection, now) == null
        && evicted(peer, connection, now) == null;
    return full ? CloseReason.SURPLUS : null;
  }

  /** Why this identity is refused regardless of free slots, or null if it is not. */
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
        : table.dialled() >= options.dialledMax();
  }

  /** The least recently used idle connection, if a full on-demand server has one in this direction. */
  @Nullable
  ServerConnection released(PeerId peer, ServerConnection connection, long now) {
    return !options.areForGuests() || !isFull(peer, connection)
        ? null
        : table.listHeld().stream()
            .filter(held -> held.direction() == connection.direction() && held.isReleasable(now))
            .max(Comparator.comparingLong(held -> now - held.exchangedAt()))
            .orElse(null);
  }

  /** The peer to evict for an authenticated one; null if there is a free slot, or no candidate. */
  @Nullable
  ServerConnection evicted(PeerId peer, ServerConnection connection, long now) {
    if (connection.direction() == Direction.OUTBOUND || !isFull(peer, connection)) {
      return null;
    }
    Map<PeerEvictionPolicy.Slot, ServerConnection> taken = new HashMap<>();
    table.listHeld().stream()
        .filter(held -> held.direction() == Direction.INBOUND)
        .filter(held -> !options.access().isTrusted(held.facts().peer()))
        .forEach(held -> taken.put(held.slot(held.isUsedByUs(), held.age(now)), held));
    return taken.get(eviction.forNewcomer(
        connection.origin(),
        !connection.handshake().isModest(),
        taken.keySet(),
        siblings.origins(id -> !options.access().isTrusted(id)).toList(),
        now));
  }

  /** A peer was evicted for this connection. */
  void recordEviction(ServerConnection connection, long now) {
    eviction.recordEviction(connection.origin(), now);
  }

  /** Whether the node has enough outbound peers. An on-demand connection needs no slot at all. */
  boolean hasEnoughPeers() {
    if (options.areForGuests()) {
      return true;
    }
    long elsewhere = siblings
        .held()
        .filter(connection -> connection.direction() == Direction.OUTBOUND)
        .count();
    return table.dialled() + elsewhere >= ENOUGH_PEERS;
  }

  /** The only identity that is accepted at this target, or null if any is. */
  @Nullable
  PeerId expectedAt(DialTarget target) {
    return options.access().trusted().get(target);
  }

  /** Whether we have dialled another identity than this. */
  boolean isAnother(PeerId peer, ServerConnection connection) {
    return connection.wasDialled()
        && (differs(connection.expected(), peer) || differs(expectedAt(connection.remote()), peer));
  }

  /** Whether this identity may connect at all. */
  boolean mayConnect(PeerId peer) {
    AccessRules access = options.access();
    return (!access.listedOnly() || listed.contains(peer))
        && (!access.trustedOnly() || access.trusted().containsValue(peer));
  }

  /** Replaces the allowlist, which is empty at first. */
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
