package io.fencewire.app.admin;

import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The REST routes under {@code /api/v1}. Commands map to the event bus's JSON commands. Requests in
 * flight are limited, so that HTTP load can't flood the bus.
 */
final class RestRoutes {
  /** The limit of requests in flight; further ones are refused. */
  static final int IN_FLIGHT_MAX = 64;

  /** Requests that wait for a peer may take an hour, so they get only half the permits. */
  static final int ASKING_MAX = IN_FLIGHT_MAX / 2;

  /** The limit of uploads, downloads and replays of references, which may take hours. */
  static final int FILE_REQUESTS_MAX = 32;

  /** The part of those that wait for a peer which scoped tokens may have. A call goes on after its client has left. */
  private static final int ASKING_OF_TOKENS_MAX = ASKING_MAX * 3 / 4;

  private static final String ROOT = "/api/v1";
  private static final String NODE = "node";
  private static final String TOPIC = "topic";
  private static final String MOST = "most";
  private static final int TOPICS_PAGE = 1_000;
  private static final int TOPICS_MAX = 10_000;
  private static final int DEAD_LETTERS_PAGE = 100;
  private static final int DEAD_LETTERS_MAX = 1_000;
  private static final Pattern DOT_TOPIC = Pattern.compile(ROOT + "/topics/((?:\\.|%2[eE]){1,2})");

  private final Map<String, StoreClient> stores = new HashMap<>();
  private final Map<String, NodeClient> nodes;
  private final ConnectionHistoryReport report;
  private final JsonObject configuration;
  private final JsonObject version;
  private int inFlight;
  private int asking;
  private int askingOfTokens;
  private int fileRequests;
  private long refused;

  /** Serves these nodes; the first is the default. */
  RestRoutes(
      List<NodeClient> nodes,
      ConnectionHistoryReport report,
      JsonObject configuration,
      JsonObject version) {
    this.nodes = index(nodes);
    this.report = report;
    this.configuration = configuration;
    this.version = version;
  }

  /** Adds the routes; those of event streams must be there already. */
  void route(Router router) {
    router.route(ROOT + "/*").handler(BodyHandler.create(false).setBodyLimit(CsrfGuard.BODY_MAX));
    router.route(ROOT + "/*").handler(this::bound); // a slow upload holds no permit
    question(router.get(ROOT + "/version"), routing -> Future.succeededFuture(version));
    question(router.get(ROOT + "/nodes"), routing -> Future.succeededFuture(names()));
    question(router.get(ROOT + "/config"), routing -> Future.succeededFuture(configuration));
    ofNode(router.get(ROOT + "/node"), (node, routing) -> node.describe());
    ofNode(router.get(ROOT + "/peers"), (node, routing) -> node.peers());
    ofNode(router.get(ROOT + "/peers/:peer"), (node, routing) -> one(node, peer(routing)));
    ofNode(
        router.get(ROOT + "/peers/:peer/explain"),
        (node, routing) -> report.explain(node, routing.pathParam("peer")));
    ofNode(
        router.get(ROOT + "/closes"),
        (node, routing) -> Future.succeededFuture(report.closes(node)));
    ofNode(router.get(ROOT + "/members"), (node, routing) -> node.members());
    ofNode(router.get(ROOT + "/presence"), this::presence);
    ofNode(router.get(ROOT + "/devices"), this::devices);
    command(router, "/devices/dismiss", "dismissDevice");
    command(router, "/enroller/codes", "createCodes");
    ofNode(
        router.get(ROOT + "/trace"),
        (node, routing) ->
            askScoped(node, routing, "trace", parameters(routing, "id", TOPIC, "pattern", "key")));
    ofNode(router.get(ROOT + "/session"), this::session);
    routeData(router);
    ofNode(router.get(ROOT + "/book"), (node, routing) -> node.book());
    router.get(ROOT + "/flight").handler(this::flight);
    ofNode(
        router.post(ROOT + "/publish"),
        (node, routing) -> publish(node, routing, arguments(routing, "publish")));
    ofNode(
        router.post(ROOT + "/flush"),
        (node, routing) -> ask(node, routing, "flush", arguments(routing, "flush")));
    ofNode(
        router.post(ROOT + "/request"),
        (node, routing) -> ask(node, routing, "request", arguments(routing, "request")));
    command(router, "/peers/connect", "connect");
    command(router, "/peers/disconnect", "disconnect");
    command(router, "/peers/ban", "ban");
    ofNode(
        router.get(ROOT + "/hub/drain"),
        (node, routing) -> node.command("hubDrainStatus", new JsonObject()));
    command(router, "/hub/drain", "startHubDrain");
    command(router, "/hub/drain/cancel", "cancelHubDrain");
  }

