package io.fencewire.browser;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Envelope;
import io.fencewire.api.FileReference;
import io.fencewire.api.Key;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.app.admin.FilePort;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.options.AdminOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics, readers, tables and the tail on the dashboard. */
@Tag("browser")
class DataBrowserTest {
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";
  private static final List<String> ARTICLES = List.of("tea", "coffee", "cocoa", "scone", "bagel");

  @AutoClose
  private static final Browser BROWSER = new Browser();

  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;

  private Node hub;

  @BeforeEach
  void start() {
    hub = await(Fencewire.start(
        vertx,
        options("hub")
            .set(
                "gossip.retention",
                JsonArray.of(
                    JsonObject.of("topic", "orders*", "keep", "512MiB", "keepFor", "90d"),
                    JsonObject.of("topic", "sensors/*", "keep", "64MiB", "keepFor", "7d")))
            .set(
                "tables.definitions",
                JsonArray.of(JsonObject.of("topic", "prices", "key", "sku")))));
  }

  @AfterEach
  void stop() {
    BROWSER.open("about:blank", 1280, 900);
    BROWSER.complaints();
    await(vertx.close());
  }

  /** Its screenshots are in target/screenshots. */
  @Test
  void aHubShowsItsData() throws IOException {
    Node till = await(Fencewire.start(vertx, options("till")));
    int port = openAdmin(AdminOptions.at(0));
    await(till.network().connect(hub.address()));
    publish(till, "orders", 1_284, DataBrowserTest::order);
    publish(till, "orders.refunds", 37, DataBrowserTest::order);
    publish(hub, "prices", 412, i -> "{\"sku\":\"a" + i % 180 + "\",\"cents\":" + (200 + i) + "}");
    publish(till, "sensors/fridge", 2_880, i -> "{\"celsius\":4." + i % 10 + "}");
    hub.network()
        .read(
            "orders",
            "billing",
            new ReaderOptions().setMaxAttempts(1),
            order -> order.id().number() % 500 == 0
                ? Future.failedFuture("the card was declined")
                : Future.succeededFuture());
    hub.network()
        .read(
            "orders",
            "shipping",
            order -> order.id().number() > 1_270
                ? Promise.<Void>promise().future()
                : Future.succeededFuture());
    hub.network()
        .topic("orders", Codec.json())
        .latest("by-article", order -> Key.of(order.getString("article")));
    BROWSER.open("http://127.0.0.1:" + port + "/", 1280, 900);

    awaitText("#topics tbody", "sensors/fridge\\t2,880");
    awaitText("#topics tbody", "512.0 MiB, 90 d (orders*)");
    awaitText("#readers tbody", "billing\\t0\\t2\\treading");
    awaitText("#readers tbody", "shipping\\t14\\t0");
    awaitText("#t-lag", "14");
    awaitText("#tables tbody", "by-article\\t5");
    awaitText("#tables tbody", "complete, configured");
    awaitText("#t-replicas", "with 1 replica");
    BROWSER.click("#topics tbody button");
    awaitText("#tail-lines tbody", order(1_283));
    awaitText("#t-sync", "in sync");
    awaitText("#join", "fencewire run");
    awaitText("#t-uncopied", "412"); // the till neither uses nor retains the prices
    till.network().read("prices", "display", price -> Future.succeededFuture());
    awaitText("#t-uncopied:not(.error)", "0");

    BROWSER.resize(1280, 1300);
    BROWSER.click("#readers tbody button");
    awaitText("#letters", "the card was declined");
    BROWSER.screenshot(Path.of("target/screenshots/reader.png"));
    await(hub.network().reader("orders", "billing").discardAll());
    BROWSER.open("http://127.0.0.1:" + port + "/", 1280, 1300);
    awaitText("#readers tbody", "billing\\t0\\t0\\treading");
    awaitText("#topics tbody", "orders");
    BROWSER.click("#topics tbody button");
    awaitText("#tail-lines tbody", order(1_283));
    awaitText("#tables tbody", "complete, configured");
    awaitText("#join", "fencewire run");
    BROWSER.value("scrollTo(0, 0)");
    BROWSER.screenshot(Path.of("target/screenshots/dashboard.png"));
    assertThat(BROWSER.complaints()).isEmpty();

    await(till.close());
    awaitText("#t-live", "0");
    BROWSER.open("http://127.0.0.1:" + port + "/", 1280, 900);
    awaitText("#ended tbody", till.identity().brief()); // it closed before the page opened

    await(hub.close());
    awaitText("#topics-note", "did not answer");
  }

