import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs nodes for the script beside it, which sends it commands. Each answer is a line that begins with "=".
 *
 * <pre>
 * create DIR            creates a private network, and answers with an invitation
 * hubs DIR ADDRESS...   creates one with the role for hubs, and answers with the hubs' invitation
 * invite DIR NAME       invites a member, and answers with its invitation
 * read GROUP            each node reads its topic, watches presence, and joins this group
 * degraded all          answers with the causes for which nodes are degraded
 * start JSON            starts a node, and answers with its identity
 * close all             closes the nodes
 * exchange ROUND ID...  each node sends each of these a message and a request. It answers with the number
 *                       of failed requests, once all have a reply and all messages of the round are here
 * </pre>
 */
public final class LanNodes {
  private final Vertx vertx = Vertx.vertx();
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final Map<String, Promise<Void>> arrivals = new ConcurrentHashMap<>();

  public static void main(String[] args) throws IOException {
    LanNodes all = new LanNodes();
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ", 2);
      all.run(words[0], words[1])
          .onComplete(end ->
              System.out.println("= " + (end.failed() ? "FAILED " + end.cause() : end.result())));
    }
    System.exit(0);
  }

  private Future<?> run(String command, String argument) {
    String[] words = argument.split(" ");
    return switch (command) {
      case "create" ->
        NetworkOwner.create(vertx, argument, "check", "10.99.0.1:4130"); // no route leads there
      case "hubs" ->
        NetworkOwner.createWithHubRole(
            vertx, words[0], "site", 2, Arrays.copyOfRange(words, 1, words.length));
      case "invite" ->
        NetworkOwner.open(vertx, words[0]).compose(owner -> owner.invite(words[1], "member"));
      case "read" ->
        Future.all(nodes.stream().map(node -> read(node, argument)).toList()).map("reading");
      case "degraded" ->
        Future.all(nodes.stream()
                .map(node -> DegradationProbe.causes(new NodeBus(vertx, node.name())))
                .toList())
            .map(all -> all.list());
      case "start" -> start(new JsonObject(argument));
      case "close" -> close();
      case "exchange" -> exchange(List.of(words));
      default -> Future.failedFuture("there is no command " + command);
    };
  }

  /** Each node alone reads its topic, so no other edge node forwards it. */
  private Future<PeerId> start(JsonObject configuration) {
    return Fencewire.start(vertx, new FencewireOptions(configuration)).compose(node -> {
      nodes.add(node);
      if (configuration.getString("preset", "").equals("hub")) {
        return Future.succeededFuture(node.identity()); // its role may handle no requests
      }
      node.network()
          .subscribe("to." + node.identity())
          .handler(message -> arrival(message.body() + " to " + node.identity()).tryComplete());
      return node.network()
          .handle("echo", request -> Future.succeededFuture(request.body()))
          .map(node.identity());
    });
  }

  private Future<?> read(Node node, String group) {
    return Future.all(
        node.network()
            .topic("to." + node.identity())
            .read("archive", message -> Future.succeededFuture()),
        node.network().presence().ready(),
        node.network()
            .topics(TopicPattern.of("to.*"))
            .consume(
                group,
                new ConsumerOptions().setHubRole("hub"),
                message -> Future.succeededFuture()));
  }

  private Future<Integer> close() {
    List<Future<Void>> closes = nodes.stream().map(Node::close).toList();
    nodes.clear();
    return Future.all(closes).map(closes.size());
  }

  private Promise<Void> arrival(String what) {
    return arrivals.computeIfAbsent(what, none -> Promise.promise());
  }

  private Future<Integer> exchange(List<String> words) {
    String round = words.get(0);
    AtomicInteger failures = new AtomicInteger();
    List<Future<?>> all = new ArrayList<>();
    for (Node node : nodes) {
      for (String id : words.subList(1, words.size())) {
        PeerId other = PeerId.parse(id);
        if (!other.equals(node.identity())) {
          all.add(node.network()
              .publish("to." + other, Buffer.buffer(round + " from " + node.identity())));
          all.add(request(node, other, failures));
          all.add(arrival(round + " from " + other + " to " + node.identity()).future());
        }
      }
    }
    return Future.all(all).map(done -> failures.get());
  }

  private Future<Buffer> request(Node node, PeerId other, AtomicInteger failures) {
    return node.network()
        .request(other, "echo", Buffer.buffer("?"), Duration.ofSeconds(5))
        .recover(problem -> {
          failures.incrementAndGet();
          return vertx.timer(100).compose(due -> request(node, other, failures));
        });
  }
}
