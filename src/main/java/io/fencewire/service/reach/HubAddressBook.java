package io.fencewire.service.reach;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.KnownHub;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Where this node can dial a hub. Another node's route names the address that this other node has
 * used, which may be valid only in its own network.
 */
final class HubAddressBook {
  private final Supplier<List<KnownHub>> directory;
  private final Map<PeerId, ListenAddress> dialled = new BoundedMap<>(HubLocator.HUBS_MAX);

  /** {@code directory} gives a private network's hubs; the one that was last known to run comes last. */
  HubAddressBook(Supplier<List<KnownHub>> directory) {
    this.directory = directory;
  }

  /** This node has dialled a hub there. */
  void dialled(PeerId hub, ListenAddress address) {
    dialled.remove(hub);
    dialled.put(hub, address);
  }

  /** The hubs that were last known to run, and those that this node has dialled. */
  List<PeerId> all() {
    List<KnownHub> listed = directory.get();
    return Stream.concat(
            listed.stream()
                .skip(Math.max(0, listed.size() - HubLocator.HUBS_MAX))
                .map(hub -> hub.node().identity()),
            dialled.keySet().stream())
        .distinct()
        .toList();
  }

  /** The routes through a hub. The address that has worked for this node comes first. */
  List<PeerRoute> routesThrough(PeerId hub) {
    return Stream.concat(
            Stream.ofNullable(dialled.get(hub)),
            directory.get().stream()
                .filter(one -> one.node().identity().equals(hub))
                .flatMap(one -> Stream.ofNullable(one.address())))
        .distinct()
        .map(address -> new PeerRoute(hub, address))
        .toList();
  }

  /** Puts this node's own routes through a relay before each route that another node has named. */
  List<PeerRoute> complete(List<PeerRoute> named) {
    return named.stream()
        .flatMap(route -> Stream.concat(
            Stream.ofNullable(route.relay()).flatMap(relay -> routesThrough(relay).stream()),
            Stream.of(route)))
        .distinct()
        .toList();
  }
}