  @Test
  void aHubWhoseOnlyPeerHasNoFolderSaysNoReplica() {
    Node till = await(Fencewire.start(vertx, options("till").set("storage.directory", null)));
    await(till.network().connect(hub.address()));
    publish(hub, "orders", 1, DataBrowserTest::order);
    BROWSER.open("http://127.0.0.1:" + openAdmin(AdminOptions.at(0)) + "/", 1280, 900);

    awaitText("#t-sync", "local");
    awaitText("#topics tbody", "local");
  }

  @Test
  void aPageOfAnotherOriginUsesTheStandardWebSocket() throws IOException {
    Path token = Files.writeString(folder.resolve("token"), TOKEN);
    int port = openAdmin(AdminOptions.at(0).withTokenFile(token.toString()));
    HttpServer site = await(vertx
        .createHttpServer()
        .requestHandler(request -> request.response().end("a shop"))
        .listen(0, "127.0.0.1"));
    BROWSER.open("http://127.0.0.1:" + site.actualPort() + "/", 800, 600);

    Object reply = BROWSER.result("""
        new Promise((resolve) => {
          const bus = new WebSocket("ws://127.0.0.1:%d/bus/text?access_token=%s");
          bus.onopen = () => bus.send(JSON.stringify(
              {type: "send", address: "fencewire.hub.json", replyAddress: "r", body: {do: "publish", topic: "t", text: "1"}}));
          bus.onmessage = (event) => resolve(JSON.parse(event.data).body.id);
          bus.onclose = (event) => resolve("closed with " + event.code);
        })""".formatted(port, TOKEN));

    assertThat(reply).asString().startsWith(hub.identity().toString());
  }

  @Test
  void textStaysTextAndTheTailIsBounded() throws IOException {
    String topic = "<img src=x> a/b+c%\u202E" + "w".repeat(200);
    publish(hub, topic, 1, i -> "<b>bold</b>\u202E\u0007\n" + "x".repeat(50_000));
    await(hub.network().publish(topic, Buffer.buffer(new byte[] {(byte) 0xff, 0})));
    BROWSER.open("http://127.0.0.1:" + openAdmin(AdminOptions.at(0)) + "/", 390, 900);

    awaitText("#topics tbody", "<img src=x> a/b+c%\\\\u{202e}www");
    BROWSER.click("#topics tbody button");
    awaitText("#tail-lines", "<b>bold</b>\\\\u{202e}\\\\u{7}\\\\nxxx");
    awaitText("#tail-lines", "binary, 2 B: ff 00");
    assertThat(BROWSER.is("document.querySelector('main img, td b')")).isFalse();
    assertThat(BROWSER.is("document.getElementById('tail').textContent.length < 2000"))
        .isTrue();
    assertThat(BROWSER.is("document.documentElement.scrollWidth <= 390")).isTrue();
    BROWSER.screenshot(Path.of("target/screenshots/phone.png"));

    publish(hub, topic, 1_000, i -> "line " + i);
    awaitText("#tail-lines tbody tr", "line 999");
    assertThat(BROWSER.value("document.querySelectorAll('#tail-lines tbody tr').length"))
        .isEqualTo(200L);
    assertThat(BROWSER.complaints()).isEmpty();
  }

