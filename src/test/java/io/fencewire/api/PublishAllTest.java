package io.fencewire.api;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.FaultyDisk;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishAllTest {
  private final Vertx vertx = Vertx.vertx();
  private volatile boolean isDiskFull;
  private Node node;
  private Topic<String> topic;

  @BeforeEach
  void start(@TempDir Path folder) {
    node = FaultyDisk.start(
        vertx,
        new FencewireOptions()
            .setStorageDirectory(folder.toString())
            .set("gossip.linger", "0s")
            .set("storage.outbox", true)
            .set("storage.maxBytes", "2MiB"),
        operation -> isDiskFull && operation.startsWith("write"));
    topic = node.network().topic("texts", Codec.of(Buffer::buffer, Buffer::toString));
  }

  @AfterEach
  void stop() {
    isDiskFull = false;
    await(vertx.close());
  }

  /** For each message its number, or the name of its exception. */
  private List<String> publishAll(List<String> texts) {
    return topic.publishAll(texts).stream()
        .map(result -> await(result
            .map(id -> Long.toString(id.number()))
            .otherwise(problem -> problem.getClass().getSimpleName())))
        .toList();
  }

  @Test
  void aSequenceFollowsEarlierPublishesAndPrecedesLaterOnes() {
    List<Future<MessageId>> all = new ArrayList<>();
    // In one task, so that the first two still wait for their batch.
    await(vertx.deployVerticle(context -> {
      all.addAll(List.of(topic.publish("a"), topic.publish("b")));
      all.addAll(topic.publishAll(List.of("c", "d")));
      all.add(topic.publish("e"));
      return Future.succeededFuture();
    }));
    assertThat(all.stream().map(id -> await(id).number())).containsExactly(1L, 2L, 3L, 4L, 5L);
    assertThat(topic.publishAll(List.of())).isEmpty();
  }

  @Test
  void nothingFollowsAMessageThatCannotBePublished() {
    await(topic.validate(message -> message.body().equals("broken")
        ? Future.failedFuture("the validator's database is down")
        : Future.succeededFuture(
            message.body().equals("bad") ? Judgement.IGNORE : Judgement.ACCEPT)));

    assertThat(publishAll(List.of("a", "bad", "b")))
        .containsExactly("1", "MessageRefusedException", "NotPublishedException");
    assertThat(publishAll(List.of("a", "x".repeat(200_000), "b")))
        .containsExactly("2", "MessageRefusedException", "NotPublishedException");
    assertThat(publishAll(Arrays.asList("a", null, "b")))
        .containsExactly("3", "IllegalArgumentException", "NotPublishedException");
    assertThat(publishAll(List.of("a", "broken", "x".repeat(200_000))))
        .as("a failed validator has not judged the message")
        .containsExactly("4", "NotPublishedException", "NotPublishedException");
    assertThat(publishAll(List.of("a"))).containsExactly("5");
  }

  @Test
  void aSmallMessageDoesNotOvertakeALargeOneAtAFullOutbox() {
    List<String> texts = new ArrayList<>(Collections.nCopies(20, "x".repeat(100_000)));
    texts.add("small");
    List<String> results = publishAll(texts);

    int refused = results.indexOf("RetentionFullException");
    assertThat(refused).isPositive();
    assertThat(results.subList(refused + 1, results.size())).containsOnly("NotPublishedException");
    assertThat(await(topic.publish("small")).number()).isEqualTo(refused + 1);
  }

  @Test
  void aMessageThatWasNotStoredCanBeCheckedUntilItIs() {
    isDiskFull = true;
    NotStoredException failure =
        (NotStoredException) causeOf(topic.publishAll(List.of("a")).get(0));
    assertThat(causeOf(failure.checkStored())).isInstanceOf(NotStoredException.class);

    isDiskFull = false;
    while (causeOf(failure.checkStored()) instanceof NotStoredException) {
      await(vertx.timer(50));
    }
    await(failure.checkStored());

    await(node.close());
    assertThat(causeOf(failure.checkStored()))
        .isNotInstanceOf(NotStoredException.class)
        .hasMessageContaining("may never be stored");
  }

  private static Throwable causeOf(Future<?> result) {
    return await(result.transform(end -> Future.succeededFuture(end.cause())));
  }
}
