package released;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.PeerStream;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * One node, and an application that was compiled against the release, whichever jar it runs
 * on. It takes orders on standard input, and says a line on standard output when one is done.
 */
public class Neighbour {
  static final String NAME = "neighbour";
  private static final int PIECE = 16 * 1024;
  static final String UNWANTED = "nobody subscribes to this";
  static final Duration PATIENCE = Duration.ofMinutes(1);

  final Vertx vertx;
  final PeerNetwork network;
  private final Map<PeerId, Integer> heard = new ConcurrentHashMap<>();

  Neighbour(Vertx vertx, PeerNetwork network) {
    this.vertx = vertx;
    this.network = network;
  }

  /** Runs one whose key is in this folder, with further keys of the configuration. */
  public static void main(String[] args) throws Exception {
    run(args, Neighbour::new);
  }

  static void run(String[] args, BiFunction<Vertx, PeerNetwork, Neighbour> application)
      throws Exception {
    Vertx vertx = Vertx.vertx();
    FencewireOptions options = new FencewireOptions()
        .setName(NAME)
        .set("server.connectTimeout", "30s") // however busy the machine is
        .set("server.handshake", "30s");
    // A node with a data directory keeps the defaults of its preset.
    if (Arrays.stream(args).noneMatch(key -> key.startsWith("data="))) {
      options.setKeyFile(args[0] + "/node.key");
      options.set("peers.outbound", 0); // it connects to whom it is told
    }
    for (int i = 1; i < args.length; i++) {
      options.set(args[i].split("=")[0], args[i].split("=")[1]);
    }
    Node node = await(Fencewire.start(vertx, options));
    Neighbour neighbour = application.apply(vertx, node.network());
    neighbour.serve();
    System.out.println("up " + node.identity() + " " + node.address());
    for (String line = NodeHost.INPUT.nextLine();
        !line.equals(NodeHost.STOP);
        line = NodeHost.INPUT.nextLine()) {
      String[] order = line.split(" ");
      try {
        System.out.println("done " + neighbour.carryOut(order));
      } catch (Exception | AssertionError problem) {
        System.out.println("failed " + Arrays.toString(order) + ": " + problem);
      }
    }
    vertx.close().await(20, TimeUnit.SECONDS);
  }

  Object carryOut(String[] order) throws Exception {
    return switch (order[0]) {
      case "dial" -> await(network.connect(order[1])).peer();
      case "publish" -> publish(Integer.parseInt(order[1]));
      case "flood" -> flood(Integer.parseInt(order[1]));
      case "write" -> write(Integer.parseInt(order[1]));
      case "unwanted" -> unwanted(Integer.parseInt(order[1]));
      case "replay" -> replay(Integer.parseInt(order[1]));
      case "price" -> price(Integer.parseInt(order[1]));
      case "read" -> read(Integer.parseInt(order[1]), Integer.parseInt(order[2]));
      case "table" -> table();
      case "work" -> work();
      case "jobs" -> jobs(Integer.parseInt(order[1]));
      case "relay" -> relay(PeerId.parse(order[1]));
      case "heard" -> heard.getOrDefault(PeerId.parse(order[1]), 0);
      case "ask" -> ask(PeerId.parse(order[1]), Integer.parseInt(order[2]));
      case "stream" -> stream(PeerId.parse(order[1]), Integer.parseInt(order[2]));
      default -> throw new IllegalArgumentException("no such order");
    };
  }

  /** Hears messages, answers requests with what they say, and streams with their sum. */
  void serve() throws Exception {
    network.subscribe("numbers").handler(message -> {
      int number = message.body().getInt(0);
      // Each once, and in order: else there is no right number any more.
      heard.merge(
          message.author(),
          number == 0 ? 1 : Integer.MIN_VALUE,
          (count, first) -> count == number ? count + 1 : Integer.MIN_VALUE);
    });
    await(network.handle("echo", request -> Future.succeededFuture(request.body())));
    await(network.onStream("sum", stream -> {
      CRC32 sum = new CRC32();
      stream.handler(bytes -> sum.update(bytes.getBytes()));
      stream.endHandler(over -> {
        stream.write(Buffer.buffer().appendLong(sum.getValue()));
        stream.end();
      });
    }));
  }

  private int publish(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      await(network.publish("numbers", Buffer.buffer().appendInt(i)));
    }
    return count;
  }

  /** The same without waiting for each. */
  private int flood(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      Future<?> published = network.publish("numbers", Buffer.buffer().appendInt(i));
      if (i % 4096 == 0 || i == count - 1) {
        await(published); // if an earlier one failed, the subscribers miss its number
      }
    }
    return count;
  }

  /** Messages that fill a small journal. */
  private int write(int count) throws Exception {
    List<Future<?>> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(network.publish("history", Buffer.buffer(new byte[1024]).setInt(0, i)));
    }
    for (Future<?> one : all) {
      await(one);
    }
    return count;
  }

  /** Messages of 1 KiB on a topic that no node uses. */
  private int unwanted(int count) throws Exception {
    List<Future<?>> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(network.publish("unwanted", Buffer.buffer(new byte[1024]).setString(0, UNWANTED)));
    }
    await(Future.all(all));
    return count;
  }

  /** How many of these messages come, in their order. */
  private int replay(int count) throws Exception {
    Promise<Integer> all = Promise.promise();
    int[] next = {0};
    network.replay("history").handler(message -> {
      if (message.body().getInt(0) != next[0]++) {
        all.tryFail(message.body().getInt(0) + " came in place of " + (next[0] - 1));
      } else if (next[0] == count) {
        all.tryComplete(count);
      }
    });
    return await(all.future());
  }

  /** So many articles have a price. */
  private int price(int count) throws Exception {
    List<Future<?>> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(network.publish("prices", Buffer.buffer("{\"article\": \"" + i + "\"}")));
    }
    for (Future<?> one : all) {
      await(one);
    }
    return count;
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
        .mapToObj(i ->
            network.request("negate", number(i), new PeerRequestOptions().setTimeout(PATIENCE)))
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

  /** Requests of all sizes; how many were answered rightly. */
  private int ask(PeerId peer, int count) throws Exception {
    int right = 0;
    for (int i = 0; i < count; i++) {
      Buffer question = pattern(i, i * 128 * 1024 / count);
      right += await(network.request(peer, "echo", question, PATIENCE)).equals(question) ? 1 : 0;
    }
    return right;
  }

  /** A stream of so many pieces; how many of its bytes were summed up rightly at the other end. */
  private long stream(PeerId peer, int pieces) throws Exception {
    PeerStream stream = await(network.openStream(peer, "sum"));
    Promise<Buffer> answer = Promise.promise();
    stream.handler(answer::tryComplete).exceptionHandler(answer::tryFail);
    CRC32 sum = new CRC32();
    for (int i = 0; i < pieces; i++) {
      Buffer piece = pattern(i, PIECE);
      sum.update(piece.getBytes());
      await(stream.write(piece));
    }
    stream.end();
    return await(answer.future()).getLong(0) == sum.getValue() ? (long) pieces * PIECE : 0;
  }

  private static Buffer pattern(int seed, int length) {
    Buffer bytes = Buffer.buffer(length);
    IntStream.range(0, length).forEach(at -> bytes.appendByte((byte) (at * 31 + seed)));
    return bytes;
  }

  static <T> T await(Future<T> future) throws Exception {
    return future
        .toCompletionStage()
        .toCompletableFuture()
        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }
}
