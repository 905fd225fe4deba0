package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.JsonCommands;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.RetentionFullException;
import io.fencewire.api.RoleOptions;
import io.fencewire.peer.MemberState;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A hub or a device is replaced among real nodes, and no other node changes. */
@Tag("slow")
class ReplacementTest {
  private static final Buffer ORDER = Buffer.buffer("order");

  @TempDir
  Path folder;

  private PrivateNetworkFixture net;

  @BeforeEach
  void start() {
    net = new PrivateNetworkFixture(folder, 2);
    await(net.owner.setRole(new RoleOptions("hub").addRead("*")));
    await(
        net.owner.setRole(new RoleOptions("site").addPublish("orders/{name}").setRead(List.of())));
  }

  @AfterEach
  void stop() {
    net.close();
  }

  private FencewireOptions device(String name) {
    return net.replica(name).set("gossip.edge", true);
  }

  private static JsonObject json(Node node, String command) {
    return await(
        new JsonCommands(node.network()).execute(new JsonObject(command.replace('\'', '"'))));
  }

  @Test
  void aPinnedMemberTakesAReplacementAndNobodyElse() {
    String invitation = await(net.owner.invite("paris", "site"));
    Node broken = net.connect(net.start(device("broken").setInvitation(invitation)), net.hub);
    Node other = net.connect(net.start(device("other").setInvitation(invitation)), net.hub);
    PublishOptions atHub = new PublishOptions().setReplicas(net.hub.identity());
    await(broken.network().publish("orders/paris", Buffer.buffer("before"), atHub));
    await(net.owner.pin("paris"));
    await(broken.close());
    Node unconfigured = net.start(net.options("spare"));
    await(unconfigured.close());

    String own = await(net.owner.add(unconfigured.identity(), "paris", "site"));
    await(net.owner.remove(broken.identity().toString()));

    Node spare = net.connect(net.start(device("spare").setInvitation(own)), net.hub);
    await(spare.network().publish("orders/paris", Buffer.buffer("after"), atHub));
    assertThat(replay(net.hub, "orders/paris")).containsExactlyInAnyOrder("before", "after");
    assertThat(Stream.of(broken, other, spare)
            .map(node -> net.hub.network().membership().status(node.identity()).state()))
        .containsExactly(MemberState.REMOVED, MemberState.ACTIVE, MemberState.ACTIVE);
    for (String stolen : List.of(invitation, own)) {
      Node thief = net.start(net.options("thief" + stolen.length()).setInvitation(stolen));
      assertThatThrownBy(() -> await(thief.network().connect(net.hub.address())))
          .hasMessageContaining("NOT_ADMITTED");
    }
  }

  @Test
  void aPublishThatNamesANewReplicaFreesAFullRule() {
    Node lost = net.join(net.replica("lost"), "relay");
    FencewireOptions options = device("paris")
        .set("storage.maxBytes", "16MiB")
        .set("cache.maxBytes", "1MiB")
        .set(
            "gossip.retention",
            JsonArray.of(JsonObject.of(
                "topic",
                "orders/paris",
                "keep",
                "1MiB",
                "whenFull",
                "refuse",
                "readers",
                JsonArray.of())));
    Node device = net.join(options, "site");
    Buffer large = Buffer.buffer(new byte[30_000]);
    PublishOptions atLost = new PublishOptions().setReplicas(lost.identity());
    await(device.network().publish("orders/paris", large, atLost));
    await(lost.close());
    atLost.setTimeout(Duration.ofMillis(1));
    Throwable problem;
    do {
      problem = await(device
          .network()
          .publish("orders/paris", large, atLost)
          .transform(end -> Future.succeededFuture(end.cause())));
    } while (problem instanceof NotReplicatedException);
    assertThat(problem)
        .isInstanceOf(RetentionFullException.class)
        .hasMessageContaining("have no copy at replica " + lost.identity().brief());
    await(device.close());

    Node again = net.connect(net.start(options), net.hub);

    PublishOptions atHub = new PublishOptions().setReplicas(net.hub.identity());
    net.until(
        () -> await(
            again.network().publish("orders/paris", large, atHub).map(true).otherwise(false)),
        "a publish succeeds");
  }

  @Test
  void jsonNamesARoleAndIsToldOfAMissingCopy() {
    net.join(net.replica("one"), "hub");
    Node second = net.join(net.replica("two"), "hub");
    Node device = net.join(device("paris"), "site");
    String copies = "'copies': 2, 'minCopies': 1, 'replicaRole': 'hub'}";
    String publish = "{'do': 'publish', 'topic': 'orders/paris', 'text': 'a', " + copies;
    // Without a minimum it waits, however long the first connections take.
    json(device, publish.replace("'minCopies': 1, ", ""));
    assertThat(json(device, publish).getInteger("copies")).isEqualTo(2);

    await(second.close());

    assertThat(json(device, publish).getInteger("copies"))
        .as("the first hub has another role")
        .isEqualTo(1);
    assertThat(json(device, "{'do': 'flush', " + copies).getInteger("copies")).isEqualTo(1);
  }

  @Test
  void aRoleThatCannotNameHubsIsRefusedBeforeTheMessageIsSent() {
    PublishOptions misspelt = new PublishOptions().setReplicaRole("hubs");
    Future<?> wrong = net.hub.network().publish("news", Buffer.buffer("wrong"), misspelt);
    await(net.hub.network().publish("news", ORDER));

    assertThatThrownBy(() -> await(wrong))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("has no role 'hubs'");
    assertThatThrownBy(() -> await(net.hub.network().flush(misspelt)))
        .hasMessageContaining("has no role 'hubs'");
    assertThat(replay(net.hub, "news")).containsExactly("order");
    Node open = net.start(new FencewireOptions());
    assertThatThrownBy(() -> await(open.network().publish("news", ORDER, misspelt)))
        .hasMessageContaining("an open network has no roles");
    for (String shared : List.of("member", "relay")) {
      assertThatThrownBy(() -> new PublishOptions().setReplicaRole(shared))
          .hasMessageContaining("other nodes have it too");
    }
    assertThatThrownBy(() -> await(open.network()
            .publish("news", ORDER, new PublishOptions().setCopies(1).setMinCopies(2))))
        .hasMessageContaining("must not exceed copies");
    assertThatThrownBy(() ->
            await(open.network().publish("news", ORDER, misspelt.setReplicas(net.hub.identity()))))
        .hasMessageContaining("can't be combined");
  }
}
