package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.table;

import io.fencewire.api.CodeOptions;
import io.fencewire.api.EnrollerOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.Latest;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishedFile;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.app.check.TextFileKind;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The files of a hub and its owner, with every kind among them. The hub has published eight orders. Its
 * reader began after the first, has given up the third, and has yet to get the last four.
 */
record SampleFiles(
    Path root, PeerId hub, PolicyVersion policy, String invitation, String enrollerKey) {
  static final int PRICES = 41;

  /** Many cases start their nodes concurrently in one JVM, whose pauses can exceed the default. */
  private static final String HANDSHAKE_TIMEOUT = "30s";

  static SampleFiles create(Path root) throws IOException {
    try (PrivateNetworkFixture shops = new PrivateNetworkFixture(root, 2)) {
      // A removal leaves a manifest, and a purge leaves revoked messages.
      for (String name : List.of("leaver", "thief")) {
        Node member = shops.join(new FencewireOptions().setName(name), "member");
        await(member
            .network()
            .publish(
                "news",
                Buffer.buffer("signed"),
                new PublishOptions().setReplicas(shops.hub.identity())));
        await(member.close());
        await(
            shops.owner.with(new OwnerOptions().setPurge(name.equals("thief"))).remove(name));
      }
      // A node with the hubs' role leaves the list of hubs. It has no directory, so no command
      // waits for it.
      await(shops.owner.setRole(new RoleOptions("hub").addRead("*")));
      await(shops.join(new FencewireOptions().setName("second"), "hub").close());
      String invitation = await(shops.owner.invite("anna", "hub"));
      await(shops.owner.with(new OwnerOptions().setForce(true)).upgrade(3));
      await(shops.owner.setRole(new RoleOptions("station").addRead("news")));
      String enrollerKey =
          await(shops.owner.addEnroller(new EnrollerOptions("north", "station", "acme/")
              .setHostRole(shops.hub.network().membership().status().role())));
      SampleFiles sample = new SampleFiles(
          root,
          shops.hub.identity(),
          shops.policy(shops.hub).current().version(),
          invitation,
          enrollerKey);
      await(shops.hub.close());

      sample.fill(shops);
      sample.addDelta();
      return sample;
    }
  }

  FencewireOptions options() {
    return new FencewireOptions()
        .setKeyFile(root.resolve("hub.key").toString())
        .setStorageDirectory(root.resolve("hub").toString())
        .setEnrollerKey(enrollerKey)
        .set("peers.addressBook", root.resolve("address-book.json").toString())
        .set("files.maxBytes", "1MiB")
        .set("presence.witness", true) // for the device list
        .set("server.handshake", HANDSHAKE_TIMEOUT)
        .set("peers.outbound", 0)
        .set("gossip.linger", "0s")
        .set("gossip.retention", new JsonArray("""
            [{"topic": "orders", "keep": "1MiB", "whenFull": "refuse", "readers": [{"name": "billing"}]},
             {"topic": "weather*", "keep": "1MiB"}]
            """));
  }

  static ReaderOptions billing() {
    return new ReaderOptions().setFromNow(true).setMaxAttempts(1);
  }

  /** Connects an empty node. Alone, a member waits long before it reports a gap. */
  void addPeer(Vertx vertx, Node node) {
    Node peer = await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setInvitation(invitation)
            .set("peers.outbound", 0)
            .set("server.handshake", HANDSHAKE_TIMEOUT)
            .set("gossip.linger", "0s")));
    await(node.network().connect(peer.address()));
  }

  /** Leaves only the end of a log of the topic {@code weather}. */
  static Future<?> publishAndEvict(Node node) {
    Future<?> done = node.network().publish("weather", Buffer.buffer("rain"));
    for (int i = 0; i < 14; i++) {
      done = done.compose(
          earlier -> node.network().publish("weather/radar", Buffer.buffer(new byte[100_000])));
    }
    return done;
  }

  static Future<PublishedFile> publishFile(Node node, String topic, int size) {
    return node.network()
        .files(topic)
        .publish(new MemoryStreams.Source(new byte[size]), new FilePublishOptions())
        .future();
  }

  static Future<List<String>> createCodes(Node node, String... names) {
    return node.network().enroller().createCodes(List.of(names), new CodeOptions());
  }

  private void fill(PrivateNetworkFixture shops) throws IOException {
    Files.writeString(root.resolve("address-book.json"), "{\"version\":1,\"entries\":[]}");
    Node node = shops.start(options());
    addPeer(shops.vertx, node);
    await(publishAndEvict(node));
    await(node.network().purge("weather/radar"));

    await(createCodes(node, "acme/1", "acme/2"));
    await(publishFile(node, "manuals", 10));
    publish(node, "orders", "order 1");
    var reader = await(node.network()
        .read(
            "orders",
            "billing",
            billing(),
            order -> order.number() == 3
                ? Future.failedFuture("no such article")
                : Future.succeededFuture()));
    IntStream.rangeClosed(2, 4).forEach(number -> publish(node, "orders", "order " + number));
    shops.until(
        () -> await(node.network().readers()).get(0).lag() == 0, "the reader has caught up");
    await(reader.cancel());
    IntStream.rangeClosed(5, 8).forEach(number -> publish(node, "orders", "order " + number));
    PrivateNetworkFixture.replay(node, "orders");

    IntStream.range(1, PRICES).forEach(key -> publish(node, "prices", key + "=1"));
    Latest<String> prices = table(node, "prices");
    await(prices.complete().compose(done -> prices.close()));
    publish(node, "prices", PRICES + "=1");
    await(table(node, "prices").complete());
    shops.until(
        () -> files().stream()
                .filter(file -> file.matches(".*(\\.changes|ends\\.state)"))
                .count()
            == 2,
        "a table's changes and a log's end are saved");
    // A stop would merge the changes into the snapshot.
    Map<String, byte[]> table = new HashMap<>();
    for (String file : files()) {
      if (file.matches(".*\\.(table|changes)")) {
        table.put(file, Files.readAllBytes(root.resolve(file)));
      }
    }
    await(node.close());
    for (Map.Entry<String, byte[]> file : table.entrySet()) {
      Files.write(root.resolve(file.getKey()), file.getValue());
    }
    // Only release 5 has written this file, and each start reads it.
    Files.copy(
        Path.of("src/test/resources/released/files/fifth/camera/messages/blobs.state"),
        root.resolve("hub/blobs.state"));
  }

  /** The relative paths of all files but the locks, which hold no data. */
  List<String> files() {
    return Stream.of("", "hub/", "hub.key.network/", "owner/")
        .flatMap(directory -> Stream.of(
                Objects.requireNonNull(root.resolve(directory).toFile().list()))
            .sorted()
            .map(name -> directory + name))
        .filter(file -> !file.endsWith("lock") && !Files.isDirectory(root.resolve(file)))
        .toList();
  }

  Map<String, Bytes> content() throws IOException {
    Map<String, Bytes> all = new TreeMap<>();
    for (String file : files()) {
      all.put(file, Bytes.wrap(Files.readAllBytes(root.resolve(file))));
    }
    return all;
  }

  SampleFiles copyTo(Path other) throws IOException {
    for (String file : files()) {
      Files.createDirectories(other.resolve(file).getParent());
      Files.copy(root.resolve(file), other.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    return new SampleFiles(other, hub, policy, invitation, enrollerKey);
  }

  /** Its {@link FileKind} or {@link TextFileKind}. */
  Enum<?> kindOf(String file) throws IOException {
    FileKind kind = FileKind.of(Path.of(file).getFileName().toString());
    return kind != null
        ? kind
        : Objects.requireNonNull(
            TextFileKind.of(root.resolve(file)), file + " is of no known kind");
  }

  /** One file of each kind: the hub's if it has one, and the segment and the index of the orders. */
  Map<Enum<?>, String> oneOfEachKind() throws IOException {
    Map<Enum<?>, String> chosen = new LinkedHashMap<>();
    for (String file : files()) {
      Enum<?> kind = kindOf(file);
      if (kind == FileKind.SEGMENT
          && Files.readString(root.resolve(file), StandardCharsets.ISO_8859_1)
              .contains("order 8")) {
        chosen.put(kind, file);
        chosen.put(FileKind.INDEX, file.replace(".log", ".idx"));
      }
      chosen.putIfAbsent(kind, file);
    }
    return chosen;
  }

  /** Only a crash leaves a delta, and only beside a large file. This one repeats the whole file. */
  private void addDelta() throws IOException {
    byte[] whole = Files.readAllBytes(root.resolve("hub/resume.state"));
    byte[] record = new ByteWriter(64)
        .u32(whole.length)
        .bytes(Arrays.copyOfRange(whole, whole.length - 4, whole.length))
        .bytes(whole)
        .toArray();
    try (StorageDirectory disk = StorageDirectory.folder(root.resolve("hub"))) {
      new AppendFile(disk, DirectoryGuard.withoutClocks(disk), "resume.delta")
          .replace(List.of(record, record));
    }
  }
}
