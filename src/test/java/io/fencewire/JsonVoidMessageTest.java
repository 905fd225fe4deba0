package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.OwnerOptions;
import io.fencewire.bus.JsonBus;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message that a JSON client has handed back is judged again, and a group's client learns of revoked ones. */
@Tag("slow")
class JsonVoidMessageTest {
  @ParameterizedTest
  @ValueSource(strings = {"subscribe", "startReader"})
  void aPurgedMessageIsNotSentAgain(String command, @TempDir Path folder) {
    try (PrivateNetworkFixture shops = new PrivateNetworkFixture(folder, 2)) {
      Node anna = shops.join(shops.replica("anna"), "member");
      String address = await(shops
              .vertx
              .eventBus()
              .<JsonObject>request(
                  "fencewire.hub.json",
                  JsonObject.of("do", command, "topic", "orders", "as", "billing")))
          .body()
          .getString("address");
      List<io.vertx.core.eventbus.Message<JsonObject>> sent = new CopyOnWriteArrayList<>();
      shops.vertx.eventBus().<JsonObject>consumer(address, sent::add);
      List<Throwable> failures = new CopyOnWriteArrayList<>();
      shops.vertx.exceptionHandler(failures::add);
      publish(anna, "orders", "forged");
      shops.until(sent::size, 1, "the first attempt");
      await(shops.owner.with(new OwnerOptions().setPurge(true)).remove("anna"));

      sent.get(0).fail(JsonBus.GONE, "the client has left");
      publish(shops.hub, "orders", "real");
      shops.until(
          () -> sent.size() > 1
              && (command.equals("subscribe") || sent.size() > 2 || !failures.isEmpty()),
          "the next message, and the end of the first");

      assertThat(sent).hasSize(2);
      assertThat(sent.get(1).body().encode())
          .contains(shops.hub.identity().toString())
          .doesNotContain(anna.identity().toString());
    }
  }

  @Test
  void aGroupsClientThatAsksGetsRevokedIdsUntilItAcknowledges(@TempDir Path folder) {
    try (PrivateNetworkFixture shops = new PrivateNetworkFixture(folder, 2)) {
      Node anna = shops.join(shops.replica("anna"), "member");
      Node office = shops.join(
          shops
              .replica("office")
              .set("groups", JsonArray.of(JsonObject.of("name", "billing", "topic", "orders"))),
          "member");
      List<JsonArray> notices = new CopyOnWriteArrayList<>();
      List<String> booked = new CopyOnWriteArrayList<>();
      for (boolean asks : List.of(true, false)) {
        JsonObject consume = JsonObject.of(
            "do", "consume", "topic", "orders", "group", "billing", "invalidated", asks);
        String address = await(shops
                .vertx
                .eventBus()
                .<JsonObject>request("fencewire." + office.name() + ".json", consume))
            .body()
            .getString("address");
        shops.vertx.eventBus().<JsonObject>consumer(address, sent -> {
          if (asks && sent.body().containsKey("invalidated")) {
            notices.add(sent.body().getJsonArray("invalidated"));
          } else {
            booked.add(sent.body().getString("id"));
          }
          sent.reply(
              notices.size() == 1 ? JsonObject.of("error", "no database") : new JsonObject());
        });
      }
      publish(anna, "orders", "forged");
      shops.until(booked::size, 1, "the order");
      await(shops.owner.with(new OwnerOptions().setPurge(true)).remove("anna"));
      shops.until(notices::size, 2, "the notice, and its retry");
      assertThat(notices).containsOnly(new JsonArray(booked));
    }
  }
}
