package io.fencewire.routers;

import static io.fencewire.routers.RouterKind.DROP;
import static io.fencewire.routers.RouterKind.DUAL_STACK;
import static io.fencewire.routers.RouterKind.IPV6_FIREWALL;
import static io.fencewire.routers.RouterKind.NO_FILTER;
import static io.fencewire.routers.RouterKind.PUBLIC;
import static io.fencewire.routers.RouterKind.RANDOM_PORTS;
import static io.fencewire.routers.RouterKind.REJECT;
import static io.fencewire.routers.RouterKind.SAME_ROUTER;

import io.fencewire.routers.SiteNetwork.NodePair;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** The path that a stream leads to, for each pair of router kinds. */
final class PathTable {
  private static final String ROW = "%-15s%-15s%-9s%-9s%6s  %s";
  private static final long WAIT_MILLIS = 6_000;

  private final SiteNetwork sites;
  private final Report report = new Report();
  private final List<String> notDirect = new ArrayList<>();
  private final List<String> unanswered = new ArrayList<>();

  PathTable(SiteNetwork sites) {
    this.sites = sites;
  }

  /** Prints the table, and returns whether all paths are as they should be. */
  boolean run() {
    report.say(String.format(ROW, "caller", "target", "network", "path", "ms", "why not direct"));
    List<RouterKind> kinds = List.of(PUBLIC, DROP, REJECT, NO_FILTER, RANDOM_PORTS);
    for (int i = 0; i < kinds.size(); i++) {
      RouterKind first = kinds.get(i);
      for (RouterKind second : kinds.subList(i, kinds.size())) {
        row(first, second, false, first == PUBLIC || second != RANDOM_PORTS);
      }
    }
    row(RANDOM_PORTS, PUBLIC, false, true);
    row(IPV6_FIREWALL, IPV6_FIREWALL, false, true);
    row(DROP, SAME_ROUTER, false, true);
    row(DROP, DROP, true, true);
    row(DUAL_STACK, DUAL_STACK, true, true);
    row(DUAL_STACK, DUAL_STACK, false, false);
    report.check("every pair that can be direct is; exceptions: " + notDirect, notDirect.isEmpty());
    report.check("every pair answers both ways; exceptions: " + unanswered, unanswered.isEmpty());
    return report.holds();
  }

  private void row(RouterKind first, RouterKind second, boolean isPrivate, boolean mustBeDirect) {
    sites.rebuild(first, second, isPrivate);
    NodePair pair = sites.pairs(1).get(0);
    JsonObject path = NodeProcess.await(pair.left().upgrade(pair.right(), WAIT_MILLIS));
    boolean isDirect = RoutedNode.isDirect(path);
    report.say(String.format(
            ROW,
            first.label(),
            second.label(),
            isPrivate ? "private" : "open",
            path.getString("kind"),
            isDirect ? path.getLong("millis") : "",
            path.getString("reason"))
        .stripTrailing());
    String name = first.label() + " to " + second.label();
    if (mustBeDirect && !isDirect) {
      notDirect.add(name);
    }
    if (path.getString("kind").equals("FAILED")
        || !NodeProcess.await(pair.left().isAnsweredBy(pair.right()))
        || !NodeProcess.await(pair.right().isAnsweredBy(pair.left()))) {
      unanswered.add(name);
    }
  }
}
