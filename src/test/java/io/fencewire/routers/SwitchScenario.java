package io.fencewire.routers;

import io.fencewire.routers.SiteNetwork.NodePair;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Requests in both directions, whose own traffic makes their connections direct. */
final class SwitchScenario {
  private static final int PAIRS = 25;
  private static final int AT_ONCE = 5;

  /** Each end has so many requests open at a time. */
  private static final int LANES = 8;

  /** A handler takes up to so long, so that some are at work when the path changes. */
  private static final int HANDLER_MILLIS = 200;

  private final SiteNetwork sites;
  private long requests;

  SwitchScenario(SiteNetwork sites) {
    this.sites = sites;
  }

  /** Sends at least so many requests, and returns whether each ran once and was answered. */
  boolean run(long atLeast) {
    sites.rebuild(RouterKind.DROP, RouterKind.DROP, false);
    List<NodePair> pairs = sites.pairs(PAIRS);
    long times = (atLeast - 1) / (2L * PAIRS * LANES) + 1;
    Map<String, Long> ends = new TreeMap<>();
    int switched = 0;
    for (int first = 0; first < PAIRS; first += AT_ONCE) {
      List<NodePair> round = pairs.subList(first, first + AT_ONCE);
      List<CompletableFuture<JsonObject>> working = new ArrayList<>();
      for (NodePair pair : round) {
        working.add(work(pair.left(), pair.right(), times));
        working.add(work(pair.right(), pair.left(), times));
      }
      for (CompletableFuture<JsonObject> one : working) {
        NodeProcess.await(one)
            .getJsonArray("ends")
            .forEach(end -> ends.merge(((JsonArray) end).getString(3), 1L, Long::sum));
      }
      for (NodePair pair : round) {
        switched += RoutedNode.isDirect(pair.left().path(pair.right())) ? 1 : 0;
      }
    }
    Map<String, Integer> runs = runs(pairs);
    Report report = new Report();
    report.check(
        switched + " of " + PAIRS + " pairs are direct when their requests end",
        switched >= 0.9 * PAIRS);
    report.check(
        "all " + requests + " requests are answered: " + ends,
        ends.equals(Map.of("answered", requests)));
    report.check(
        "the handlers have seen " + runs.size() + " requests, each once",
        runs.size() == requests && runs.values().stream().allMatch(count -> count == 1));
    return report.holds();
  }

  private CompletableFuture<JsonObject> work(HostedNode from, HostedNode to, long times) {
    JsonObject command = new JsonObject()
        .put("peers", new JsonArray(Collections.nCopies(LANES, to.identity())))
        .put("first", requests)
        .put("times", times)
        .put("millis", HANDLER_MILLIS);
    requests += LANES * times;
    return from.begin("work", command);
  }

  /** How often a handler has seen each request. */
  private static Map<String, Integer> runs(List<NodePair> pairs) {
    Map<String, Integer> runs = new HashMap<>();
    pairs.stream()
        .flatMap(pair -> Stream.of(pair.left(), pair.right()))
        .distinct()
        .flatMap(node -> node.ask("seen", new JsonObject()).getJsonObject("seen").stream())
        .forEach(one -> runs.merge(one.getKey(), (Integer) one.getValue(), Integer::sum));
    return runs;
  }
}