  private void routeData(Router router) {
    router.route().order(-2).handler(RestRoutes::rerouteDots); // the guards see the new path
    ofNode(router.get(ROOT + "/topics"), this::topics);
    ofNode(
        router.delete(ROOT + "/topics/:topic"),
        (node, routing) -> node.command("purge", JsonObject.of(TOPIC, routing.pathParam(TOPIC))));
    ofNode(
        router.delete(ROOT + "/topics"),
        (node, routing) -> node.command("purge", parameters(routing, TOPIC)));
    ofNode(
        router.get(ROOT + "/readers"),
        (node, routing) -> node.command("readers", new JsonObject()));
    ofNode(router.get(ROOT + "/readers/dead-letters"), RestRoutes::deadLetters);
    command(router, "/readers/seek", "seek");
    command(router, "/readers/retry", "retry");
    command(router, "/readers/discard", "discard");
    command(router, "/readers/delete", "deleteReader");
    ofNode(
        router.get(ROOT + "/groups"),
        (node, routing) -> node.command("groups", parameters(routing, "group")));
    ofNode(router.get(ROOT + "/rules"), (node, routing) -> store(node, routing).rules());
    ofNode(router.get(ROOT + "/tables"), (node, routing) -> store(node, routing).tables());
  }

  /** The router removes the segments "." and "..", so such a topic moves to the query. */
  private static void rerouteDots(RoutingContext routing) {
    HttpServerRequest request = routing.request();
    Matcher dots = DOT_TOPIC.matcher(String.valueOf(request.path()));
    if (request.method().equals(HttpMethod.DELETE) && dots.matches()) {
      String query = request.query();
      routing.reroute(ROOT + "/topics?topic=" + dots.group(1) + (query == null ? "" : "&" + query));
    } else {
      routing.next();
    }
  }

  private Future<JsonObject> topics(NodeClient node, RoutingContext routing) {
    return store(node, routing)
        .topics(routing.request().getParam("after", ""), most(routing, TOPICS_PAGE, TOPICS_MAX));
  }

  private Future<JsonObject> presence(NodeClient node, RoutingContext routing) {
    QueryParameters given = new QueryParameters(routing);
    JsonObject query = parameters(routing, "peer", "after", MOST, "cursor", "seconds");
    for (String list : List.of("witnesses", "members")) {
      if (given.has(list)) {
        query.put(list, new JsonArray(given.all(list, text -> text)));
      }
    }
    return askScoped(node, routing, "presence", query);
  }

  private Future<JsonObject> devices(NodeClient node, RoutingContext routing) {
    QueryParameters given = new QueryParameters(routing);
    given.allowOnly(List.of(
        NODE,
        "access_token",
        "state",
        "members",
        "role",
        "device",
        "search",
        "problems",
        "sort",
        "descending",
        "after",
        MOST));
    JsonObject query = parameters(routing, "role", "device", "search", "sort", "after", MOST)
        .put("problems", given.flag("problems"))
        .put("descending", given.flag("descending"));
    for (String list : List.of("state", "members")) {
      if (given.has(list)) {
        query.put(list, new JsonArray(given.all(list, text -> text)));
      }
    }
    return askScoped(node, routing, "devices", query);
  }

  /** What the dashboard may show to this client. */
  private Future<JsonObject> session(NodeClient node, RoutingContext routing) {
    TokenAccount account = ScopedTokenGuard.account(routing);
    ScopedToken token = account == null ? null : account.authorizer().token();
    return store(node, routing)
        .keepsDeviceList()
        .map(isHub -> JsonObject.of("node", node.name(), "isHub", isHub)
            .put("token", token == null ? null : token.name())
            .put("maySeeDevices", token == null || token.seesDevices())
            .put(
                "mayTrace",
                token == null
                    || (token.seesDevices() && !token.read().patterns().isEmpty())));
  }

