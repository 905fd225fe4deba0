package io.fencewire.app.devnet;

import io.fencewire.api.PeerNetwork;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.app.devnet.CloseChecker.Excuse;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Runs many full nodes in one process, over TCP on loopback. It bootstraps them from the first
 * node, generates load, and audits the result. It runs on one event loop; the nodes have their own.
 */
public final class DevnetRunner {
  private static final long CONNECT_MILLIS = 60_000;

  /** After so long without a delivery, what is missing is lost. */
  private static final long QUIET_MILLIS = 20_000;

  private static final long SWEEP_MILLIS = 1_000;
  private static final int MISHAPS_MAX = 50;

  private final Vertx vertx;
  private final DevnetOptions options;
  private final ProgressDisplay table;
  private final long begun = System.nanoTime();
  private final List<DevnetNode> nodes;
  private final MachineLag machine = new MachineLag();
  private final ConnectivityCheck formation;
  private final DevnetAuditor auditor;
  private final PublishGenerator traffic;
  private final RequestGenerator requests;
  private final SendDelayer late;
  private final DevnetShutdown ending;
  private final List<String> mishaps = new ArrayList<>();
  private boolean saidFormed;

  private DevnetRunner(
      Vertx vertx, DevnetOptions options, DevnetPayloads items, ProgressDisplay table) {
    this.vertx = vertx;
    this.options = options;
    this.table = table;
    this.nodes = IntStream.range(0, options.nodes())
        .mapToObj(number -> new DevnetNode(vertx, number, options.seed()))
        .toList();
    this.formation = new ConnectivityCheck(
        nodes.size(), options.peersMin(), options.formsWithin().toNanos(), machine.loops());
    List<PeerId> peers = nodes.stream().map(DevnetNode::peerId).toList();
    this.auditor = new DevnetAuditor(peers, formation, machine);
    SplittableRandom random = new SplittableRandom(options.seed());
    List<PeerNetwork> networks = nodes.stream().map(DevnetNode::network).toList();
    this.traffic = new PublishGenerator(vertx, networks, items, random.split());
    this.requests =
        new RequestGenerator(vertx, networks, peers, this::disturbances, random.split());
    long holdMaxMillis = options.delayMax().toMillis();
    this.late = new SendDelayer(vertx, options.late(), holdMaxMillis, random.split());
    this.ending = new DevnetShutdown(vertx, nodes, this::mishap);
  }

  /**
   * Runs one devnet to its end.
   *
   * @param vertx its own; an exception that nobody handles in it is reported as a mishap
   * @param out where the run is shown
   * @param terminal whether that is a terminal
   * @throws IllegalArgumentException if the input file is no good
   */
  public static Future<DevnetReport> run(
      Vertx vertx, DevnetOptions options, PrintStream out, boolean terminal) {
    DevnetPayloads items = options.input() == null
        ? DevnetPayloads.numbered()
        : DevnetPayloads.ofFile(options.input());
    out.println("devnet of " + options.nodes() + " nodes, seed " + options.seed());
    out.println(ReportFormatter.conditions(options));
    ProgressDisplay table = new ProgressDisplay(out, terminal);
    Context loop = vertx.getOrCreateContext();
    Promise<DevnetReport> promise = Promise.promise();
    loop.runOnContext(
        turn -> new DevnetRunner(vertx, options, items, table).run(loop).onComplete(promise));
    return promise.future();
  }

  private Future<DevnetReport> run(Context loop) {
    vertx.exceptionHandler(
        problem -> loop.runOnContext(turn -> mishap("unhandled exception: " + problem)));
    options.rotationObstacle().ifPresent(why -> table.say("expect no rotation: " + why));
    listen();
    late.begin();
    long timer = vertx.setPeriodic(SWEEP_MILLIS, fired -> everySecond());
    return machine
        .watchLoops(vertx, this::sinceBegun)
        .compose(watched -> start())
        .compose(started -> requests.handle())
        .compose(started -> openDashboard())
        .compose(started -> everyoneConnects())
        .compose(connected -> {
          isFormationDecided().onSuccess(decided -> requests.begin());
          return publish();
        })
        .compose(published -> isFormationDecided())
        .compose(decided -> end())
        .eventually(() -> {
          vertx.cancelTimer(timer);
          return Future.join(nodes.stream().map(DevnetNode::stop).toList());
        });
  }

  private void listen() {
    for (int i = 0; i < nodes.size(); i++) {
      int node = i;
      nodes.get(node).network().onEvent(event -> auditor.hear(node, event, sinceBegun()));
    }
    traffic.subscribe();
  }

  /** Starts the nodes in order. The first is the bootstrap node of the others. */
  private Future<Void> start() {
    Future<Void> started = nodes
        .get(0)
        .start(options, List.of())
        .onSuccess(first -> machine.watchHandshakes(vertx, this::sinceBegun));
    for (DevnetNode node : nodes.subList(1, nodes.size())) {
      started = started.compose(before -> {
        List<ListenAddress> bootstrap = List.of(nodes.get(0).listening());
        return node.start(options, bootstrap);
      });
    }
    return started.onSuccess(all -> formation.begins(sinceBegun()));
  }

  private Future<Void> openDashboard() {
    if (options.adminPort() == DevnetOptions.NO_ADMIN) {
      return Future.succeededFuture();
    }
    return openDashboard(options.adminPort()).recover(taken -> openDashboard(0)).mapEmpty();
  }

