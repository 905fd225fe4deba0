package io.fencewire.app.devnet;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Sends requests between all pairs of nodes, repeatedly and in random order. The rate is low enough
 * not to disturb the other load. It uses only the public API, and runs on one event loop.
 */
final class RequestGenerator {
  /**
   * The limit of requests in flight. All nodes share the CPUs, and a request to a node that is not
   * connected costs several handshakes.
   */
  private static final int OPEN_MAX = 4;

  private static final String TOPIC = "devnet";
  private static final long PAUSE_MILLIS = 100;
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The delay before a failure is classified, so that closes and lag are known by then. */
  private static final long KNOWN_MILLIS = 3_000;

  private final Vertx vertx;
  private final List<PeerNetwork> networks;
  private final List<PeerId> peers;
  private final LongSupplier disturbances;
  private final List<Integer> pairs;
  private final RequestLedger ledger = new RequestLedger();
  private int open;
  private int unjudged;
  private long timer = -1;
  private boolean over;

  /**
   * Requests between these nodes.
   *
   * @param networks what an application beside each node uses
   * @param peers their identities, in the same order
   * @param disturbances a number that grows whenever a request may fail through no fault of a node
   */
  RequestGenerator(
      Vertx vertx,
      List<PeerNetwork> networks,
      List<PeerId> peers,
      LongSupplier disturbances,
      RandomGenerator random) {
    this.vertx = vertx;
    this.networks = List.copyOf(networks);
    this.peers = List.copyOf(peers);
    this.disturbances = disturbances;
    int nodes = networks.size();
    this.pairs = new ArrayList<>(IntStream.range(0, nodes * nodes)
        .filter(pair -> pair / nodes != pair % nodes)
        .boxed()
        .toList());
    Collections.shuffle(pairs, new Random(random.nextLong()));
  }

  /** Registers a handler on every node. It echoes the request and appends the node's number. */
  Future<Void> handle() {
    List<Future<?>> handled = new ArrayList<>();
    for (int i = 0; i < networks.size(); i++) {
      int node = i;
      handled.add(networks.get(node).handle(TOPIC, request -> {
        ledger.seen(request.body().getInt(0));
        return Future.succeededFuture(request.body().copy().appendInt(node));
      }));
    }
    return Future.all(handled).mapEmpty();
  }

  /** Starts sending requests. */
  void begin() {
    if (!over) {
      timer = vertx.setPeriodic(PAUSE_MILLIS, fired -> {
        if (open < OPEN_MAX) {
          ask(pairs.get(ledger.asked() % pairs.size()));
        }
      });
    }
  }

  private void ask(int pair) {
    int from = pair / networks.size();
    int to = pair % networks.size();
    int number = ledger.ask();
    long asked = System.nanoTime();
    long before = disturbances.getAsLong();
    Buffer question = Buffer.buffer().appendInt(number);
    open++;
    networks
        .get(from)
        .request(peers.get(to), TOPIC, question, TIMEOUT)
        .onSuccess(answer -> {
          open--;
          boolean right = answer.equals(question.copy().appendInt(to));
          ledger.answered(number, right, System.nanoTime() - asked);
        })
        .onFailure(problem -> {
          open--;
          unjudged++;
          vertx.setTimer(KNOWN_MILLIS, known -> {
            unjudged--;
            ledger.failed(
                number,
                problem instanceof PeerException end && !end.mayHaveBeenProcessed(),
                disturbances.getAsLong() != before,
                "node " + from + " asked node " + to + ": " + problem.getMessage());
          });
        });
  }

  /** Stops sending; completes when all requests have ended. */
  Future<Void> finish() {
    over = true;
    vertx.cancelTimer(timer);
    return ConditionPoller.isTrue(vertx, TIMEOUT.toMillis() + 5_000, () -> open + unjudged == 0)
        .mapEmpty();
  }

  /** The outcomes so far. */
  RequestLedger ledger() {
    return ledger;
  }
}
