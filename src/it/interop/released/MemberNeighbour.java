package released;

import io.fencewire.NetworkOwner;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.Topic;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A {@link Neighbour} in a private network, with copies, groups and read rights. */
public class MemberNeighbour extends Neighbour {
  final Topic<Envelope<Buffer>> orders = network.topic("orders").withHeaders();

  MemberNeighbour(Vertx vertx, PeerNetwork network) {
    super(vertx, network);
  }

  /** Takes the arguments of {@link Neighbour#main}. */
  public static void main(String[] args) throws Exception {
    run(args, MemberNeighbour::new);
  }

  @Override
  Object carryOut(String[] order) throws Exception {
    return switch (order[0]) {
      case "copy" -> outcome(network.publish(order[1], Buffer.buffer("tea"), copyAt(order[2])));
      case "flush" -> outcome(network.flush(copyAt(order[1])));
      case "state" -> network.membership().status(PeerId.parse(order[1])).state();
      // Nothing dials this address: "bootstrap" replaces it once the hub has its port.
      case "create" ->
        await(NetworkOwner.create(
            vertx, order[1], "shops", Integer.parseInt(order[2]), "127.0.0.1:1"));
      case "owner" -> administer(await(NetworkOwner.open(vertx, order[1])), order[2], order[3]);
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

  private static String administer(NetworkOwner owner, String command, String argument)
      throws Exception {
    return switch (command) {
      case "bootstrap" -> outcome(owner.setBootstrap(argument.split(",")));
      case "allow" ->
        outcome(owner.setRole(
            new RoleRights("till", List.of(argument.split(",")), List.of("*"), List.of("*"))));
      case "invite" -> await(owner.invite(argument, "till"));
      case "remove" -> outcome(owner.remove(argument));
      default -> throw new IllegalArgumentException("no such command");
    };
  }

  private static PublishOptions copyAt(String replica) {
    return new PublishOptions().setReplicas(PeerId.parse(replica)).setTimeout(PATIENCE);
  }

  static String outcome(Future<?> call) throws Exception {
    return await(call.map("ok").otherwise(Throwable::getMessage));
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
