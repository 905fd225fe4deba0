package io.fencewire.bench.growth;

import static io.fencewire.bench.growth.HubNetwork.TOPIC;
import static io.fencewire.bench.growth.HubNetwork.await;
import static io.fencewire.bench.growth.HubNetwork.body;
import static io.fencewire.bench.growth.HubNetwork.repeat;
import static io.fencewire.bench.growth.ProcessMeter.heapKibibytes;

import io.fencewire.Node;
import java.io.IOException;

/** Prints what a hub still holds of departed authors once their messages have expired. */
final class ReleaseProbe {
  private static final int AUTHORS = 10;

  private ReleaseProbe() {}

  /** The authors write so many logs in all. Each log has a topic of its own. */
  static void run(int logs) throws IOException {
    try (HubNetwork net = new HubNetwork()) {
      net.hubOptions.set("storage.maxAge", "1m");
      net.startHub();
      double empty = heapKibibytes();
      for (int author = 0; author < AUTHORS; author++) {
        String prefix = TOPIC + author + ".";
        Node node = net.join(HubNetwork.options("author").set("gossip.edge", true));
        repeat(logs / AUTHORS, 100, i -> node.network().publish(prefix + i, body(i)));
        await(node.close());
      }
      net.pause(1_500); // until they are written
      print("%,d logs of departed authors".formatted(logs), net, empty);
      net.pause(72_000); // expiry runs at least every 10 s
      await(net.replay(net.hub(), TOPIC + (AUTHORS - 1) + ".0", 0));
      print("after their expiry", net, empty);
      net.closeHub();
      net.startHub();
      print("after a restart", net, empty);
    }
  }

  private static void print(String name, HubNetwork net, double empty) {
    System.out.printf(
        "%s: heap %,.0f KiB, disk %,.0f KiB%n", name, heapKibibytes() - empty, net.diskKibibytes());
  }
}
