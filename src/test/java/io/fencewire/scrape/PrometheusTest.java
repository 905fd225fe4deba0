package io.fencewire.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Jvm;
import io.fencewire.PortAllocator;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A real Prometheus scrapes a devnet and a hub for a minute. Only the hub has a group, a backlog and a device list. */
@Tag("prometheus")
class PrometheusTest {
  private static final Path BOARD = Path.of("deploy/grafana-board.json");
  private static final Path RULES = Path.of("deploy/prometheus-alerts.yml");
  private static final int SCRAPES = 60;

  @TempDir
  private static Path directory;

  private static Jvm devnet;
  private static Jvm hub;
  private static URI page;
  private static Prometheus prometheus;

  @BeforeAll
  static void watchADevnet() throws IOException {
    devnet = Jvm.start(
        List.of("-Xmx512m"),
        "devnet",
        "--nodes=6",
        "--for=20m",
        "--rotate-every=1s",
        "--late=2%",
        "--admin=0");
    page = URI.create(devnet.await("page: "));
    int hubPort = PortAllocator.reserve();
    String hubAddress = "127.0.0.1:" + PortAllocator.reserve();
    hub = Jvm.start(
        List.of(),
        "run",
        "--name=hub",
        "--listen=" + hubAddress,
        "--admin=" + hubPort,
        // With a preset, its admin port would need a token.
        "--conf="
            + JsonObject.of(
                "key", directory.resolve("hub.key").toString(),
                "storage", JsonObject.of("directory", directory.resolve("hub").toString()),
                "peers", JsonObject.of("addressBook", ""),
                "gossip", JsonObject.of("retention", new JsonArray("""
                    [{"topic": "orders", "keep": "1MiB", "whenFull": "refuse", "readers": [{"name": "billing"}]}]""")),
                "groups", JsonArray.of(JsonObject.of("name", "billing", "topic", "orders"))));
    hub.await("admin ");
    prometheus =
        new Prometheus(directory, List.of(page.getAuthority(), "127.0.0.1:" + hubPort), RULES);
    // A rate needs a handshake between two scrapes, and the devnet may be fully connected by now.
    prometheus.await(() -> prometheus.query("count(up == 1) == 2").size() == 1);
    try (Jvm visitor =
        Jvm.start(List.of(), "publish", "news", "hello", "--bootstrap", hubAddress)) {
      assertThat(visitor.said()).isNotEmpty();
    }
    prometheus.awaitScrapes(SCRAPES);
  }

  @AfterAll
  static void stop() {
    if (prometheus != null) {
      prometheus.close();
    }
    if (hub != null) {
      hub.close();
    }
    if (devnet != null) {
      devnet.close();
    }
  }

  @Test
  void promtoolFindsNothingWrongWithTheMetrics() throws Exception {
    String metrics = HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(page.resolve("/metrics")).build(), BodyHandlers.ofString())
        .body();

    assertThat(metrics).contains("fencewire_server_held");
    assertThat(Prometheus.tool(metrics, "check", "metrics")).isEmpty();
    assertThat(Prometheus.tool("fencewire_wrong_count 1\n", "check", "metrics"))
        .as("it does find something")
        .isNotEmpty();
  }

  /** What the board asks for, of all nodes. */
  static List<String> queries() throws IOException {
    return board().getJsonArray("panels").stream()
        .flatMap(panel -> ((JsonObject) panel).getJsonArray("targets").stream())
        .map(target -> ((JsonObject) target).getString("expr"))
        .map(query -> query.replace("$node", ".*").replace("$__rate_interval", "5m"))
        .toList();
  }

  /** In a devnet that gossips and rotates there is nothing for which the board has no data. */
  @ParameterizedTest
  @MethodSource("queries")
  void aQueryOfTheBoardReturnsData(String query) {
    assertThat(query).doesNotContain("$");

    JsonArray series = prometheus.query(query);
    assertThat(series).as(query).isNotEmpty();
    // Only a Java application has validators, so their histogram is empty here.
    if (!query.contains("fencewire_gossip_judging_seconds")) {
      assertThat(series)
          .as(query)
          .anySatisfy(one -> assertThat(Prometheus.value((JsonObject) one)).isNotNaN());
    }
  }

  @Test
  void theBoardKnowsTheNodes() throws IOException {
    assertThat(board().encode()).contains("label_values(fencewire_server_held, node)");
    assertThat(prometheus.values("node", "fencewire_server_held"))
        .containsExactly(
            "devnet-0", "devnet-1", "devnet-2", "devnet-3", "devnet-4", "devnet-5", "hub");
  }

  @Test
  void everyAlertIsEvaluatedAndASoundDevnetRaisesNone() {
    List<JsonObject> rules = prometheus.rules();

    assertThat(rules).hasSizeGreaterThan(5).allSatisfy(rule -> {
      assertThat(rule.getString("health")).as(rule.encode()).isEqualTo("ok");
      assertThat(rule.getJsonArray("alerts").encode()).as(rule.encode()).doesNotContain("devnet");
    });
  }

  /** What an alert compares must be there, or it can never be raised. */
  @Test
  void everyAlertHasSomethingToCompare() {
    assertThat(prometheus.rules()).allSatisfy(rule -> {
      String compared = rule.getString("query").replaceAll(" (==|>=?|<) [0-9.]+", "");
      if (rule.getString("name").equals("FencewireNodeGone")) { // it compares by "unless"
        compared = compared.replaceAll(" unless on \\([^)]*\\) \\w*\\{[^}]*}", "");
      }
      assertThat(compared).isNotEqualTo(rule.getString("query"));
      assertThat(prometheus.query(compared)).as(compared).isNotEmpty();
    });
  }

  private static JsonObject board() throws IOException {
    return new JsonObject(Files.readString(BOARD));
  }
}
