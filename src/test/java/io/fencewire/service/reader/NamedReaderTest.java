package io.fencewire.service.reader;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.ReaderStatus;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that goes on behind the last message that it has done. */
class NamedReaderTest {
  private static final String TOPIC = "orders";

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final BlockingQueue<String> done = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node start(boolean onDisk) {
    FencewireOptions options = new FencewireOptions()
        .setName("billing")
        .setKeyFile(folder.resolve("billing.key").toString());
    if (onDisk) {
      options.set("storage.directory", folder.resolve("messages").toString());
    }
    return await(Fencewire.start(vertx, options));
  }

  private static void say(Node node, String word, int count) {
    await(Future.all(IntStream.range(0, count)
        .mapToObj(i -> node.network().publish(TOPIC, Buffer.buffer(word + i)))
        .toList()));
  }

  private static List<String> words(String word, int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> word + i).toList();
  }

  private Subscription read(Node node, Function<Message<Buffer>, Future<Void>> handler) {
    return await(node.network().read(TOPIC, "billing", handler));
  }

  private Future<Void> book(Message<Buffer> order) {
    done.add(order.body().toString());
    return Future.succeededFuture();
  }

  private List<String> next(int count) {
    List<String> some = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      try {
        String one = done.poll(20, TimeUnit.SECONDS);
        assertThat(one).as("after %s", some).isNotNull();
        some.add(one);
      } catch (InterruptedException problem) {
        throw new AssertionError(problem);
      }
    }
    return some;
  }

  @Test
  void itGoesOnBehindTheLastOrderAfterARestart() {
    Node node = start(true);
    say(node, "monday ", 50);
    Subscription reader = read(node, this::book);
    assertThat(next(50)).isEqualTo(words("monday ", 0, 50));
    await(reader.cancel());
    say(node, "night ", 10);
    await(node.close());

    node = start(true);
    read(node, this::book);
    assertThat(next(10)).isEqualTo(words("night ", 0, 10));
    say(node, "tuesday ", 5);
    assertThat(next(5)).isEqualTo(words("tuesday ", 0, 5));
    assertThat(done).isEmpty();
  }

  @Test
  void whatWasOpenAtTheEndComesAgain() {
    Node node = start(true);
    say(node, "a ", 5);
    Subscription reader = read(node, order -> {
      done.add(order.body().toString());
      return order.body().toString().equals("a 3")
          ? Promise.<Void>promise().future() // and never says how that ended
          : Future.succeededFuture();
    });
    assertThat(next(4)).isEqualTo(words("a ", 0, 4));
    await(reader.cancel());
    await(node.close());

    read(start(true), this::book);
    assertThat(next(2)).isEqualTo(words("a ", 3, 5));
  }

  @Test
  void withoutAFolderItGoesOnForTheLifeOfTheNode() {
    Node node = start(false);
    say(node, "a ", 5);
    Subscription reader = read(node, this::book);
    assertThat(next(5)).isEqualTo(words("a ", 0, 5));
    await(reader.cancel());
    say(node, "b ", 5);
    read(node, this::book);
    assertThat(next(5)).isEqualTo(words("b ", 0, 5));
  }

  @Test
  void aNewNameMayBeginWithWhatIsNew() {
    Node node = start(true);
    say(node, "old ", 20);
    ReaderOptions fromNow = new ReaderOptions().setFromNow(true);
    await(node.network().read(TOPIC, "news", fromNow, this::book));
    while (await(node.network().readers()).isEmpty()) {}
    say(node, "new ", 5);
    assertThat(next(5)).isEqualTo(words("new ", 0, 5));
    assertThat(done).isEmpty();
  }

  @Test
  @Tag("slow")
  void aMessageThatFailsHoldsUpOnlyItsAuthorWithMegabytesBehindIt() {
    Node node = start(true);
    Node shop = await(Fencewire.start(vertx, new FencewireOptions()));
    await(shop.network().connect(node.address()));
    PeerId bad = shop.identity();
    boolean[] works = {false};
    Buffer long1 = Buffer.buffer("x".repeat(100_000));
    await(shop.network().publish(TOPIC, Buffer.buffer("first")));
    for (int i = 0; i < 100; i++) { // 10 MB
      await(shop.network().publish(TOPIC, long1));
    }
    await(shop.network().publish(TOPIC, Buffer.buffer("last")));
    read(node, order -> {
      if (order.author().equals(bad) && !works[0]) {
        return Future.failedFuture("the database is locked");
      }
      return book(order);
    });
    say(node, "others ", 50);
    assertThat(next(50)).isEqualTo(words("others ", 0, 50));

    works[0] = true;
    List<String> all = next(102);
    assertThat(all).startsWith("first").endsWith("last");
    assertThat(all.subList(1, 101)).containsOnly(long1.toString());
  }

  @Test
  void ofTwoReadersWithOneNameOneReadsAndTheOtherGoesOn() {
    Node node = start(true);
    Subscription first = read(node, order -> book(order));
    say(node, "a ", 5);
    assertThat(next(5)).isEqualTo(words("a ", 0, 5));
    Subscription second = read(node, order -> {
      done.add("second " + order.body());
      return Future.succeededFuture();
    });
    say(node, "b ", 5);
    assertThat(next(5)).isEqualTo(words("b ", 0, 5));
    await(first.cancel());
    say(node, "c ", 5);
    assertThat(next(5)).isEqualTo(words("second c ", 0, 5));
    await(second.cancel());
  }

  @Test
  void namesAreListedWithTheirLagAndCanBeDeleted() {
    Node node = start(true);
    Subscription reader = read(node, this::book);
    say(node, "a ", 5);
    next(5);
    await(reader.cancel());
    say(node, "b ", 7);
    assertThat(await(node.network().readers()))
        .containsExactly(new ReaderStatus(TOPIC, "billing", 7, false));

    await(node.network().deleteReader(TOPIC, "billing"));
    assertThat(await(node.network().readers())).isEmpty();
    read(node, this::book);
    next(12);
    assertThat(failure(node.network().deleteReader(TOPIC, "billing")))
        .hasMessageContaining("is running");
  }
}
