package io.fencewire.app.admin;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.FleetFixture;
import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork;
import io.fencewire.app.admin.Http.Answer;
import io.fencewire.app.admin.Http.Events;
import io.fencewire.app.doctor.FindingKind;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.released.DeadLetters;
import io.fencewire.released.DeviceFixture;
import io.fencewire.released.HubFixture;
import io.fencewire.released.Nobody;
import io.fencewire.released.Released;
import io.fencewire.released.Shape;
import io.fencewire.released.StandbyFixture;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What asks the admin port of the release gets the same answers from this one. */
class ReleasedAnswersTest {
  private final AdminPort port = new AdminPort();
  private Http http = port.http;
  private Map<String, String> authorization = Map.of();
  private final Set<String> now = new TreeSet<>();

  @AfterEach
  void stop() {
    port.close();
  }

  @Test
  @Tag("slow")
  void everyRouteTakesWhatItTookAndAnswersWithWhatItDid() throws Exception {
    Events events = http.events("/api/v1/events?figures=true", Map.of());
    Events messages = http.events("/api/v1/topics/prices/messages", Map.of());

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
    take("PUT /api/v1/log [level, logger]", http.ask(HttpMethod.PUT, "/api/v1/log", json, level));
    for (String path : new String[] {"/health/live", "/health/ready"}) {
      take("GET " + path, http.get(path));
    }
    for (String path : new String[] {
      "/",
      "/openapi.json",
      "/metrics",
      "/api/v1/flight",
      "/bus/websocket",
      "/bus/text",
      "/bus/info",
      "/bus/0/a/websocket"
    }) {
      now.add("GET " + path + " -> " + http.get(path).status());
    }
    told("topics/TOPIC/messages", "message", messages.next());
    told("events", "disconnected", next(events, isA("disconnected")));
    awaitFirst("closes", "closes", "reason");
    get("closes", "closes");
    get("members", "members");
    messages.kinds().forEach(kind -> now.add("GET /api/v1/topics/TOPIC/messages tells " + kind));
    events.kinds().forEach(kind -> now.add("GET /api/v1/events tells " + kind));
    readHistory(); // last: its streams take the remaining connections of the client

    new Released("admin.txt").mustBeAmong(now);
  }

  @Test
  void everyMetricHasItsTypeAndItsLabels() throws Exception {
    port.connect();
    listMetrics(http.get("/metrics").text());

    if (OS.WINDOWS.isCurrentOs()) {
      now.add("system_load_average_1m is a gauge"); // Windows has no load average
    }
    new Released("metrics.txt").mustBeAmong(now);
  }

