package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.FileTransferException.Reason;
import io.fencewire.api.reader.FinalFailure;
import io.fencewire.bus.message.Letter;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Handlers of readers and groups that reject a message, or fail because a file's content is gone. No attempts are limited. */
class FinalFailureTest {
  private static final String TOPIC = "firmware";
  private static final String NAME = "updater";

  @TempDir
  private Path folder;

  private final List<Throwable> reported = new CopyOnWriteArrayList<>();
  private final List<String> handled = new CopyOnWriteArrayList<>();
  private final Vertx vertx = Vertx.vertx().exceptionHandler(reported::add);
  private volatile Function<String, Throwable> failure =
      body -> new FileTransferException(Reason.NOT_FOUND, "no node has " + body.strip());
  private volatile boolean isRestored;
  private Node node;

  enum Kind {
    READER,
    BATCH_READER,
    GROUP,
    BATCH_GROUP
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private void start(Kind kind, List<String> bodies) {
    FencewireOptions options = new FencewireOptions().setStorageDirectory(folder.toString());
    if (kind == Kind.GROUP || kind == Kind.BATCH_GROUP) {
      options.set("groups", JsonArray.of(JsonObject.of("name", NAME, "topic", TOPIC)));
    }
    node = await(Fencewire.start(vertx, options));
    Topic<Buffer> topic = node.network().topic(TOPIC);
    for (int at = 0; at < bodies.size(); at++) {
      await(topic
          .withHeaders()
          .publish(Envelope.of(Buffer.buffer(bodies.get(at))).setKey("key" + at)));
    }
    ReaderOptions reading =
        new ReaderOptions().setBackoff(Duration.ofMillis(1), Duration.ofMillis(1));
    ConsumerOptions consuming = new ConsumerOptions().setHubs(node.identity());
    await(
        switch (kind) {
          case READER -> topic.read(NAME, reading, one -> install(List.of(one)));
          case BATCH_READER -> topic.readBatch(NAME, reading.setConcurrency(1), this::install);
          case GROUP -> topic.consume(NAME, consuming, one -> install(List.of(one)));
          case BATCH_GROUP -> topic.consumeBatch(NAME, consuming, this::install);
        });
  }

  private Future<Void> install(List<Message<Buffer>> messages) {
    List<String> bodies = messages.stream().map(one -> one.body().toString()).toList();
    for (String body : bodies) {
      if (body.startsWith("gone") && !isRestored) {
        return Future.failedFuture(failure.apply(body));
      }
    }
    handled.addAll(bodies);
    return Future.succeededFuture();
  }

  private ReaderAdmin admin() {
    return node.network().reader(TOPIC, NAME);
  }

  private List<DeadLetter> awaitLetters(int count, int handledCount) {
    Patience.until(
        () -> handled.size() == handledCount && await(admin().deadLetters()).size() == count,
        () -> handled + " are handled, and " + await(admin().deadLetters()).size() + " are dead");
    return await(admin().deadLetters());
  }

  private void awaitReports(int count) {
    Patience.until(() -> reported.size() >= count, reported::toString);
    assertThat(reported).hasSize(count);
  }

  @ParameterizedTest
  @EnumSource
  void onlyThatMessageIsSetAsideAtOnceAndReportedOnceAndCanBeRetried(Kind kind) {
    start(kind, List.of("1", "2", "gone 3", "4", "5"));
    DeadLetter letter = awaitLetters(1, 4).get(0);
    assertThat(handled).containsExactlyInAnyOrder("1", "2", "4", "5");
    assertThat(letter.reason()).isEqualTo(DeadLetter.Reason.FAILED);
    assertThat(letter.attempts()).isOne();
    assertThat(letter.cause()).contains("no node has gone 3");
    awaitReports(1);

    await(admin().retryAll());
    Patience.until(() -> awaitLetters(1, 4).get(0).attempts() == 2, () -> "no retry");
    assertThat(awaitLetters(1, 4).get(0).isRetrying()).isFalse();
    awaitReports(2);

    isRestored = true;
    await(admin().retryAll());
    awaitLetters(0, 5);
  }

  @Test
  void aRejectionAndContentThatIsGoneAreFinalButACancelledFetchIsNot() {
    assertThat(FinalFailure.isIn(new MessageRejectedException("no such article")))
        .isTrue();
    assertThat(FinalFailure.isIn(new FileTransferException(Reason.NOT_FOUND, "gone")))
        .isTrue();
    assertThat(FinalFailure.isIn(new FileTransferException(Reason.CANCELLED, "ended")))
        .isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void aRejectedMessageIsSetAsideAtOnce(Kind kind) {
    failure = body -> new MessageRejectedException("no such article: " + body);
    start(kind, List.of("1", "2", "gone 3", "4", "5"));
    DeadLetter letter = awaitLetters(1, 4).get(0);
    assertThat(letter.reason()).isEqualTo(DeadLetter.Reason.FAILED);
    assertThat(letter.attempts()).isOne();
    assertThat(letter.cause()).containsOnlyOnce("no such article: gone 3");
    awaitReports(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"READER", "GROUP"})
  void aCauseCountsAndIsNamed(Kind kind) {
    failure = failure.andThen(cause -> new IllegalStateException("can't update", cause));
    start(kind, List.of("gone 1", "2"));
    assertThat(awaitLetters(1, 1).get(0).cause()).contains("can't update", "no node has gone 1");
  }

  @Test
  void anotherReasonIsRetriedEvenIfItsCausesFormACycle() {
    Exception inner = new Exception("inner");
    Exception cycle = new Exception("outer", inner);
    inner.initCause(cycle);
    failure = body -> {
      isRestored = !reported.isEmpty();
      return isRestored ? new FileTransferException(Reason.TIMEOUT, "no source") : cycle;
    };
    start(Kind.READER, List.of("gone 1"));
    awaitLetters(0, 1);
  }

  @Test
  @Tag("slow")
  void fullDeadLettersLoseNoMessageAndDoNotRepeatTheHandler() {
    int size = 120 * 1024;
    int fitting = Letter.BYTES_MAX / 10 * 9 / size; // the rest is for other authors
    start(
        Kind.READER,
        IntStream.rangeClosed(0, fitting + 1)
            .mapToObj(at -> at > fitting ? "last" : "gone" + " ".repeat(size - 100))
            .toList());
    awaitReports(fitting + 2);
    assertThat(reported.get(fitting + 1)).hasMessageContaining("dead letters are at their limit");
    assertThat(handled).isEmpty();

    await(admin().discard(awaitLetters(fitting, 0).get(0).id()));
    awaitLetters(fitting, 1);
    assertThat(reported).hasSize(fitting + 2);
  }
}
