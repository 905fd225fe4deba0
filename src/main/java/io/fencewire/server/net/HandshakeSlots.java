package io.fencewire.server.net;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerOrigin;
import io.fencewire.peer.RetrySchedule;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the inbound handshakes of a node's servers, so that the accepting thread can refuse a crowd's surplus. On an event loop
 * each refusal would take time from the handshakes that have begun, until none ends within its timeout.
 *
 * <p>A socket is refused only if it would displace a queued handshake that has the same claim. Otherwise the server gets it, and
 * displaces a stalled handshake, or one of the subnet or address that has the most.
 *
 * <p>An address that comes back at once after two refusals in a row goes first, because hubs and instances do that. Any thread may call this class.
 */
public final class HandshakeSlots {
  /** A server that takes sockets. */
  public interface Server {
    /** How many concurrent handshakes it allows. */
    int capacity();

    /** Whether its sockets begin with TLS, which has an alert for a refusal. */
    default boolean hasTls() {
      return false;
    }

    /** Sockets were refused. It is not told again before it has called {@link #takeRefusals}. */
    void hasRefusals();
  }

  /** So many sockets were refused, and the last came from this address. */
  public record Refusals(long count, ListenAddress last) {}

  /** Hubs and instances dial again within this time. A device does not, even if it ignores the wait. */
  private static final long AT_ONCE_NANOS = 600_000_000L;

  /** The minimum interval between preferred sockets, because an attacker can redial at once too. */
  private static final long PREFERRED_EVERY_NANOS = 200_000_000L;

  private static final int REFUSED_ORIGINS_MAX = 4_096;

  /** When an address was last refused, and whether that dial had followed another refusal at once. */
  private record LastRefusal(long at, boolean wasRepeat) {}

  private final Map<PeerOrigin, LastRefusal> refused = new BoundedMap<>(REFUSED_ORIGINS_MAX);
  private final Set<Server> servers = new LinkedHashSet<>();
  private final Map<String, Integer> byNetwork = new HashMap<>();
  private final Map<PeerOrigin, Integer> byMachine = new HashMap<>();
  private final LongSupplier nanoTime;
  private final RetrySchedule retries;
  private int capacity;
  private int taken;
  private int queued;
  private long nextPreferredAt;
  private @Nullable Refusals refusals;

  public HandshakeSlots(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.retries = new RetrySchedule(nanoTime.getAsLong());
    this.nextPreferredAt = nanoTime.getAsLong();
  }

  /** Adds a server's capacity. */
  public synchronized void add(Server server) {
    capacity += servers.add(server) ? server.capacity() : 0;
  }

  /** Removes it. */
  public synchronized void remove(Server server) {
    capacity -= servers.remove(server) ? server.capacity() : 0;
    if (refusals != null) { // this one may have been told
      tellServer();
    }
  }

  /** The slot of a new socket; null if it is refused. */
  public synchronized @Nullable Slot tryTake(ListenAddress remote) {
    PeerOrigin origin = PeerOrigin.of(remote);
    long now = nanoTime.getAsLong();
    LastRefusal last = refused.remove(origin);
    boolean isRepeat = last != null && now - last.at < AT_ONCE_NANOS;
    boolean isPreferred = last != null
        && isRepeat
        && last.wasRepeat
        && now - nextPreferredAt >= 0
        && !byMachine.containsKey(origin);
    if (isPreferred) {
      nextPreferredAt = now + PREFERRED_EVERY_NANOS;
    } else if (taken >= capacity && queued > 0 && !isOutnumbered(origin)) {
      refused.put(origin, new LastRefusal(now, isRepeat));
      boolean isFirst = refusals == null;
      refusals = new Refusals(refusals == null ? 1 : refusals.count + 1, remote);
      if (isFirst) {
        tellServer();
      }
      return null;
    }
    count(origin, 1);
    return new Slot(origin, isPreferred);
  }

  /** Whether a refused socket can be told when to dial again. */
  synchronized boolean hasTls() {
    return servers.stream().anyMatch(Server::hasTls);
  }

  /** How long the dialler of a refused socket is to wait. */
  public synchronized int nextWaitMillis() {
    return retries.nextWaitMillis(nanoTime.getAsLong());
  }

  private void tellServer() {
    servers.stream().findFirst().ifPresent(Server::hasRefusals);
  }

  /** The refusals since the last call; null if there were none. */
  public synchronized @Nullable Refusals takeRefusals() {
    Refusals all = refusals;
    refusals = null;
    return all;
  }

  /** Whether another subnet, or another address in this one, would still have more after one further socket from here. */
  private boolean isOutnumbered(PeerOrigin origin) {
    int inNetwork = byNetwork.getOrDefault(origin.network(), 0);
    int onMachine = byMachine.getOrDefault(origin, 0);
    return Collections.max(byNetwork.values()) > inNetwork + 1
        || (inNetwork > onMachine + 1
            && byMachine.entrySet().stream()
                .anyMatch(other -> other.getValue() > onMachine + 1
                    && other.getKey().network().equals(origin.network())));
  }

  private void count(PeerOrigin origin, int change) {
    taken += change;
    byNetwork.merge(origin.network(), change, HandshakeSlots::sum);
    byMachine.merge(origin, change, HandshakeSlots::sum);
  }

  private static @Nullable Integer sum(int one, int other) {
    return one + other == 0 ? null : one + other;
  }

  /** One handshake, from the accept until it has ended in any way. */
  public final class Slot {
    private final PeerOrigin origin;
    private final boolean isPreferred;
    private boolean isQueued;
    private boolean hasWaited;
    private boolean isReleased;

    private Slot(PeerOrigin origin, boolean isPreferred) {
      this.origin = origin;
      this.isPreferred = isPreferred;
    }

    /** Whether it begins before those that wait for the handshake threads. */
    boolean isPreferred() {
      return isPreferred;
    }

    /** Whether it waits for the handshake threads. */
    public void setQueued(boolean waits) {
      synchronized (HandshakeSlots.this) {
        if (!isReleased && isQueued != waits) {
          isQueued = waits;
          hasWaited = true;
          queued += waits ? 1 : -1;
        }
      }
    }

    /** See {@link HandshakeSlots#nextWaitMillis}. */
    public int nextWaitMillis() {
      return HandshakeSlots.this.nextWaitMillis();
    }

    /** Frees it. A further call does nothing. */
    public void release() {
      synchronized (HandshakeSlots.this) {
        if (!isReleased) {
          if (hasWaited && !isQueued) {
            retries.handshakeEnded(nanoTime.getAsLong());
          }
          setQueued(false);
          isReleased = true;
          count(origin, -1);
        }
      }
    }
  }
}
