package io.fencewire.browser;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A private network on the dashboard. */
@Tag("browser")
class MembersBrowserTest {
  @AutoClose
  private final Browser browser = new Browser();

  @TempDir
  private Path folder;

  @Test
  void membersHaveNamesAndAnAbsentOneIsVisible() throws IOException {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder)) {
      Node anna = network.join(network.options("anna"), "relay");
      await(network.owner.invite("bob", "member"));
      AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("hub"), new JsonObject());
      await(network.vertx.deployVerticle(admin));
      browser.open("http://127.0.0.1:" + admin.port() + "/", 1280, 1500);

      awaitText("#self", "shops: member first, role member, policy 1.3");
      awaitText("#access", "private");
      awaitText("#join", "--invitation node2.invitation");
      assertThat(browser.value("document.body.textContent")).asString().doesNotContain("fwinv1");
      awaitText("#connections tbody", "anna (relay)");
      awaitText("#members tbody tr:nth-child(1)", "1 node connected");
      awaitText("#members tbody tr:nth-child(2)", "none");
      browser.screenshot(Path.of("target/screenshots/members.png"));
      await(anna.close());
      awaitText("#members tbody tr:nth-child(1)", "none");
      assertThat(browser.complaints()).isEmpty();
    }
  }

  @Test
  void aSoleHubLooksHealthyAndNamesItsDevices() throws IOException {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder)) {
      String topic = "customers.grand-hotel.sites.lisbon.plays";
      await(network.hub.close());
      FencewireOptions options = network
          .hubOptions()
          .set("presence.witness", true)
          .set("groups", JsonArray.of(JsonObject.of("name", "billing", "topic", topic)));
      network.hub = network.start(options);
      AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("hub"), new JsonObject());
      await(network.vertx.deployVerticle(admin));
      await(network
          .hub
          .network()
          .topic(topic)
          .read("archive-of-the-accounting-department", play -> Future.succeededFuture()));
      Node anna = network.join(network.options("anna").set("gossip.edge", true), "member");
      Node bob = network.join(network.options("bob").set("gossip.edge", true), "member");
      PrivateNetworkFixture.publish(anna, topic, "spot 7");
      await(network.owner.remove("bob"));
      await(bob.network().connect(network.hub.address()).otherwiseEmpty());

      browser.open("http://127.0.0.1:" + admin.port() + "/", 1280, 3600);

      awaitText("#join", "member invite node2 --role ROLE");
      awaitText("#presence-counts", "2 online");
      awaitText("#ended tbody", "bob (removed)");
      awaitText("#topics tbody", "local");
      assertThat(browser.is("document.querySelector('#topics .warn')")).isFalse();
      browser.click("#topics tbody button");
      awaitText("#tail-lines tbody", " anna");
      awaitText("#groups tbody", "billing");
      awaitText("#readers tbody", "archive");
      browser.screenshot(Path.of("target/screenshots/sole-hub.png"));
      assertThat(browser.value("document.querySelector('#readers').innerText"))
          .asString()
          .doesNotContain("billing");
      assertThat(
              browser.is(
                  "[...document.querySelectorAll('.scroll')].some(one => one.scrollWidth > one.clientWidth)"))
          .as("a table overflows")
          .isFalse();
      assertThat(browser.complaints()).isEmpty();
    }
  }

  private void awaitText(String selector, String text) {
    browser.until(
        "!!document.querySelector('" + selector + "')?.innerText.includes('" + text + "')");
  }
}
