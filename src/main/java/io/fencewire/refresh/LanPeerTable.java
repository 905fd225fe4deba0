package io.fencewire.refresh;

import io.fencewire.bus.message.LanPeer;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Budget;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The nodes that beacons have announced, by address. Anybody on the LAN can send beacons. So the
 * table has a limit, and it hides entries while too many dials of them fail. That limits the dials
 * of all its users, if each reports its results with {@link #dialed}.
 *
 * <p>An entry is verified while its identity has authenticated at its address in the last dial.
 * Other beacons never evict or hide a verified entry.
 */
final class LanPeerTable {
  /** The limit of entries. */
  static final int SIZE_MAX = 512;

  /** An entry lasts for three beacon intervals. */
  static final long AGE_NANOS = 90_000_000_000L;

  /** After so many failed dials in a row, an entry is hidden until its next beacon. A timeout does not count: the node may be busy. */
  static final int FAILURES_MAX = 3;

  /** How many addresses of one identity a route lookup gets. */
  static final int ADDRESSES_MAX = 3;

  // The entry that was heard longest ago is first.
  private final Map<ListenAddress, Entry> entries = new LinkedHashMap<>();
  // Failed dials: 8 at once and then 1 in 2 s for each IP address; 64 and then 4 a second in all.
  private final Map<String, Host> hosts = new BoundedMap<>(16 * SIZE_MAX, true);
  private final Budget failures = new Budget(4, 16);
  private final Budget news = new Budget(10, 10);
  private boolean hasHeardOtherNetwork;
  private String lastFailure = "";

  /** The dials of one IP address. */
  private static final class Host {
    private final Budget failures = new Budget(1, 16);
    private boolean hasFailed;
  }

  private static final class Entry {
    private final Host host;
    private LanPeer peer;
    private long heardAt;
    private int failures;
    private boolean isVerified;

    private Entry(Host host, LanPeer peer) {
      this.host = host;
      this.peer = peer;
    }
  }

  /** Records a beacon. Returns whether it is worth a prompt decision: new, and not one of a flood. */
  boolean heard(LanPeer peer, long now) {
    expire(now);
    Entry entry = entries.remove(peer.target());
    boolean isNews = entry == null || !entry.peer.equals(peer) || entry.failures > 0;
    if (entry == null && entries.size() >= SIZE_MAX && !evict()) {
      return false;
    }
    Host host = hosts.computeIfAbsent(peer.target().ip(), ip -> new Host());
    if (entry == null || !entry.peer.identity().equals(peer.identity())) {
      entry = new Entry(host, peer);
    }
    entry.peer = peer;
    entry.heardAt = now;
    entry.failures = 0;
    entries.put(peer.target(), entry);

    if (!isNews || !isUsable(entry, now) || news.isOver(now)) {
      return false;
    }
    news.take(1, now);
    return true;
  }

  /** Evicts the oldest unverified entry of the host that has most, so a flood displaces only itself. */
  private boolean evict() {
    Map<String, Integer> counts = new HashMap<>();
    List<ListenAddress> unverified = entries.values().stream()
        .filter(entry -> !entry.isVerified)
        .map(entry -> entry.peer.target())
        .toList();
    unverified.forEach(address -> counts.merge(address.ip(), 1, Integer::sum));
    return unverified.stream()
        .min(Comparator.comparingInt(address -> -counts.getOrDefault(address.ip(), 0)))
        .map(entries::remove)
        .isPresent();
  }

  /**
   * A dial has ended. It is ignored unless beacons have come from the target's IP address. A flood
   * may have evicted the entry meanwhile, so a failure counts without one, too.
   * A peer that has proved its identity verifies its entry, even if it refused us.
   */
  void dialed(DialTarget target, ConnectAnswer answer, long now) {
    PeerId authenticated = answer.peer();
    CloseReason refusal = answer.refusal();
    if (authenticated == null && (refusal == null || refusal == CloseReason.ALREADY_CONNECTED)) {
      return; // the result is unknown, or nothing was dialled
    }
    if (!(target instanceof ListenAddress address)) {
      return;
    }
    Entry entry = entries.get(address);
    if (entry != null) {
      entry.isVerified = entry.peer.identity().equals(authenticated);
      boolean mayBeBusy = refusal != null && RedialPolicy.mayBeBusy(refusal, answer.detail());
      entry.failures = entry.isVerified ? 0 : entry.failures + (mayBeBusy ? 0 : 1);
      lastFailure =
          refusal == null ? "" : address + ": " + NoPeerReporter.cause(refusal, answer.detail());
    }
    Host host = entry == null ? hosts.get(address.ip()) : entry.host;
    if (host == null) {
      return;
    }
    host.hasFailed = entry == null ? refusal != null : !entry.isVerified;
    if (host.hasFailed) {
      failures.take(1, now);
      host.failures.take(2, now);
    }
  }

  /**
   * The nodes that may be dialled, connected ones too. Verified ones come first, those of a host whose last dial has failed come last, and else the most
   * recently heard is first. A node with several addresses has several entries.
   */
  List<LanPeer> peers(long now) {
    expire(now);
    return entries.values().stream()
        .filter(entry -> isUsable(entry, now))
        .sorted(Comparator.<Entry, Boolean>comparing(entry -> !entry.isVerified)
            .thenComparing(entry -> entry.host.hasFailed)
            .thenComparingLong(entry -> now - entry.heardAt))
        .map(entry -> entry.peer)
        .toList();
  }

  /** Where to dial this node for a request. A gateway would take the caller for its device. */
  List<ListenAddress> addressesOf(PeerId identity, long now) {
    Set<String> ips = new HashSet<>();
    return peers(now).stream()
        .filter(peer -> peer.identity().equals(identity) && peer.kind() != LanPeer.Kind.GATEWAY)
        .map(LanPeer::target)
        .filter(address -> ips.add(address.ip()))
        .limit(ADDRESSES_MAX)
        .toList();
  }

  /** The number of entries, hidden ones too. */
  int size(long now) {
    expire(now);
    return entries.size();
  }

  /** Whether this node has been heard. */
  boolean has(PeerId identity, long now) {
    expire(now);
    return entries.values().stream().anyMatch(entry -> entry.peer.identity().equals(identity));
  }

  /** A beacon of another network has arrived. */
  void heardOtherNetwork() {
    hasHeardOtherNetwork = true;
  }

  /** Why the LAN has brought no peer, if it has not. */
  String explain(long now) {
    return NoPeerReporter.describeLan(size(now), hasHeardOtherNetwork, lastFailure);
  }

  /** Whether the last dial of an announced node has failed. */
  boolean hasFailedDial() {
    return !lastFailure.isEmpty();
  }

  /** Whether beacons announce a gateway at this address. */
  boolean hasGatewayAt(DialTarget address) {
    Entry entry = address instanceof ListenAddress listener ? entries.get(listener) : null;
    return entry != null && entry.peer.kind() == LanPeer.Kind.GATEWAY;
  }

  private boolean isUsable(Entry entry, long now) {
    return entry.isVerified
        || (entry.failures < FAILURES_MAX
            && !failures.isOver(now)
            && !entry.host.failures.isOver(now));
  }

  private void expire(long now) {
    Iterator<Entry> oldest = entries.values().iterator();
    while (oldest.hasNext() && now - oldest.next().heardAt >= AGE_NANOS) {
      oldest.remove();
    }
  }
}