  @Test
  @Tag("slow")
  void aPrivateNetworkWithFoldersAnswersWithWhatItDid(@TempDir Path folder) throws Exception {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder)) {
      http = MemberRoutesTest.open(network, "hub", "anna");
      manageReader(DeadLetters.leaveOne(network.hub.network()));
      await(PrivateNetworkFixture.table(network.hub, "invoices").complete());
      Node anna = network.join(network.replica("anna"), "relay");
      JsonObject order = JsonObject.of("topic", "orders", "text", "tea");
      JsonObject enough = JsonObject.of("replicas", JsonArray.of(anna.identity().toString()));
      for (JsonObject copies : List.of(enough, JsonObject.of("copies", 2, "seconds", 1))) {
        post("publish", order.copy().mergeIn(copies));
        post("flush", copies.put("topic", "orders"));
      }
      post("publish?node=anna", order);
      for (String path : List.of("members", "tables", "topics?most=1&after=a")) {
        get(path, path);
      }
      get("peers/PEER", "peers/" + anna.identity());
      now.removeIf(line -> line.contains("peers/PEER") && !line.matches(".* (member|role): text"));
      take("GET /health/ready", http.get("/health/ready"));
      listMetrics(http.get("/metrics").text());
      told(
          "messages?topic=TOPIC&from=start",
          "message",
          http.events("/api/v1/messages?topic=orders&from=start", Map.of()).next());
      Map<String, String> json = Map.of("Content-Type", "application/json");
      take(
          "DELETE /api/v1/topics?topic=TOPIC",
          http.ask(HttpMethod.DELETE, "/api/v1/topics?topic=news", json, ""));
    }

    now.removeIf(line -> line.matches("[a-z].*") && !line.startsWith("fencewire_membership"));
    new Released("admin-private.txt").mustBeAmong(now);
  }

  @Test
  @Tag("slow")
  void aHubWithGroupsAnswersWithWhatItDid(@TempDir Path folder) throws Exception {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder, 2)) {
      HubFixture.restart(network);
      http = MemberRoutesTest.open(network, "hub");
      post("publish", JsonObject.of("topic", "doors.1", "text", "open", "timeToLive", "1ms"));
      Node anna = network.join(network.options("anna"), "member");
      awaitFirst("presence", "nodes", "witness");
      for (String path : List.of(
          "node",
          "presence",
          "groups",
          "groups?group=shipping",
          "readers/dead-letters?group=shipping",
          "readers/dead-letters?pattern=doors.*&as=doors")) {
        get(path, path);
      }
      useHeaders(anna);
      for (JsonObject reader : List.of(
          JsonObject.of("group", "shipping"), JsonObject.of("pattern", "doors.*", "as", "doors"))) {
        post("readers/discard", reader.copy().put("all", true));
        post("readers/retry", reader.copy().put("all", true));
        post("readers/seek", reader.put("to", "end"));
      }
      post("flush", JsonObject.of("copies", 0, "acceptLoss", false));
      JsonObject scan = JsonObject.of("topic", "scans", "text", "x".repeat(100_000));
      network.until(() -> post("publish", scan).containsKey("isFull"), "the rule is full");
      listMetrics(http.get("/metrics").text());
    }

    now.removeIf(line -> line.matches("(?!fencewire_(group|gossip_backlog)_)[a-z].*"));
    new Released("admin-hub.txt").mustBeAmong(now);
  }

  @Test
  @Tag("slow")
  void hubsAndADeviceWithPresetsAnswerWithWhatTheyDid(@TempDir Path folder) throws Exception {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder, 2)) {
      StandbyFixture.start(network);
      Path tokenFile = folder.resolve("admin.token");
      http = new Http(network.vertx, StandbyFixture.openAdmin(network, tokenFile));
      authorization =
          Map.of("Authorization", "Bearer " + Files.readString(tokenFile).strip());
      for (String path : List.of("node", "groups", "rules", "doctor")) {
        get(path, path);
      }
      JsonObject copies = JsonObject.of("copies", 2, "minCopies", 1, "replicaRole", "hub");
      post("publish?node=anna", copies.copy().put("topic", "orders").put("text", "tea"));
      post("flush?node=anna", copies);
      post("publish", JsonObject.of("topic", "orders", "text", "a hub may not publish this"));
      post("readers/delete", JsonObject.of("topic", "news", "as", "board"));
      useFiles();
      useTokens();
      listMetrics(ask(HttpMethod.GET, "/metrics", "").text());
      DegradationProbe.checks(new NodeBus(network.vertx, "hub"))
          .keySet()
          .forEach(cause -> now.add("GET /health/ready may have the cause " + cause));
    }
    for (FindingKind kind : FindingKind.values()) {
      now.add("GET /api/v1/doctor may have the finding " + kind.id());
    }

    now.removeIf(line -> line.matches("(?!fencewire_group_hubs_)[a-z].*"));
    // Only the active hub lists instances, and either may be active.
    now.removeIf(line -> line.contains("members[]"));
    new Released("admin-presets.txt").mustBeAmong(now);
  }

  @Test
  @Tag("slow")
  void aFleetOfDevicesAnswersWithWhatItDid(@TempDir Path folder) throws Exception {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      DeviceFixture devices = DeviceFixture.start(fleet);
      Path tokenFile = folder.resolve("admin.token");
      http = new Http(fleet.vertx, DeviceFixture.openAdmin(fleet, tokenFile));
      authorization =
          Map.of("Authorization", "Bearer " + Files.readString(tokenFile).strip());
      for (String path : List.of(
          "session",
          "devices?sort=name&descending=false&most=5",
          "devices?state=online&members=acme/*&role=station&device=acme/1&search=acme&problems=false",
          "trace?topic=orders/acme/1&key=A-1",
          "trace?pattern=orders/*&key=A-1")) {
        get(path, path);
      }
      get("trace?id=ID", "trace?id=" + devices.order());
      listMetrics(ask(HttpMethod.GET, "/metrics", "").text());
      post(
          "request?node=backend",
          JsonObject.of(
              "member",
              "acme/1",
              "topic",
              "doors",
              "text",
              "open",
              "deadline",
              true,
              "seconds",
              20));
      post(
          "enroller/codes?node=backend",
          JsonObject.of("names", JsonArray.of("acme/1"), "seconds", 60, "replace", true));
      post("devices/dismiss", JsonObject.of("peer", devices.gone().toString()));
      post("hub/drain", new JsonObject());
      get("hub/drain", "hub/drain");
      post("hub/drain/cancel", new JsonObject());
      get("hub/drain?node=backend", "hub/drain?node=backend"); // which is no hub
      JsonObject rights =
          JsonObject.of("name", "support", "devices", JsonArray.of("acme/*"), "allPorts", true);
      String secret = post("tokens", rights).getString("token");
      get("tokens", "tokens");
      take(
          "GET /api/v1/session with a scoped token",
          http.get("/api/v1/session?access_token=" + secret));
    }

    now.removeIf(line -> line.matches("(?!fencewire_devices_)[a-z].*"));
    new Released("admin-fleet.txt").mustBeAmong(now);
  }

  private void useFiles() {
    String upload = "/api/v1/files?topic=firmware&name=a.bin&key=a&metadata=%7B%22version%22:2%7D"
        + "&copies=1&replicaRole=hub&seconds=60";
    JsonObject reference = take("POST " + upload, ask(HttpMethod.POST, upload, "firmware 2"))
        .getJsonObject("reference");
    for (String path : List.of(
        "files?topic=firmware&most=5",
        "files?activeFirst=true",
        "files/reference?topic=firmware&file=a.bin",
        "files/reference?topic=firmware&file=b.bin")) {
      get(path, path);
    }
    String download = "/api/v1/files/content?topic=firmware&hash=";
    for (String range : List.of("", "bytes=9-", "bytes=99-")) {
      Map<String, String> headers = new HashMap<>(authorization);
      if (!range.isEmpty()) {
        headers.put("Range", range);
      }
      Answer answer = http.ask(HttpMethod.GET, download + reference.getString("hash"), headers, "");
      String asked = "GET " + download + "HASH [" + range + "] -> " + answer.status();
      now.add(asked);
      Stream.of("etag", "accept-ranges", "content-range")
          .filter(answer.headers()::containsKey)
          .forEach(header -> now.add(asked + " has the header " + header));
    }
    String sha256 = "files/sha256?topic=firmware&hash=";
    get(sha256 + "HASH", sha256 + reference.getString("hash"));
    for (String condition : List.of("If-Match", "If-None-Match")) {
      Map<String, String> headers = new HashMap<>(authorization);
      headers.put(condition, condition.equals("If-Match") ? "\"other\"" : "*");
      Answer answer = http.ask(HttpMethod.GET, download + reference.getString("hash"), headers, "");
      now.add("GET " + download + "HASH [" + condition + "] -> " + answer.status());
    }
    String last = ask(HttpMethod.POST, upload + "&progress=true", "firmware 3")
        .text()
        .lines()
        .reduce("", (earlier, later) -> later);
    describe("POST /api/v1/files?progress=true ends with", new JsonObject(last));
  }

  private void useTokens() {
    JsonObject rights = new JsonObject("""
        {"name": "shop", "publish": ["news"], "read": ["orders*"], "request": ["stock"],
         "handle": ["refunds"], "readers": ["audit"], "groups": ["billing"], "presence": true,
         "expires": "30d"}
        """);
    String secret = post("tokens", rights).getString("token");
    assertThat(secret).startsWith("fwtoken1_");
    post("tokens", rights); // its name is taken
    post("tokens", JsonObject.of("name", "acme", "presenceOf", JsonArray.of("acme-*")));
    get("tokens", "tokens");
    take(
        "GET /api/v1/tokens with a scoped token",
        http.get("/api/v1/tokens?access_token=" + secret));
    String files = "/api/v1/files?topic=orders&access_token=";
    now.add("GET " + files + "TOKEN -> " + http.get(files + secret).status());
    post("tokens/revoke", JsonObject.of("name", "shop"));
    post("tokens/revoke", JsonObject.of("name", "shop")); // which is gone
    take("GET " + files + "REVOKED", http.get(files + secret));
  }

  private Answer ask(HttpMethod method, String path, String body) {
    Map<String, String> headers = new HashMap<>(authorization);
    if (method.equals(HttpMethod.POST)) {
      boolean isUpload = path.startsWith("/api/v1/files");
      headers.put("Content-Type", isUpload ? "application/octet-stream" : "application/json");
    }
    return http.ask(method, path, headers, body);
  }

  private void useHeaders(Node peer) {
    await(peer.network()
        .handleWithHeaders(
            "doors.1",
            (request, headers) ->
                Future.succeededFuture(Envelope.of(request.body()).addHeader("state", "shut"))));
    JsonObject command = JsonObject.of(
        "topic", "doors.1", "text", "shut", "headers", JsonObject.of("tenant", "north"));
    post("request", command.copy().put("peer", peer.identity().toString()));
    post("publish", command.put("key", "1").put("timeToLive", 600));
    String path = "messages?pattern=doors.*&from=start";
    Events events = http.events("/api/v1/" + path, Map.of());
    told(path, "expired", events.nextWith("expired"));
    told(path, "message", events.nextWith("id"));
    assertThat(events.kinds()).contains("expired", "message");
  }

  private void manageReader(String letter) {
    for (String path :
        List.of("readers", "readers/dead-letters?topic=invoices&as=printer&most=5")) {
      get(path, path);
    }
    JsonObject reader = JsonObject.of("topic", "invoices", "as", "printer");
    for (String path : List.of("readers/retry", "readers/discard")) {
      post(path, reader.copy().put("id", letter));
      post(path, reader.copy().put("all", true));
    }
    post("readers/seek", reader.put("to", "end"));
  }

  private void listMetrics(String text) {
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
        http.ask(HttpMethod.DELETE, "/api/v1/topics/news", json, ""));
    JsonObject order = new JsonObject().put("topic", "orders").put("text", "tea");
    String first = post("publish", order).getString("id");
    post("publish", order);
    for (String query : new String[] {"from=start", "last=1", "after=ID"}) {
      String path = "topics/TOPIC/messages?" + query;
      Events old =
          http.events("/api/v1/" + path.replace("TOPIC", "orders").replace("ID", first), Map.of());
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
      found = http.get("/api/v1/" + path).json().getJsonArray(list);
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
    take("GET /api/v1/" + called, ask(HttpMethod.GET, "/api/v1/" + path, ""));
  }

  private JsonObject post(String path, JsonObject body) {
    Answer answer = ask(HttpMethod.POST, "/api/v1/" + path, body.encode());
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
