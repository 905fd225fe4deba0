package io.fencewire.refresh;

import io.fencewire.bus.message.RoleAnswer.UplinkAnswer;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.OutageTimer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says how a node reaches its network, and what has failed. It serves health, metrics and the log. */
final class UplinkReporter {
  /** A node that has never had an uplink warns this early, because its configuration may be wrong. */
  private static final long FIRST_WARNING_MILLIS = 10_000;

  private static final int FAILURES_MAX = 8;

  /** More discovered gateways than these add no redundancy that would be missed. */
  private static final int DISCOVERED_MAX = 2;

  private final RefreshOptions options;
  private final ConnectedPeers peers;
  private final UplinkSelector gateways;
  private final LanPeerTable lan;
  private final OutageTimer outage = new OutageTimer();
  private final Map<DialTarget, String> failures = new BoundedMap<>(FAILURES_MAX);
  private final Set<DialTarget> metGateways =
      Collections.newSetFromMap(new BoundedMap<>(FAILURES_MAX));
  private UplinkAnswer status = new UplinkAnswer("none", false, 0, 0, "");
  private int mostGateways;
  private boolean hadUplink;

  UplinkReporter(
      RefreshOptions options, ConnectedPeers peers, UplinkSelector gateways, LanPeerTable lan) {
    this.lan = lan;
    this.options = options;
    this.peers = peers;
    this.gateways = gateways;
  }

  /** A dial has failed. */
  void failed(DialTarget address, CloseReason reason, String detail) {
    if (reason != CloseReason.SELF_CONNECTION) {
      failures.put(address, NoPeerReporter.cause(reason, detail));
    }
  }

  UplinkAnswer status() {
    return status;
  }

  /**
   * Takes in a snapshot.
   *
   * @param configuredGateways how many configured addresses may be those of gateways
   * @param isHub whether a full node counts as an uplink
   */
  void update(int configuredGateways, Predicate<Peer> isHub, long now) {
    failures.keySet().removeIf(peers::isConnected);
    List<Peer> responsive = peers.live().stream().filter(Peer::isResponsive).toList();
    int usable = options.prefersGateway()
        ? gateways.usableCount()
        : (int) responsive.stream()
            .filter(one -> one.isGateway() && one.isUplink() && !peers.isGateway())
            .count();
    String via = via(responsive, isHub, usable);
    mostGateways = Math.max(mostGateways, Math.min(DISCOVERED_MAX, gateways.lastingCount(now)));
    // A site need not have a gateway, so a device misses only those of which it knows.
    int expected =
        Math.max(Math.max(configuredGateways, mostGateways), seesFaultyGateway() ? 1 : 0);
    int lost =
        options.prefersGateway() && !gateways.isStarting() ? Math.max(0, expected - usable) : 0;
    boolean isFallback = options.prefersGateway() && via.equals("hubs") && expected + usable > 0;
    if (!via.equals(status.via()) && !via.equals("none")) {
      failures.keySet().retainAll(metGateways); // the others may not be dialled again
    }
    if (lost == 0) {
      metGateways.clear();
    }
    gateways.gateways().stream()
        .filter(one -> options.prefersGateway())
        .forEach(one -> metGateways.add(one.address()));
    String causes = causes(isFallback);
    String next;
    if (via.equals("none")
        && !peers.isGateway()
        && responsive.stream().anyMatch(one -> !one.isEdge())) {
      next = "this node reaches none of its configured hubs";
    } else if (via.equals("none")) {
      next = peers.isEdge() || options.prefersGateway()
          ? "this node has no uplink"
          : causes.isEmpty() ? "" : "this node has no peer";
    } else if (isFallback) {
      next = "this device uses the hubs in place of a gateway";
    } else {
      next = lost == 0
          ? ""
          : "this device has lost " + lost + " of its " + (usable + lost) + " gateways";
    }
    boolean hasUplink = !via.equals("none");
    if (next.isEmpty() || hasUplink == status.via().equals("none")) {
      outage.end(); // the loss of the last uplink is another outage than that of one gateway
    }
    hadUplink |= hasUplink;
    if (!next.isEmpty()) {
      outage.begin(now / 1_000_000, hadUplink ? OutageTimer.RESTART_MILLIS : FIRST_WARNING_MILLIS);
    }
    status = new UplinkAnswer(
        via,
        isFallback,
        usable,
        lost,
        next.isEmpty() || causes.isEmpty() ? next : next + ". " + causes);
  }

  private boolean seesFaultyGateway() {
    return failures.keySet().stream().anyMatch(lan::hasGatewayAt)
        || gateways.gateways().stream().anyMatch(one -> !gateways.faultOf(one).isEmpty());
  }

  private String via(List<Peer> responsive, Predicate<Peer> isHub, int usable) {
    if (!peers.isEdge()) {
      return responsive.isEmpty() ? "none" : "peers";
    }
    if (options.prefersGateway() && gateways.usesGateway()) {
      return "gateway";
    }
    if (responsive.stream().anyMatch(one -> !one.isEdge() && isHub.test(one))) {
      return "hubs";
    }
    return usable > 0 ? "gateway" : "none";
  }

  /** The uplinks that are connected and can't be used yet, and the addresses that can't be dialled. */
  private String causes(boolean isFallback) {
    List<String> all = new ArrayList<>();
    for (Peer peer : peers.live()) {
      if (peer.isGateway() && !peers.isGateway() && !gateways.faultOf(peer).isEmpty()) {
        all.add("gateway " + peer.address() + ": " + gateways.faultOf(peer));
      } else if (peer.isGateway() && isFallback) {
        all.add("gateway " + peer.address() + ": " + gateways.describeWait(peer));
      } else if (peer.isDialled() && !peer.isEdge() && !peer.isResponsive()) {
        all.add(peer.address() + ": it does not respond");
      }
    }
    failures.forEach((address, cause) -> all.add(address + ": " + cause));
    metGateways.stream()
        .filter(address -> !peers.isConnected(address) && !failures.containsKey(address))
        .forEach(address -> all.add("gateway " + address + ": it has disconnected"));
    return all.stream().limit(FAILURES_MAX).collect(Collectors.joining(". "));
  }

  /** The warning to log now; usually null. {@link NoPeerReporter} speaks for a node without any peer. */
  @Nullable
  String warning(long now) {
    return peers.isEdge() && peers.size() > 0 && outage.takeWarning(now / 1_000_000)
        ? status.problem()
        : null;
  }
}
