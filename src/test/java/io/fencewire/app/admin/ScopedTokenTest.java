package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.LoggedWarnings;
import io.fencewire.api.PeerNetwork;
import io.fencewire.app.check.FileFinding;
import io.fencewire.app.check.TreeCheck;
import io.fencewire.common.PrivateFiles;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients with scoped tokens at the admin port of a hub. */
@Tag("slow")
class ScopedTokenTest {
  private static final String ADMIN = "the-token-of-the-administrator";
  private static final String JSON = BridgeClient.COMMANDS;
  private static final String EVERYTHING =
      "'publish':'*','read':'*','request':'*','handle':'*','readers':'r','groups':'g','presence':true";

  private final Vertx vertx = Vertx.vertx();
  private final List<BridgeClient> clients = new ArrayList<>();

  @TempDir
  private Path directory;

  private PeerNetwork network;
  private AdminVerticle admin;
  private Http http;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(directory.resolve("admin.token"), ADMIN);
    JsonArray instances = JsonArray.of("ab".repeat(32));
    network = await(Fencewire.start(
            vertx,
            new FencewireOptions()
                .setName("alpha")
                .setKeyFile(directory.resolve("key").toString())
                .set("storage.directory", directory.resolve("messages").toString())
                .set(
                    "groups",
                    JsonArray.of(
                        json("'name':'g','topic':'a.g'").put("instances", instances),
                        json("'name':'pay','topic':'wages'").put("instances", instances)))))
        .network();
    admin = openPort();
    http = new Http(vertx, admin.port());
  }

  @AfterEach
  void stop() {
    await(vertx.close());
    clients.forEach(BridgeClient::abort);
  }

  @Test
  void everyRouteIsDeniedUnlessItsRightIsGranted() {
    String all = create("all", EVERYTHING);
    String other = create("other", "'publish':'x','read':'x','request':'x','readers':'r'");
    JsonObject paths = Buffer.buffer(ClasspathResource.bytes("openapi.json"))
        .toJsonObject()
        .getJsonObject("paths");
    List<String> open = new ArrayList<>();
    for (String path : paths.fieldNames()) {
      for (String method : paths.getJsonObject(path).fieldNames()) {
        String route = method.toUpperCase(Locale.ROOT) + " " + path.replaceAll("[{}]", "");
        // Each token gets the dashboard's files, and may learn its own rights.
        if (!path.matches("/(health|bus|page)/.*|.*/session|/")) {
          // These two refuse a field that they don't know.
          String query = path.endsWith("/devices")
              ? ""
              : path.endsWith("/trace") ? "?topic=a&key=k" : "?topic=a&as=r";
          assertThat(ask(other, route + query, "'topic':'a','as':'r'").status())
              .as(route)
              .isEqualTo(403);
        }
        if (ask(all, route + "?node=absent", "").status() != 403) {
          open.add(route.replace("/api/v1/", ""));
        }
      }
    }
    assertThat(open)
        .containsExactlyInAnyOrder(
            "POST publish",
            "POST flush",
            "POST request",
            "POST files",
            "POST readers/retry",
            "GET messages",
            "GET topics/topic/messages",
            "GET presence",
            "GET devices",
            "GET trace",
            "GET session",
            "GET /",
            "GET /page/file",
            "GET readers/dead-letters",
            "GET files",
            "GET files/content",
            "GET files/reference",
            "GET files/sha256",
            "GET /bus/text",
            "GET /bus/websocket",
            "GET /bus/info",
            "GET /bus/server/session/websocket",
            "GET /health/live",
            "GET /health/ready");
  }

  @Test
  void everyCommandIsDeniedUnlessItsRightIsGranted() {
    String known = call(connect(ADMIN), "'do':'future'")
        .getString("error")
        .replaceAll("do must be |, not .*", "");
    BridgeClient all = connect(create("all", EVERYTHING));
    BridgeClient other = connect(
        create("other", "'publish':'x','read':'x','request':'x','handle':'x','readers':'r'"));
    List<String> open = new ArrayList<>();
    for (String verb :
        (known + ", read, continue, cancel, forget, release, future").split(", | or ", -1)) {
      for (String more : List.of("", ",'as':'r'", ",'group':'g'")) {
        String command = "'do':'" + verb + "','topic':'a','unknown':1" + more;
        if (!verb.matches(
            ".*Chunk|finishUpload|transferStatus|cancelTransfer")) { // they name no topic
          assertDenied(other, command);
        }
        if (!call(all, command).containsKey("isDenied")) {
          open.add(verb);
        }
      }
    }
    assertThat(open)
        .containsOnly(
            "publish",
            "flush",
            "subscribe",
            "unsubscribe",
            "latest",
            "replay",
            "startReader",
            "stopReader",
            "deadLetters",
            "retry",
            "consume",
            "leave",
            "request",
            "handle",
            "drain",
            "presence",
            "files",
            "publishFile",
            "startUpload",
            "writeChunk",
            "finishUpload",
            "fetchFile",
            "startDownload",
            "readChunk",
            "transferStatus",
            "cancelTransfer");
    assertDenied(all, "'do':'replay','topic':'\\u0000fencewire.cards'");
    assertDenied(all, "'do':'publish','topic':'\\u0000fencewire.cards','text':''");
    assertDenied(all, "'do':'request','topic':'fencewire.presence','text':''");
    assertDenied(all, "'do':'handle','topic':'fencewire.presence'");
    assertDenied(all, "'do':'startReader','topic':'a','as':'unlisted'");
    assertDenied(all, "'do':'consume','topic':'wages','group':'pay'");
    assertDenied(all, "'do':'deadLetters','topic':'a','as':'r','group':'pay'");
    assertDenied(all, "'do':'subscribe','topic':'a','as':'theirs'");
    assertDenied(all, "'do':'latest','topic':'a','key':'k','dismissMissing':true");
    assertDenied(all, "'do':'latest','topic':'a','key':'k','table':'theirs'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "continue", "cancel", "forget"})
  void aVerbOfAnEarlierReleaseIsUnknown(String verb) {
    await(network.publish("a", Buffer.buffer("kept")));
    BridgeClient admin = connect(ADMIN);

    for (String more : List.of("", ",'as':'r'")) {
      assertThat(call(admin, "'do':'" + verb + "','topic':'a'" + more).getString("error"))
          .startsWith("do must be ")
          .endsWith("not '" + verb + "'");
    }
    assertThat(call(admin, "'do':'replay','topic':'a'").encode()).contains("kept");
  }

  @Test
  void aClientStopsOnlyTheReadersThatItRuns() {
    String token = create("job", "'read':'a','readers':'r'");
    BridgeClient runner = connect(token);
    String reader = "'topic':'a','as':'r'";
    runner.start(json("'do':'startReader'," + reader));

    assertThat(call(connect(token), "'do':'stopReader'," + reader).getString("error"))
        .isEqualTo("can't stopReader: a client with a scoped token ends only what it runs itself");
    assertThat(call(runner, "'do':'stopReader'," + reader)).isEqualTo(json(reader));
  }

  @Test
  void aClientAtItsLimitOfAddressesStartsNoReader() {
    BridgeClient client = connect(create("job", "'read':'*','readers':'r'"));
    for (int i = 0; i < BridgeSession.SCOPED_ADDRESSES_MAX; i++) {
      client.register(JSON + ".continue.t" + i + ".r");
    }

    assertThat(call(client, "'do':'startReader','topic':'more','as':'r'").getString("error"))
        .contains("at most " + BridgeSession.SCOPED_ADDRESSES_MAX + " addresses");
  }

  @Test
  void aTransferBelongsToItsTokenAndATokenHasOnlySoMany() {
    String token = create("job", "'publish':'a','read':'a'");
    BridgeClient client = connect(token);
    BridgeClient other = connect(create("other", "'publish':'x','read':'x'"));
    String upload =
        "'transfer':'" + call(client, "'do':'startUpload','topic':'a'").getString("transfer") + "'";
    JsonObject chunk =
        json("'do':'writeChunk','offset':0," + upload).put("text", "x".repeat(512 * 1024));

    assertThat(other.call(chunk).getString("error")).contains("no such transfer");
    assertThat(call(other, "'do':'cancelTransfer'," + upload).getString("error"))
        .contains("no such transfer");
    assertDenied(other, "'do':'transferStatus','owner':''," + upload);
    assertDenied(other, "'do':'startUpload','topic':'x','owner':''");

    assertThat(connect(token).call(chunk).getInteger("offset")).isEqualTo(512 * 1024);
    JsonObject file =
        call(client, "'do':'finishUpload','size':524288," + upload).getJsonObject("reference");
    JsonObject fetch = json("'do':'fetchFile','topic':'a'").put("reference", file);
    assertThat(client.call(fetch).getString("body")).hasSize(699_052);
    assertThat(other.call(fetch).getBoolean("isDenied")).isTrue();
    assertThat(other.call(fetch.put("topic", "x").put("seconds", 1)).getString("reason"))
        .isIn("not_found", "timeout");
    assertThat(call(other, "'do':'files'").getString("key")).isEqualTo("topic");

    for (int i = 0; i < 16; i++) {
      assertThat(call(client, "'do':'startUpload','topic':'a'").getString("error"))
          .isNull();
    }
    assertThat(call(client, "'do':'startUpload','topic':'a'").getString("reason"))
        .isEqualTo("quota");
    assertThat(call(other, "'do':'startUpload','topic':'x'").getString("error")).isNull();
  }

  @Test
  void aClientSubscribesWithinItsRightAndRegistersNowhereElse() {
    String token = create("job", "'publish':'a.*','read':['a.*','b'],'readers':'r'");
    BridgeClient client = connect(token);
    for (String wider : List.of("*", "a*", "b*", "*a.")) {
      assertDenied(client, "'do':'subscribe','pattern':'" + wider + "'");
    }
    for (String address : List.of(
        "events",
        "validate.b",
        "handle.b",
        "topic.c.1",
        "pattern.topic.*.1",
        "continue.b.s",
        "continue.c.r",
        "subscription.b.r",
        "reader.b.s",
        "consume.1")) {
      client.register(JSON + "." + address);
      assertThat(client.at("").poll()).as(address).asString().contains("access_denied");
    }
    String address = client.start(json("'do':'subscribe','pattern':'a.*.x'"));
    call(client, "'do':'replay','topic':'b'"); // it follows the subscription through the gateway

    assertThat(
            ask(token, "POST /api/v1/publish", "'topic':'a.1.x','text':'tea'").status())
        .isEqualTo(200);
    assertThat(client.nextBody(address).getString("text")).isEqualTo("tea");
  }

  @Test
  void aReaderGetsItsMessagesButNotThoseOfAnotherReaderWithTheSameAddress() {
    BridgeClient client = connect(create("job", "'read':'a.*','readers':'r'"));
    String address = JSON + ".continue.a.b.r";
    client.register(address);
    assertThatThrownBy(() ->
            await(vertx.eventBus().request(address, json("'topic':'a','text':'for reader b.r'"))))
        .hasMessageContaining("clients");

    call(client, "'do':'startReader','topic':'a.b','as':'r'");
    await(network.publish("a.b", Buffer.buffer("own")));

    JsonObject message = client.next(address);
    assertThat(message.getJsonObject("body").getString("text")).isEqualTo("own");
    client.reply(message, new JsonObject());
    assertThat(call(client, "'do':'stopReader','topic':'a.b','as':'r'").getString("error"))
        .isNull();
    await(network.deleteReader("a.b", "r"));
  }

  @Test
  void aGroupDeliversOnlyIfTheTokenMayReadItsRealTopic() {
    BridgeClient client = connect(create("job", "'read':'a.*','groups':['g','pay']"));
    await(network.publish("wages", Buffer.buffer("secret")));
    await(network.publish("a.g", Buffer.buffer("own")));

    assertThat(client
            .nextBody(client.start(json("'do':'consume','topic':'a.g','group':'g'")))
            .getString("text"))
        .isEqualTo("own");
    JsonObject reply = call(client, "'do':'consume','topic':'a.g','group':'pay'");
    assertThat((reply.containsKey("error") ? reply : client.nextBody(reply.getString("address")))
            .getString("error"))
        .contains("pay");
  }

  @Test
  void aClientCannotDrainOrAnswerForAnotherWorker() {
    String token = create("job", "'handle':'work','request':'work'");
    BridgeClient worker = connect(token);
    BridgeClient other = connect(token);
    String address = worker.start(json("'do':'handle','topic':'work'"));

    assertThat(call(other, "'do':'drain','topic':'work'").getString("error"))
        .contains("only what it runs");
    other.send("result", json("'do':'request','topic':'work','text':'','seconds':30"));
    JsonObject job = worker.next(address);
    other.reply(job, json("'text':'forged'"));
    assertThat(other.next("").getString("body")).isEqualTo("access_denied");
    worker.reply(job, json("'text':'done'"));
    assertThat(other.nextBody("result").getString("text")).isEqualTo("done");
    assertThat(call(worker, "'do':'drain','topic':'work'").getString("error")).isNull();
  }

  @Test
  @Timeout(120)
  void aRevocationClosesSocketsStreamsAndUploads() throws Exception {
    String token = create("job", "'read':'a','publish':'a'");
    BridgeClient client = connect(token);
    BridgeClient other = connect(create("other", "'publish':'a'"));
    InputStream stream = stream(token).body();
    var uploader = vertx.createHttpClient();
    var upload = uploader
        .request(HttpMethod.POST, admin.port(), "127.0.0.1", "/api/v1/files?topic=a&seconds=600")
        .compose(request -> request
            .putHeader("Authorization", "Bearer " + token)
            .putHeader("Content-Type", HttpResponder.BYTES)
            .setChunked(true)
            .write("part")
            .compose(sent -> request.response()));
    Patience.until(() -> uploads(ADMIN) == 1, () -> "no upload has started");
    assertThat(uploads(token)).isZero();

    ask(ADMIN, "POST /api/v1/tokens/revoke", "'name':'job'");

    assertThat(client.closeReason()).isEqualTo("1008 the token is revoked");
    assertThatThrownBy(stream::readAllBytes).isInstanceOf(IOException.class);
    Patience.until(() -> upload.failed() && uploads(ADMIN) == 0, () -> "the upload goes on");
    assertThat(ask(token, "GET /bus/info", "").status()).isEqualTo(401);
    assertThat(call(other, "'do':'publish','topic':'a','text':''").getString("id"))
        .isNotNull();
    await(uploader.close());
  }

  @Test
  void aRevocationThatCannotBeSavedTakesEffectAndIsSavedLater() throws IOException {
    String token = create("job", "'read':'a'");
    Path lock = blockTokenFile();

    Http.Answer answer = ask(ADMIN, "POST /api/v1/tokens/revoke", "'name':'job'");

    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.text()).contains("a restart before then makes the token valid again");
    assertThat(ask(token, "GET /bus/info", "").status()).isEqualTo(401);
    Files.delete(lock);
    Patience.until(
        () -> {
          await(admin.tick(Instant.now()));
          return !ask(ADMIN, "GET /api/v1/tokens", "").text().contains("job");
        },
        () -> "the file still has the token");
    http = new Http(vertx, openPort().port());
    assertThat(ask(token, "GET /bus/info", "").status()).isEqualTo(401);
  }

  @Test
  void aStopSavesAPendingRevocation() throws IOException {
    String token = create("job", "'read':'a'");
    revokeWithoutSaving("job");

    await(vertx.undeploy(admin.deploymentID()));

    http = new Http(vertx, openPort().port());
    assertThat(ask(token, "GET /bus/info", "").status()).isEqualTo(401);
  }

  @Test
  void aPendingRevocationFreesTheTokensName() throws IOException {
    String revoked = create("job", "'read':'a'");
    revokeWithoutSaving("job");

    String successor = create("job", "'read':'a'");

    assertThat(ask(revoked, "GET /bus/info", "").status()).isEqualTo(401);
    assertThat(ask(successor, "GET /bus/info", "").status()).isEqualTo(200);
  }

  /** The token file is writable again afterwards. */
  private void revokeWithoutSaving(String name) throws IOException {
    Path lock = blockTokenFile();
    assertThat(ask(ADMIN, "POST /api/v1/tokens/revoke", "'name':'" + name + "'").status())
        .isEqualTo(503);
    Files.delete(lock);
  }

  /** Returns the directory that is in the way. */
  private Path blockTokenFile() throws IOException {
    Path lock = directory.resolve("admin.token.scoped.lock");
    Files.delete(lock);
    return Files.createDirectory(lock);
  }

  @Test
  void aPermittedRouteCarriesNoOtherCommandPathOrTopic() throws IOException {
    String token = create("thief", "'publish':'a','read':'a','request':'a','readers':'r'");
    await(network.publish("a", Buffer.buffer("kept")));
    await(network.publish("wages", Buffer.buffer("confidential")));
    JsonObject file = ask(ADMIN, "POST /api/v1/files?topic=wages&name=list", "'confidential':1")
        .json()
        .getJsonObject("reference");
    String content = "&seconds=1&hash=" + file.getString("hash") + "&size=" + file.getLong("size")
        + "&author=" + file.getString("author");
    assertThat(ask(ADMIN, "GET /api/v1/files/content?topic=wages" + content, "").text())
        .contains("confidential");
    // A reference on the thief's own topic names the other topic's content.
    http.ask(
        HttpMethod.POST,
        "/api/v1/publish",
        Map.of("Authorization", "Bearer " + token, "Content-Type", HttpResponder.JSON),
        JsonObject.of("topic", "a", "text", file.encode()).encode());

    for (String route : List.of("publish", "flush", "request", "readers/retry")) {
      assertThat(ask(token, "POST /api/v1/" + route, "'do':'purge','topic':'a','seconds':1")
              .status())
          .as(route)
          .isGreaterThanOrEqualTo(400);
    }
    for (String path : List.of(
        "files/content?topic=a" + content,
        "files/content?topic=a&topic=wages" + content,
        "files/content?topic=wages&topic=a" + content,
        "files/content?topic=a;topic=wages" + content,
        "topics/wages/messages?topic=a",
        "topics/%77ages/messages",
        "messages?pattern=a*",
        "topics/a/messages/../../../tokens",
        "topics/%2e%2e/tokens",
        "files/..%2Ftokens",
        "/tokens",
        "files;/../config")) {
      Http.Answer answer = ask(token, "GET /api/v1/" + path, "");
      assertThat(answer.status()).as("%s: %s", path, answer.text()).isGreaterThanOrEqualTo(400);
      assertThat(answer.text()).as(path).doesNotContain("confidential");
    }
    assertThat(call(connect(token), "'do':'replay','topic':'a'").encode()).contains("kept");
  }

  @Test
  void anExpiryClosesSocketsAndFreesTheName() {
    BridgeClient client = connect(create("job", "'read':'a','expires':'1h'"));
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      await(admin.tick(Instant.now().plus(Duration.ofHours(2))));
      assertThat(client.closeReason()).isEqualTo("1008 the token has expired");
      assertThat(warnings.lines()).noneMatch(line -> line.contains("WebSocket"));
    }

    String old = await(new TokenRegistry(
                vertx,
                AdminOptions.at(0)
                    .withTokenFile(directory.resolve("admin.token").toString()),
                "alpha")
            .create(json("'name':'old','read':'a','expires':60"), Instant.EPOCH))
        .getString("token");
    assertThat(ask(ADMIN, "GET /api/v1/tokens", "").text())
        .contains("\"isExpired\":true")
        .doesNotContain("hash");
    assertThat(ask(old, "GET /bus/info", "").text())
        .contains("401", "expired at 1970-01-01T00:01:00Z");
    create("old", "'read':'a'");
  }

  @Test
  void aLaterPortHasTheTokensAndFollowsARevocation() throws IOException {
    String token = create("job", "'read':'a'");
    Path file = directory.resolve("admin.token.scoped");
    assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
        .doesNotContain(token.substring(20));
    if (PrivateFiles.isPosix(file)) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
    }
    admin = openPort();
    BridgeClient atSecond = connect(token);

    ask(ADMIN, "POST /api/v1/tokens/revoke", "'name':'job'");

    assertThat(atSecond.closeReason()).contains("revoked");
  }

  @Test
  void aDamagedFileAdmitsOnlyTheAdministrator() throws IOException {
    String token = create("job", "'read':'a'");
    Path file = directory.resolve("admin.token.scoped");
    Files.writeString(
        file,
        Files.readString(file, StandardCharsets.ISO_8859_1).replace("\"a\"", "\"*\""),
        StandardCharsets.ISO_8859_1);
    http = new Http(vertx, openPort().port());

    assertThat(ask(token, "GET /bus/info", "").status()).isEqualTo(503);
    assertThat(ask(ADMIN, "GET /api/v1/version", "").status()).isEqualTo(200);
    assertThat(ask(ADMIN, "GET /api/v1/tokens", "").text()).contains("checksum", "delete it");
    assertThat(http.get("/health/ready").text()).contains("damage", "no scoped token");
    Files.delete(file);
    assertThat(ask(create("job", "'read':'a'"), "GET /bus/info", "").status()).isEqualTo(200);
  }

  @Test
  void checkFindsEachDamagedByteOfABackup(@TempDir Path backup) throws IOException {
    create("job", "'read':'a'");
    Files.copy(
        directory.resolve("admin.token.scoped.lock"), backup.resolve("admin.token.scoped.lock"));
    Path file =
        Files.copy(directory.resolve("admin.token.scoped"), backup.resolve("admin.token.scoped"));
    Files.writeString(backup.resolve("styles.scoped"), "a file of another program");
    assertThat(new TreeCheck(backup).run(done -> {})).isEmpty();

    byte[] intact = Files.readAllBytes(file);
    for (int i = 0; i < intact.length; i++) {
      byte[] damaged = intact.clone();
      damaged[i] ^= 1;
      Files.write(file, damaged);
      assertThat(new TreeCheck(backup).run(done -> {}))
          .as("byte %d", i)
          .extracting(FileFinding::severity)
          .containsExactly(FileFinding.Severity.DAMAGED);
    }

    Files.write(
        file,
        StateFileCodec.finish(new ByteWriter(16).bytes(Arrays.copyOf(intact, 8)).u32(2)));
    assertThat(new TreeCheck(backup).run(done -> {}))
        .extracting(FileFinding::severity)
        .containsExactly(FileFinding.Severity.NEWER);
  }

  @Test
  void tokensLeaveConnectionsToTheAdministratorAndGetTheirPermitsBack() throws Exception {
    String one = create("one", "'read':'a'");
    String two = create("two", "'read':'a'");
    for (int i = 0; i < 48; i++) {
      connect(i < 32 ? one : two);
    }
    assertThatThrownBy(() -> connect(two)).hasMessageContaining("WebSocketHandshake");
    connect(ADMIN);
    List<InputStream> streams = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      streams.add(stream(one).body());
    }
    assertThat(stream(one).statusCode()).isEqualTo(503);
    for (InputStream stream : streams) {
      stream.close();
    }
    Patience.until(
        () -> ask(one, "HEAD /api/v1/messages?topic=a", "").status() == 200,
        () -> "no permit is released");
  }

  @Test
  void aHigherLimitOfClientsAdmitsMoreUsers() throws Exception {
    JsonObject conf = JsonObject.of(
        "admin",
        JsonObject.of(
            "port",
            0,
            "tokenFile",
            directory.resolve("admin.token").toString(),
            "maxClients",
            200));
    admin = new AdminVerticle(NodeSettings.read(conf).admin(), List.of("alpha"), conf);
    await(vertx.deployVerticle(admin));
    http = new Http(vertx, admin.port());
    List<String> tokens = List.of(create("one", "'read':'a'"), create("two", "'read':'a'"));
    List<HttpResponse<InputStream>> streams = new ArrayList<>();

    for (int i = 0; i < 75; i++) {
      streams.add(stream(tokens.get(i % 2)));
      connect(tokens.get(i % 2));
    }

    assertThat(streams).allMatch(stream -> stream.statusCode() == 200);
    assertThat(ask(tokens.get(1), "GET /api/v1/messages?topic=a", "").text())
        .contains("75 event streams", "admin.maxClients");
  }

  @Test
  void aTokenCreatesOnlySoManyReadersAndTablesAndRunsNothingAfterItsEnd() {
    TokenAccount account = new TokenAccount(
        ScopedToken.create(json("'name':'job'," + EVERYTHING), "", Instant.EPOCH),
        new HashMap<>(),
        AdminOptions.USUAL_CLIENTS);
    Map.of("startReader", TokenAccount.READERS_MAX, "latest", TokenAccount.TABLES_MAX)
        .forEach((verb, max) -> {
          for (int i = 0; i < 2 * max; i++) {
            assertThat(account.admit(verb, json("'as':'r','topic':'t" + i % max + "'")))
                .isNull();
          }
          assertThat(account.admit(verb, json("'as':'r','topic':'more'")))
              .contains("more than " + max);
        });
    account.end("revoked");
    assertThat(account.admit("publish", json("'topic':'a'"))).isEqualTo("revoked");
  }

  @Test
  void aPageOfAnotherOriginUsesRestOnlyWithAScopedToken() {
    String token = create("page", "'publish':'a'");
    String origin = "https://shop.example";
    String allowed = "Access-Control-Allow-Origin";
    Map<String, String> preflight =
        Map.of("Origin", origin, "Access-Control-Request-Method", "POST");
    assertThat(http.ask(HttpMethod.OPTIONS, "/api/v1/publish", preflight, "")
            .header("Access-Control-Allow-Headers"))
        .contains("Authorization");
    assertThat(http.ask(HttpMethod.OPTIONS, "/api/v1/peers/ban", preflight, "").status())
        .isEqualTo(403);
    assertThat(http.ask(HttpMethod.GET, "/health/ready?access_token=" + token, preflight, "")
            .header(allowed))
        .isNull();
    String basic = "Basic "
        + Base64.getEncoder().encodeToString((":" + token).getBytes(StandardCharsets.UTF_8));
    Map.of("Bearer " + token, 200, "Bearer " + token + "0", 401, "Bearer " + ADMIN, 403, basic, 403)
        .forEach((header, status) -> {
          Http.Answer answer = http.ask(
              HttpMethod.POST,
              "/api/v1/publish",
              Map.of("Origin", origin, "Authorization", header, "Content-Type", HttpResponder.JSON),
              json("'topic':'a','text':''").encode());
          assertThat(answer.status()).isEqualTo(status);
          assertThat(answer.header(allowed)).isEqualTo(status == 403 ? null : origin);
        });
  }

  @Test
  void aWrongRequestForATokenNamesItsCause() {
    create("job", "'read':'a'");
    Map.of(
            "'read':'a'",
            "already",
            "'read':[]",
            "at least one",
            "'readers':'r'",
            "right to read",
            "'reed':'a'",
            "no field",
            "'read':'a.>'",
            "only wildcard",
            "'read':'a/{name}'",
            "templates",
            "'read':'a','groups':'*'",
            "without a wildcard",
            "'read':'a','expires':'6M'",
            "minutes",
            "'read':'a','expires':'2030-01-01'",
            "such as 30d",
            "'read':[1]",
            "strings")
        .forEach((fields, cause) -> assertThat(
                ask(ADMIN, "POST /api/v1/tokens", "'name':'job'," + fields)
                    .json()
                    .getString("detail"))
            .contains(cause));
  }

  @Test
  void limitedPresenceIsRefusedWhereItCannotWork() {
    assertThat(ask(ADMIN, "POST /api/v1/tokens", "'name':'a','presenceOf':'*-paris'")
            .text())
        .contains("a prefix followed by *");
    assertThat(ask(ADMIN, "POST /api/v1/tokens", "'name':'a','presenceOf':'a','presence':true")
            .text())
        .contains("shows all nodes");
    assertThat(ask(create("a", "'presenceOf':'*'"), "GET /api/v1/presence", "").text())
        .contains("only in a private network");
  }

  private AdminVerticle openPort() {
    AdminVerticle port = new AdminVerticle(
        AdminOptions.at(0).withTokenFile(directory.resolve("admin.token").toString()),
        List.of("alpha"),
        new JsonObject());
    await(vertx.deployVerticle(port));
    return port;
  }

  private int uploads(String token) {
    return ask(token, "GET /api/v1/files?topic=a&seconds=1", "")
        .json()
        .getJsonArray("uploads")
        .size();
  }

  private HttpResponse<InputStream> stream(String token) throws IOException, InterruptedException {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin.port()
                    + "/api/v1/messages?topic=a&access_token=" + token))
                .build(),
            HttpResponse.BodyHandlers.ofInputStream());
  }

  private String create(String name, String fields) {
    Http.Answer answer = ask(ADMIN, "POST /api/v1/tokens", "'name':'" + name + "'," + fields);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer.json().getString("token");
  }

  private Http.Answer ask(String token, String route, String fields) {
    String[] parts = route.split(" ", 2);
    return http.ask(
        HttpMethod.valueOf(parts[0]),
        parts[1],
        Map.of(
            "Authorization",
            "Bearer " + token,
            "Content-Type",
            route.contains("/files") ? HttpResponder.BYTES : HttpResponder.JSON),
        route.startsWith("P") ? json(fields).encode() : "");
  }

  private BridgeClient connect(String token) {
    BridgeClient client = new BridgeClient(admin.port(), "?access_token=" + token);
    clients.add(client);
    return client;
  }

  private static void assertDenied(BridgeClient client, String fields) {
    assertThat(call(client, fields).getBoolean("isDenied")).as(fields).isTrue();
  }

  private static JsonObject call(BridgeClient client, String fields) {
    return client.call(json(fields));
  }

  private static JsonObject json(String fields) {
    return new JsonObject("{" + fields.replace('\'', '"') + "}");
  }
}
