package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Message;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application undoes a revoked order, so it must get that order again after an approval. */
@Tag("slow")
class RevokedRedeliveryTest {
  @TempDir
  Path folder;

  private final List<String> booked = new CopyOnWriteArrayList<>();
  private final List<MessageId> undone = new CopyOnWriteArrayList<>();

  private static FencewireOptions office(PrivateNetworkFixture net) {
    return net.replica("office")
        .set("groups", JsonArray.of(JsonObject.of("name", "billing", "topic", "orders")));
  }

  private Future<Void> book(Message<Buffer> order) {
    booked.add(order.body().toString());
    return Future.succeededFuture();
  }

  private void startApplication(Node office, boolean isGroup) {
    office.network().membership().onInvalidated(undone::add);
    await(
        isGroup
            ? office
                .network()
                .topic("orders")
                .consume("billing", new ConsumerOptions().setHubs(office.identity()), this::book)
            : office.network().read("orders", "books", this::book));
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void anApprovedMessageIsDeliveredAgain(boolean isGroup, boolean restarts) {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder)) {
      Node office = net.join(office(net), "member");
      Node anna = net.connect(net.join(net.options("anna"), "member"), office);
      startApplication(office, isGroup);
      await(anna.network()
          .publish(
              "orders",
              Buffer.buffer("milk"),
              new PublishOptions().setReplicas(net.hub.identity())));
      await(net.hub.close());
      MessageId tea = publish(anna, "orders", "tea");
      net.until(() -> booked, List.of("milk", "tea"), "both are booked");
      net.until(
          () -> await(office.network().readers()).stream().anyMatch(one -> one.lag() == 0),
          "both are acknowledged");
      await(anna.close());
      await(office.close());

      net.hub = net.start(net.hubOptions());
      await(net.owner.with(new OwnerOptions().setForce(true)).remove("anna"));
      Node back = net.connect(net.start(office(net)), net.hub);
      net.until(() -> undone, List.of(tea), "the order that the hub lacks is undone");
      String held = await(net.owner.heldBack("anna")).fingerprint();
      if (restarts) {
        await(back.close());
      }
      await(net.owner.with(new OwnerOptions().setForce(true)).approve(held));
      if (restarts) {
        back = net.connect(net.start(office(net)), net.hub);
      }
      net.until(() -> booked, List.of("milk", "tea", "tea"), "it is booked again");

      back.network().membership().onInvalidated(undone::add);
      await(back.network().membership().repeatInvalidated());
      publish(net.hub, "orders", "jam");
      net.until(() -> booked, List.of("milk", "tea", "tea", "jam"), "nothing else is repeated");
      assertThat(undone).containsExactly(tea);
    }
  }
}
