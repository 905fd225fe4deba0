package released;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A till or a billing service, compiled against the second release. It appends what it does to files. */
public final class ShopNeighbour extends Neighbour {
  private final Vertx vertx;
  private volatile Promise<Integer> sold = Promise.promise();
  private volatile boolean isSelling;
  private volatile boolean retriesTimeouts;
  private volatile @Nullable MessageId lastOrder;
  private volatile int intervalMillis = 2;
  private @Nullable Latest<JsonObject> totals;

  private ShopNeighbour(Vertx vertx, PeerNetwork network) {
    super(vertx, network);
    this.vertx = vertx;
  }

  /** Takes the arguments of {@link Neighbour#main}. */
  public static void main(String[] args) throws Exception {
    run(args, ShopNeighbour::new);
  }

  @Override
  Object carryOut(String[] order) throws Exception {
    switch (order[0]) {
      case "sell" -> {
        Path file = Path.of(order[2]);
        sold = Promise.promise();
        isSelling = true;
        sell(order[1], Files.exists(file) ? Files.readAllLines(file).size() : 0, file);
      }
      case "pause" -> {
        isSelling = false;
        await(sold.future());
      }
      case "retry" -> retriesTimeouts = true;
      case "interval" -> intervalMillis = Integer.parseInt(order[1]);
      case "book" -> book(Path.of(order[1]));
      case "totals" -> {
        Latest<JsonObject> table = totals();
        return table.keys().stream()
            .sorted()
            .map(till -> till + "=" + table.get(till).getInteger("total"))
            .collect(Collectors.joining(","));
      }
      case "orders" -> {
        return replayOrders();
      }
      default -> {
        return super.carryOut(order);
      }
    }
    return true;
  }

  /** Publishes numbered orders of 1 KiB, each with the till's new total, until it is paused. */
  private void sell(String till, int number, Path file) {
    if (!isSelling) {
      sold.complete(number);
      return;
    }
    Buffer order = Buffer.buffer(String.format("%-1024s", till + " " + number));
    Future.all(
            publish("orders", order).map(id -> noteRepeats(id, file)),
            publish("totals", JsonObject.of("till", till, "total", number + 1).toBuffer()))
        .onSuccess(published -> append(file, till + " " + number))
        .onComplete(
            published -> vertx.setTimer(intervalMillis, fired -> sell(till, number + 1, file)),
            sold::fail);
  }

  private Future<MessageId> publish(String topic, Buffer body) {
    return network
        .publish(topic, body)
        .recover(problem -> retriesTimeouts && isTimeout(problem)
            ? publish(topic, body)
            : Future.failedFuture(problem));
  }

  private static boolean isTimeout(@Nullable Throwable problem) {
    return problem instanceof ReplyException reply
        ? reply.failureType() == ReplyFailure.TIMEOUT
        : problem != null && isTimeout(problem.getCause());
  }

  /** An attempt that timed out may have been published. It has then used a message number. */
  private MessageId noteRepeats(MessageId order, Path file) {
    long expected =
        lastOrder != null && lastOrder.log().equals(order.log()) ? lastOrder.number() + 1 : 1;
    for (long number = expected; number < order.number(); number++) {
      append(Path.of(file + RollingUpgrade.REPEATS), order.log() + " " + number);
    }
    lastOrder = order;
    return order;
  }

  private void book(Path file) throws Exception {
    totals();
    await(network.read("orders", "billing", order -> {
      append(file, order.body().toString().trim() + " " + order.id().log());
      return Future.succeededFuture();
    }));
  }

  private Latest<JsonObject> totals() {
    if (totals == null) {
      totals = network.topic("totals", Codec.json()).latest(one -> Key.of(one.getString("till")));
    }
    return totals;
  }

  private int replayOrders() throws Exception {
    Promise<Integer> all = Promise.promise();
    AtomicInteger count = new AtomicInteger();
    network
        .replay("orders")
        .gapHandler(gap -> all.tryFail(gap.toString()))
        .caughtUpHandler(caughtUp -> all.tryComplete(count.get()))
        .handler(order -> count.incrementAndGet());
    while (true) { // a slow machine sells for longer, so only a stall times out
      int before = count.get();
      try {
        return await(all.future());
      } catch (TimeoutException timeout) {
        if (count.get() == before) {
          throw timeout;
        }
      }
    }
  }

  private static void append(Path file, String line) {
    try {
      Files.writeString(file, line + "\n", CREATE, APPEND);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }
}
