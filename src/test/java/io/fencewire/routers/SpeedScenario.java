package io.fencewire.routers;

import io.fencewire.routers.SiteNetwork.NodePair;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.CompletableFuture;

/** A stream on a punched connection beside a plain socket, over an uplink of 100 Mbit/s. */
final class SpeedScenario {
  private static final String UPLINK_MBIT = "100";
  private static final double SHARE_MIN = 0.9;

  /** The address that {@code sites.sh} gives the second host if it is public. */
  private static final String PUBLIC_HOST = "11.1.2.3";

  private final SiteNetwork sites;

  SpeedScenario(SiteNetwork sites) {
    this.sites = sites;
  }

  /** Sends so many bytes each way, and returns whether the stream is fast enough. */
  boolean run(long bytes) {
    Report report = new Report();
    NodePair pair = sites.pair(RouterKind.DROP, RouterKind.DROP);
    JsonObject path = NodeProcess.await(pair.left().upgrade(pair.right(), 10_000));
    report.check("the connection is punched", path.getString("kind").equals("PUNCHED"));
    if (!report.holds()) {
      return false;
    }
    SiteNetwork.script("limit", UPLINK_MBIT);
    pair.left().push(pair.right(), bytes); // so that the JVMs compile their code
    double stream = megabits(bytes, pair.left().push(pair.right(), bytes));

    // A plain socket needs a receiver that can be dialled. The sender's link is the same.
    sites.rebuild(RouterKind.DROP, RouterKind.PUBLIC, false);
    SiteNetwork.script("limit", UPLINK_MBIT);
    double plain = megabits(bytes, plainSeconds(pair, bytes));
    report.check(
        String.format(
            "a stream has %.1f Mbit/s, and a plain socket %.1f: %.2f of it, and at least %.1f",
            stream, plain, stream / plain, SHARE_MIN),
        stream >= SHARE_MIN * plain);
    return report.holds();
  }

  private static double plainSeconds(NodePair pair, long bytes) {
    CompletableFuture<JsonObject> received = pair.right().begin("receivePlain", new JsonObject());
    Site.pause(1); // until it listens
    JsonObject sent =
        pair.left().ask("sendPlain", new JsonObject().put("host", PUBLIC_HOST).put("bytes", bytes));
    if (NodeProcess.await(received).getLong("bytes") != bytes) {
      throw new IllegalStateException("the plain socket has lost bytes");
    }
    return sent.getDouble("seconds");
  }

  private static double megabits(long bytes, double seconds) {
    return bytes * 8 / seconds / 1e6;
  }
}
