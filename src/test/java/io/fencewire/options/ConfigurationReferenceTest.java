package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.house.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the reference of the configuration from the keys' definitions, and compares the page with it. */
class ConfigurationReferenceTest {
  /** A heading of the page, with the text below it, and the names of its keys between spaces. */
  private record PageSection(String title, String note, String keys) {
    List<String> names() {
      return List.of(keys.split(" ", -1));
    }
  }

  private static final List<PageSection> SECTIONS = List.of(
      new PageSection(
          "Essentials",
          "",
          "preset data node components key network.protocol network.name network.invitation network.folder listen.host listen.port listen.transport peers.bootstrap"),
      new PageSection(
          "Enrolment",
          "",
          "network.enrolCode network.enrollers network.enrolData network.enrollerKey"),
      new PageSection(
          "Storage",
          "",
          "storage.directory storage.maxBytes storage.maxAge storage.outbox storage.retainAll gossip.retention groups tables.definitions gossip.requireDisk replication.rateLimit tables.maxBytes files.maxBytes files.maxCount"),
      new PageSection(
          "Messages",
          "",
          "cache.maxBytes publish.replicaRole publish.copies publish.acceptLoss gossip.linger gossip.validationTimeout gossip.validationRetry gossip.deduplicate"),
      new PageSection(
          "Peers",
          "",
          "peers.outbound peers.inbound peers.trusted peers.trustedOnly peers.preferGateway peers.admit peers.allowlist peers.addressBook heartbeat.interval peers.rotationInterval presence.witness gossip.gateway gossip.edge"),
      new PageSection(
          "Relays and proxies",
          "In an Aleo network, `discovery.lan` and `discovery.direct` must be `false`, and the other `discovery` and `relay` keys have no effect.",
          "discovery.lan discovery.direct discovery.scope relay.rateLimit relay.maxCircuits relay.maxCircuitsPerPeer discovery.advertise proxy.url proxy.username proxy.password proxy.authorization proxy.caFile proxy.bypass webSocket.enabled webSocket.host webSocket.port webSocket.proxies webSocket.url webSocket.caFile"),
      new PageSection(
          "The MQTT bridge",
          "[The reference of the bridge](mqtt.md) has the rules for routes.",
          "mqtt.broker mqtt.user mqtt.passwordFile mqtt.caFile mqtt.clientId mqtt.in mqtt.out mqtt.fromNow"),
      new PageSection(
          "The admin port",
          "",
          "admin.enabled admin.host admin.port admin.exposed admin.names admin.tokenFile admin.metricsTokenFile admin.certificateFile admin.keyFile admin.maxClients"),
      new PageSection(
          "Rare",
          "These limits and timeouts depend on each other, so change one only if a metric or a log line names it. [bounds.md](../internals/bounds.md) says what happens at each limit.\n\nUnless you set them, `server.handshake` and `server.probe` grow with a link's round-trip time, and `server.writeTimeout` is at least `server.idleTimeout`. If you set one of these three keys, even to its default, the node uses exactly that value. So `fencewire config list` prints them only if they are set, or with `--verbose`.",
          "network.nodeType network.genesis network.handshake network.messageVersion heartbeat.jitter work.drain server.loops server.connectTimeout server.handshake server.prepare server.probe server.idleTimeout server.writeTimeout server.closeTimeout server.snapshot server.queue server.totalQueueBytes server.inboundMessages server.inboundBytes server.maxHandshakes server.attempts server.attemptsWindow flight.entries flight.folder cluster.insecure"));

  private final Map<String, OptionKey<?>> keys =
      OptionKeys.all().stream().collect(Collectors.toMap(OptionKey::name, key -> key));

  @Test
  void everyKeyIsInOneSection() {
    assertThat(SECTIONS.stream().flatMap(section -> section.names().stream()))
        .as("the keys in SECTIONS")
        .containsExactlyInAnyOrderElementsOf(keys.keySet());
  }

  @Test
  void thePageIsWhatTheKeysDescribe() throws IOException {
    StringBuilder page = new StringBuilder();
    for (PageSection section : SECTIONS) {
      page.append(
          "\n## " + section.title + "\n\n" + (section.note.isEmpty() ? "" : section.note + "\n\n"));
      page.append("| key | default | meaning |\n|---|---|---|\n");
      for (String name : section.names()) {
        OptionKey<?> key = Objects.requireNonNull(keys.get(name), name);
        page.append(GeneratedPage.row("`" + name + "`", defaultOf(key), key.meaning()));
      }
    }
    GeneratedPage.mustEndWith(Path.of("docs/reference/configuration.md"), page.toString());
  }

  /** A default is a value, a value with its exceptions, or only words. */
  private static String defaultOf(OptionKey<?> key) {
    String text = key.standard();
    return List.of("none", "all").contains(text) && !key.equals(OptionKeys.PRESET)
        ? text
        : text.replaceFirst("^([^ ;]+)(;|$)", "`$1`$2");
  }
}
