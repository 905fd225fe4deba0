package io.fencewire.deploy;

import static io.fencewire.deploy.Yaml.at;
import static io.fencewire.deploy.Yaml.list;
import static io.fencewire.deploy.Yaml.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.NetworkOwner;
import io.fencewire.common.QuantityParser;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.storage.journal.RetentionClass;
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

  @Test
  void onlyAHubWithAnInvitationRefusesMessages() throws IOException {
    JsonObject open = new JsonObject(Files.readString(HUB.resolve("hub.json")));
    JsonObject file = new JsonObject(Files.readString(HUB.resolve("private-hub.json")));
    Vertx vertx = Vertx.vertx();
    String invitation = NetworkOwner.create(
            vertx, folder.resolve("owner").toString(), "shops", "127.0.0.1:1")
        .await();
    vertx.close().await();
    NodeSettings invited =
        NodeSettings.read(file, Map.of("FENCEWIRE_NETWORK_INVITATION", invitation));

    assertThat(NodeOptions.fromJson(open).journal().retentionClasses())
        .noneMatch(RetentionClass::refuses);
    assertThatThrownBy(() -> NodeOptions.fromJson(file)).hasMessageContaining("network.invitation");
    assertThat(invited.toJson().encode()).contains("\"whenFull\":\"refuse\"");
  }

  private static long volumeBytes(NodeOptions hub) {
    return hub.journal().keepBytes() * 3 / 2;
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
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(start))
        .findFirst()
        .orElseThrow()
        .substring(start.length());
  }
}
