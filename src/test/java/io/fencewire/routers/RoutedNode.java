package io.fencewire.routers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.PeerStatus;
import io.fencewire.api.PeerStream;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;

/**
 * An application with a node, which does what the harness writes to its standard input: one JSON
 * object a line, and for each a line back.
 */
public final class RoutedNode {
  private static final String ECHO = "echo";
  private static final String WORK = "work";
  private static final String SINK = "sink";
  private static final String JOB = "job";

  /** What a line of the log begins with when a job begins. */
  static final String BEGUN = "begun ";

  private static final int JOB_MILLIS = 20;

  /** So many jobs are open at a time. */
  private static final int JOB_LANES = 4;

  /** A handler is at work for so long at most, so that some requests are always open. */
  private static final int WORK_MILLIS = 2_000;

  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Long enough for any search: what ends by it was not told that its path is lost. */
  private static final Duration WORK_PATIENCE = Duration.ofSeconds(20);

  private static final long POLL_MILLIS = 50;

  static final int PIECE = 64 * 1024;

  private final Vertx vertx;
  private final Context context;
  private final Node node;
  private final PeerNetwork network;
  private final int adminPort;
  private final HttpClient client;

  /** How often this node's handler has seen each piece of work. */
  private final Map<Long, Integer> seen = new ConcurrentSkipListMap<>();

