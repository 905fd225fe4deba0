package released;

import io.fencewire.NetworkOwner;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.Topic;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A {@link ThirdNeighbour} with groups and read rights, compiled against the fourth release. */
public class FourthNeighbour extends ThirdNeighbour {
  private final Vertx vertx;
  final Topic<Envelope<Buffer>> orders = network.topic("orders").withHeaders();

  FourthNeighbour(Vertx vertx, PeerNetwork network) {
    super(vertx, network);
    this.vertx = vertx;
  }

  /** Takes the arguments of {@link Neighbour#main}. */
  public static void main(String[] args) throws Exception {
    run(args, FourthNeighbour::new);
  }

  @Override
  Object carryOut(String[] order) throws Exception {
    return switch (order[0]) {
      case "create" -> await(NetworkOwner.create(vertx, order[1], "shops", 2, "127.0.0.1:1"));
      case "restrict" -> restrict(await(NetworkOwner.open(vertx, order[1])), order[2].split(","));
      case "sell" -> sell(Integer.parseInt(order[1]), Integer.parseInt(order[2]));
      case "stored" -> stored(Integer.parseInt(order[1]));
      case "consume" ->
        consume(PeerId.parse(order[1]), Integer.parseInt(order[2]), Integer.parseInt(order[3]));
      case "letters" ->
        await(network.reader("orders", "billing").deadLetters()).stream()
            .map(letter -> number(letter.messageWithHeaders()))
            .sorted()
            .toList();
      case "lag" -> await(network.groups()).get(0).lag();
      case "peek" -> outcome(network.read(order[1], "peek", message -> Future.succeededFuture()));
      default -> super.carryOut(order);
    };
  }

  private static String restrict(NetworkOwner owner, String[] readable) throws Exception {
    return outcome(owner.setRole(new RoleOptions("till")
        .addRead(readable)
        .addPublish("orders")
        .addHandle("*")
        .addRequest("*")));
  }

  private int sell(int from, int to) throws Exception {
    await(Future.all(IntStream.range(from, to)
        .mapToObj(i -> orders.publish(
            Envelope.of(Buffer.buffer("tea")).setKey("table" + i % 4).addHeader("number", "" + i)))
        .toList()));
    return to;
  }

  /** Replays the orders up to this number. */
  private int stored(int to) throws Exception {
    OrderRange range = new OrderRange(0, to);
    var replay =
        orders.replay().gapHandler(gap -> range.all.tryFail(gap.toString())).handler(range::add);
    await(range.all.future());
    await(replay.cancel());
    return to;
  }

  /** Joins the group until it has had these orders. The first one fails. */
  private int consume(PeerId hub, int from, int to) throws Exception {
    OrderRange range = new OrderRange(from, to);
    ConsumerOptions options = new ConsumerOptions().setHubs(hub).setConcurrency(4);
    PeerNetwork.Subscription instance = await(orders.consume("billing", options, order -> {
      range.add(order);
      return number(order) == from ? Future.failedFuture("no paper") : Future.succeededFuture();
    }));
    await(range.all.future());
    await(instance.cancel());
    return to;
  }

  static int number(Message<Envelope<Buffer>> order) {
    return Integer.parseInt(order.body().headers().get("number"));
  }

  /** Orders that must each come once, without any other. */
  private static final class OrderRange {
    final Promise<Void> all = Promise.promise();
    private final Set<Integer> missing;

    OrderRange(int from, int to) {
      missing = IntStream.range(from, to)
          .boxed()
          .collect(Collectors.toCollection(ConcurrentHashMap::newKeySet));
    }

    void add(Message<Envelope<Buffer>> order) {
      if (!missing.remove(number(order))) {
        all.tryFail("order " + number(order) + " came again");
      } else if (missing.isEmpty()) {
        all.tryComplete();
      }
    }
  }
}
