package io.fencewire.routers;

import io.fencewire.routers.SiteNetwork.NodePair;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Many pairs behind each kind of router: how many become direct, and outlive the hub? */
final class PunchScenario {
  private static final long DIRECT_MILLIS = 3_000;
  private static final long WAIT_MILLIS = 5_000;
  private static final double DIRECT_SHARE = 0.95;

  /** More concurrent handshakes would measure the machine's processors. */
  private static final int AT_ONCE = 4;

  private final SiteNetwork sites;
  private final Report report = new Report();

  PunchScenario(SiteNetwork sites) {
    this.sites = sites;
  }

  /** Tries so many pairs for each kind, and returns whether all is as it should be. */
  boolean run(int count) {
    punch(RouterKind.DROP, count);
    punch(RouterKind.REJECT, count);
    punch(RouterKind.NO_FILTER, count);
    punch(RouterKind.IPV6_FIREWALL, count);
    stayRelayed(RouterKind.RANDOM_PORTS, Math.min(count, AT_ONCE));
    return report.holds();
  }

  private void punch(RouterKind kind, int count) {
    sites.rebuild(kind, kind, false);
    List<NodePair> pairs = sites.pairs(count);
    List<JsonObject> paths = upgrade(kind, pairs);
    Spans times = new Spans(kind.label());
    List<NodePair> direct = new ArrayList<>();
    int inTime = 0;
    for (int i = 0; i < count; i++) {
      if (RoutedNode.isDirect(paths.get(i))) {
        long millis = paths.get(i).getLong("millis");
        direct.add(pairs.get(i));
        times.add((double) millis);
        inTime += millis <= DIRECT_MILLIS ? 1 : 0;
      }
    }
    report.check(
        String.format(
            "%d of %d are direct within 3 s of openStream; median %.0f ms, slowest %.0f ms",
            inTime, count, times.within(0.5), times.within(1)),
        inTime >= DIRECT_SHARE * count);
    sites.killHub();
    Site.pause(2);
    long answered = answered(direct);
    report.check(
        answered + " of " + direct.size() + " answer both ways after the hub is killed",
        answered == direct.size());
  }

  private void stayRelayed(RouterKind kind, int count) {
    sites.rebuild(kind, kind, false);
    List<NodePair> pairs = sites.pairs(count);
    report.check(
        "all stay relayed",
        upgrade(kind, pairs).stream().allMatch(path -> path.getString("kind").equals("RELAYED")));
    report.check("all answer both ways", answered(pairs) == count);
  }

  private List<JsonObject> upgrade(RouterKind kind, List<NodePair> pairs) {
    List<JsonObject> paths = each(pairs, pair -> pair.left().upgrade(pair.right(), WAIT_MILLIS));
    Map<String, Integer> counts = new TreeMap<>();
    paths.forEach(path -> counts.merge(
        (path.getString("kind") + " " + path.getString("reason")).strip(), 1, Integer::sum));
    report.say("\n" + kind.label() + ": " + counts);
    return paths;
  }

  private static long answered(List<NodePair> pairs) {
    Function<NodePair, CompletableFuture<Boolean>> bothWays = pair -> pair.left()
        .isAnsweredBy(pair.right())
        .thenCombine(pair.right().isAnsweredBy(pair.left()), Boolean::logicalAnd);
    return each(pairs, bothWays).stream().filter(Boolean::booleanValue).count();
  }

  private static <T> List<T> each(
      List<NodePair> pairs, Function<NodePair, CompletableFuture<T>> action) {
    List<CompletableFuture<T>> begun = new ArrayList<>();
    for (NodePair pair : pairs) {
      if (begun.size() >= AT_ONCE) {
        NodeProcess.await(begun.get(begun.size() - AT_ONCE));
      }
      begun.add(action.apply(pair));
    }
    return begun.stream().map(NodeProcess::await).toList();
  }
}