  /** A query whose reply has only what the client's token may see. */
  private Future<JsonObject> askScoped(
      NodeClient node, RoutingContext routing, String verb, JsonObject query) {
    ScopedTokenGuard.require(routing, verb, query);
    TokenAccount account = ScopedTokenGuard.account(routing);
    return ask(
        node, routing, verb, account == null ? query : account.authorizer().restrict(verb, query));
  }

  private StoreClient store(NodeClient node, RoutingContext routing) {
    return stores.computeIfAbsent(node.name(), name -> new StoreClient(routing.vertx(), name));
  }

  private static Future<JsonObject> deadLetters(NodeClient node, RoutingContext routing) {
    JsonObject query = parameters(routing, TOPIC, "pattern", "as", "group", "after");
    ScopedTokenGuard.require(routing, "deadLetters", query);
    return node.command(
        "deadLetters", query.put(MOST, most(routing, DEAD_LETTERS_PAGE, DEAD_LETTERS_MAX)));
  }

  /** Those of these query parameters that are given. */
  static JsonObject parameters(RoutingContext routing, String... names) {
    JsonObject given = new JsonObject();
    for (String name : names) {
      String value = routing.request().getParam(name);
      if (value != null) {
        given.put(name, value);
      }
    }
    return given;
  }

  /** The size of a page. */
  private static int most(RoutingContext routing, int usual, int max) {
    return (int) new QueryParameters(routing).number(MOST, 1, max, usual);
  }

  /** Adds the route for the metrics of the nodes and the admin port. */
  void routeMetrics(Router router, AdminMetrics own) {
    ofNode(
        router.get(ROOT + "/figures"),
        (node, routing) -> node.figures()
            .map(figures -> figures.toJson().put("admin", NodeMetrics.json(own.read()))));
  }

  /** Adds the routes that manage the scoped tokens. */
  void routeTokens(Router router, TokenRegistry tokens) {
    question(router.get(ROOT + "/tokens"), routing -> tokens.list(Instant.now()));
    question(router.post(ROOT + "/tokens"), routing -> tokens.create(body(routing), Instant.now()));
    question(
        router.post(ROOT + "/tokens/revoke"),
        routing -> tokens.revoke(body(routing), Instant.now()));
  }

  /** Adds the routes of the log. */
  void routeLog(Router router, LogLevels levels) {
    question(router.get(ROOT + "/log"), routing -> Future.succeededFuture(levels.list()));
    question(
        router.put(ROOT + "/log"), routing -> Future.succeededFuture(levels.change(body(routing))));
  }

  /** The number of requests in flight. */
  int inFlight() {
    return inFlight;
  }

  /** The number of requests refused at the limit. */
  long refusedCount() {
    return refused;
  }

  /** The node that a request means. */
  NodeClient node(RoutingContext routing) {
    @Nullable String named = routing.request().getParam(NODE);
    NodeClient node = named == null ? nodes.values().iterator().next() : nodes.get(named);
    if (node == null) {
      throw HttpProblem.of(
              404, "there is no node '" + named + "' here; known are " + nodes.keySet())
          .with("key", NODE);
    }
    return node;
  }

  private void bound(RoutingContext routing) {
    if (inFlight >= IN_FLIGHT_MAX) {
      refused++;
      routing.response().putHeader("Retry-After", "1");
      throw HttpProblem.of(
          503, IN_FLIGHT_MAX + " requests are in flight, which is the limit; retry later");
    }
    inFlight++;
    routing.addEndHandler(done -> inFlight--);
    routing.next();
  }

  /** Holds a permit for files until the request ends, or refuses it. */
  void takeFilePermit(RoutingContext routing) {
    if (fileRequests >= FILE_REQUESTS_MAX) {
      refused++;
      routing.response().putHeader("Retry-After", "1");
      throw HttpProblem.of(
          503,
          FILE_REQUESTS_MAX + " requests for files are running, which is the limit; retry later");
    }
    fileRequests++;
    routing.addEndHandler(done -> fileRequests--);
  }

  /** Responds with the lines that {@code fencewire flight show} reads. */
  private void flight(RoutingContext routing) {
    node(routing)
        .flight()
        .onFailure(routing::fail)
        .onSuccess(lines -> HttpResponder.send(
            routing, HttpResponder.LINES, Buffer.buffer(String.join("\n", lines) + "\n")));
  }