  private Future<String> openDashboard(int port) {
    List<String> names = nodes.stream().map(DevnetNode::name).toList();
    AdminVerticle page = new AdminVerticle(AdminOptions.at(port), names, new JsonObject());
    return vertx
        .deployVerticle(page)
        .onSuccess(open -> table.say("page: http://127.0.0.1:" + page.port() + "/"));
  }

  private Future<Void> everyoneConnects() {
    return ConditionPoller.isTrue(
            vertx, CONNECT_MILLIS, () -> formation.connectivity().alone() == 0)
        .map(all -> {
          if (!all) {
            mishap("after " + CONNECT_MILLIS / 1_000 + " s "
                + formation.connectivity().alone()
                + " nodes still had no peer, and messages were published anyway");
          }
          return null;
        });
  }

  /** A short run is over before it is known whether the network has formed in time. */
  private Future<Boolean> isFormationDecided() {
    return ConditionPoller.isTrue(vertx, CONNECT_MILLIS, () -> formation.isDecided(sinceBegun()));
  }

  private Future<Void> publish() {
    auditor.watchBegins();
    return traffic
        .run(options.time(), options.rate())
        .compose(over -> traffic.settle(QUIET_MILLIS))
        .map(all -> {
          auditor.watchEnds();
          return null;
        });
  }

  private Future<DevnetReport> end() {
    return requests
        .finish()
        .compose(finished -> late.finish())
        .compose(finished -> ending.linger())
        .compose(finished -> {
          auditor.shutdownBegins(sinceBegun());
          return ending.drain();
        })
        .compose(drained -> ending.totals())
        .map(totals -> {
          auditor.finish();
          return report(totals);
        });
  }

  private DevnetReport report(CounterTotals totals) {
    if (traffic.refused() > 0) {
      mishap(
          traffic.refused() + " messages could not be published; the first: " + traffic.refusal());
    }
    return new DevnetReport(
        options,
        options.time().toMillis() / 1_000.0,
        formation.report(),
        connections(),
        gossip(),
        requests.ledger().report(),
        totals.sends(),
        late.counts(),
        auditor.closes(),
        new DevnetReport.Findings(auditor.unexplained(), auditor.contradictions(), auditor.told()),
        new DevnetReport.MachineLate(
            Math.round(machine.loops().total() / 1e6) / 1e3,
            auditor.excused(Excuse.LOST_GOODBYE),
            auditor.excused(Excuse.SLOW_HANDSHAKE)),
        new DevnetReport.Leaks(totals.leakedTimers(), totals.leakedConnections()),
        totals.counters(),
        List.copyOf(mishaps));
  }

  private DevnetReport.Connections connections() {
    int closed = auditor.closes().values().stream().mapToInt(Integer::intValue).sum();
    List<MinMaxGauge> peers = IntStream.range(0, nodes.size())
        .mapToObj(node -> auditor.counters(node).peers())
        .toList();
    return new DevnetReport.Connections(
        auditor.opened(),
        closed,
        auditor.relayed(),
        auditor.circuitsEnded(),
        auditor.live().min(),
        auditor.live().max(),
        peers.stream().mapToInt(MinMaxGauge::min).min().orElse(0),
        peers.stream().mapToInt(MinMaxGauge::max).max().orElse(0));
  }

  private DevnetReport.Gossip gossip() {
    DeliveryLedger ledger = traffic.ledger();
    return new DevnetReport.Gossip(
        ledger.published(),
        ledger.expected(),
        ledger.delivered(),
        ledger.twice(),
        ledger.corrupt(),
        ledger.latencyMillis(50),
        ledger.latencyMillis(99));
  }

  private void everySecond() {
    auditor.sweep(sinceBegun());
    sayWhenFormed();
    DeliveryLedger ledger = traffic.ledger();
    List<ProgressDisplay.Row> rows =
        IntStream.range(0, nodes.size()).mapToObj(this::row).toList();
    table.show(new ProgressDisplay.Moment(
        sinceBegun() / 1_000_000_000,
        rows,
        auditor.live().now(),
        formation.connectivity(),
        new ProgressDisplay.Progress(ledger.published(), ledger.delivered(), ledger.expected()),
        auditor.unexplained()));
  }

  private void sayWhenFormed() {
    boolean decided = formation.isDecided(sinceBegun());
    Double seconds = formation.report().seconds();
    if (decided && seconds != null && !saidFormed) {
      saidFormed = true;
      table.say(String.format(Locale.ROOT, "formed %.1f s after the last node's start", seconds));
    }
  }

  private ProgressDisplay.Row row(int node) {
    NodeCounters counters = auditor.counters(node);
    return new ProgressDisplay.Row(
        nodes.get(node).name(),
        counters.inbound(),
        counters.outbound(),
        counters.rotations(),
        traffic.ledger().deliveredTo(node));
  }

  /** Increases whenever something happens that may make a correct node fail a request. */
  private long disturbances() {
    return auditor.ended() + machine.loops().total() + machine.handshakes().total();
  }

  private void mishap(String what) {
    if (mishaps.size() < MISHAPS_MAX) {
      mishaps.add(what);
    }
  }

  private long sinceBegun() {
    return System.nanoTime() - begun;
  }
}
