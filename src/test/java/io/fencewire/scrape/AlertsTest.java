package io.fencewire.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.ClusterFile;
import io.fencewire.Jvm;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The alerts: with the series of every case, and with a node of two JVMs, one of which stops. */
@Tag("prometheus")
@Timeout(600)
class AlertsTest {
  private static final Path RULES = Path.of("deploy/prometheus-alerts.yml");
  private static final Path CASES = Path.of("src/test/resources/io/fencewire/scrape/alerts.yml");
  private static final Pattern ADMIN = Pattern.compile(".* admin port of \\[\\w+] at (.*)");
  private static final Pattern LISTENS = Pattern.compile(".* listens at ([0-9.:]+) over .*");

  @TempDir
  private Path folder;

  private final List<Jvm> jvms = new ArrayList<>();

  @AfterEach
  void stop() {
    jvms.forEach(Jvm::close);
  }

  @Test
  void promtoolTakesTheRules() throws IOException {
    List<String> said = Prometheus.tool("", "check", "rules", RULES.toString());

    assertThat(said).anyMatch(line -> line.matches(" *SUCCESS: [0-9]+ rules found"));
    assertThat(said).noneMatch(line -> line.contains("FAILED"));
  }

  @Test
  void eachAlertIsRaisedWhenItShouldBeWhateverElseIsMissing() throws IOException {
    assertThat(Prometheus.tool("", "test", "rules", CASES.toString()))
        .contains("  SUCCESS")
        .noneMatch(line -> line.contains("FAILED"));
    assertThat(names("alertname", CASES)).containsAll(names("- alert", RULES));
  }

  @Test
  void aNodeOfTwoJvmsIsCountedOnceAndWatchedWhenOneOfThemStops() throws Exception {
    Path key = folder.resolve("alpha.key");
    Jvm keygen = start(List.of(), "keygen", "--out", key.toString());
    assertThat(keygen.said()).isNotEmpty();
    ClusterFile cluster = new ClusterFile(folder, 2);
    Jvm first = member(cluster.of(0), conf("alpha", key));
    String listening = find(first, LISTENS);
    String firstPage = find(first, ADMIN);
    Jvm second = member(cluster.of(1), conf("alpha", key));
    String secondPage = find(second, ADMIN);
    JsonObject peer = conf("beta", folder.resolve("beta.key"));
    peer.getJsonObject("peers").put("bootstrap", new JsonArray().add(listening));
    Jvm beta = start(List.of(), "-conf", peer.encode());
    find(beta, ADMIN);

    Path soon = Files.writeString(
        folder.resolve("rules.yml"), Files.readString(RULES).replaceAll("for: \\d+m", "for: 1s"));
    try (Prometheus prometheus = new Prometheus(folder, List.of(firstPage, secondPage), soon)) {
      String held = "sum by (node) (fencewire_server_held)";
      prometheus.await(() -> prometheus.query("count(up == 1) == 2").size() == 1);
      prometheus.await(() -> value(prometheus, held) == 1);
      assertThat(value(prometheus, "count(fencewire_server_held)")).isEqualTo(2);

      signal(second, "STOP");
      prometheus.awaitAlert("FencewireNoMetrics", "instance", secondPage);
      assertThat(value(prometheus, held)).isEqualTo(1);
      for (String query : PrometheusTest.queries()) {
        prometheus.await(() -> !prometheus.query(query).isEmpty());
      }
      assertThat(prometheus.rules())
          .filteredOn(rule -> rule.getString("state").equals("firing"))
          .extracting(rule -> rule.getString("name"))
          .containsExactly("FencewireNoMetrics");

      beta.close();
      prometheus.awaitAlert("FencewireNoPeers", "node", "alpha");
    }
  }

  private static Set<String> names(String key, Path file) throws IOException {
    return Pattern.compile(Pattern.quote(key) + ": (Fencewire\\w+)")
        .matcher(Files.readString(file))
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toSet());
  }

  private static double value(Prometheus prometheus, String query) {
    JsonArray found = prometheus.query(query);
    return found.size() == 1 ? Prometheus.value(found.getJsonObject(0)) : Double.NaN;
  }

  private static JsonObject conf(String node, Path key) {
    return new JsonObject()
        .put("node", node)
        .put("key", key.toString())
        .put("listen", new JsonObject().put("port", 0))
        .put("peers", new JsonObject().put("addressBook", ""))
        .put("heartbeat", new JsonObject().put("interval", "1s"))
        .put("admin", new JsonObject().put("enabled", true).put("port", 0));
  }

  private Jvm member(Path cluster, JsonObject conf) throws IOException {
    return start(
        List.of("-Dvertx.hazelcast.config=" + cluster),
        "-cluster",
        "-cluster-host",
        "127.0.0.1",
        "-conf",
        conf.encode());
  }

  private Jvm start(List<String> options, String... arguments) throws IOException {
    Jvm jvm = Jvm.start(options, arguments);
    jvms.add(jvm);
    return jvm;
  }

  /** What stands in the next line of its log that fits. */
  private static String find(Jvm jvm, Pattern pattern) {
    Matcher line = pattern.matcher("");
    while (!line.matches()) {
      line = pattern.matcher(jvm.await("2")); // a line of the log begins with its year
    }
    return line.group(1);
  }

  private static void signal(Jvm jvm, String name) throws Exception {
    assertThat(new ProcessBuilder("kill", "-" + name, "" + jvm.pid()).start().waitFor())
        .isZero();
  }
}