  @Test
  void theTailShowsHeadersExpiryAndPatterns() throws IOException {
    var doors = hub.network().topic("doors.north").withHeaders();
    Envelope<Buffer> open =
        Envelope.of(Buffer.buffer("open")).addHeader("<b>agent</b>", "007").setKey("<img src=x>");
    await(doors.publish(open));
    hub.network()
        .topics(TopicPattern.of("doors.*"))
        .read(
            "audit", new ReaderOptions().setMaxAttempts(1), door -> Future.failedFuture("jammed"));
    await(doors.publish(Envelope.of(Buffer.buffer("close")).setTimeToLive(Duration.ofMillis(1))));
    BROWSER.open("http://127.0.0.1:" + openAdmin(AdminOptions.at(0)) + "/", 1280, 900);
    awaitText("#topics tbody", "doors.north");
    BROWSER.click("#topics tbody button");
    awaitText("#tail-lines", "[key=<img src=x>, <b>agent</b>: 007]");
    awaitText("#tail-lines", "expired: [timeToLive=1ms]");
    assertThat(BROWSER.is("document.querySelector('main img, td b')")).isFalse();

    tailPattern("doors.>");
    awaitText("#tail-note", "NATS or MQTT");
    tailPattern("doors.*");
    awaitText("#tail-note", "live since");
    await(doors.publish(open));
    awaitText("#tail-lines", "doors.north: [key=");
    awaitText("#readers tbody", "doors.* (pattern)");
    BROWSER.screenshot(Path.of("target/screenshots/pattern.png"));
    BROWSER.click("#readers tbody button");
    awaitText("#letters", "doors.north: [key=");
    BROWSER.click("#retry-all");
    awaitText("#reader-result", "will be retried");
  }

