package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.MessageStream;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of a running node are copied one by one, in both orders, while orders arrive. */
@Tag("slow")
class BackupTest {
  private static final String TOPIC = "orders";
  private static final int BURST = 10;

  private final Set<Integer> booked = ConcurrentHashMap.newKeySet();

  @TempDir
  private Path folder;

  @TempDir
  private Path backup;

  private PrivateNetworkFixture shops;
  private PublishOptions atHub;
  private Node till;
  private int published;

  @BeforeEach
  void open() {
    shops = new PrivateNetworkFixture(folder);
    atHub = new PublishOptions().setReplicas(shops.hub.identity()).setAcceptLoss(false);
    till = shops.join(shops.replica("till").set("storage.maxBytes", "4MiB"), "member");
    book();
    IntStream.range(0, 10).forEach(i -> awaitBooked(burst()));
  }

  @AfterEach
  void close() {
    shops.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoredHubLosesNoOrderAndNoDeadLetter(boolean isReversed) throws IOException {
    List<Integer> before = all();
    backUp("hub", isReversed);
    awaitBooked(burst());
    await(shops.hub.close());
    await(till.close());

    shops.hub = shops.start(restored("hub"));
    assertReplays(shops.hub, before);

    book();
    till = shops.connect(shops.start(shops.replica("till")), shops.hub);
    await(till.network().flush(atHub));
    await(till.close());
    assertReplays(shops.hub, all());
    shops.until(
        () -> await(shops.hub.network().reader(TOPIC, "billing").deadLetters()).size(),
        published / BURST,
        "dead letters");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoredMemberGoesOnWithoutAnInvitation(boolean isReversed) throws IOException {
    List<Integer> before = all();
    backUp("till", isReversed);
    awaitBooked(burst());
    await(till.close());

    till = shops.start(restored("till"));
    assertReplays(till, before);

    shops.connect(till, shops.hub);
    awaitBooked(burst());
    await(till.network().flush(atHub));
    assertThat(booked).hasSize(published - published / BURST);
    assertReplays(till, all());
  }

  /** The first order of each burst becomes a dead letter. */
  private void book() {
    await(shops
        .hub
        .network()
        .read(TOPIC, "billing", new ReaderOptions().setMaxAttempts(1), message -> {
          int number = Integer.parseInt(message.body().toString().strip());
          if (number % BURST == 0) {
            return Future.failedFuture("an unknown article");
          }
          booked.add(number);
          return Future.succeededFuture();
        }));
  }

  private List<Future<MessageId>> burst() {
    return Stream.generate(() ->
            till.network().publish(TOPIC, Buffer.buffer(published++ + " ".repeat(5_000)), atHub))
        .limit(BURST)
        .toList();
  }

  private void awaitBooked(List<Future<MessageId>> burst) {
    await(Future.all(burst));
    shops.until(() -> booked.contains(published - 1), "the burst is booked");
  }

  private void backUp(String node, boolean isReversed) throws IOException {
    List<Path> files;
    try (Stream<Path> top = Files.list(folder);
        Stream<Path> messages = Files.list(folder.resolve(node));
        Stream<Path> membership = Files.list(folder.resolve(node + ".key.network"))) {
      files = Stream.of(top, messages, membership)
          .flatMap(some -> some)
          .filter(Files::isRegularFile)
          .map(folder::relativize)
          .filter(file -> file.toString().startsWith(node))
          .sorted(isReversed ? Comparator.<Path>reverseOrder() : Comparator.<Path>naturalOrder())
          .toList();
    }
    for (Path file : files) {
      List<Future<MessageId>> burst = burst();
      Files.createDirectories(backup.resolve(file).getParent());
      try {
        Files.copy(folder.resolve(file), backup.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
      } catch (NoSuchFileException renamed) {
        assertThat(file.toString()).matches(".*\\.(tmp|draft)");
      }
      awaitBooked(burst);
      List<Future<MessageId>> next = burst();
      awaitBooked(next);
      // This is no dead letter, but the command saves the reader.
      await(shops.hub.network().reader(TOPIC, "billing").discard(next.get(1).result()));
    }
  }

  private FencewireOptions restored(String node) {
    return shops
        .options("restored")
        .setKeyFile(backup.resolve(node + ".key").toString())
        .setStorageDirectory(backup.resolve(node).toString());
  }

  private List<Integer> all() {
    return IntStream.range(0, published).boxed().toList();
  }

  private void assertReplays(Node node, List<Integer> orders) {
    Set<Integer> missing = new ConcurrentSkipListSet<>(orders);
    MessageStream<Buffer> replay = node.network()
        .replay(TOPIC)
        .handler(
            message -> missing.remove(Integer.valueOf(message.body().toString().strip())));
    shops.until(() -> missing, Set.of(), "missing orders");
    await(replay.cancel());
  }
}
