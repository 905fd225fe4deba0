package io.fencewire.routers;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Nodes that nobody can dial ask one another, while the nodes between them are killed, closed, and
 * disconnected.
 */
final class Losses {
  private static final long PAUSE_SECONDS = 8;
  private static final long END_MILLIS = 100;

  /** A node that was killed takes a while to come back: so many are left in peace. */
  private static final int RELAYS_MIN = 3;

  private static final String ANSWERED = "answered";

  private final Site site;
  private final Map<Place, String> identities = new HashMap<>();
  private final List<Loss> losses = new ArrayList<>();
  private long next;
  private int count;

  /** Something was done to a relay in this time. */
  private record Loss(String what, long from, long to) {}

  Losses(Site site) {
    this.site = site;
    site.places().forEach(place -> identities.put(place, place.identity()));
  }

  /** Asks so often, prints how that ended, and answers whether all is as it should be. */
  boolean run(long requests) {
    begin(0).forEach(CompletableFuture::join); // so that all have met, and their code is compiled
    Site.awaitIdleCpu();
    List<CompletableFuture<JsonObject>> asking = begin(requests);
    while (!asking.stream().allMatch(CompletableFuture::isDone)) {
      Site.pause(PAUSE_SECONDS);
      if (relays() > RELAYS_MIN) {
        busiest().ifPresent(this::lose);
      }
    }
    Map<Long, Integer> seen = seen();
    Report report = new Report();
    Map<String, List<JsonArray>> ends = new TreeMap<>();
    asking.forEach(one -> one.join()
        .getJsonArray("ends")
        .forEach(
            end -> ends.computeIfAbsent(((JsonArray) end).getString(3), any -> new ArrayList<>())
                .add((JsonArray) end)));
    report.say(losses.size() + " losses: " + losses.stream().map(Loss::what).toList());
    report.say(String.format("%-38s%10s%10s%22s", "end", "requests", "seen", "ms after the loss"));
    ends.forEach((end, all) -> report.say(String.format(
        "%-38s%10d%10d%22s",
        end,
        all.size(),
        all.stream().filter(one -> seen.containsKey(one.getLong(0))).count(),
        end.equals(ANSWERED) ? "" : latest(all))));
    ends.values().stream()
        .flatMap(List::stream)
        .filter(this::isLate)
        .forEach(late -> report.say(String.format(
            "late: %s, %s, from %s to %s",
            late.getString(4), late.getString(3), clock(late.getLong(1)), clock(late.getLong(2)))));
    report.check("there were losses, and answers", !losses.isEmpty() && ends.containsKey(ANSWERED));
    report.check(
        "no handler has seen a request twice",
        seen.values().stream().allMatch(times -> times == 1));
    report.check(
        "no handler has seen a request that was reported as not seen",
        none(ends, "not seen", one -> seen.containsKey(one.getLong(0))));
    report.check(
        "a handler has seen all that were answered",
        none(ends, ANSWERED, one -> !seen.containsKey(one.getLong(0))));
    report.check(
        "no answer was wrong, and all failures have a name",
        ends.keySet().stream().allMatch(end -> end.equals(ANSWERED) || end.endsWith(" seen")));
    report.check(
        "each that was lost has ended within " + END_MILLIS + " ms",
        ends.values().stream().flatMap(List::stream).noneMatch(this::isLate));
    if (!report.holds()) {
      site.record();
    }
    return report.holds();
  }

  private static boolean none(
      Map<String, List<JsonArray>> ends,
      String kind,
      java.util.function.Predicate<JsonArray> wrong) {
    return ends.entrySet().stream()
        .filter(entry -> entry.getKey().contains(kind))
        .flatMap(entry -> entry.getValue().stream())
        .noneMatch(wrong);
  }

  private List<CompletableFuture<JsonObject>> begin(long requests) {
    List<Place> hidden = site.hidden();
    long times = requests / (hidden.size() * (hidden.size() - 1L)) + 1;
    List<CompletableFuture<JsonObject>> asking = new ArrayList<>();
    for (Place asker : hidden) {
      List<String> peers =
          hidden.stream().filter(other -> other != asker).map(identities::get).toList();
      asking.add(asker.begin(
          "work",
          new JsonObject()
              .put("peers", new JsonArray(peers))
              .put("first", next)
              .put("times", times)));
      next += times * peers.size();
    }
    return asking;
  }

  private Map<Long, Integer> seen() {
    Map<Long, Integer> all = new HashMap<>();
    for (Place place : site.hidden()) {
      place
          .ask("seen", new JsonObject())
          .getJsonObject("seen")
          .forEach(one -> all.merge(
              Long.valueOf(one.getKey()), ((Number) one.getValue()).intValue(), Integer::sum));
    }
    return all;
  }

  /** How many nodes can stand between others now. */
  private long relays() {
    return site.places().stream()
        .filter(place -> place.kind().isDialable() && place.isReady())
        .count();
  }

  /** The node through which most of the connections run. */
  private Optional<Place> busiest() {
    Map<String, Integer> relays = new HashMap<>();
    site.hidden()
        .forEach(place -> place.peers().stream()
            .filter(peer -> peer.getBoolean("through"))
            .forEach(peer -> relays.merge(peer.getString("relay"), 1, Integer::sum)));
    return site.places().stream()
        .filter(place -> relays.containsKey(identities.get(place)) && place.isReady())
        .max(Comparator.comparing(place -> relays.get(identities.get(place))));
  }

  private void lose(Place relay) {
    String what = List.of("killed", "closed", "disconnected").get(count++ % 3);
    long begun = System.nanoTime();
    switch (what) {
      case "killed" -> relay.kill();
      case "closed" -> relay.ask("close", new JsonObject());
      default ->
        site.hidden()
            .get(count % site.hidden().size())
            .ask("drop", new JsonObject().put("peer", identities.get(relay)));
    }
    losses.add(new Loss(relay.name() + " " + what + " " + clock(begun), begun, System.nanoTime()));
    if (!what.equals("disconnected")) {
      relay.kill();
      Site.pause(1); // a JVM that starts takes the processors from those that are measured
      site.start(relay);
    }
  }

  private String latest(List<JsonArray> all) {
    return String.format(
        "%.1f", all.stream().mapToDouble(this::lateMillis).max().orElse(0));
  }

  /** A path was lost, and the request did not end at once. */
  private boolean isLate(JsonArray end) {
    return end.getString(3).startsWith("TIMEOUT")
        || (end.getString(3).startsWith("PEER_GONE") && lateMillis(end) > END_MILLIS);
  }

  /** The time of day, as logs have it. */
  private static Instant clock(long nanos) {
    return Instant.now().minusNanos(System.nanoTime() - nanos).truncatedTo(ChronoUnit.MILLIS);
  }

  /** How long after the last loss a request has ended that was open then. */
  private double lateMillis(JsonArray end) {
    long at = end.getLong(2);
    long since = losses.stream()
        .filter(loss -> at - loss.from >= 0)
        .mapToLong(loss -> Math.max(loss.to, end.getLong(1)))
        .max()
        .orElse(end.getLong(1));
    return Math.max(0, at - since) / 1e6;
  }
}