  private RoutedNode(Vertx vertx, Node node, int adminPort) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.node = node;
    this.network = node.network();
    this.adminPort = adminPort;
    this.client = vertx.createHttpClient();
  }

  /** The configuration of the node, as JSON. */
  public static void main(String[] args) {
    start(Vertx.vertx(), new JsonObject(args[0]))
        .onSuccess(one -> CommandReader.start(
            one.context, one.node.identity().toString(), one::obey, one.node::close))
        .onFailure(problem -> {
          System.err.println("the node has not started: " + problem);
          System.exit(1);
        });
  }

  /** Starts a node with its handlers. */
  static Future<RoutedNode> start(Vertx vertx, JsonObject configuration) {
    return Fencewire.start(vertx, new FencewireOptions(configuration))
        .compose(node -> {
          AdminVerticle admin =
              new AdminVerticle(AdminOptions.at(0), List.of(node.name()), new JsonObject());
          return vertx.deployVerticle(admin).map(up -> new RoutedNode(vertx, node, admin.port()));
        })
        .compose(one -> one.serve().map(one));
  }

  PeerId identity() {
    return node.identity();
  }

  private Future<?> serve() {
    return Future.all(
        network.handle(
            ECHO,
            request -> Future.succeededFuture(
                Buffer.buffer(node.identity() + " " + request.from() + " " + request.body()))),
        network.handle(WORK, request -> work(request.body())),
        network.handle(JOB, 4, request -> job(request.body())),
        network.onStream(SINK, this::sink));
  }

  Future<JsonObject> obey(JsonObject command) {
    return switch (command.getString("do")) {
      case "peers" -> peers();
      case "path" -> path(PeerId.parse(command.getString("peer")));
      case "upgrade" -> upgrade(PeerId.parse(command.getString("peer")), command.getLong("millis"));
      case "ask" -> ask(PeerId.parse(command.getString("peer")), command.getInteger("times"));
      case "figures" -> figures();
      case "work" -> work(command);
      case "seen" -> seen();
      case "jobs" -> jobs(command);
      case "close" -> node.close().map(closed -> new JsonObject());
      case "drop" -> drop(PeerId.parse(command.getString("peer")));
      case "push" -> push(command);
      case "record" -> record(command.getString("file"));
      default -> Future.failedFuture("no such command: " + command);
    };
  }

  // What it is connected to.

  private Future<JsonObject> peers() {
    return network.peers().map(all -> {
      JsonArray peers = new JsonArray();
      all.stream()
          .filter(peer -> peer.state() == ConnectionState.LIVE)
          .forEach(peer -> peers.add(new JsonObject()
              .put("peer", peer.connection().peer().toString())
              .put("through", peer.connection().address().isThrough())
              .put("relay", relay(peer, all))
              .put("rtt", peer.rtt() == null ? null : peer.rtt().lastNanos() / 1e6)));
      return new JsonObject().put("peers", peers);
    });
  }

  private static String relay(PeerStatus peer, List<PeerStatus> all) {
    return all.stream()
        .map(other -> other.connection().peer())
        .filter(other -> peer.connection().address().isThrough(other))
        .map(PeerId::toString)
        .findFirst()
        .orElse("");
  }

  /** The path that is used to a peer: one that is not relayed, if there is any. */
  private Future<JsonObject> path(PeerId peer) {
    return network
        .paths()
        .map(all -> all.stream()
            .filter(path -> path.connection().peer().equals(peer))
            .filter(path -> path.status().state() == ConnectionState.LIVE)
            .min(Comparator.comparing(path -> path.connection().address().isThrough()))
            .map(path ->
                new JsonObject().put("kind", path.kind().name()).put("reason", path.reason()))
            .orElseGet(() -> new JsonObject().put("kind", "NONE").put("reason", "not connected")));
  }

  /** Sends a short stream, which starts an attempt, and waits up to so long for a direct path. */
  private Future<JsonObject> upgrade(PeerId peer, long millis) {
    long begun = System.nanoTime();
    Future<?> sent = network.openStream(peer, SINK).compose(stream -> push(stream, 1));
    return awaitDirect(peer, begun, millis).compose(sent::map);
  }

  private Future<JsonObject> awaitDirect(PeerId peer, long begun, long millis) {
    return path(peer).compose(path -> {
      long waited = (System.nanoTime() - begun) / 1_000_000;
      return isDirect(path) || waited > millis
          ? Future.succeededFuture(path.put("millis", waited))
          : vertx.timer(POLL_MILLIS).compose(due -> awaitDirect(peer, begun, millis));
    });
  }

  /** Whether the answer to {@code path} or {@code upgrade} names a path without a relay. */
  static boolean isDirect(JsonObject path) {
    return List.of("DIRECT", "PUNCHED").contains(path.getString("kind"));
  }

  private Future<JsonObject> drop(PeerId peer) {
    return network
        .peers()
        .compose(all -> Future.all(all.stream()
                .filter(one -> one.connection().peer().equals(peer))
                .filter(one -> !one.connection().address().isThrough())
                .map(one -> network.disconnect(one.connection().token()))
                .toList())
            .map(done -> new JsonObject().put("dropped", done.size())));
  }

  private Future<Buffer> get(String path) {
    return client
        .request(HttpMethod.GET, adminPort, "127.0.0.1", path)
        .compose(request -> request.send())
        .compose(response -> response.body());
  }

  /** Writes the flight record into a file. */
  private Future<JsonObject> record(String file) {
    return get("/api/v1/flight")
        .compose(record -> vertx.fileSystem().writeFile(file, record))
        .map(written -> new JsonObject());
  }

  /** Sums over all servers of the node. */
  private Future<JsonObject> figures() {
    return get("/metrics").map(body -> {
      Map<String, Object> sums = new TreeMap<>();
      body.toString(UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .forEach(line -> sums.merge(
              line.substring(0, line.indexOf(line.contains("{") ? '{' : ' ')),
              Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)),
              (one, other) -> (Double) one + (Double) other));
      return new JsonObject(sums);
    });
  }

  // A few requests to one peer, one after the other.

  private Future<JsonObject> ask(PeerId peer, int times) {
    JsonArray millis = new JsonArray();
    JsonArray failures = new JsonArray();
    Future<?> all = Future.succeededFuture();
    for (int i = 0; i < times; i++) {
      String body = "question " + i;
      all = all.compose(before -> {
        long begun = System.nanoTime();
        return network
            .request(peer, ECHO, Buffer.buffer(body), PATIENCE)
            .onSuccess(answer -> {
              millis.add((System.nanoTime() - begun) / 1e6);
              if (!answer.toString().equals(peer + " " + node.identity() + " " + body)) {
                failures.add("a wrong answer: " + answer);
              }
            })
            .otherwise(problem -> {
              millis.add((System.nanoTime() - begun) / 1e6);
              failures.add(problem.getMessage());
              return Buffer.buffer();
            });
      });
    }
    return all.map(done -> new JsonObject().put("millis", millis).put("failures", failures));
  }

  // Many requests to several peers at a time.

  private Future<Buffer> work(Buffer request) {
    long number = request.getLong(0);
    seen.merge(number, 1, Integer::sum);
    Promise<Buffer> answer = Promise.promise();
    vertx.setTimer(
        1 + ThreadLocalRandom.current().nextInt(request.getInt(Long.BYTES)),
        done -> answer.complete(Buffer.buffer().appendLong(number)));
    return answer.future();
  }

  private Future<JsonObject> seen() {
    JsonObject counts = new JsonObject();
    seen.forEach((number, count) -> counts.put(Long.toString(number), count));
    return Future.succeededFuture(new JsonObject().put("seen", counts));
  }

  /** Each of these peers is asked so often, and all of them at a time. */
  private Future<JsonObject> work(JsonObject command) {
    JsonArray ends = new JsonArray();
    List<Future<?>> lanes = new ArrayList<>();
    long number = command.getLong("first");
    int millis = command.getInteger("millis", WORK_MILLIS);
    for (Object peer : command.getJsonArray("peers")) {
      Promise<Void> over = Promise.promise();
      lanes.add(over.future());
      long until = number + command.getLong("times");
      work(new Lane(PeerId.parse((String) peer), until, millis, ends, over), number);
      number = until;
    }
    return Future.all(lanes).map(done -> new JsonObject().put("ends", ends));
  }

  private record Lane(PeerId peer, long until, int millis, JsonArray ends, Promise<Void> over) {}

  private void work(Lane lane, long number) {
    if (number == lane.until) {
      lane.over.complete();
      return;
    }
    long begun = System.nanoTime();
    network
        .request(
            lane.peer,
            WORK,
            Buffer.buffer().appendLong(number).appendInt(lane.millis),
            WORK_PATIENCE)
        .map(answer -> answer.getLong(0) == number ? "answered" : "a wrong answer")
        .otherwise(RoutedNode::failure)
        .onSuccess(end -> {
          lane.ends.add(new JsonArray()
              .add(number)
              .add(begun)
              .add(System.nanoTime())
              .add(end)
              .add(node.identity().brief() + " asked " + lane.peer.brief()));
          context.runOnContext(turn -> work(lane, number + 1));
        });
  }

  private static String failure(Throwable problem) {
    return problem instanceof PeerException failed
        ? failed.failure() + (failed.mayHaveBeenProcessed() ? ", perhaps seen" : ", not seen")
        : problem.toString();
  }

  // Jobs that any node may do.

  private Future<Buffer> job(Buffer number) {
    System.out.println(BEGUN + number.getLong(0));
    System.out.flush();
    return vertx.timer(JOB_MILLIS).map(number);
  }

  private Future<JsonObject> jobs(JsonObject command) {
    JsonArray ends = new JsonArray();
    long[] next = {command.getLong("first")};
    long until = next[0] + command.getLong("count");
    PeerRequestOptions asking = new PeerRequestOptions()
        .setTimeout(WORK_PATIENCE)
        .setIdempotent(command.getBoolean("again"));
    List<Future<?>> lanes = new ArrayList<>();
    for (int i = 0; i < JOB_LANES; i++) {
      Promise<Void> over = Promise.promise();
      lanes.add(over.future());
      job(next, until, asking, ends, over);
    }
    return Future.all(lanes).map(done -> new JsonObject().put("ends", ends));
  }

  private void job(
      long[] next, long until, PeerRequestOptions asking, JsonArray ends, Promise<Void> over) {
    if (next[0] == until) {
      over.complete();
      return;
    }
    long number = next[0]++;
    network
        .request(JOB, Buffer.buffer().appendLong(number), asking)
        .map(answer -> answer.getLong(0) == number ? "answered" : "a wrong answer")
        .otherwise(RoutedNode::failure)
        .onSuccess(end -> {
          ends.add(new JsonArray().add(number).add(end));
          context.runOnContext(turn -> job(next, until, asking, ends, over));
        });
  }

  // Streams.

  /** Takes all there is, and answers with its length and checksum. */
  private void sink(PeerStream stream) {
    CRC32C sum = new CRC32C();
    long[] length = new long[1];
    stream.handler(bytes -> {
      sum.update(bytes.getBytes());
      length[0] += bytes.length();
    });
    stream.endHandler(end -> {
      var _ = stream.end(Buffer.buffer().appendLong(length[0]).appendLong(sum.getValue()));
    });
  }

  /** Sends so many bytes on each of several streams to one peer. */
  private Future<JsonObject> push(JsonObject command) {
    PeerId peer = PeerId.parse(command.getString("peer"));
    long begun = System.nanoTime();
    List<Future<?>> streams = new ArrayList<>();
    for (int i = 0; i < command.getInteger("streams"); i++) {
      streams.add(
          network.openStream(peer, SINK).compose(one -> push(one, command.getLong("bytes"))));
    }
    return Future.all(streams)
        .map(done -> new JsonObject().put("seconds", (System.nanoTime() - begun) / 1e9));
  }

  private Future<?> push(PeerStream stream, long bytes) {
    Promise<Void> complete = Promise.promise();
    CRC32C sum = new CRC32C();
    stream.exceptionHandler(complete::tryFail);
    stream.handler(answer -> {
      if (answer.getLong(0) == bytes && answer.getLong(8) == sum.getValue()) {
        complete.tryComplete();
      } else {
        complete.tryFail("of " + bytes + " bytes arrived " + answer.getLong(0));
      }
    });
    push(stream, bytes, sum, complete);
    return complete.future();
  }

  private void push(PeerStream stream, long left, CRC32C sum, Promise<Void> complete) {
    if (left == 0) {
      stream.end().onFailure(complete::tryFail);
      return;
    }
    byte[] piece = new byte[(int) Math.min(left, PIECE)];
    ThreadLocalRandom.current().nextBytes(piece);
    sum.update(piece);
    stream
        .write(Buffer.buffer(piece))
        .onFailure(complete::tryFail)
        .onSuccess(written ->
            context.runOnContext(turn -> push(stream, left - piece.length, sum, complete)));
  }
}
