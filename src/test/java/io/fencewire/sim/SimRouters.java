package io.fencewire.sim;

import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The NAT routers of the simulated network. All sites have the subnet 192.168.1.0/24. A router lets in only answers, so
 * hosts behind two routers meet only if both dial, and both routers keep the source port.
 */
final class SimRouters {
  private static final String SUBNET = "192.168.1.";

  private final Map<Integer, Site> sites = new HashMap<>();
  private final List<Punch> punches = new ArrayList<>();
  private int strayDials;

  /** The hosts behind one router. */
  record Site(int number, boolean keepsPorts) {}

  /** A dial from a chosen port. */
  record Punch(SimEnd end, SocketEnds ends) {}

  void put(int host, Site site) {
    sites.put(host, site);
  }

  boolean isOneSite(int one, int other) {
    return sites.containsKey(one) && Objects.equals(sites.get(one), sites.get(other));
  }

  /** The address of a host's own interface. */
  String localIp(int host) {
    return sites.containsKey(host) ? SUBNET + (host + 2) : SimNet.ip(host);
  }

  static boolean isPrivate(ListenAddress address) {
    return address.ip().startsWith(SUBNET);
  }

  /** The host that gets a dial of a private address; -1 if the dialler's site has none there. */
  int hostAt(ListenAddress address, int dialler) {
    int host = Integer.parseInt(address.ip().substring(SUBNET.length())) - 2;
    strayDials += isOneSite(host, dialler) ? 0 : 1;
    return isOneSite(host, dialler) ? host : -1;
  }

  /** How many dials have gone to a private address of another site. */
  int strayDials() {
    return strayDials;
  }

  /** Where another host sees a socket with this local port. A site's public address is that of its first host. */
  ListenAddress seenBy(int observer, int host, int port) {
    Site site = sites.get(host);
    if (site == null || isOneSite(observer, host)) {
      return new ListenAddress(localIp(host), port);
    }
    int first = sites.keySet().stream()
        .filter(one -> isOneSite(one, host))
        .min(Integer::compare)
        .orElseThrow();
    return new ListenAddress(SimNet.ip(first), site.keepsPorts ? port : port + 20_000);
  }

  /** Adds a dial. Returns the waiting one that it meets, or null. No router here leads a dial back into its own site. */
  @Nullable
  SimEnd meet(Punch punch) {
    punches.removeIf(one -> !one.end.isWaiting());
    Punch other = punches.stream()
        .filter(one -> leadsTo(one, punch) && leadsTo(punch, one))
        .findFirst()
        .orElse(null);
    if (other == null) {
      punches.add(punch);
      return null;
    }
    punches.remove(other);
    return other.end;
  }

  private boolean leadsTo(Punch from, Punch to) {
    Site site = sites.get(to.end.host());
    return (site == null || site.keepsPorts)
        && from.ends
            .remote()
            .equals(seenBy(from.end.host(), to.end.host(), to.ends.local().port()));
  }
}
