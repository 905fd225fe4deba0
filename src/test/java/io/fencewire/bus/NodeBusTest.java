package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.GossipCommand.Unsubscribe;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.Undecodable;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.math.BigDecimal;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.NullSource;

@ExtendWith(VertxExtension.class)
class NodeBusTest {
  private static final String HERE = "here";
  private static final Judge QUESTION =
      new Judge("news", List.of(Bytes.parse("c0ffee")), Batches.LOG, 1, 0, null);

  private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();
  private Vertx vertx;
  private NodeBus bus;

  @BeforeEach
  void start(Vertx started) {
    vertx = started;
    bus = new NodeBus(started, "test");
  }

  static Stream<Object> strangers() {
    return Stream.of(
        "a text",
        Buffer.buffer("bytes"),
        new JsonObject().put("do", "publish"),
        7,
        new byte[3],
        new BigDecimal(1));
  }

  @ParameterizedTest
  @NullSource
  @MethodSource("strangers")
  void whatIsNoRecordIsRefusedWithAReason(Object body) throws Exception {
    listenForQuestions();
    assertThatThrownBy(() -> await(vertx.eventBus().request(HERE, body)))
        .hasMessageContaining("(RECIPIENT_FAILURE,400)")
        .hasMessageContaining(", expected Judge in the Fencewire codec");
    assertThat(heard).isEmpty();
    assertThat(bus.refusedCount()).isEqualTo(1);
  }

  @Test
  void aRecordOfAnotherTypeIsRefusedAndTheNextOneIsHeard() throws Exception {
    listenForQuestions();
    assertThatThrownBy(() -> ask(new Unsubscribe(1))).hasMessageContaining("received Unsubscribe");
    assertThat(ask(QUESTION)).isEqualTo(new RoleAnswer.Taken());
    assertThat(heard).containsExactly(QUESTION);
  }

  @Test
  void whatCouldNotBeReadIsRefusedInOneShortLine() throws Exception {
    await(bus.listen(HERE, message -> heard.add(message.body())).completion());
    assertThatThrownBy(() -> ask(new Undecodable("version 2\n" + "x".repeat(1000))))
        .hasMessageContaining("version 2 xxx")
        .message()
        .hasSizeLessThan(700);
    assertThat(heard).isEmpty();
  }

  @Test
  void aRequestThatVertxDiscardsDiffersFromOneThatTimesOut() throws Exception {
    var consumer = vertx.eventBus().localConsumer(HERE, heard::add).pause();
    await(consumer.completion());
    var queued = bus.ask(HERE, QUESTION, 20_000, RoleAnswer.Taken.class);
    var late = bus.ask(HERE, QUESTION, 1, RoleAnswer.Taken.class);
    await(late.otherwiseEmpty());
    await(consumer.unregister());
    await(queued.otherwiseEmpty());

    assertThat(NodeBus.isTimeout(late.cause())).isTrue();
    assertThat(NodeBus.isDiscarded(late.cause())).isFalse();
    assertThat(NodeBus.isDiscarded(queued.cause())).isTrue();
    assertThat(heard).isEmpty();
  }

  @Test
  void anAnswerThatIsNoRecordIsAFailure() throws Exception {
    await(
        vertx.eventBus().localConsumer(HERE, message -> message.reply("a text")).completion());
    assertThatThrownBy(() -> ask(QUESTION))
        .hasMessageContaining("received String, expected Taken in the Fencewire codec");
    assertThat(bus.refusedCount()).isEqualTo(1);
  }

  @Test
  void whatIsPublishedByAStrangerEndsNobody() throws Exception {
    listenForQuestions();
    vertx.eventBus().publish(HERE, "a text");
    vertx.eventBus().publish(HERE, QUESTION, new DeliveryOptions().setCodecName(BusCodec.NAME));
    assertThat(heard.poll(10, TimeUnit.SECONDS)).isEqualTo(QUESTION);
  }

  private void listenForQuestions() throws Exception {
    var consumer = bus.listen(HERE, Judge.class, message -> {
      heard.add(message.body());
      NodeBus.answer(message, new RoleAnswer.Taken());
    });
    await(consumer.completion());
  }

  private RoleAnswer.Taken ask(BusRecord question) throws Exception {
    return await(bus.ask(HERE, question, 10_000, RoleAnswer.Taken.class));
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }
}
