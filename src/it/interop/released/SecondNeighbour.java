package released;

import io.fencewire.api.Asking;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;

/** A {@link Neighbour} that also uses what the second release added, and is compiled against it. */
public class SecondNeighbour extends Neighbour {
  SecondNeighbour(Vertx vertx, PeerNetwork network) {
    super(vertx, network);
  }

  /** Takes the arguments of {@link Neighbour#main}. */
  public static void main(String[] args) throws Exception {
    run(args, SecondNeighbour::new);
  }

  @Override
  Object carryOut(String[] order) throws Exception {
    return switch (order[0]) {
      case "read" -> read(Integer.parseInt(order[1]), Integer.parseInt(order[2]));
      case "table" -> table();
      case "work" -> work();
      case "jobs" -> jobs(Integer.parseInt(order[1]));
      case "relay" -> relay(PeerId.parse(order[1]));
      default -> super.carryOut(order);
    };
  }

  /** A named reader must get these numbers in order. It leaves the last one unacknowledged. */
  private int read(int first, int last) throws Exception {
    Promise<Integer> reached = Promise.promise();
    int[] next = {first};
    await(network.read("history", "billing", message -> {
      int number = message.body().getInt(0);
      if (number != next[0]) {
        reached.tryFail(number + " came in place of " + next[0]);
      } else if (number == last) {
        reached.tryComplete(last);
        return Promise.<Void>promise().future();
      }
      next[0]++;
      return Future.succeededFuture();
    }));
    return await(reached.future());
  }

  private int table() throws Exception {
    Latest<JsonObject> prices =
        network.topic("prices", Codec.json()).latest(price -> Key.of(price.getString("article")));
    await(prices.complete());
    return prices.size();
  }

  private boolean work() throws Exception {
    await(network.handle(
        "negate", 4, job -> Future.succeededFuture(number(-job.body().getInt(0)))));
    return true;
  }

  /** Gives jobs to any worker; how many were answered correctly. */
  private int jobs(int count) throws Exception {
    List<Future<Buffer>> answers = IntStream.range(0, count)
        .mapToObj(i -> network.request("negate", number(i), new Asking().setPatience(PATIENCE)))
        .toList();
    int right = 0;
    for (int i = 0; i < count; i++) {
      right += await(answers.get(i)).equals(number(-i)) ? 1 : 0;
    }
    return right;
  }

  /** The relay of each connection to this peer. */
  private List<PeerId> relay(PeerId peer) throws Exception {
    return await(network.peers()).stream()
        .filter(one -> one.connection().peer().equals(peer))
        .map(one -> one.connection().address().relay())
        .toList();
  }

  private static Buffer number(int value) {
    return Buffer.buffer().appendInt(value);
  }
}
