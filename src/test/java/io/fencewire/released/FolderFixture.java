package io.fencewire.released;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileStatus.State;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.house.Platform;
import io.fencewire.options.AdminOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A copy of a release's data directories, and the means to run nodes on it. */
abstract class FolderFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(50);

  @TempDir
  Path folder;

  final Vertx vertx = Vertx.vertx();
  final Path source;

  private final HttpClient http = vertx.createHttpClient();
  private final String tokenFile;

  /** {@code tokenFile} is the admin token among the files of that release. */
  FolderFixture(String release, String tokenFile) {
    this.source = FilesTest.FOLDER.resolve(release);
    this.tokenFile = tokenFile;
  }

  @BeforeEach
  void copy() throws IOException {
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.skip(1).toList()) {
        Path copy = Files.copy(file, folder.resolve(source.relativize(file)));
        Platform.setMode(copy, "rwx------");
      }
    }
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  FencewireOptions options(String name, Preset preset) {
    return new FencewireOptions()
        .setName(name)
        .setPreset(preset)
        .setDataDirectory(path(name))
        .setListen("127.0.0.1", 0)
        .set("gossip.linger", "0s");
  }

  /** Nothing listens at the stored addresses, so a node is given those of its peers. */
  Node start(FencewireOptions options, Node... peers) {
    options.setBootstrap(Stream.of(peers).map(Node::address).toArray(String[]::new));
    return await(Fencewire.start(vertx, options));
  }

  /** An empty node that joins by the invitation. */
  Node startBen(Node hub) throws IOException {
    String invitation = Files.readString(folder.resolve("invitation.txt"));
    return start(options("ben", Preset.DEVICE).setInvitation(invitation), hub);
  }

  /** Joins a group of the hubs, and returns the bodies that this instance handles. */
  static BlockingQueue<String> join(Node node, String group, String pattern) {
    BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    await(node.network()
        .topics(TopicPattern.of(pattern))
        .consume(group, new ConsumerOptions().setHubRole("hub"), message -> {
          handled.add(message.body().toString());
          return Future.succeededFuture();
        }));
    return handled;
  }

  static PublishOptions withTimeout() {
    return new PublishOptions().setTimeout(TIMEOUT);
  }

  NetworkOwner owner(OwnerOptions options) {
    return await(NetworkOwner.open(vertx, path("owner"))).with(options);
  }

  static boolean has(Node node, String name) {
    return await(node.network().files()).stream()
        .anyMatch(file -> file.reference().name().equals(name) && file.state() == State.STORED);
  }

  static FileStatus file(Node node, String name) {
    return await(node.network().files()).stream()
        .filter(file -> file.reference().name().equals(name))
        .findAny()
        .orElseThrow();
  }

  String fetch(Node node, String name) throws IOException {
    return fetch(node, name, new FileFetchOptions());
  }

  String fetch(Node node, String name, FileFetchOptions options) throws IOException {
    FileStatus file = file(node, name);
    Path target = folder.resolve(node.name() + "-" + name);
    await(node.network()
        .files(file.topic())
        .fetch(file.reference(), target, options)
        .future());
    return Files.readString(target);
  }

  /** Each file has numbered lines of 1 KiB that begin with its name. */
  static String content(String name, int size) {
    return IntStream.rangeClosed(0, size / 1024)
        .mapToObj(line -> String.format("%-1023s", name + " " + line) + "\n")
        .collect(Collectors.joining())
        .substring(0, size);
  }

  /** What a rule waits for: each reason, with its topic and its number of messages. */
  List<String> waits(int port, String rule) {
    return get(port, "rules", adminToken()).getJsonArray("rules").stream()
        .map(JsonObject.class::cast)
        .filter(one -> one.getString("rule").equals(rule))
        .flatMap(one -> one.getJsonArray("waits").stream().map(JsonObject.class::cast))
        .map(wait -> wait.getString("reason") + " " + wait.getString("topic") + " "
            + wait.getLong("messages"))
        .toList();
  }

  int openAdmin(Node node) {
    AdminVerticle admin = new AdminVerticle(
        AdminOptions.at(0).withTokenFile(path(tokenFile)), List.of(node.name()), new JsonObject());
    await(vertx.deployVerticle(admin));
    return admin.port();
  }

  String adminToken() {
    return await(vertx.fileSystem().readFile(path(tokenFile))).toString().strip();
  }

  JsonObject get(int port, String route, String token) {
    return new JsonObject(getText(port, "/api/v1/" + route, token));
  }

  String getText(int port, String path, String token) {
    return await(http.request(HttpMethod.GET, port, "127.0.0.1", path)
            .compose(request -> request
                .putHeader("Authorization", "Bearer " + token)
                .send()
                .compose(response -> response.body())))
        .toString();
  }

  void until(BooleanSupplier condition, String what) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - deadline).as(what).isNegative();
      await(vertx.timer(20));
    }
  }

  static <T> List<T> next(BlockingQueue<T> queue, int count) throws InterruptedException {
    List<T> all = new ArrayList<>();
    while (all.size() < count) {
      all.add(Objects.requireNonNull(
          queue.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "nothing came after " + all));
    }
    return all;
  }

  void deleteMessages(String node, String names) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(node).resolve("messages"))) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches(names)) {
          Files.delete(file);
        }
      }
    }
  }

  String path(String name) {
    return folder.resolve(name).toString();
  }
}
