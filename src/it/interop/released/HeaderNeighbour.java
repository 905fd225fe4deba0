package released;

import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.Topic;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.stream.IntStream;

/** An application that uses headers, compiled against the fourth release. */
public final class HeaderNeighbour extends Neighbour {

  private final Topic<Envelope<Buffer>> orders = network.topic("envelopes").withHeaders();

  private HeaderNeighbour(Vertx vertx, PeerNetwork network) {
    super(vertx, network);
  }

  /** Like {@link Neighbour#main}. */
  public static void main(String[] args) throws Exception {
    run(args, HeaderNeighbour::new);
  }

  @Override
  Object carryOut(String[] order) throws Exception {
    return switch (order[0]) {
      case "send" ->
        await(Future.all(IntStream.range(0, Integer.parseInt(order[1]))
                .mapToObj(i -> orders.publish(envelope(i)))
                .toList()))
            .size();
      case "receive" -> await(receive(Integer.parseInt(order[1])));
      // A handler that got the envelope would echo it.
      case "echo" ->
        text(await(
            network.requestWithHeaders(PeerId.parse(order[1]), "echo", envelope(7), PATIENCE)));
      case "stamp" ->
        await(network.handleWithHeaders(
                "stamped", (request, headers) -> Future.succeededFuture(envelope(7))))
            != null;
      default -> super.carryOut(order);
    };
  }

  private static Envelope<Buffer> envelope(int number) {
    return Envelope.of(Buffer.buffer("order" + number))
        .setKey("till" + number)
        .addHeader("n", "" + number);
  }

  private static String text(Envelope<Buffer> envelope) {
    return envelope.value() + " " + envelope.key() + " " + envelope.headers().getAll("n");
  }

  private Future<Integer> receive(int count) {
    Promise<Integer> all = Promise.promise();
    int[] next = {0};
    orders.replay().handler(message -> {
      if (!text(message.body()).equals(text(envelope(next[0]++)))) {
        all.tryFail("unexpected: " + text(message.body()));
      } else if (next[0] == count) {
        all.tryComplete(count);
      }
    });
    return all.future();
  }
}
