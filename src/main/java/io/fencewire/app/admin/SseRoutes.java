package io.fencewire.app.admin;

import io.fencewire.api.Envelope;
import io.fencewire.api.From;
import io.fencewire.api.JsonCommands;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.bus.JsonMapper;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes for server-sent events: resumable connection events of all nodes, optional metrics
 * snapshots every second, and the messages of a topic.
 */
final class SseRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(SseRoutes.class);
  private static final String FIGURES = "figures";
  private static final String AFTER = "after";
  private static final Set<String> KINDS = Set.of("connected", "disconnected", "abandoned");

  private final List<NodeClient> nodes;
  private final EventHistory history;
  private final SseClientRegistry streams;
  private final List<Subscription> subscriptions = new ArrayList<>();
  private boolean collecting;

  SseRoutes(List<NodeClient> nodes, EventHistory history, SseClientRegistry streams) {
    this.nodes = nodes;
    this.history = history;
    this.streams = streams;
  }

  /** Adds the routes. */
  void route(Router router, RestRoutes rest) {
    router.get("/api/v1/events").handler(this::events);
    router
        .get("/api/v1/topics/:topic/messages")
        .handler(routing -> messages(routing, rest.node(routing), routing.pathParam("topic")));
    // A path can't carry every name: clients and proxies resolve "." and "..".
    router
        .get("/api/v1/messages")
        .handler(routing -> messages(
            routing,
            rest.node(routing),
            JsonCommands.selector(RestRoutes.parameters(routing, "topic", "pattern"))));
  }

  /** Subscribes to the nodes' events. */
  void listen() {
    for (NodeClient node : nodes) {
      subscriptions.add(node.network().onEvent(event -> onEvent(node, event)));
    }
  }

  /** To be called every second. */
  void everySecond() {
    if (streams.isWanted(FIGURES) && !collecting) {
      collecting = true;
      snapshot().onComplete(collected -> {
        collecting = false;
        if (collected.succeeded()) {
          streams.send(FIGURES, SseClientRegistry.event(FIGURES, collected.result()));
        }
      });
    }
  }

  /** Closes all streams and subscriptions. */
  Future<?> close() {
    streams.close();
    return Future.join(subscriptions.stream().map(Subscription::cancel).toList());
  }

  private void onEvent(NodeClient node, PeerEvent event) {
    EventHistory.Entry entry = history.add(
        node.name(),
        node.withMember(ConnectionHistoryReport.of(event), "peer"),
        System.currentTimeMillis());
    String kind = entry.json().getString("event");
    streams.send(
        kind, SseClientRegistry.event(kind, Long.toString(entry.sequence()), entry.json()));
  }

  private void events(RoutingContext routing) {
    boolean wanted = new QueryParameters(routing).flag(FIGURES);
    long known = lastSeen(routing);
    SseClientRegistry.Client client = streams.open(
        routing, kind -> KINDS.contains(kind) || (wanted && kind.equals(FIGURES)), () -> {});
    for (EventHistory.Entry entry :
        known < 0 ? List.<EventHistory.Entry>of() : history.since(known)) {
      client.send(SseClientRegistry.event(
          entry.json().getString("event"), Long.toString(entry.sequence()), entry.json()));
    }
  }

  /**
   * The client's last event id; negative if it has none. It may be a parameter, because a page
   * can't set the header on a new connection.
   */
  private static long lastSeen(RoutingContext routing) {
    @Nullable String header = routing.request().getHeader("Last-Event-ID");
    @Nullable String said = header == null ? routing.request().getParam(AFTER) : header;
    if (said == null) {
      return -1;
    }
    try {
      return Long.parseLong(said);
    } catch (NumberFormatException e) {
      throw HttpProblem.of(
          400,
          (header == null ? AFTER : "Last-Event-ID") + " must be the id of an event, not '" + said
              + "'");
    }
  }

  private void messages(RoutingContext routing, NodeClient node, String topic) {
    ScopedTokenGuard.require(routing, "replay", JsonMapper.ofSelector(topic));
    From from = resumeFrom(routing.request(), from(routing.request()));
    MessageStream<Envelope<Buffer>> messages =
        JsonCommands.streamWithHeaders(node.network(), topic, from);
    SseClientRegistry.Client client = streams.open(
        routing,
        kind -> false,
        () -> messages
            .cancel()
            .onFailure(problem -> LOG.warn("can't unsubscribe from '{}'", topic, problem)));
    messages.exceptionHandler(client::fail);
    messages.caughtUpHandler(all -> {
      boolean isAlone = messages.status().state() == SyncStatus.State.ALONE;
      JsonObject end = JsonMapper.ofSelector(topic).put("isAlone", isAlone);
      client.send(SseClientRegistry.event("complete", end), messages);
    });
    messages.handler(message -> client.send(
        event(
            "message",
            topic,
            message,
            node.withMember(JsonCommands.messageWithHeaders(message), "author")),
        messages));
    messages.expiredHandler(message ->
        client.send(event("expired", topic, message, JsonCommands.expired(message)), messages));
    messages.topicGapHandler((gapTopic, gap) ->
        client.send(SseClientRegistry.event("gap", JsonCommands.gap(gapTopic, gap)), messages));
  }

  /** An {@code EventSource} reconnects with its first URL, so its last id takes precedence. */
  private static @Nullable From resumeFrom(HttpServerRequest request, @Nullable From asked) {
    @Nullable String id = request.getHeader("Last-Event-ID");
    try {
      return id == null || id.isBlank() ? asked : From.after(MessageId.parse(id.strip()));
    } catch (IllegalArgumentException wrong) {
      throw HttpProblem.of(400, "Last-Event-ID must be the id of a message, not '" + id + "'");
    }
  }

  /** The start of the replay; null for new messages only. */
  private static @Nullable From from(HttpServerRequest request) {
    @Nullable String start = request.getParam("from");
    @Nullable String last = request.getParam("last");
    @Nullable String after = request.getParam(AFTER);
    if (Stream.of(start, last, after).filter(Objects::nonNull).count() > 1) {
      throw HttpProblem.of(400, "from, last and after are mutually exclusive; give one");
    }
    try {
      if (after != null) {
        return From.after(MessageId.parse(after));
      }
      if (last != null) {
        return From.last(Integer.parseInt(last));
      }
    } catch (NumberFormatException noNumber) {
      throw HttpProblem.of(400, "last must be a whole number, not '" + last + "'")
          .with("key", "last");
    }
    if (start != null && !start.equals("start")) {
      throw HttpProblem.of(400, "from must be start, not '" + start + "'").with("key", "from");
    }
    return start == null ? null : From.beginning();
  }

  /** A pattern can't resume after an id, so its events have none. */
  private static Buffer event(String kind, String topic, Message<?> message, JsonObject json) {
    return TopicSelector.isPattern(topic)
        ? SseClientRegistry.event(kind, json)
        : SseClientRegistry.event(kind, message.id().toString(), json);
  }

  /**
   * The connections and metrics of all nodes. A node that does not reply is listed with the cause.
   */
  private Future<JsonObject> snapshot() {
    long at = System.currentTimeMillis();
    return Future.join(nodes.stream().map(SseRoutes::snapshot).toList())
        .map(all -> new JsonObject().put("at", at).put("nodes", new JsonArray(all.list())));
  }

  /** One node's part of the snapshot. What did not arrive is null, and {@code error} says why. */
  static Future<JsonObject> snapshot(NodeClient node) {
    Future<JsonArray> peers = node.peers().map(list -> list.getJsonArray("peers"));
    Future<JsonObject> figures = node.figures().map(NodeMetrics::toJson);
    return Future.join(peers, figures).transform(all -> {
      JsonObject collected = new JsonObject()
          .put("node", node.name())
          .put("peers", peers.result())
          .put("figures", figures.result());
      return Future.succeededFuture(
          all.failed() ? collected.put("error", all.cause().getMessage()) : collected);
    });
  }
}
