package io.fencewire.bench.fleet;

import java.io.IOException;
import java.util.List;

/** Counts the TCP payload of a process in both directions, with TLS, as the kernel reports it. */
final class SocketMeter {
  private final FleetProcess process;
  private final List<String> addresses;

  /** For the connections that the process has now. */
  SocketMeter(FleetProcess process) throws IOException {
    this.process = process;
    addresses = addressesOf(sockets());
    if (addresses.isEmpty()) {
      throw new IOException(process.name + " has no connection");
    }
  }

  /** The bytes so far. It fails if the connections have changed, because a closed one takes its counts along. */
  long bytes() throws IOException {
    List<String> sockets = sockets();
    if (!addressesOf(sockets).equals(addresses)) {
      throw new IOException("the connections of " + process.name + " have changed from " + addresses
          + " to " + addressesOf(sockets));
    }
    return FleetMeter.sum("bytes_(?:sent|received):(\\d+)", String.join("\n", sockets));
  }

  private List<String> sockets() throws IOException {
    return FleetLauncher.output(List.of("ss", "-HOtinp", "state", "established"))
        .lines()
        .filter(line -> line.contains("pid=" + process.pid() + ","))
        .toList();
  }

  private static List<String> addressesOf(List<String> sockets) {
    return sockets.stream()
        .map(line -> line.strip().split("\\s+"))
        .map(columns -> columns[2] + ">" + columns[3])
        .sorted()
        .toList();
  }
}
