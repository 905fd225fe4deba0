package io.fencewire.app.admin;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.NodeMeterBinder;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.RoleOptions;
import io.fencewire.options.AdminOptions;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the admin port shows of a private network. */
class MemberRoutesTest {
  @TempDir
  private Path folder;

  static Http open(PrivateNetworkFixture network, String... nodes) {
    AdminVerticle admin = new AdminVerticle(
        AdminOptions.at(0),
        List.of(nodes),
        network.hubOptions().setInvitation(network.firstInvitation).toJson());
    await(network.vertx.deployVerticle(admin));
    return new Http(network.vertx, admin.port());
  }

  @Test
  @Tag("slow")
  void peersHaveNamesAndAnAbsentMemberIsListed() {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder)) {
      Node anna = network.join(network.options("anna"), "member");
      await(network.owner.invite("Zoë", "relay"));
      await(network.owner.assign("anna", "relay"));
      Http http = open(network, "hub", "anna");

      JsonObject peer = http.get("/api/v1/peers/" + anna.identity()).json();
      assertThat(peer.getMap()).containsEntry("member", "anna").containsEntry("role", "relay");
      assertThat(http.get("/api/v1/members").json())
          .isEqualTo(new JsonObject("""
          {"isPrivate": true, "network": "shops", "policy": "1.4",
           "self": {"name": "first", "role": "member", "state": "active", "mayPublish": true},
           "members": [
            {"name": "Zoë", "role": "relay", "state": "active", "isSelf": false, "connected": []},
            {"name": "anna", "role": "relay", "state": "active", "isSelf": false, "connected": ["%s"]},
            {"name": "first", "role": "member", "state": "active", "isSelf": true, "connected": []}]}
          """.formatted(anna.identity())));

      network.until(
          () -> anna.network().membership().status().role(), "relay", "anna has the policy");
      Http.Answer denied =
          http.post("/api/v1/publish?node=anna", JsonObject.of("topic", "prices", "text", "1"));
      assertThat(denied.status()).isEqualTo(403);
      assertThat(denied.text()).contains("may not publish on 'prices'");
    }
  }

  @Test
  @Tag("slow")
  void aRoleWithoutRightsCanNeitherUploadNorListNorDownloadFiles() {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder)) {
      await(network.owner.upgrade());
      await(network.owner.setRole(new RoleOptions("guest").addRead("news")));
      Node anna = network.join(network.options("anna"), "guest");
      network.until(
          () -> anna.network().membership().status().role(), "guest", "anna has the policy");
      Http http = open(network, "anna");
      String files = "/api/v1/files?topic=a";
      String content = "/api/v1/files/content?topic=a&hash=" + "0".repeat(64);

      assertThat(List.of(
              http.ask(HttpMethod.POST, files, Map.of("Content-Type", HttpResponder.BYTES), "x"),
              http.get(files),
              http.get(content),
              http.get(content + "&size=1&author=" + anna.identity())))
          .extracting(Http.Answer::status)
          .containsOnly(403);
    }
  }

  @Test
  void metricsAndHealthShowTheMembershipAndTheConfigurationHidesTheInvitation() {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder);
        NodeMeterBinder binder = new NodeMeterBinder(network.hub)) {
      Http http = open(network, "hub");
      SimpleMeterRegistry registry = new SimpleMeterRegistry();
      binder.bindTo(registry);
      await(binder.refresh());

      String metrics = http.get("/metrics").text();
      assertThat(metrics)
          .contains(
              "fencewire_membership_active{node=\"hub\"} 1.0",
              "fencewire_membership_policy_version{node=\"hub\"} 1.0");
      assertThat(metrics
              .lines()
              .filter(line -> line.matches("# HELP fencewire_membership_\\w+ [A-Z].*\\.")))
          .hasSize(6);
      assertThat(registry.getMeters())
          .filteredOn(meter -> meter.getId().getName().contains("membership"))
          .hasSize(6);
      assertThat(http.get("/health/ready").text())
          .contains("\"membership\"", "\"name\":\"first\"", "\"policy\":\"1.1\"");
      assertThat(http.get("/api/v1/config").text()).contains("\"invitation\":\"***\"");
    }
  }

  @Test
  void anOpenNetworkHasNoneOfIt() {
    try (AdminPort port = new AdminPort()) {
      port.connect();

      assertThat(port.http.get("/api/v1/members").json())
          .isEqualTo(JsonObject.of("isPrivate", false, "members", JsonArray.of()));
      assertThat(port.http.get("/api/v1/peers").text()).contains("token").doesNotContain("member");
      assertThat(port.http.get("/metrics").text()).doesNotContain("fencewire_membership");
    }
  }
}
