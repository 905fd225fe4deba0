package io.fencewire.app.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.app.admin.Http.Answer;
import io.fencewire.app.admin.Http.Events;
import io.fencewire.released.Nobody;
import io.fencewire.released.Released;
import io.fencewire.released.Shape;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What asks the admin port of the release gets the same answers from this one. */
class ReleasedAnswersTest {
  private final AdminPort port = new AdminPort();
  private final Set<String> now = new TreeSet<>();

  @AfterEach
  void stop() {
    port.close();
  }

  @Test
  @Tag("slow")
  void everyRouteTakesWhatItTookAndAnswersWithWhatItDid() throws Exception {
    Events events = port.http.events("/api/v1/events?figures=true", Map.of());
    Events messages = port.http.events("/api/v1/topics/prices/messages", Map.of());

    JsonObject beta = new JsonObject().put("address", port.nodes.betaAddress());
    JsonObject token =
        new JsonObject().put("token", post("peers/connect", beta).getString("token"));
    awaitFirst("peers", "peers", "rtt");
    awaitFirst("book", "addresses", "reachedSeconds");
    told("events", "connected", next(events, isA("connected")));
    told("events", "figures", next(events, ReleasedAnswersTest::showsPeers));
    post("publish", new JsonObject().put("topic", "prices").put("text", "42"));
    post("publish?node=beta", new JsonObject().put("topic", "prices").put("body", "NDI="));
    for (String path : new String[] {
      "version", "nodes", "config", "peers", "topics?node=beta", "book", "figures", "log"
    }) {
      get(path, path);
    }
    String peer = port.nodes.betaId().toString();
    get("peers/PEER", "peers/" + peer);
    request(peer);
    post("peers/disconnect", token);
    post("peers/disconnect", token); // which is over
    try (Nobody nobody = new Nobody()) {
      post("peers/connect", new JsonObject().put("address", nobody.address()));
    }
    post("peers/ban", new JsonObject().put("peer", peer).put("seconds", 1));
    get("peers/WHO/explain", "peers/" + peer + "/explain");
    get("peers/PEER", "peers/" + peer);
    String level = "{\"logger\": \"io.fencewire\", \"level\": \"inherit\"}";
    Map<String, String> json = Map.of("Content-Type", "application/json");
    take(
        "PUT /api/v1/log [level, logger]",
        port.http.ask(HttpMethod.PUT, "/api/v1/log", json, level));
    for (String path : new String[] {"/health/live", "/health/ready"}) {
      take("GET " + path, port.http.get(path));
    }
    for (String path :
        new String[] {"/", "/openapi.json", "/metrics", "/api/v1/flight", "/bus/websocket"}) {
      now.add("GET " + path + " -> " + port.http.get(path).status());
    }
    told("topics/TOPIC/messages", "message", messages.next());
    told("events", "disconnected", next(events, isA("disconnected")));
    messages.kinds().forEach(kind -> now.add("GET /api/v1/topics/TOPIC/messages tells " + kind));
    events.kinds().forEach(kind -> now.add("GET /api/v1/events tells " + kind));
    readHistory(); // last: its streams take the remaining connections of the client

    new Released("admin.txt").mustBeAmong(now);
  }

  @Test
  void everyMetricHasItsTypeAndItsLabels() throws Exception {
    port.connect();
    String text = port.http.get("/metrics").text();
    Pattern.compile("^# TYPE (\\w+) (\\w+)$", Pattern.MULTILINE)
        .matcher(text)
        .results()
        .forEach(family -> now.add(family.group(1) + " is a " + family.group(2)));
    Pattern.compile("^(\\w+)\\{(.*)}", Pattern.MULTILINE)
        .matcher(text)
        .results()
        .forEach(line -> Pattern.compile("(\\w+)=\"")
            .matcher(line.group(2))
            .results()
            .forEach(label -> now.add(line.group(1) + " has the label " + label.group(1))));

    new Released("metrics.txt").mustBeAmong(now);
  }

  private void request(String peer) {
    PeerNetwork.of(port.nodes.vertx, "beta")
        .handle("chess", request -> Future.succeededFuture(request.body()))
        .await();
    JsonObject move = new JsonObject().put("topic", "chess").put("text", "e4");
    post("request", move.copy().put("repeatable", true).put("seconds", 20));
    post("request", move.put("peer", peer));
    post("request", move.put("topic", "go"));
  }

  private void readHistory() {
    Map<String, String> json = Map.of("Content-Type", "application/json");
    take(
        "DELETE /api/v1/topics/TOPIC",
        port.http.ask(HttpMethod.DELETE, "/api/v1/topics/news", json, ""));
    JsonObject order = new JsonObject().put("topic", "orders").put("text", "tea");
    String first = post("publish", order).getString("id");
    post("publish", order);
    for (String query : new String[] {"from=start", "last=1", "after=ID"}) {
      String path = "topics/TOPIC/messages?" + query;
      Events old = port.http.events(
          "/api/v1/" + path.replace("TOPIC", "orders").replace("ID", first), Map.of());
      told(path, "message", old.next());
      told(path, "complete", next(old, event -> !event.containsKey("id")));
      old.kinds().forEach(kind -> now.add("GET /api/v1/" + path + " tells " + kind));
    }
  }

  /** Waits until a list has this in its first entry. */
  private void awaitFirst(String path, String list, String field) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    JsonArray found;
    do {
      assertThat(System.nanoTime() - end).as(field + " in " + path).isNegative();
      found = port.http.get("/api/v1/" + path).json().getJsonArray(list);
    } while (found.isEmpty() || found.getJsonObject(0).getValue(field) == null);
  }

  private static JsonObject next(Events events, Predicate<JsonObject> isMeant) {
    JsonObject event = events.next();
    while (!isMeant.test(event)) {
      event = events.next();
    }
    return event;
  }

  private static Predicate<JsonObject> isA(String kind) {
    return event -> kind.equals(event.getString("event"));
  }

  private static boolean showsPeers(JsonObject event) {
    JsonArray nodes = event.getJsonArray("nodes");
    return nodes != null && !nodes.getJsonObject(0).getJsonArray("peers").isEmpty();
  }

  private void get(String called, String path) {
    take("GET /api/v1/" + called, port.http.get("/api/v1/" + path));
  }

  private JsonObject post(String path, JsonObject body) {
    Answer answer = port.http.post("/api/v1/" + path, body);
    return take("POST /api/v1/" + path + " " + new TreeSet<>(body.fieldNames()), answer);
  }

  private JsonObject take(String asked, Answer answer) {
    now.add(asked + " -> " + answer.status());
    describe(asked + " -> " + answer.status(), answer.json());
    return answer.json();
  }

  private void told(String path, String kind, JsonObject event) {
    describe("GET /api/v1/" + path + " tells " + kind, event);
  }

  /** Peers and figures are listed once, where they are asked for; buckets without their bounds. */
  private void describe(String beginning, JsonObject json) {
    Shape.of(json).stream()
        .map(field -> field.replaceFirst("(nodes\\[]\\.(figures|peers)).+", "$1"))
        .map(field -> field.replaceFirst("_nanos\\.le\\.\\w+", "_nanos.le.*"))
        .forEach(field -> now.add(beginning + " " + field));
  }
}