  private Future<JsonObject> publish(NodeClient node, RoutingContext routing, JsonObject message) {
    return message.containsKey("copies")
            || message.containsKey("replicas")
            || message.containsKey("replicaRole")
        ? ask(node, routing, "publish", message)
        : node.command("publish", message);
  }

  /** A command that waits for other nodes. */
  private Future<JsonObject> ask(
      NodeClient node, RoutingContext routing, String what, JsonObject request) {
    int scoped = ScopedTokenGuard.account(routing) == null ? 0 : 1;
    if (asking >= ASKING_MAX || askingOfTokens + scoped > ASKING_OF_TOKENS_MAX) {
      refused++;
      throw HttpProblem.of(
          503, asking + " requests are waiting for peers, which is the limit; retry later");
    }
    asking++;
    askingOfTokens += scoped;
    return node.command(what, request).onComplete(end -> {
      asking--;
      askingOfTokens -= scoped;
    });
  }

  private void command(Router router, String path, String what) {
    ofNode(
        router.post(ROOT + path),
        (node, routing) -> node.command(what, arguments(routing, what)).map(RestRoutes::done));
  }

  /** Serves a route with the JSON that the requested node gives. */
  void ofNode(Route route, BiFunction<NodeClient, RoutingContext, Future<JsonObject>> answer) {
    question(route, routing -> answer.apply(node(routing), routing));
  }

  private static void question(Route route, Function<RoutingContext, Future<JsonObject>> answer) {
    route.handler(routing -> answer
        .apply(routing)
        .onFailure(routing::fail)
        .onSuccess(json -> HttpResponder.send(routing, HttpResponder.JSON, json.toBuffer())));
  }

  /** The arguments of a command, if the client may run it. */
  private static JsonObject arguments(RoutingContext routing, String verb) {
    JsonObject arguments = body(routing);
    ScopedTokenGuard.require(routing, verb, arguments);
    return arguments;
  }

  private static JsonObject body(RoutingContext routing) {
    try {
      Buffer body = routing.body().buffer();
      Object value = body == null ? null : Json.decodeValue(body);
      if (value instanceof JsonObject json) {
        return json;
      }
    } catch (DecodeException noJson) {
      String why = String.valueOf(noJson.getMessage())
          .replaceAll(
              "\\[Source: [^;]*; (line: \\d+, column: \\d+)]", "$1"); // drop the parser's internals
      throw HttpProblem.of(400, "the body is not valid JSON: " + why);
    }
    throw HttpProblem.of(400, "the body must be a JSON object: { … }");
  }

  private static PeerId peer(RoutingContext routing) {
    String text = routing.pathParam("peer");
    try {
      return PeerId.parse(text);
    } catch (IllegalArgumentException e) {
      throw HttpProblem.of(400, "peer: an identity has 64 hexadecimal digits, not '" + text + "'")
          .with("key", "peer");
    }
  }

  /** Turns any outcome but written into an error, because HTTP clients check the status. */
  private static JsonObject done(JsonObject answer) {
    String outcome = answer.getString("outcome");
    if (outcome == null || outcome.equals("written")) {
      return answer;
    }
    int status = outcome.equals("unknown") ? 504 : 409;
    throw HttpProblem.of(status, CloseReasonTexts.ofOutcome(outcome)).with("outcome", outcome);
  }

  private static Future<JsonObject> one(NodeClient node, PeerId peer) {
    return node.peers().map(all -> {
      for (Object connection : all.getJsonArray("peers")) {
        if (((JsonObject) connection).getString("peer").equals(peer.toString())) {
          return (JsonObject) connection;
        }
      }
      throw HttpProblem.of(
          404,
          "there is no connection to " + peer + " now; " + ROOT + "/peers/" + peer
              + "/explain shows why earlier ones closed");
    });
  }

  private static Map<String, NodeClient> index(List<NodeClient> nodes) {
    Map<String, NodeClient> named = new LinkedHashMap<>();
    nodes.forEach(node -> named.put(node.name(), node));
    return named;
  }

  private JsonObject names() {
    return new JsonObject().put("nodes", new JsonArray(List.copyOf(nodes.keySet())));
  }
}
