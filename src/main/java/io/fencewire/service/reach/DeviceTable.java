package io.fencewire.service.reach;

import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A hub's routing table: the devices that each connected gateway claims. */
final class DeviceTable {
  static final int DEVICES_MAX = 65_536;

  private final Map<PeerId, Set<PeerId>> byGateway = new HashMap<>();
  private final Map<PeerId, List<PeerId>> byDevice = new HashMap<>();
  private int size;
  private long version;

  /** Replaces a gateway's devices. Returns false, and changes nothing, if the table is full. */
  boolean put(PeerId gateway, Set<PeerId> devices) {
    if (size - byGateway.getOrDefault(gateway, Set.of()).size() + devices.size() > DEVICES_MAX) {
      return false;
    }
    remove(gateway);
    byGateway.put(gateway, devices);
    version++;
    size += devices.size();
    devices.forEach(
        device -> byDevice.computeIfAbsent(device, none -> new ArrayList<>(1)).add(gateway));
    return true;
  }

  void remove(PeerId gateway) {
    for (PeerId device : byGateway.getOrDefault(gateway, Set.of())) {
      byDevice.computeIfPresent(
          device, (same, all) -> all.remove(gateway) && all.isEmpty() ? null : all);
      size--;
    }
    byGateway.remove(gateway);
    version++;
  }

  /** Grows with each change; 0 before the first. */
  long version() {
    return version;
  }

  /** The devices of each gateway. */
  Map<PeerId, List<PeerId>> all() {
    Map<PeerId, List<PeerId>> all = new TreeMap<>();
    byGateway.forEach(
        (gateway, devices) -> all.put(gateway, devices.stream().sorted().toList()));
    return all;
  }

  boolean isGateway(PeerId peer) {
    return byGateway.containsKey(peer);
  }

  List<PeerId> gatewaysOf(PeerId device) {
    return List.copyOf(byDevice.getOrDefault(device, List.of()));
  }

  /** A claim may be false or stale, so the gateways of a device take turns. */
  void rotate(PeerId device) {
    Collections.rotate(byDevice.getOrDefault(device, List.of()), 1);
  }
}
