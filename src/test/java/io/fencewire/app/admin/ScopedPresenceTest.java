package io.fencewire.app.admin;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.options.AdminOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A token that sees the presence of one customer's members, at the witness alpha. */
@Tag("slow")
class ScopedPresenceTest {
  private static final String ADMIN = "the-token-of-the-administrator";

  private PrivateNetworkFixture network;
  private Node alpha;
  private Http http;
  private String token;
  private BridgeClient socket;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    network = new PrivateNetworkFixture(directory);
    alpha = network.connect(witness("alpha"), network.hub);
    Path file = Files.writeString(directory.resolve("admin.token"), ADMIN);
    AdminVerticle admin = new AdminVerticle(
        AdminOptions.at(0).withTokenFile(file.toString()), List.of("alpha"), new JsonObject());
    await(network.vertx.deployVerticle(admin));
    http = new Http(network.vertx, admin.port());
    token = http.ask(
            HttpMethod.POST,
            "/api/v1/tokens",
            Map.of("Authorization", "Bearer " + ADMIN, "Content-Type", HttpResponder.JSON),
            JsonObject.of("name", "acme", "presenceOf", "acme-*").encode())
        .json()
        .getString("token");
    socket = new BridgeClient(admin.port(), "?access_token=" + token);
  }

  @AfterEach
  void stop() {
    network.close();
    socket.abort();
  }

  @Test
  void nothingOfOtherMembersShows() {
    device("acme-paris", alpha);
    JsonObject before = get(token, "").json();
    assertThat(members(before)).containsExactly("acme-paris");
    assertThat(before.getJsonObject("counts"))
        .isEqualTo(JsonObject.of("online", 1, "offline", 0, "unknown", 0));
    assertThat(before.encode())
        .doesNotContain(alpha.identity().brief(), network.hub.identity().brief());
    String cursor = before.getString("cursor");
    JsonObject first = socket.call(JsonObject.of("do", "presence"));
    assertThat(members(first)).containsExactly("acme-paris");
    socket.send(
        "change",
        JsonObject.of("do", "presence", "cursor", first.getString("cursor"), "seconds", 300));

    Node other = device("zenith", alpha);
    assertThat(get(token, "most=1").json()).isEqualTo(before);
    assertThat(get(token, "peer=" + other.identity()).json())
        .isEqualTo(get(token, "peer=" + "ab".repeat(32)).json());
    assertThat(get(token, "seconds=0&cursor=" + cursor).json())
        .isEqualTo(before.copy().put("nodes", JsonArray.of()).put("isSnapshot", false));
    Map.of("members", "zenith", "witnesses", other.identity().toString())
        .forEach((field, value) ->
            assertThat(get(token, field + "=" + value).status()).isEqualTo(403));

    device("acme-rome", alpha);
    assertThat(members(socket.nextBody("change"))).containsExactly("acme-paris", "acme-rome");
    assertThat(socket.call(JsonObject.of("do", "presence", "members", "*")).getBoolean("isDenied"))
        .isTrue();
    assertThat(
            get(ADMIN, "members=zenith&witnesses=" + other.identity()).json().getString("problem"))
        .isEqualTo("no witness answers");
  }

  @Test
  void aDeviceAtAnotherWitnessShowsOnceItIsPinned() {
    Node gateway = network.connect(witness("gateway"), alpha);
    Node screen = device("acme-paris", gateway);
    JsonObject before = get(token, "").json();
    assertThat(members(before)).isEmpty();
    assertThat(get(ADMIN, "members=*").text()).doesNotContain(screen.identity().toString());

    await(network.owner.pin("acme-paris"));
    network.until(
        () ->
            members(get(token, "seconds=0&cursor=" + before.getString("cursor")).json()),
        List.of("acme-paris"),
        "the pin shows it");
  }

  private Node witness(String name) {
    return network.start(network
        .replica(name)
        .setListen("127.0.0.1", 0)
        .set("presence.witness", true)
        .setInvitation(await(network.owner.invite(name, "member"))));
  }

  /** Returns once the administrator sees it online. */
  private Node device(String name, Node witness) {
    Node node = network.start(
        network.options(name).setInvitation(await(network.owner.invite(name, "member"))));
    network.until(
        () -> network
            .policy(witness)
            .current()
            .version()
            .equals(network.policy(network.hub).current().version()),
        "the witness has the policy");
    network.connect(node, witness);
    network.until(
        () -> get(ADMIN, "peer=" + node.identity()).text().contains("\"state\":\"online\""),
        "it is online");
    return node;
  }

  private Http.Answer get(String secret, String query) {
    return http.ask(
        HttpMethod.GET,
        "/api/v1/presence?" + query,
        Map.of("Authorization", "Bearer " + secret),
        "");
  }

  private static List<String> members(JsonObject reply) {
    return reply.getJsonArray("nodes").stream()
        .map(one -> ((JsonObject) one).getString("member", ""))
        .sorted()
        .toList();
  }
}
