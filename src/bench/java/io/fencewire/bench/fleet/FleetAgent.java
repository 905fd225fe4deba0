package io.fencewire.bench.fleet;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.From;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs edge nodes, the backend or the owner, and counts what happens. It uses only the public API. */
public final class FleetAgent {
  private static final Buffer BODY = Buffer.buffer(new byte[100]);
  private static final long INTERVAL_MILLIS = 10_000;

  private final Vertx vertx = Vertx.vertx(
      new VertxOptions().setEventLoopPoolSize(4).setBlockedThreadCheckInterval(3_600_000));
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final EventCounter events = new EventCounter();
  private final List<Long> timers = new ArrayList<>();

  /** The authors that have no message in flight. */
  private final Queue<Author> idle = new ConcurrentLinkedQueue<>();

  private record Author(Context context, Node node) {}

  private FleetAgent() {}

  /** Takes its commands from standard input. */
  public static void main(String[] args) {
    FleetAgent agent = new FleetAgent();
    agent.vertx.exceptionHandler(problem -> agent.events.fail("reported", problem));
    new CommandServer(agent::answer).serve();
  }

  private Object answer(String[] words) {
    return switch (words[0]) {
      case "create" ->
        NetworkOwner.create(vertx, "owner", "fleet", words[1].split(",")).await();
      case "invite" -> {
        NetworkOwner owner = NetworkOwner.open(vertx, "owner").await();
        owner
            .setRole(new RoleRights("device", List.of("orders"), List.of("ping"), List.of()))
            .await();
        yield owner.invite(words[1], "device").await();
      }
      case "ids" -> nodes.stream().map(node -> node.identity().toString()).toList();
      case "counts" -> events.counts();
      case "millis" -> events.takeMillis();
      default -> {
        execute(words);
        yield true;
      }
    };
  }

  private void execute(String[] words) {
    switch (words[0]) {
      case "remove" ->
        events.track(
            "remove",
            () -> NetworkOwner.open(vertx, "owner").compose(owner -> owner.remove(words[1])));
      case "node" -> start(words[1]).await();
      case "edge" ->
        vertx
            .deployVerticle(context -> device(words[1], words[2]))
            .onComplete(id -> events.count("started"), problem -> events.fail("started", problem));
      case "author" ->
        vertx
            .deployVerticle(context -> start(words[1])
                .compose(node -> order(node).map(copied -> idle.add(new Author(context, node)))))
            .onComplete(id -> events.count("started"), problem -> events.fail("started", problem));
      case "rate" -> setRate(Long.parseLong(words[1]));
      case "read" -> read(words[1], words.length > 2);
      case "seek" ->
        first()
            .reader("orders", words[1])
            .seek(Instant.now().minusSeconds(Long.parseLong(words[2])))
            .await();
      case "replay" ->
        replay(words.length > 1 ? From.last(Integer.parseInt(words[1])) : From.beginning());
      case "prices" ->
        IntStream.range(0, Integer.parseInt(words[1]))
            .forEach(key -> publish(
                "prices",
                JsonObject.of("sku", "k" + key, "cents", System.nanoTime()).toBuffer()));
      case "command" -> publish("cmd." + words[1], BODY);
      case "request" ->
        events.track("requests", () -> first().request(PeerId.parse(words[1]), "ping", BODY));
      case "publish" -> nodes.forEach(this::order);
      case "load" ->
        nodes.forEach(node -> timers.add(vertx.setPeriodic(
            1 + INTERVAL_MILLIS * timers.size() / nodes.size(),
            INTERVAL_MILLIS,
            id -> order(node))));
      case "rest" -> rest();
      case "flush" ->
        nodes.forEach(
            node -> order(node, "flushed", new PublishOptions().setTimeout(Duration.ofMinutes(5))));
      case "close" -> close();
      case "off" -> {
        List<Node> last =
            List.copyOf(nodes.subList(nodes.size() - Integer.parseInt(words[1]), nodes.size()));
        nodes.removeAll(last);
        Future.join(last.stream().map(Node::close).toList()).await();
      }
      default -> throw new IllegalArgumentException("there is no command " + words[0]);
    }
  }

  private PeerNetwork first() {
    return nodes.get(0).network();
  }

  private Future<Node> start(String json) {
    return Fencewire.start(vertx, new FencewireOptions(new JsonObject(json))).map(node -> {
      nodes.add(node);
      node.network().onEvent(events::countEvent);
      return node;
    });
  }

  /** Each device is a verticle of its own. */
  private Future<?> device(String number, String json) {
    return start(json).map(Node::network).compose(network -> {
      Latest<JsonObject> table =
          network.topic("prices", Codec.json()).latest(price -> Key.of(price.getString("sku")));
      table.onChange(change -> events.count("prices"));
      table
          .complete()
          .onSuccess(done -> events.count(table.size() > 0 ? "tables" : "tables_empty"))
          .onFailure(problem -> events.fail("tables", problem));
      return Future.all(
          network.read("cmd." + number, "device", command -> events.count("commands")),
          network.handle("ping", request -> Future.succeededFuture(request.body())));
    });
  }

  private void read(String name, boolean isFromNow) {
    ReaderOptions options = new ReaderOptions()
        .setFromNow(isFromNow)
        .setGapHandler(gap -> events.add("gaps", gap.to() - gap.from() + 1))
        .setStatusHandler(status -> events.count("reader_" + status.state()));
    first().read("orders", name, options, order -> events.count("read")).await();
  }

  private void replay(From from) {
    first()
        .replay("orders", from)
        .gapHandler(gap -> events.count("replay_gaps"))
        .exceptionHandler(problem -> events.fail("replay", problem))
        .caughtUpHandler(all -> events.count("caught_up"))
        .handler(order -> events.count("replayed"));
  }

  private void publish(String topic, Buffer body) {
    first().publish(topic, body).onFailure(problem -> events.fail("publish", problem));
  }

  private void rest() {
    timers.forEach(vertx::cancelTimer);
    timers.clear();
  }

  /** Idle authors take turns. A message that is due while none is idle is left out. */
  private void setRate(long perSecond) {
    rest();
    long begun = System.nanoTime();
    AtomicLong offered = new AtomicLong();
    timers.add(vertx.setPeriodic(1, id -> {
      long total = (System.nanoTime() - begun) / 1_000 * perSecond / 1_000_000;
      Stream.generate(idle::poll)
          .limit(Math.min(idle.size(), total - offered.getAndSet(total)))
          .filter(Objects::nonNull)
          .forEach(author -> author.context.runOnContext(
              turn -> order(author.node).onComplete(counted -> idle.add(author))));
    }));
  }

  private Future<?> order(Node node) {
    return order(node, "copied", new PublishOptions().setCopies(1));
  }

  private Future<?> order(Node node, String counter, PublishOptions options) {
    return events.track(counter, () -> node.network().publish("orders", BODY, options));
  }

  private void close() {
    Future.join(nodes.stream().map(Node::close).toList()).await();
    nodes.clear();
    // A child may have gone with its parent.
    Future.join(vertx.deploymentIDs().stream().map(vertx::undeploy).toList())
        .otherwiseEmpty()
        .await();
  }
}
