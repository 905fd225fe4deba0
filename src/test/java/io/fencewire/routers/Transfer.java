package io.fencewire.routers;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Long streams between nodes that nobody can dial. */
final class Transfer {
  /** How many bytes a second each relay passes on. */
  static final long PASS = 4 * 1024 * 1024;

  private static final long WARM_UP_BYTES = 16 * 1024 * 1024;
  private static final int STREAMS = 8;
  private static final int PAIRS = 8;
  private static final double PING_MILLIS = 100;
  private static final double TOLERANCE = 0.1;

  private final Site site;
  private double slowestPing;

  Transfer(Site site) {
    this.site = site;
  }

  /** Sends so many bytes, prints how fast they went, and answers whether all is as it should be. */
  boolean run(long bytes) {
    List<Place> hidden = site.hidden();
    Report report = new Report();
    await(List.of(push(hidden.get(0), hidden.get(1), 1, WARM_UP_BYTES)));
    Site.awaitIdleCpu();
    slowestPing = 0;
    double seconds = await(List.of(push(hidden.get(0), hidden.get(1), 1, bytes)));
    double rate = bytes / seconds / PASS;
    report.say(String.format(
        "one stream: %d MiB in %.1f s, %.2f of the relay's rate; slowest ping between relays %.1f ms",
        bytes >> 20, seconds, rate, slowestPing));
    report.check("the stream is complete, at the relay's rate", Math.abs(rate - 1) <= TOLERANCE);

    // One at a time: on two cores, twelve cold JVMs need over 5 s for all these handshakes at once.
    for (int i = 0; i < PAIRS; i++) {
      Site.awaitIdleCpu();
      await(List.of(pushPair(hidden, i, 1, 1)));
    }
    slowestPing = 0;
    List<CompletableFuture<JsonObject>> all = new ArrayList<>();
    long each = bytes / STREAMS / PAIRS;
    for (int i = 0; i < PAIRS; i++) {
      all.add(pushPair(hidden, i, STREAMS, each));
    }
    seconds = await(all);
    report.say(String.format(
        "%d streams between each of %d pairs: %d MiB in %.1f s; slowest ping between relays %.1f ms",
        STREAMS, PAIRS, bytes >> 20, seconds, slowestPing));
    report.check("the relays' own pings stay below 100 ms", slowestPing < PING_MILLIS);
    return report.holds();
  }

  private static CompletableFuture<JsonObject> pushPair(
      List<Place> hidden, int pair, int streams, long bytes) {
    int from = pair % hidden.size();
    int to = (from + 1 + pair / hidden.size()) % hidden.size();
    return push(hidden.get(from), hidden.get(to), streams, bytes);
  }

  private static CompletableFuture<JsonObject> push(Place from, Place to, int streams, long bytes) {
    return from.begin(
        "push",
        new JsonObject().put("peer", to.identity()).put("streams", streams).put("bytes", bytes));
  }

  /** Returns the slowest one's seconds. Throws if a stream fails, or its length or checksum is wrong. */
  private double await(List<CompletableFuture<JsonObject>> all) {
    List<Place> relays =
        site.places().stream().filter(place -> place.kind().isDialable()).toList();
    Set<String> identities = relays.stream().map(Place::identity).collect(Collectors.toSet());
    while (!all.stream().allMatch(CompletableFuture::isDone)) {
      Site.pause(1);
      relays.stream()
          .flatMap(place -> place.peers().stream())
          .filter(
              peer -> identities.contains(peer.getString("peer")) && peer.getDouble("rtt") != null)
          .forEach(peer -> slowestPing = Math.max(slowestPing, peer.getDouble("rtt")));
    }
    return all.stream()
        .mapToDouble(one -> one.join().getDouble("seconds"))
        .max()
        .orElse(0);
  }
}
