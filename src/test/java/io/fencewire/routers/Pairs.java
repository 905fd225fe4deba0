package io.fencewire.routers;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Every node asks every other one, ten times. */
final class Pairs {
  private static final int TIMES = 10;
  private static final double FIRST_MILLIS = 2_000;
  private static final double HALF_MILLIS = 300;

  /** The way through another node is twice as long as a direct one; so two trips take this. */
  private static final double TWO_TRIPS = 4;

  private final Spans connected = new Spans("the first, connected already");
  private final Spans common = new Spans("the first, with a common peer");
  private final Spans strange = new Spans("the first, without a common peer");
  private final Spans sought = new Spans("the first, not connected before");
  private final Spans direct = new Spans("later, directly");
  private final Spans relayed = new Spans("later, through another node");
  private final Set<String> failures = new TreeSet<>();

  /** Asks, prints the figures, and answers whether they are as they should be. */
  boolean run(Site site) {
    Map<Place, Set<String>> neighbours = site.neighbours();
    for (Place asker : site.places()) {
      for (Place asked : site.places()) {
        if (asker != asked) {
          boolean hasCommon =
              neighbours.get(asker).stream().anyMatch(neighbours.get(asked)::contains);
          ask(asker, asked, hasCommon);
        }
      }
    }
    Report report = new Report();
    report.say(Spans.HEAD);
    List.of(connected, common, strange, sought, direct, relayed).forEach(report::say);
    failures.forEach(report::say);
    report.check("all are answered", failures.isEmpty());
    report.check(
        "the first of each pair within 2 s",
        Math.max(connected.within(1), sought.within(1)) <= FIRST_MILLIS);
    report.check(
        "half of those that were not connected within 0.3 s", sought.within(0.5) <= HALF_MILLIS);
    report.check(
        "later ones take one round trip", relayed.within(0.5) < TWO_TRIPS * direct.within(0.5));
    return report.holds();
  }

  private void ask(Place asker, Place asked, boolean hasCommon) {
    boolean before = isConnected(asker, asked, true) || isConnected(asker, asked, false);
    if (!before) {
      Site.awaitIdleCpu();
    }
    JsonObject told =
        asker.ask("ask", new JsonObject().put("peer", asked.identity()).put("times", TIMES));
    Spans later = isConnected(asker, asked, false) ? direct : relayed;
    List<Double> millis = told.getJsonArray("millis").stream()
        .map(one -> ((Number) one).doubleValue())
        .toList();
    Spans first = before ? connected : hasCommon ? common : strange;
    first.add(millis.get(0));
    if (!before) {
      sought.add(millis.get(0));
    }
    millis.stream().skip(1).forEach(later::add);
    first.addFailed(told.getJsonArray("failures").size());
    told.getJsonArray("failures")
        .forEach(failure -> failures.add(asker.name() + " (" + asker.kind() + ") asks "
            + asked.name() + " (" + asked.kind() + "): " + failure));
  }

  private static boolean isConnected(Place asker, Place asked, boolean through) {
    return asker.peers().stream()
        .anyMatch(peer -> peer.getString("peer").equals(asked.identity())
            && peer.getBoolean("through") == through);
  }
}
