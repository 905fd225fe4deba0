package io.fencewire.api;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.LoggedWarnings;
import io.fencewire.Node;
import io.fencewire.bus.BusAddresses;
import io.fencewire.peer.Gap;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.Lock;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Topics with messages that are more than bytes. */
class TopicTest {
  private final Vertx vertx = Vertx.vertx();
  private final Node node = await(Fencewire.start(vertx));
  private final Topic<JsonObject> prices = node.network().topic("prices", Codec.json());
  private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void whatIsPublishedIsWhatIsHeard() throws InterruptedException {
    JsonObject price = new JsonObject().put("EUR", 42);
    prices.subscribe().handler(message -> heard.add(message.body()));

    await(prices.publish(price));

    assertThat(next()).isEqualTo(price);
  }

  @Test
  void aPublishWaitsForAValidatorThatIsBeingRegistered() {
    String address = new BusAddresses(node.name()).validator("prices");
    Lock slowRegistration = await(vertx.sharedData().getLocalLock(address));
    var registered = prices.validate(message -> Future.succeededFuture(Judgement.REJECT));
    Future<MessageId> published = prices.publish(new JsonObject());
    await(PeerNetwork.of(vertx, node.name()).publish("other", Buffer.buffer("overtakes it")));
    slowRegistration.release();
    await(registered);

    assertThatThrownBy(() -> await(published)).hasMessageContaining("REJECT");
  }

  @Test
  void whatTheCodecCannotReadIsAGapInItsPlace() throws InterruptedException {
    prices.subscribe().gapHandler(heard::add).handler(message -> heard.add(message.number()));

    await(prices.publish(new JsonObject()));
    MessageId broken = await(node.network().publish("prices", Buffer.buffer("{")));
    await(prices.publish(new JsonObject()));

    assertThat(next()).isEqualTo(1L);
    assertThat(next()).isEqualTo(new Gap(broken.log(), 2, 2, Gap.Reason.UNREADABLE));
    assertThat(next()).isEqualTo(3L);
  }

  @Test
  void whereNobodyHearsOfGapsTheLogSaysOnceWhoCannotBeReadAndWhy() throws InterruptedException {
    try (LoggedWarnings log = new LoggedWarnings()) {
      prices.subscribe().handler(message -> heard.add(message.body()));
      prices.subscribe().handler(message -> heard.add(message.body()));

      await(node.network().publish("prices", Buffer.buffer("{\n")));
      await(node.network().publish("prices", Buffer.buffer("[]")));
      await(prices.publish(new JsonObject()));
      next();
      next();

      assertThat(log.lines())
          .singleElement(InstanceOfAssertFactories.STRING)
          .startsWith("Skipping undecodable messages of " + node.identity() + " on topic 'prices':"
              + " io.vertx.core.json.DecodeException: ")
          .doesNotContain("\n");
    }
  }

  @Test
  void theLogNamesWhomAValidatorCannotRead() {
    try (LoggedWarnings log = new LoggedWarnings()) {
      await(prices.validate(message -> Future.succeededFuture(Judgement.ACCEPT)));

      failure(node.network().publish("prices", Buffer.buffer("{")));
      failure(node.network().publish("prices", Buffer.buffer("{")));

      assertThat(log.lines()).hasSize(1);
    }
  }

  @Test
  void whatWaitsUnreadTakesNoRoomOfOthers() throws InterruptedException {
    MessageStream<JsonObject> stream = prices.subscribe().gapHandler(heard::add).pause();
    stream.handler(message -> heard.add(message.number()));
    await(node.network().publish("prices", Buffer.buffer("{")));
    await(prices.publish(new JsonObject()));
    assertThat(heard).isEmpty();

    stream.fetch(1);

    assertThat(next()).isInstanceOf(Gap.class);
    assertThat(next()).isEqualTo(2L);
  }

  @Test
  void nullIsNoMessage() throws InterruptedException {
    Topic<String> words = node.network()
        .topic("words", Codec.of(Buffer::buffer, bytes -> bytes.length() == 0 ? null : "word"));
    words.subscribe().gapHandler(heard::add).handler(message -> heard.add(message.number()));

    assertThat(failure(words.publish(null))).hasMessage("message must not be null");
    MessageId none = await(node.network().publish("words", Buffer.buffer()));

    assertThat(next()).isEqualTo(new Gap(none.log(), 1, 1, Gap.Reason.UNREADABLE));
  }

  @Test
  void whereThereIsAValidatorItIsRejected() {
    await(prices.validate(message -> Future.succeededFuture(
        message.body().containsKey("EUR") ? Judgement.ACCEPT : Judgement.IGNORE)));

    await(prices.publish(new JsonObject().put("EUR", 42)));
    assertThat(failure(prices.publish(new JsonObject())))
        .hasMessageEndingWith("failed validation: IGNORE");
    assertThat(failure(node.network().publish("prices", Buffer.buffer("{"))))
        .hasMessageEndingWith("failed validation: REJECT");
  }

  @Test
  void classesNeedDatabind() {
    assertThatThrownBy(() -> Codec.json(Gap.class))
        .hasMessage("Codec.json(Gap.class) needs com.fasterxml.jackson.core:jackson-databind on the"
            + " class path; Codec.json() does not");
  }

  private Object next() throws InterruptedException {
    return heard.poll(10, TimeUnit.SECONDS);
  }
}
