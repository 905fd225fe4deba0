package io.fencewire.server;

import io.fencewire.bus.message.LocalAddress;
import io.fencewire.peer.ListenAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/** Lists the IP addresses of this machine. */
public final class LocalAddressReader {
  private LocalAddressReader() {}

  /**
   * Those of the interfaces that are up. Blocks.
   *
   * @param listening where the node takes peers; with port 0 if it takes none
   */
  public static List<LocalAddress> read(ListenAddress listening) throws SocketException {
    boolean isEverywhere = listening.inetAddress().isAnyLocalAddress();
    List<LocalAddress> all = new ArrayList<>();
    for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
      if (link.isUp()) {
        for (InterfaceAddress one : link.getInterfaceAddresses()) {
          ListenAddress address = ListenAddress.of(one.getAddress().getAddress(), listening.port());
          boolean listens = isEverywhere || address.equals(listening);
          all.add(new LocalAddress(
              listens ? address : new ListenAddress(address.ip(), 0),
              one.getNetworkPrefixLength()));
        }
      }
    }
    return all;
  }
}
