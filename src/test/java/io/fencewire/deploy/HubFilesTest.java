package io.fencewire.deploy;

import static io.fencewire.deploy.Yaml.at;
import static io.fencewire.deploy.Yaml.list;
import static io.fencewire.deploy.Yaml.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.NetworkOwner;
import io.fencewire.NodeVerticle;
import io.fencewire.common.QuantityParser;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way to run deploy/hub starts a hub whose files are on a volume that is large enough. */
class HubFilesTest {
  private static final Path HUB = Path.of("deploy", "hub");
  private static final String DATA = "/var/lib/fencewire";

  @TempDir
  private Path folder;

  @Test
  void theServiceStartsAHub() throws IOException {
    Path unit = HUB.resolve("fencewire-hub.service");

    NodeOptions hub = hub(List.of(after("ExecStart=", unit).split(" ")));

    assertThat(after("WorkingDirectory=", unit))
        .isEqualTo(DATA)
        .isEqualTo("/var/lib/" + after("StateDirectory=", unit));
    assertThat(Integer.parseInt(after("LimitNOFILE=", unit)))
        .isGreaterThan(2 * hub.server().inboundMax());
    assertThat(Files.readString(unit)).contains("It needs " + (volumeBytes(hub) >> 30) + " GiB");
  }

  @Test
  void theContainerStartsAHub() throws IOException {
    Path file = HUB.resolve("compose.yaml");
    Object compose = Yaml.documents(file).get(0);
    Object service = at(compose, "services", "hub");

    NodeOptions hub = hub(inImage(texts(service, "command")));

    assertThat(texts(service, "volumes"))
        .containsExactly("./hub.json:/etc/fencewire/hub.json:ro", "data:" + DATA);
    assertThat(Yaml.map(at(compose, "volumes"))).containsKey("data");
    assertThat(texts(service, "ports").get(0))
        .endsWith(":" + hub.server().listen().port());
    assertThat(Files.readString(file)).contains("It needs " + (volumeBytes(hub) >> 30) + " GiB");
  }

  @Test
  void thePodStartsAHub() throws IOException {
    List<Map<String, Object>> documents = Yaml.documents(HUB.resolve("kubernetes.yaml"));
    Object set = at(documents.get(1), "spec");
    Object container = at(set, "template", "spec", "containers", 0);
    Object claim = at(set, "volumeClaimTemplates", 0);

    NodeOptions hub = hub(inImage(texts(container, "args")));

    assertThat(documents).flatMap(KubernetesModel::faults).isEmpty();
    assertThat(at(documents.get(0), "spec", "selector"))
        .isEqualTo(at(set, "selector", "matchLabels"))
        .isEqualTo(at(set, "template", "metadata", "labels"));
    assertThat(at(container, "ports", 0, "containerPort"))
        .isEqualTo(hub.server().listen().port());
    assertThat(list(container, "volumeMounts"))
        .contains(Map.of("name", at(claim, "metadata", "name"), "mountPath", DATA));
    assertThat(QuantityParser.bytes((String) at(claim, "spec", "resources", "requests", "storage")))
        .isGreaterThanOrEqualTo(volumeBytes(hub));
  }

  @ParameterizedTest
  @ValueSource(strings = {"hub.json", "backpressure-hub.json"})
  void aHubNeedsAnInvitationOnce(String name) throws IOException {
    JsonObject file = new JsonObject(Files.readString(HUB.resolve(name)));
    Map<String, String> here = Map.of(
        "FENCEWIRE_LISTEN_HOST",
        "127.0.0.1",
        "FENCEWIRE_LISTEN_PORT",
        "0",
        "FENCEWIRE_PEERS_OUTBOUND",
        "0",
        "FENCEWIRE_KEY",
        folder + "/key",
        "FENCEWIRE_PEERS_ADDRESS_BOOK",
        folder + "/book",
        "FENCEWIRE_STORAGE_DIRECTORY",
        folder + "/messages",
        "FENCEWIRE_NETWORK_FOLDER",
        folder.resolve(file.getJsonObject("network").getString("folder")).toString());
    Vertx vertx = Vertx.vertx();
    Runnable startAndStop = () -> vertx
        .deployVerticle(new NodeVerticle(NodeOptions.of(NodeSettings.read(file, here)), null))
        .compose(vertx::undeploy)
        .await();
    try {
      assertThatThrownBy(startAndStop::run).hasMessageContaining("set network.invitation");
      file.getJsonObject("network")
          .put(
              "invitation",
              NetworkOwner.create(vertx, folder + "/owner", "shops", 2, "127.0.0.1:1")
                  .await());
      startAndStop.run();
      file.getJsonObject("network").remove("invitation");
      startAndStop.run();
    } finally {
      vertx.close().await();
    }
  }

  private static long volumeBytes(NodeOptions hub) {
    return hub.journal().keepBytes() * 3 / 2 + hub.journal().fileBytes();
  }

  private NodeOptions hub(List<String> command) throws IOException {
    Files.copy(HUB.resolve("hub.json"), folder.resolve("hub.json"));
    CheckedStart start = CheckedStart.of(command, Map.of(), "(nothing)", folder);
    start.assertAdminToken();
    assertThat(start.launch().admin().enabled()).isTrue();
    assertThat(start.launch().admin().exposed()).isFalse();
    NodeOptions hub = start.launch().node();
    assertThat(hub.server().listen().ip()).isEqualTo("0.0.0.0");
    assertThat(hub.server().inboundMax()).isGreaterThanOrEqualTo(1_000);
    assertThat(hub.key()).isRelative();
    assertThat(hub.journal().folder()).isRelative();
    assertThat(hub.journal().rules().retentionClasses()).isNotEmpty();
    assertThat(hub.journal().rules().tables()).isNotEmpty();
    return hub;
  }

  private static List<String> inImage(List<String> arguments) throws IOException {
    Path image = Path.of("deploy", "Dockerfile");
    assertThat(after("WORKDIR ", image)).isEqualTo(DATA);
    List<String> command = new ArrayList<>();
    new JsonArray(after("ENTRYPOINT ", image)).forEach(word -> command.add((String) word));
    command.addAll(arguments);
    return command;
  }

  private static String after(String start, Path file) throws IOException {
    return Files.readString(file)
        .replaceAll("\\\\\\R *", "")
        .lines()
        .filter(line -> line.startsWith(start))
        .findFirst()
        .orElseThrow()
        .substring(start.length());
  }
}
