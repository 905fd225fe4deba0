package io.fencewire.api;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.DeadLetter.Reason;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.reader.RetryPolicy;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attempts, dead letters and seeks of a named reader, through the public API. */
class DeadLetterTest {
  private static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);
  private static final Codec<String> NUMBERS =
      Codec.of(Buffer::buffer, bytes -> Integer.valueOf(bytes.toString()).toString());

  @TempDir
  private Path folder;

  private final List<Throwable> reported = new CopyOnWriteArrayList<>();
  private final List<String> handled = new CopyOnWriteArrayList<>();
  private final Vertx vertx = Vertx.vertx().exceptionHandler(reported::add);
  private final ReaderOptions twice =
      new ReaderOptions().setMaxAttempts(2).setBackoff(Duration.ofMillis(1), Duration.ofMillis(1));

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node start(String name) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName(name)
            .setKeyFile(folder.resolve(name + ".key").toString())
            .set("storage.directory", folder.resolve(name).toString())));
  }

  private static List<MessageId> publish(Node node, String... orders) {
    return Stream.of(orders)
        .map(order -> await(node.network().publish("orders", Buffer.buffer(order))))
        .toList();
  }

  private static Subscription read(
      Node node,
      Codec<String> codec,
      ReaderOptions how,
      Function<Message<String>, Future<Void>> handler) {
    return await(node.network().topic("orders", codec).read("billing", how, handler));
  }

  private static ReaderAdmin billing(Node node) {
    return node.network().reader("orders", "billing");
  }

  private Future<Void> book(Message<String> order) {
    handled.add(order.body());
    return Future.succeededFuture();
  }

  private Future<Void> bookUnlessBad(Message<String> order) {
    return order.body().startsWith("bad") ? Future.failedFuture("no such article") : book(order);
  }

  private void awaitHandled(String... orders) {
    Patience.until(() -> handled.size() >= orders.length, handled::toString);
    assertThat(handled).containsExactly(orders);
    handled.clear();
  }

  private static List<DeadLetter> awaitLetters(Node node, int count) {
    Patience.until(
        () -> await(billing(node).deadLetters()).size() == count,
        () -> await(billing(node).deadLetters()).size() + " dead letters");
    return await(billing(node).deadLetters());
  }

  @Test
  void deadLettersOutliveTheNodeAndTheirMessagesAndTheFixedProgramRetriesThem() throws IOException {
    Node node = start("shop");
    List<Gap> gaps = new CopyOnWriteArrayList<>();
    List<MessageId> ids = publish(node, "1", "two", "3", "4", "five");
    Subscription reader = read(
        node,
        NUMBERS,
        twice.setGapHandler(gaps::add),
        order -> order.body().equals("3") ? Future.failedFuture("no such article") : book(order));
    awaitHandled("1", "4");
    awaitLetters(node, 3);
    Patience.until(() -> gaps.size() >= 2, gaps::toString); // a gap follows its dead letter
    await(reader.cancel());
    assertThat(gaps).extracting(Gap::from).containsExactly(2L, 5L);
    await(node.close());
    for (Path file : files()) {
      if (file.toString().endsWith(".log")) {
        Files.delete(file);
      }
    }

    node = start("shop");
    List<DeadLetter> letters = await(billing(node).deadLetters());
    assertThat(letters)
        .extracting(
            DeadLetter::id,
            DeadLetter::reason,
            DeadLetter::attempts,
            one -> one.message().body().toString())
        .containsExactly(
            tuple(ids.get(1), Reason.UNDECODABLE, 1, "two"),
            tuple(ids.get(2), Reason.FAILED, 2, "3"),
            tuple(ids.get(4), Reason.UNDECODABLE, 1, "five"));
    assertThat(letters.get(1).cause()).isEqualTo("no such article");
    assertThat(await(billing(node).discard(ids.get(4)))).isTrue();
    assertThat(await(billing(node).retry(ids.get(4)))).isFalse();
    assertThat(await(billing(node).retryAll())).isEqualTo(2);
    await(node.close());

    node = start("shop");
    read(node, TEXT, twice, this::book);
    awaitHandled("two", "3");
    awaitLetters(node, 0);
  }

  @Test
  void aRetryThatFailsCountsAndOneThatIsDiscardedMeanwhileIsGone() {
    Node node = start("shop");
    MessageId id = publish(node, "bad").get(0);
    List<Promise<Void>> attempts = new CopyOnWriteArrayList<>();
    read(
        node,
        TEXT,
        new ReaderOptions().setMaxAttempts(1),
        order -> order.id().equals(id) ? Future.future(attempts::add) : book(order));
    for (int attempt = 1; attempt <= 2; attempt++) {
      int count = attempt;
      Patience.until(() -> attempts.size() == count, attempts::toString);
      attempts.get(count - 1).fail("attempt " + count);
      Patience.until(
          () -> awaitLetters(node, 1).get(0).cause().contains("attempt " + count),
          () -> "no cause");
      assertThat(awaitLetters(node, 1).get(0).attempts()).isEqualTo(count);
      await(billing(node).retry(id));
    }
    Patience.until(() -> attempts.size() == 3, attempts::toString);
    publish(node, "next");
    await(billing(node).discard(id));
    assertThat(handled).as("one message of an author at a time").isEmpty();
    attempts.get(2).fail("attempt 3");
    awaitHandled("next");
    assertThat(await(billing(node).deadLetters())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aRetryInItsBackoffContinuesAfterASeekOrARedeploy(boolean seeks) {
    Node node = start("shop");
    MessageId id = publish(node, "bad").get(0);
    Subscription strict = read(node, NUMBERS, new ReaderOptions(), this::book);
    awaitLetters(node, 1);
    await(strict.cancel());
    await(billing(node).retry(id));
    AtomicBoolean isFixed = new AtomicBoolean();
    Function<Message<String>, Future<Void>> handler =
        order -> isFixed.get() ? book(order) : bookUnlessBad(order);
    Subscription reader = read(node, TEXT, new ReaderOptions(), handler);
    Patience.until(() -> awaitLetters(node, 1).get(0).attempts() > 1, () -> "no retry");

    isFixed.set(true);
    if (seeks) {
      await(billing(node).seekToEnd());
    } else {
      await(reader.cancel());
      read(node, TEXT, new ReaderOptions(), handler);
    }
    awaitHandled("bad");
    awaitLetters(node, 0);
  }

  @Test
  void aRetryThatWaitsForItsAuthorBlocksNoOtherRetry() {
    Node node = start("shop");
    Node till = start("till");
    await(till.network().connect(node.address()));
    AtomicBoolean isFixed = new AtomicBoolean();
    Promise<Void> hanging = Promise.promise();
    read(node, TEXT, new ReaderOptions().setMaxAttempts(1), order -> {
      Future<Void> done = isFixed.get() ? book(order) : bookUnlessBad(order);
      return order.body().equals("hangs") ? hanging.future() : done;
    });
    MessageId own = publish(node, "bad shop", "hangs", "next").get(0);
    MessageId other = publish(till, "bad till").get(0);
    awaitHandled("hangs");
    awaitLetters(node, 2);

    isFixed.set(true);
    await(billing(node).retry(own));
    await(billing(node).retry(other));
    awaitHandled("bad till");
    awaitLetters(node, 1);
    hanging.complete();
    awaitHandled("bad shop", "next");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void largeMessagesThatFailOrHangHoldUpOnlyTheirAuthors(boolean hangs) {
    Node node = start("shop");
    read(
        node,
        TEXT,
        new ReaderOptions(),
        order -> bookUnlessBad(order)
            .recover(problem -> hangs
                ? Future.future(never -> reported.add(problem))
                : Future.failedFuture(problem)));
    for (int till = 0; till < 9; till++) {
      Node author = await(Fencewire.start(vertx, new FencewireOptions().setName("till" + till)));
      await(author.network().connect(node.address()));
      publish(author, "bad" + "x".repeat(128 * 1024 - 3));
      await(author.close());
    }
    Patience.until(() -> reported.size() >= 8, reported::toString);
    publish(node, "good");
    awaitHandled("good");
  }

  @Test
  void anExceptionHandlerThatThrowsDoesNotStopTheReader() {
    Node node = start("shop");
    publish(node, "bad", "good");
    vertx.exceptionHandler(problem -> {
      throw new IllegalStateException("the alarm is broken");
    });
    read(node, TEXT, twice, this::bookUnlessBad);
    awaitHandled("good");
    awaitLetters(node, 1);
  }

  @Test
  void aHandlerThatCompletesAfterItsTimeoutDoesNotCount() {
    Node node = start("shop");
    List<Promise<Void>> attempts = new CopyOnWriteArrayList<>();
    read(node, TEXT, twice.setHandlerTimeout(Duration.ofMillis(20)), order -> {
      attempts.forEach(Promise::tryComplete);
      return order.body().equals("slow") ? Future.future(attempts::add) : book(order);
    });
    publish(node, "slow", "a", "b");
    awaitHandled("a", "b");
    assertThat(attempts).hasSize(2);
    assertThat(awaitLetters(node, 1).get(0).cause()).contains("TimeoutException", "20 ms");
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 128 * 1024})
  @Tag("slow")
  void atTheLimitTheReaderStopsAndSaysSoUntilThereIsSpace(int size) {
    Node node = start("shop");
    int limit = size == 4 ? 9_000 : 115; // the last tenth is for other authors
    Buffer bad = Buffer.buffer("x".repeat(size));
    read(node, NUMBERS, new ReaderOptions(), this::book);
    await(Future.all(IntStream.range(0, limit)
        .mapToObj(i -> node.network().publish("orders", bad))
        .toList()));
    MessageId blocked = publish(node, bad.toString(), "7").get(0);
    Patience.until(() -> !reported.isEmpty(), () -> "nothing is reported");
    assertThat(reported.get(0)).hasMessageContainingAll("billing", blocked.toString(), "10000");
    assertThat(handled).isEmpty();

    await(billing(node).discard(awaitLetters(node, limit).get(0).id()));
    awaitHandled("7");
    assertThat(awaitLetters(node, limit).get(limit - 1).id()).isEqualTo(blocked);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aMessageThatArrivesAfterItsGapIsADeadLetterOrIsDelivered(boolean deliversLate) {
    Node shop = start("shop");
    Node archive = start("archive");
    await(archive.network().connect(shop.address()));
    MessageId early = publish(shop, "early").get(0);
    Subscription copy = read(archive, TEXT, new ReaderOptions(), this::book);
    awaitHandled("early");
    await(copy.cancel());
    await(archive.close());
    await(shop.network().purge("orders"));
    publish(shop, "later");
    Node till = start("till");
    await(till.network().connect(shop.address()));
    read(till, TEXT, new ReaderOptions().setDeliverLate(deliversLate), this::book);
    awaitHandled("later");

    await(start("archive").network().connect(till.address()));
    if (!deliversLate) {
      assertThat(awaitLetters(till, 1))
          .extracting(DeadLetter::id, DeadLetter::reason, DeadLetter::attempts)
          .containsExactly(tuple(early, Reason.LATE, 0));
      assertThat(handled).isEmpty();
      await(billing(till).retry(early));
    }
    awaitHandled("early");
    awaitLetters(till, 0);
  }

  @Test
  void aRunningReaderIsMovedAndKeepsItsDeadLetters() {
    Node node = start("shop");
    List<MessageId> ids = Future.all(Stream.of("a", "b", "c", "bad") // they share a batch
            .map(order -> node.network().publish("orders", Buffer.buffer(order)))
            .toList())
        .await()
        .list();
    read(node, TEXT, twice, this::bookUnlessBad);
    awaitHandled("a", "b", "c");
    awaitLetters(node, 1);
    await(billing(node).seek(ids.get(2)));
    awaitHandled("c");
    await(billing(node).seekToStart());
    awaitHandled("a", "b", "c");
    await(billing(node).seekToEnd());
    publish(node, "d");
    awaitHandled("d");
    awaitLetters(node, 1);
  }

  @Test
  void aStoppedReaderIsMovedToATimeAndStaysThereAfterARestart() {
    Node node = start("shop");
    publish(node, "old");
    Subscription reader = read(node, TEXT, twice, this::book);
    awaitHandled("old");
    await(vertx.timer(200)); // ages have a resolution of some milliseconds
    Instant time = Instant.now();
    publish(node, "new");
    awaitHandled("new");
    await(reader.cancel());
    await(billing(node).seek(time));
    assertThat(lag(node)).isEqualTo(1);
    await(node.close());

    node = start("shop");
    reader = read(node, TEXT, twice, this::book);
    awaitHandled("new");
    await(reader.cancel());
    await(billing(node).seekToStart());
    assertThat(lag(node)).isEqualTo(2);
    await(billing(node).seek(time));
    assertThat(lag(node)).isEqualTo(1);
    await(billing(node).seek(publish(node, "a", "b", "c", "d").get(1)));
    assertThat(lag(node)).isEqualTo(3);
    await(billing(node).seekToEnd());
    assertThat(lag(node)).isZero();
    publish(node, "newest");
    read(node, TEXT, twice, this::book);
    awaitHandled("newest");
  }

  @Test
  void wrongArgumentsAreNamed() {
    Node node = start("shop");
    MessageId id = publish(node, "a").get(0);
    assertThat(failure(billing(node).deadLetters())).hasMessageContaining("no reader 'billing'");
    read(node, TEXT, twice, this::book);
    assertThat(failure(billing(node).seek(new MessageId(id.log(), 2))))
        .hasMessageContaining("does not store");
    assertThat(failure(billing(node).seek(Instant.MAX))).hasMessageContaining("future");
    assertThatThrownBy(() -> twice.setMaxAttempts(0)).hasMessageContaining("at least 1");
    assertThatThrownBy(() -> twice.setHandlerTimeout(Duration.ZERO)).hasMessageContaining("1 ms");
    assertThatThrownBy(() -> twice.setBackoff(Duration.ofSeconds(2), Duration.ofSeconds(1)))
        .hasMessageContaining("maximum backoff");
  }

  @Test
  void theBackoffDoublesFromOneSecondToFiveMinutes() {
    RetryPolicy usual = new ReaderOptions().retryPolicy();
    assertThat(IntStream.of(1, 2, 9, 10, Integer.MAX_VALUE).mapToLong(usual::backoffMillis))
        .containsExactly(1_000L, 2_000L, 256_000L, 300_000L, 300_000L);
  }

  @Test
  @Tag("slow")
  void anAuthorWhoseLateMessagesFindNoSpaceHoldsUpNoOther() {
    Node till = start("till");
    String[] large = Collections.nCopies(130, "x".repeat(120_000)).toArray(String[]::new);
    List<Node> authors =
        List.of(archiveAndForget("shop", large), archiveAndForget("kiosk", "early"));
    read(till, TEXT, new ReaderOptions(), this::book);
    for (Node author : authors) {
      await(till.network().connect(author.address()));
      awaitHandled("later");
    }

    await(start("shop-archive").network().connect(till.address()));
    Patience.until(() -> !reported.isEmpty(), () -> "there is space");
    int ofShop = await(billing(till).deadLetters()).size();
    await(start("kiosk-archive").network().connect(till.address()));
    awaitLetters(till, ofShop + 1);

    await(billing(till).discardAll());
    awaitLetters(till, large.length - ofShop);
    assertThat(reported).singleElement().asString().contains("limit for that author");
  }

  /** Starts an author whose orders only its stopped archive has, except for a later one. */
  private Node archiveAndForget(String name, String... orders) {
    Node author = start(name);
    Node archive = start(name + "-archive");
    await(archive.network().connect(author.address()));
    Subscription copy = read(archive, TEXT, new ReaderOptions(), this::book);
    publish(author, orders);
    awaitHandled(orders);
    await(copy.cancel());
    await(archive.close());
    await(author.network().purge("orders"));
    publish(author, "later");
    return author;
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve("shop"))) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private List<String> filesWith(String text) throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : files()) {
      if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
        found.add(file.toString());
      }
    }
    return found;
  }

  @Test
  @Tag("slow")
  void aPurgeLeavesNoBodyInAnyFile() throws IOException {
    Node node = start("shop");
    MessageId discarded = publish(node, "bad secret 1", "bad secret 2").get(0);
    await(node.network().publish("prices", Buffer.buffer("public")));
    Latest<String> table = node.network().topic("orders", TEXT).latest(Key::of);
    await(table.complete());
    await(table.close());
    Promise<Void> running = Promise.promise();
    read(
        node,
        TEXT,
        new ReaderOptions().setMaxAttempts(1),
        order -> bookUnlessBad(order)
            .compose(booked ->
                order.body().equals("next") ? Future.succeededFuture() : running.future()));
    publish(node, "running secret");
    awaitHandled("running secret");
    await(billing(node).discard(discarded));
    for (String ending : List.of(".letters", ".table")) {
      String file = filesWith("secret").stream()
          .filter(one -> one.endsWith(ending))
          .findAny()
          .orElseThrow();
      Files.copy(Path.of(file), Path.of(file + ".tmp"));
      Files.copy(Path.of(file), Path.of(file).resolveSibling("0".repeat(32) + ending));
    }

    await(node.network().purge("orders"));
    assertThat(await(billing(node).deadLetters())).isEmpty();
    running.fail("after the purge");
    publish(node, "next");
    awaitHandled("next");
    await(node.close());
    assertThat(filesWith("secret")).isEmpty();
    assertThat(filesWith("public")).isNotEmpty();
  }

  private static long lag(Node node) {
    return await(node.network().readers()).get(0).lag();
  }

  @Test
  void aHungRetryBlocksNoOtherAuthorsRetry() {
    Node node = start("shop");
    Node till = start("till");
    await(till.network().connect(node.address()));
    Subscription strict = read(node, NUMBERS, new ReaderOptions(), this::book);
    publish(node, "hangs");
    awaitLetters(node, 1);
    publish(till, "other");
    awaitLetters(node, 2);
    await(strict.cancel());

    await(billing(node).retryAll());
    read(
        node,
        TEXT,
        twice,
        order -> order.body().equals("hangs") ? Future.future(never -> {}) : book(order));
    awaitHandled("other");
  }

  @Test
  void aFailureCountsAfterARestartUnlessTheNodeWasClosed() {
    Node node = start("shop");
    publish(node, "order");
    List<Promise<Void>> calls = new CopyOnWriteArrayList<>();
    Subscription reader = read(node, TEXT, twice, order -> Future.future(calls::add));
    Patience.until(() -> calls.size() == 1, calls::toString);
    calls.get(0).fail("first");
    Patience.until(() -> calls.size() == 2, calls::toString);
    await(node.close());
    calls.get(1).fail("the node is closed");
    Patience.until(() -> reported.size() >= 2, reported::toString);
    node = start("shop");
    assertThat(await(billing(node).deadLetters())).isEmpty();
    await(reader.cancel());

    read(node, TEXT, twice, order -> book(order).compose(booked -> Future.failedFuture("second")));
    assertThat(awaitLetters(node, 1).get(0).attempts()).isEqualTo(2);
    awaitHandled("order");
  }

  /** A copy of the files during a handler call is what a crash leaves. */
  private Node crash(Node node, int life) throws IOException {
    Path next = Files.createDirectory(folder.resolve("life" + (life + 1)));
    try (Stream<Path> all = Files.list(folder.resolve("life" + life))) {
      for (Path file : all.filter(one -> !one.toString().endsWith(".tmp")).toList()) {
        Files.copy(file, next.resolve(file.getFileName()));
      }
    }
    await(node.close());
    return start("life" + (life + 1));
  }

  @Test
  @Tag("slow")
  void aMessageThatCrashesItsProgramUsesUpItsAttemptsAndSoDoesItsRetry() throws IOException {
    Function<Message<String>, Future<Void>> handler = order -> book(order)
        .compose(booked ->
            order.body().equals("poison") ? Future.future(never -> {}) : Future.succeededFuture());
    Node node = start("life0");
    publish(node, "a", "b", "poison", "next");
    read(node, TEXT, twice, handler);
    awaitHandled("a", "b", "poison");
    node = crash(node, 0);
    read(node, TEXT, twice, handler);
    awaitHandled("poison");
    node = crash(node, 1);
    read(node, TEXT, twice, handler);
    awaitHandled("next");
    assertThat(awaitLetters(node, 1).get(0).attempts()).isEqualTo(2);

    await(billing(node).retryAll());
    awaitHandled("poison");
    Node last = crash(node, 2);
    read(last, TEXT, twice, handler);
    Patience.until(() -> awaitLetters(last, 1).get(0).attempts() == 3, handled::toString);
    assertThat(handled).isEmpty();
  }
}
