package io.fencewire.refresh;

import io.fencewire.bus.message.RoleAnswer.UplinkAnswer;
import io.fencewire.common.BoundedMap;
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
  /** A problem is logged when it has lasted this long, and again after the second time. */
  private static final long WARNING_NANOS = 10_000_000_000L;

  private static final long REPEAT_NANOS = 600_000_000_000L;
  private static final int FAILURES_MAX = 8;

  /** More discovered gateways than these add no redundancy that would be missed. */
  private static final int DISCOVERED_MAX = 2;

  private final RefreshOptions options;
  private final ConnectedPeers peers;
  private final GatewaySelector gateways;
  private final Map<DialTarget, String> failures = new BoundedMap<>(FAILURES_MAX);
  private final Set<DialTarget> metGateways =
      Collections.newSetFromMap(new BoundedMap<>(FAILURES_MAX));
  private UplinkAnswer status = new UplinkAnswer("none", false, 0, 0, "");
  private int mostGateways = 1; // also if the only one was dead when this device started
  private String summary = "";
  private long warningAt;

  UplinkReporter(RefreshOptions options, ConnectedPeers peers, GatewaySelector gateways) {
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
    int lost = options.prefersGateway() && !gateways.isStarting()
        ? Math.max(0, Math.max(configuredGateways, mostGateways) - usable)
        : 0;
    boolean isFallback = options.prefersGateway() && via.equals("hubs");
    if (!via.equals(status.via()) && !via.equals("none")) {
      failures.keySet().retainAll(metGateways); // the others may not be dialled again
    }
    if (lost == 0) {
      metGateways.clear();
    }
    gateways.gateways().stream()
        .filter(one -> options.prefersGateway())
        .forEach(one -> metGateways.add(one.address()));
    String causes = causes();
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
      causes = causes.isEmpty() && usable == 0
          ? "it knows no gateway; name one in peers.trusted, or set discovery.lan"
          : causes;
    } else {
      next = lost == 0
          ? ""
          : "this device has lost " + lost + " of its " + (usable + lost) + " gateways";
    }
    warningAt = next.equals(summary) ? warningAt : now + WARNING_NANOS;
    summary = next;
    status = new UplinkAnswer(
        via,
        isFallback,
        usable,
        lost,
        next.isEmpty() || causes.isEmpty() ? next : next + ". " + causes);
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

  /** The uplinks that are connected and can't be used, and the addresses that can't be dialled. */
  private String causes() {
    List<String> all = new ArrayList<>();
    for (Peer peer : peers.live()) {
      if (peer.isGateway() && !peers.isGateway() && !gateways.faultOf(peer).isEmpty()) {
        all.add("gateway " + peer.address() + ": " + gateways.faultOf(peer));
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
    if (summary.isEmpty() || !peers.isEdge() || peers.size() == 0 || now - warningAt < 0) {
      return null;
    }
    warningAt = now + REPEAT_NANOS;
    return status.problem();
  }
}
