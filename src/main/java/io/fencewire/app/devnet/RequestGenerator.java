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
 * The requests of a run: each node asks each other one, in a random order and again and again. They
 * are so few that the rest of the load hardly notices. It uses what any application uses, and lives
 * on one event loop.
 */
final class RequestGenerator {
  /**
   * So many may be open at a time; then the next ones wait. All nodes share the processors, and a
   * request to a node that is not connected costs some handshakes.
   */
  private static final int OPEN_MAX = 4;

  private static final String TOPIC = "devnet";
  private static final long PAUSE_MILLIS = 100;
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** When a request has failed, it is known by then which connections ended, and how late threads were. */
  private static final long KNOWN_MILLIS = 3_000;

  private final Vertx vertx;
  private final List<PeerNetwork> networks;
  private final List<PeerId> peers;
  private final LongSupplier unrest;
  private final List<Integer> pairs;
  private final RequestLedger book = new RequestLedger();
  private int open;
  private int unjudged;
  private long timer = -1;
  private boolean over;

  /**
   * Requests between these nodes.
   *
   * @param networks what an application beside each node uses
   * @param peers their identities, in the same order
   * @param unrest a number that grows whenever a request may fail through no fault of a node
   */
  RequestGenerator(
      Vertx vertx,
      List<PeerNetwork> networks,
      List<PeerId> peers,
      LongSupplier unrest,
      RandomGenerator random) {
    this.vertx = vertx;
    this.networks = List.copyOf(networks);
    this.peers = List.copyOf(peers);
    this.unrest = unrest;
    int nodes = networks.size();
    this.pairs = new ArrayList<>(IntStream.range(0, nodes * nodes)
        .filter(pair -> pair / nodes != pair % nodes)
        .boxed()
        .toList());
    Collections.shuffle(pairs, new Random(random.nextLong()));
  }

  /** Every node answers from now on: with what it was asked, and its number. */
  Future<Void> handle() {
    List<Future<?>> handled = new ArrayList<>();
    for (int i = 0; i < networks.size(); i++) {
      int node = i;
      handled.add(networks.get(node).handle(TOPIC, request -> {
        book.seen(request.body().getInt(0));
        return Future.succeededFuture(request.body().copy().appendInt(node));
      }));
    }
    return Future.all(handled).mapEmpty();
  }

  /** Begins to ask. */
  void begin() {
    if (!over) {
      timer = vertx.setPeriodic(PAUSE_MILLIS, fired -> {
        if (open < OPEN_MAX) {
          ask(pairs.get(book.asked() % pairs.size()));
        }
      });
    }
  }

  private void ask(int pair) {
    int from = pair / networks.size();
    int to = pair % networks.size();
    int number = book.ask();
    long asked = System.nanoTime();
    long before = unrest.getAsLong();
    Buffer question = Buffer.buffer().appendInt(number);
    open++;
    networks
        .get(from)
        .request(peers.get(to), TOPIC, question, PATIENCE)
        .onSuccess(answer -> {
          open--;
          boolean right = answer.equals(question.copy().appendInt(to));
          book.answered(number, right, System.nanoTime() - asked);
        })
        .onFailure(problem -> {
          open--;
          unjudged++;
          vertx.setTimer(KNOWN_MILLIS, known -> {
            unjudged--;
            book.failed(
                number,
                problem instanceof PeerException end && !end.mayHaveBeenProcessed(),
                unrest.getAsLong() != before,
                "node " + from + " asked node " + to + ": " + problem.getMessage());
          });
        });
  }

  /** Asks no more; completes when all that were asked have ended. */
  Future<Void> finish() {
    over = true;
    vertx.cancelTimer(timer);
    return ConditionPoller.isTrue(vertx, PATIENCE.toMillis() + 5_000, () -> open + unjudged == 0)
        .mapEmpty();
  }

  /** What became of them. */
  RequestLedger book() {
    return book;
  }
}