  @Test
  void aPatternsTailReconnectsAfterABusyPortHasRefusedIt() throws IOException {
    int port = openAdmin(AdminOptions.at(0));
    publish(hub, "doors", 1, one -> "open");
    BROWSER.open("http://127.0.0.1:" + port + "/", 1280, 900);
    awaitText("#topics tbody", "doors");
    List<Socket> others = new ArrayList<>();
    try {
      while (others.size() < 32) {
        Socket other = new Socket(InetAddress.getLoopbackAddress(), port);
        others.add(other);
        other
            .getOutputStream()
            .write("GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII));
        assertThat(other.getInputStream().read()).isPositive();
      }
      tailPattern("door*");
      awaitText("#tail-note", "which is the limit");
    } finally {
      for (Socket other : others) {
        other.close();
      }
    }
    awaitText("#tail-note", "live since");
  }

  private static void tailPattern(String pattern) {
    BROWSER.value("document.getElementById('tail-pattern').value = '" + pattern + "'");
    BROWSER.click("#tail-form button");
  }

  @Test
  void aLoneHubSaysWhatItIsAndPublishes() {
    BROWSER.open("http://127.0.0.1:" + openAdmin(AdminOptions.at(0)) + "/", 1280, 720);

    awaitText("#identity", hub.identity().toString());
    awaitText("#verticles", "this JVM: server, heartbeat, gossip, refresh");
    awaitText("#version", "Vert.x 5");
    awaitText("#listen", "" + hub.address());
    awaitText("#access", "open");
    awaitText("#join", "fencewire run --bootstrap " + hub.address());
    awaitText("#tables tbody", "local data only");
    assertThat(
            BROWSER.is("document.getElementById('network').getBoundingClientRect().bottom < 720"))
        .isTrue();

    publishInForm("<img src=x>");
    awaitText("#publish-result", "Published to <img src=x>");
    awaitText("#t-uncopied", "1");
    awaitText("#topics tbody", "<img src=x>");
    assertThat(BROWSER.is("document.querySelector('main img')")).isFalse();
    assertThat(BROWSER.complaints()).isEmpty();
    publishInForm("x".repeat(300));
    awaitText("#publish-result", "Not published");
  }

  @Test
  void aDegradedNodeShowsTheCauseWhileItLasts() {
    BROWSER.open("http://127.0.0.1:" + openAdmin(AdminOptions.at(0)) + "/", 1280, 900);
    awaitText("#status", "live");

    Runnable recover = new HealthRegistry(vertx, "hub")
        .add(
            HealthRegistry.Subject.READER, () -> Future.succeededFuture("<b>billing</b> is stuck"));
    awaitText("#warnings", "hub is degraded (reader): <b>billing</b> is stuck");
    recover.run();
    BROWSER.until("document.getElementById('warnings').hidden");
  }

  private static void publishInForm(String topic) {
    BROWSER.value("document.getElementById('publish-topic').value = '" + topic + "'");
    BROWSER.value("document.getElementById('publish-text').value = 'tea'");
    BROWSER.click("#publish-send");
  }

  @Test
  void topicsComeInPages() {
    IntStream.range(100, 160).forEach(i -> publish(hub, "t" + i, 1, one -> "x"));
    BROWSER.open("http://127.0.0.1:" + openAdmin(AdminOptions.at(0)) + "/", 1280, 900);

    awaitText("#topics tbody tr:last-child", "t149");
    BROWSER.click("#topics-next");
    awaitText("#topics tbody tr", "t150");
    BROWSER.click("#topics-previous");
    awaitText("#topics tbody tr", "t100");
  }

  @Test
  void aReaderIsManagedWithATokenAndAMissingTokenIsReported() throws IOException {
    Path token = Files.writeString(folder.resolve("token"), TOKEN);
    int port = openAdmin(AdminOptions.at(0).withTokenFile(token.toString()));
    publish(hub, "orders", 3, DataBrowserTest::order);
    AtomicBoolean isFixed = new AtomicBoolean();
    hub.network()
        .read(
            "orders",
            "billing",
            new ReaderOptions().setMaxAttempts(1),
            order -> isFixed.get() ? Future.succeededFuture() : Future.failedFuture("no paper"));
    BROWSER.open("http://me:" + TOKEN + "@127.0.0.1:" + port + "/", 1280, 900);
    BROWSER.value("void (window.confirm = () => true)");
    awaitText("#readers tbody", "billing");
    BROWSER.click("#topics tbody button");
    awaitText("#tail-lines", order(2));

    BROWSER.click("#readers tbody button");
    awaitLetters(3);
    BROWSER.click("#letters tbody button:last-child");
    awaitText("#reader-result", "Discarded 1 dead letter.");
    awaitLetters(2);
    isFixed.set(true);
    BROWSER.click("#retry-all");
    awaitText("#letters-note", "No dead letters.");
    isFixed.set(false);
    BROWSER.click("#seek button");
    awaitLetters(3);

    // Without credentials the page gets the 401, as when a user cancels the password dialog.
    BROWSER.value("void (window.fetch = (real => (url, options) =>"
        + " real(url, { ...options, credentials: 'omit' }))(window.fetch))");
    BROWSER.until("!document.getElementById('denied').hidden");
    awaitText("#status", "not signed in");
  }

  @Test
  void filesAreShownWithTheirTransfersFirst() throws IOException {
    Node till = await(Fencewire.start(vertx, options("till")));
    FileReference unreachable = FilePort.publish(till, "clip.mp4", new byte[3 << 20]);
    FilePort.publish(hub, "<img src=x>\u202e.bin", new byte[2 << 20]);
    hub.network().files(FilePort.TOPIC).fetch(unreachable, folder.resolve("clip"));
    int port = openAdmin(AdminOptions.at(0));
    try (Socket upload = new Socket(InetAddress.getLoopbackAddress(), port)) {
      upload
          .getOutputStream()
          .write(("POST /api/v1/files?topic=backups&name=db.tar HTTP/1.1\r\nHost: localhost\r\n"
                  + "Content-Type: application/octet-stream\r\nContent-Length: 9000000\r\n\r\n"
                  + "x".repeat(4_000_000))
              .getBytes(StandardCharsets.UTF_8));
      BROWSER.open("http://127.0.0.1:" + port + "/", 1280, 1300);

      awaitText("#files tbody tr", "backups\\tdb.tar\\t8.6 MiB\\tstoring");
      awaitText("#files tbody tr:nth-child(2)", "clip.mp4\\t3.0 MiB\\tfetching\\t0 %");
      awaitText("#files tbody tr:nth-child(3)", "<img src=x>\\\\u{202e}.bin");
      awaitText("#files tbody tr:nth-child(3)", "100 %");
      awaitText("#files-quota", "used, 2 files");
      BROWSER.screenshot(Path.of("target/screenshots/files.png"));
    }
  }

  private FencewireOptions options(String name) {
    return new FencewireOptions()
        .setName(name)
        .setListen("127.0.0.1", 0)
        .set("storage.directory", folder.resolve(name).toString());
  }

  private int openAdmin(AdminOptions options) {
    AdminVerticle admin = new AdminVerticle(options, List.of("hub"), new JsonObject());
    await(vertx.deployVerticle(admin));
    return admin.port();
  }

  private static String order(int number) {
    return JsonObject.of(
            "order",
            50_000 + number,
            "article",
            ARTICLES.get(number % ARTICLES.size()),
            "cents",
            250 + number * 70 % 400)
        .encode();
  }

  private static void publish(Node node, String topic, int count, IntFunction<String> text) {
    await(Future.all(IntStream.range(0, count)
        .mapToObj(i -> node.network().publish(topic, Buffer.buffer(text.apply(i))))
        .toList()));
  }

  private static void awaitLetters(int count) {
    BROWSER.until("document.querySelectorAll('#letters tbody tr').length === " + count);
  }

  @Test
  void messagesThatWereEvictedWithoutACopyStayOnThePage() {
    FencewireOptions small = options("hub")
        .setKeyFile(folder.resolve("hub.key").toString())
        .set("gossip.linger", "0s")
        .set("gossip.retention", JsonArray.of(JsonObject.of("topic", "orders", "keep", "1MiB")));
    await(hub.close());
    hub = await(Fencewire.start(vertx, small));
    publish(hub, "orders", 60, i -> "x".repeat(30_000));
    await(hub.close()); // its cache still has them all
    hub = await(Fencewire.start(vertx, small));
    BROWSER.open("http://127.0.0.1:" + openAdmin(AdminOptions.at(0)) + "/", 1280, 900);

    awaitText("#t-uncopied.error + span", "more evicted");
  }

  /**
   * Opens the tab of the selector's first element, and waits for the text. The text is a JavaScript literal without its
   * quotes. Tab characters separate the cells of a row.
   */
  private static void awaitText(String selector, String text) {
    BROWSER.until("document.querySelector('#tabs a:not([hidden])')");
    BROWSER.value(
        "document.querySelector(`#tabs [data-tab=${document.querySelector('%s').closest('main > [data-tab]')?.dataset.tab}]`)?.click()"
            .formatted(selector.split("[ .:]", -1)[0]));
    BROWSER.until("document.querySelector('" + selector
        + "')?.innerText.replace(/\\s*\\t\\s*/g, '\\t').includes('" + text + "')");
  }

  @Test
  void aRefusingRuleShowsWhatItWaitsFor() throws IOException {
    await(hub.close());
    hub = await(Fencewire.start(
        vertx,
        options("hub")
            .set(
                "gossip.retention",
                JsonArray.of(JsonObject.of(
                    "topic",
                    "orders*",
                    "keep",
                    "1MiB",
                    "whenFull",
                    "refuse",
                    "readers",
                    JsonArray.of(JsonObject.of("name", "billing")))))));
    publish(hub, "orders<b>", 3, DataBrowserTest::order);
    BROWSER.open("http://127.0.0.1:" + openAdmin(AdminOptions.at(0)) + "/", 1280, 900);
    awaitText("#rules tbody", "which has not started (3 messages on");
    awaitText("#rules tbody", "orders<b>");
    BROWSER.screenshot(Path.of("target/screenshots/rules.png"));
    assertThat(BROWSER.complaints()).isEmpty();
  }
}
