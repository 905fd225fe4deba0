package io.fencewire.blackbox;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Gap;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The application in a node process. It takes commands on stdin and writes {@link HistoryEvent}s to
 * stdout. It uses the released API only, so it runs on the jar of the second release too.
 */
public final class NodeProgram {
  private static final String TOPIC = "orders";
  private static final int KEYS = 60;

  /** Messages for each step of a schedule. A slow machine must not get more traffic. */
  private static final int STEP_MESSAGES = 6;

  private final Vertx vertx;
  private final PeerNetwork network;
  private final Random random;
  private final Set<String> dialling = new HashSet<>();
  private final Latest<Buffer> table;
  private int serial;
  private int pending;
  private int credit = STEP_MESSAGES;
  private boolean isPublishing;
  private String peers = "";

  private NodeProgram(Vertx vertx, Node node, int firstSerial, long seed) {
    this.vertx = vertx;
    this.network = node.network();
    this.serial = firstSerial;
    this.random = new Random(seed);
    this.table = network
        .topic(TOPIC, Codec.<Buffer>of(body -> body, body -> body))
        .latest(body ->
            body.getInt(8) == 1 ? Key.removed("k" + body.getInt(4)) : Key.of("k" + body.getInt(4)));
  }

  /** Runs a node from "start FIRST_SERIAL SEED OPTIONS_JSON" to "close", again and again. */
  public static void main(String[] args) {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        runNode(line.split(" ", 4), input);
      }
    } catch (Exception problem) {
      record("crashed " + problem);
    }
    System.exit(0);
  }

  private static void runNode(String[] start, BufferedReader input) {
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(4));
    FencewireOptions options = new FencewireOptions();
    new JsonObject(start[3]).getMap().forEach(options::set);
    Node node = Fencewire.start(vertx, options).await();
    NodeProgram program =
        new NodeProgram(vertx, node, Integer.parseInt(start[1]), Long.parseLong(start[2]));
    Context context = vertx.getOrCreateContext();
    context.runOnContext(now -> program.start());
    input
        .lines()
        .takeWhile(line -> !line.equals("close"))
        .forEach(line -> context.runOnContext(now -> program.execute(line.split(" ", 2))));
    node.close().await();
    vertx.close().await();
    record("closed");
  }

  private void start() {
    network
        .replay(TOPIC)
        .gapHandler(gap -> recordGap("replay", gap))
        .exceptionHandler(problem -> record("error " + problem))
        .caughtUpHandler(now -> record("caught-up"))
        .handler(message -> recordDelivery("replay", message));
    vertx.setPeriodic(100, timer -> {
      network.peers().onSuccess(this::recordPeers);
      if (isPublishing && credit > 0 && pending < 8) {
        credit--;
        publish(random.nextInt(4_096));
      }
    });
    record("ready");
  }

  private void execute(String[] command) {
    switch (command[0]) {
      case "read" -> read();
      case "publish" -> isPublishing = true;
      case "step" -> credit = STEP_MESSAGES;
      case "quiet" -> isPublishing = false;
      case "burst" -> burst(command[1].equals(TOPIC), 12);
      case "dial" -> vertx.setPeriodic(1, 500, timer -> dial(command[1]));
      case "disconnect" ->
        network
            .peers()
            .onSuccess(all -> all.stream()
                .filter(peer -> peer.connection().address().toString().equals(command[1]))
                .forEach(peer -> network.disconnect(peer.connection().token())));
      case "audit" -> audit(Path.of(command[1]));
      case "table" -> recordTable();
      default -> record("crashed on the unknown command " + command[0]);
    }
  }

  private void read() {
    ReaderOptions reading = new ReaderOptions().setGapHandler(gap -> recordGap("reader", gap));
    network
        .read(TOPIC, "billing", reading, message -> {
          // A slow handler lets a kill fall between a delivery and its success.
          Future<Void> work = random.nextInt(10) == 0 ? vertx.timer(10) : Future.succeededFuture();
          return work.andThen(done -> recordDelivery("reader", message));
        })
        .onFailure(problem -> record("crashed " + problem));
  }

  private Future<?> publish(int padding) {
    int own = serial++;
    int key = random.nextInt(KEYS);
    boolean removes = random.nextInt(6) == 0;
    Buffer body = Buffer.buffer().appendInt(own).appendInt(key).appendInt(removes ? 1 : 0);
    record("publish " + own + " k" + key + (removes ? " remove" : " set"));
    pending++;
    return network.publish(TOPIC, body.appendBytes(new byte[padding])).andThen(result -> {
      pending--;
      record(
          result.succeeded()
              ? "ack " + own + " " + result.result().log() + " "
                  + result.result().number()
              : "error " + result.cause());
    });
  }

  /** Twelve of these messages are more than the memory journal holds. */
  private void burst(boolean isOnTopic, int count) {
    if (count > 0 && isPublishing) {
      Future<?> sent =
          isOnTopic ? publish(100_000) : network.publish("other", Buffer.buffer(new byte[100_000]));
      sent.onComplete(done -> burst(isOnTopic, count - 1));
    }
  }

  private void dial(String address) {
    if (!peers.contains(address) && dialling.add(address)) {
      network.connect(address).onComplete(done -> dialling.remove(address));
    }
  }

  /** Replays the copy of a killed node's folder, in a node that has no peer to repair it from. */
  private void audit(Path copy) {
    String name = String.valueOf(copy.getFileName());
    Fencewire.start(
            vertx,
            new FencewireOptions()
                .setName(name)
                .set("listen.transport", "plain")
                .set("storage.directory", copy.toString()))
        .onSuccess(node -> node.network()
            .replay(TOPIC)
            .handler(message -> record("stored " + name + " " + message.body().getInt(0))))
        .onFailure(problem -> record("crashed " + problem));
  }

  private void recordPeers(List<PeerStatus> all) {
    String now = all.stream()
        .filter(peer ->
            peer.state() == ConnectionState.LIVE && !peer.connection().address().isThrough())
        .map(peer -> " " + peer.connection().address())
        .sorted()
        .collect(Collectors.joining());
    if (!now.equals(peers)) {
      peers = now;
      record("peers" + now);
    }
  }

  private void recordTable() {
    StringBuilder line = new StringBuilder("table " + table.isComplete());
    for (String key : new TreeSet<>(table.keys())) {
      Buffer value = table.get(key);
      if (value != null) {
        line.append(' ').append(key).append(' ').append(value.getInt(0));
      }
    }
    if (pending == 0) {
      record(line.toString());
    }
  }

  private static void recordDelivery(String consumer, Message<Buffer> message) {
    record("deliver " + consumer + " " + message.id().log() + " " + message.number() + " "
        + message.body().getInt(0) + " " + message.time().toEpochMilli());
  }

  private static void recordGap(String consumer, Gap gap) {
    record("gap " + consumer + " " + gap.log() + " " + gap.from() + " " + gap.to());
  }

  /** One write for each line, so that a kill can't tear it. */
  private static void record(String event) {
    System.out.writeBytes((event + "\n").getBytes(StandardCharsets.UTF_8));
    System.out.flush();
  }
}
