package io.fencewire.browser;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.FleetFixture;
import io.fencewire.Node;
import io.fencewire.api.Envelope;
import io.fencewire.api.TopicPattern;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.MessageId;
import io.fencewire.service.devices.SampleDeviceList;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** A fleet on the dashboard. The screenshots are in target/screenshots; the README shows fleet.png. */
@Tag("browser")
class FleetBrowserTest {
  @AutoClose
  private final Browser browser = new Browser();

  @TempDir
  private Path folder;

  @Test
  void theDeadDeviceTheFullOutboxAndTheBlockedOrderAreEachWithinThreeClicks() throws IOException {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      List<FencewireOptions> options = fleet.invite(
          "station",
          IntStream.rangeClosed(1, 30).mapToObj("station-%02d"::formatted).toList());
      // It waits for a reader that never runs.
      options
          .get(22)
          .set(
              "gossip.retention",
              JsonArray.of(JsonObject.of(
                  "topic",
                  "orders/*",
                  "keep",
                  "1MiB",
                  "whenFull",
                  "refuse",
                  "readers",
                  JsonArray.of(JsonObject.of("name", "archive")))));
      List<Node> stations = options.stream().map(fleet::start).toList();
      await(fleet
          .join("billing-1", "backend")
          .network()
          .topics(TopicPattern.of("orders/*"))
          .withHeaders()
          .consume(
              "billing",
              order -> "A-1042".equals(order.body().key())
                  ? Future.failedFuture("article <b>4711</b> has no price")
                  : Future.succeededFuture()));
      stations.forEach(station -> publish(station, "A-" + station.name(), 10));
      publish(stations.get(3), "A-1042", 10);
      fleet.until("the outbox is full", () -> publish(stations.get(22), "photo", 30_000) == null);
      fleet.untilListed("station-17", row -> row.version().isPresent());
      await(stations.get(16).close());
      fleet.untilListed("station-23", row -> row.outboxPercent().orElse(0) >= 60);
      Node active = fleet.hubs.stream()
          .filter(hub -> await(hub.network().groups()).get(0).blockedAuthors().isPresent())
          .findFirst()
          .orElseThrow();
      Node standby = fleet.hubs.get(1 - fleet.hubs.indexOf(active));

      browser.open(
          "http://127.0.0.1:" + fleet.openAdmin(active, AdminOptions.at(0)) + "/", 1280, 760);
      awaitText("#devices tbody tr:nth-child(1)", "station-17\\tsilent");
      awaitText("#devices tbody tr:nth-child(2)", "station-23");
      awaitText("#d-outbox", "1");
      awaitText("#d-blocked", "1");
      screenshots("fleet");
      browser.click("#devices tbody tr");
      awaitText("#device[open]", "stopped in order");
      screenshots("device");
      browser.press(Keys.ESCAPE);

      browser.click("#d-blocked-words");
      awaitText("#blocked tbody", "article <b>4711</b> has no price");
      screenshots("groups");
      browser.click("#blocked button");
      awaitText("#trace-result", "From station-04, on orders/station-04, with the key A-1042");
      awaitText("#trace-result", "it holds up");
      screenshots("trace");
      browser.click("#tabs [data-tab=network]");
      awaitText("#presence tbody", "station-01");
      browser.resize(1400, 1400);
      assertThat(
              browser.is(
                  "[...document.querySelectorAll('.scroll')].some(one => one.scrollWidth > one.clientWidth)"))
          .as("a table overflows")
          .isFalse();
      browser.click("#tabs [data-tab=overview]");
      assertThat(browser.is("document.querySelector('#publishing').hidden"))
          .as("a hub may not publish")
          .isTrue();
      screenshots("overview");

      browser.open(
          "http://127.0.0.1:" + fleet.openAdmin(standby, AdminOptions.at(0)) + "/", 1280, 760);
      awaitText("#devices tbody tr:nth-child(1)", "station-17");
      browser.click("#devices th[data-sort=name] button");
      awaitText("#devices tbody tr:nth-child(1)", "billing-1");
      browser.choose("#devices-search", "N-2");
      awaitText("#devices-note", "1 to 10 of 10");
      awaitText("#groups tbody", "at the active hub");
      assertThat(browser.complaints()).isEmpty();
    }
  }

  @Test
  void aScopedTokenGetsAReadOnlyViewOfTenThousandDevicesWhoseTextStaysText() throws IOException {
    SampleDeviceList.write(
        Files.createDirectories(folder.resolve("hub")), 10_000, "<img src=x>\u202e");
    Vertx vertx = Vertx.vertx();
    try {
      await(Fencewire.start(
          vertx,
          new FencewireOptions()
              .setName("hub")
              .set("storage.directory", folder.resolve("hub").toString())
              .set("storage.retainAll", true)));
      Path admin = Files.writeString(
          folder.resolve("admin.token"), "a-token-that-is-long-enough-for-the-port");
      AdminVerticle port = new AdminVerticle(
          NodeSettings.read(JsonObject.of(
                  "data",
                  folder.resolve("admin").toString(),
                  "admin",
                  JsonObject.of("enabled", true, "port", 0, "tokenFile", admin.toString())))
              .admin(),
          List.of("hub"),
          new JsonObject());
      await(vertx.deployVerticle(port));
      String token = await(vertx
              .createHttpClient()
              .request(HttpMethod.POST, port.port(), "127.0.0.1", "/api/v1/tokens")
              .compose(request -> request
                  .putHeader(
                      "Authorization",
                      "Bearer " + Buffer.buffer("a-token-that-is-long-enough-for-the-port"))
                  .putHeader("Content-Type", "application/json")
                  .send(JsonObject.of("name", "viewer", "devices", "*").toBuffer())
                  .compose(HttpClientResponse::body)))
          .toJsonObject()
          .getString("token");

      browser.open("http://viewer:" + token + "@127.0.0.1:" + port.port() + "/", 1280, 760);
      awaitText("#devices-note", "1 to 100 of 10,000");
      awaitText("#status", "read-only, with token viewer");
      assertThat(browser.value("document.querySelector('#tabs').innerText")).isEqualTo("Devices");
      browser.click("#devices-next");
      awaitText("#devices-note", "101 to 200");
      browser.choose("#devices-search", "img");
      awaitText("#devices tbody", "<img src=x>\\\\u{202e}");
      browser.click("#devices tbody tr");
      assertThat(
              browser.is(
                  "document.querySelector('main img, dialog img') || !document.querySelector('#device-dismiss').hidden"))
          .isFalse();
      assertThat(browser.complaints()).isEmpty();
    } finally {
      await(vertx.close());
    }
  }

  /** Null if the publish was refused. */
  private static @Nullable MessageId publish(Node station, String key, int bytes) {
    return await(station
        .network()
        .topic("orders/" + station.name())
        .withHeaders()
        .publish(Envelope.of(Buffer.buffer(new byte[bytes])).setKey(key))
        .otherwiseEmpty());
  }

  private void screenshots(String name) throws IOException {
    browser.resize(390, 800);
    assertThat(browser.is("document.documentElement.scrollWidth > 390"))
        .as("%s is wider than a phone", name)
        .isFalse();
    browser.screenshot(Path.of("target/screenshots/" + name + "-narrow.png"));
    browser.resize(1280, 760);
    browser.screenshot(Path.of("target/screenshots/" + name + ".png"));
  }

  private void awaitText(String selector, String text) {
    browser.until("!!document.querySelector('" + selector
        + "')?.innerText.replace(/\\s*\\t\\s*/g, '\\t').includes('" + text + "')");
  }
}
