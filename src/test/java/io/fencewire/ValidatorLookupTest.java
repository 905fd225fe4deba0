package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.BusAddresses;
import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A message needs no bus request unless its topic has a validator. */
class ValidatorLookupTest {
  private static final Buffer BODY = Buffer.buffer("milk");

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void onlyAValidatorThatExistsIsAsked() {
    Node node = await(Fencewire.start(vertx));
    List<String> asked = new CopyOnWriteArrayList<>();
    vertx.eventBus().addOutboundInterceptor(delivery -> {
      if (delivery.body() instanceof Judge question) {
        asked.add(question.topic());
      }
      delivery.next();
    });

    await(node.network().publish("news", BODY));
    assertThat(asked).isEmpty();

    vertx
        .eventBus()
        .consumer(
            new BusAddresses(node.name()).jsonValidator("news"), message -> message.fail(0, "no"));
    assertThatThrownBy(() -> await(node.network().publish("news", BODY)))
        .hasMessageContaining("failed validation");
  }
}
