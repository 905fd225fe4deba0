package io.fencewire.routers;

import io.fencewire.routers.SiteNetwork.NodePair;
import java.util.concurrent.CompletableFuture;

/** Private addresses without LAN discovery: used within a LAN, and never between two sites. */
final class SameLanScenario {
  private static final long UPLINK_BYTES_MAX = 1_000_000;

  private final SiteNetwork sites;
  private final Report report = new Report();

  SameLanScenario(SiteNetwork sites) {
    this.sites = sites;
  }

  /** Sends so many bytes within the LAN, and returns whether all is as it should be. */
  boolean run(long bytes) {
    withinLan(bytes);
    betweenSites(RouterKind.DROP, false);
    betweenSites(RouterKind.RANDOM_PORTS, true);
    return report.holds();
  }

  private void withinLan(long bytes) {
    NodePair pair = sites.pair(RouterKind.DROP, RouterKind.SAME_ROUTER);
    long before = count("uplink");
    CompletableFuture<Double> seconds = pair.left().beginPush(pair.right(), bytes);
    // Through the relay it would take minutes.
    while (!seconds.isDone() && count("uplink") - before < UPLINK_BYTES_MAX) {
      Site.pause(1);
    }
    long uplink = count("uplink") - before;
    report.check(
        String.format(
            "a first stream of %d bytes within a LAN %s, and has put %d on the uplink",
            bytes,
            seconds.isDone() ? String.format("took %.1f s", seconds.join()) : "is still open",
            uplink),
        uplink < UPLINK_BYTES_MAX);
    long dials = count("private-dials");
    report.check("the counter sees dials of private addresses there: " + dials, dials > 0);
  }

  private void betweenSites(RouterKind kind, boolean isPrivate) {
    sites.rebuild(kind, kind, isPrivate);
    NodePair pair = sites.pairs(1).get(0);
    String path = NodeProcess.await(pair.left().upgrade(pair.right(), 6_000)).getString("kind");
    pair.right().push(pair.left(), 1);
    long dials = count("private-dials");
    report.check(
        String.format(
            "two sites with one subnet (%s, %s network, %s) dial no private address: %d",
            kind.label(), isPrivate ? "private" : "open", path, dials),
        dials == 0);
  }

  private static long count(String what) {
    return Long.parseLong(SiteNetwork.script(what));
  }
}
