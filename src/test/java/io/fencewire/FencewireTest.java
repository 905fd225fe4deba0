package io.fencewire;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.house.Platform;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an application sees of a node, from its start to its end. */
class FencewireTest {
  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final Vertx another = Vertx.vertx();

  @AfterEach
  void stop() {
    await(Future.join(vertx.close(), another.close().otherwiseEmpty()));
  }

  @Test
  void nodesWithTheDefaultsTalkToEachOther() {
    Node alpha = await(Fencewire.start(vertx));
    Node beta = start(new FencewireOptions().setBootstrap(alpha.address()));
    Promise<Message<Buffer>> heard = Promise.promise();
    beta.network().subscribe("news").handler(heard::complete);
    await(alpha.network().handle("sum", asked -> Future.succeededFuture(asked.body())));

    assertThat(await(beta.network().connect(alpha.address())).peer()).isEqualTo(alpha.identity());
    await(alpha.network().publish("news", Buffer.buffer("hello")));

    assertThat(await(heard.future()).body()).hasToString("hello");
    assertThat(await(beta.network().request(alpha.identity(), "sum", Buffer.buffer("42"))))
        .hasToString("42");
  }

  @Test
  void keysOfTheAdminPortKeepNoApplicationFromStarting() {
    Node node =
        start(new FencewireOptions().set("admin.enabled", true).set("admin.host", "0.0.0.0"));

    assertThat(node.address()).isNotEmpty();
  }

  @Test
  void whoListensAtAnotherAddressOfThisMachineIsLookedForThere() {
    Node alpha = await(Fencewire.start(vertx));
    Promise<String> seen = Promise.promise();
    alpha.network().onEvent(event -> {
      if (event instanceof PeerEvent.Connected connected) {
        seen.tryComplete(connected.connection().address().toString());
      }
    });

    Platform.assumeLoopbackAliases();
    Node beta =
        start(new FencewireOptions().setListen("127.0.0.2", 0).setBootstrap(alpha.address()));

    assertThat(await(seen.future())).isEqualTo(beta.address());
  }

  @Test
  void whoSpeaksAndLeavesAtOnceIsHeard() {
    Node alpha = await(Fencewire.start(vertx));
    Promise<Message<Buffer>> heard = Promise.promise();
    alpha.network().subscribe("news").handler(heard::complete);
    Node beta = await(Fencewire.start(another));

    await(beta.network().publish("news", Buffer.buffer("bye")));
    await(beta.network().connect(alpha.address()));
    await(another.close());

    assertThat(await(heard.future()).body()).hasToString("bye");
  }

  @Test
  void whatWasFoundIsDialled() {
    Node alpha = await(Fencewire.start(vertx));
    Promise<Void> met = Promise.promise();
    alpha.network().onEvent(event -> met.tryComplete());

    start(new FencewireOptions()
        .setDiscovery(() -> Future.succeededFuture(List.of("127.0.0.1:1", alpha.address()))));

    await(met.future());
  }

  @Test
  void aNameIsTakenOnce() {
    Node first = start(new FencewireOptions().setName("alpha"));

    assertThat(failure(Fencewire.start(vertx, new FencewireOptions().setName("alpha"))))
        .hasMessage("node = alpha is wrong: a node of this name runs in this Vert.x already; give"
            + " each a name of its own");

    await(first.close());
    start(new FencewireOptions().setName("alpha"));
  }

  @Test
  void nodesWithTheSameOptionsHaveNamesOfTheirOwn() {
    FencewireOptions options = new FencewireOptions();
    Future<Node> first = Fencewire.start(vertx, options);
    Future<Node> second = Fencewire.start(vertx, options);
    Future<Node> third = Fencewire.start(vertx, new FencewireOptions(options));

    Set<String> names =
        Set.of(await(first).name(), await(second).name(), await(third).name());

    assertThat(names).contains(options.toJson().getString("node"));
    assertThat(await(await(second).network().peers())).isEmpty();
  }

  @Test
  void aNodeThatIsStartedAgainWithTheSameOptionsHasTheSameName() {
    FencewireOptions options = new FencewireOptions();
    Node first = start(options);
    await(first.close());

    assertThat(start(options).name()).isEqualTo(first.name());
  }

  @Test
  void aPortIsTakenOnce() {
    Node first = start(new FencewireOptions().setName("alpha"));
    int port = Integer.parseInt(first.address().split(":")[1]);
    await(first.close());
    start(new FencewireOptions().setName("alpha").setListen("127.0.0.1", port));
    FencewireOptions second = new FencewireOptions().setListen("127.0.0.1", port);

    assertThat(failure(Fencewire.start(vertx, second)))
        .hasMessage("listen.port = " + port + " is wrong: node 'alpha' of this Vert.x listens at"
            + " 127.0.0.1:" + port + "; name another port, or 0 for a free one");
    assertThat(failure(Fencewire.start(another, second)))
        .hasMessageContaining("Address already in use");
  }

  @Test
  void aKeyFileHasOneNodeAtATime() {
    String key = folder.resolve("node.key").toString();
    Node first = start(new FencewireOptions().setName("alpha").setKeyFile(key));

    for (Vertx any : List.of(vertx, another)) {
      assertThat(failure(Fencewire.start(any, new FencewireOptions().setKeyFile(key))))
          .hasMessage("key file " + key + " is used by node 'alpha' of process "
              + ProcessHandle.current().pid() + ": two nodes with one key can't connect to each"
              + " other; set 'key' to a separate file for each, or give each its own --data");
    }

    await(first.close());
    assertThat(start(new FencewireOptions().setKeyFile(key)).identity())
        .isEqualTo(first.identity());
  }

  @Test
  void aStartThatFailsLeavesNothing() {
    Node first = start(new FencewireOptions());
    int port = Integer.parseInt(first.address().split(":")[1]);
    Set<String> before = Set.copyOf(another.deploymentIDs());

    failure(Fencewire.start(
        another, new FencewireOptions().setName("beta").setListen("127.0.0.1", port)));

    assertThat(another.deploymentIDs()).isEqualTo(before);
    assertThat(failure(PeerNetwork.of(another, "beta").publish("news", Buffer.buffer("42"))))
        .hasMessageContaining("does not run in this Vert.x");
    await(Fencewire.start(another, new FencewireOptions().setName("beta")));
  }

  @Test
  void aNodeCanBeClosedTwice() {
    Node node = await(Fencewire.start(vertx));

    await(node.close());
    await(node.close());

    assertThat(failure(node.network().publish("news", Buffer.buffer("late"))))
        .hasMessageContaining("does not run in this Vert.x");
  }

  @Test
  void wrongOptionsAreRefusedByNameAndChangeNothing() {
    FencewireOptions options = new FencewireOptions().setListen("127.0.0.1", 0);
    JsonObject before = options.toJson();

    assertThatThrownBy(() -> options.setListen("0.0.0.0", 70_000))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("listen.port = 70000 is wrong: a whole number from 0 to 65535");
    assertThatThrownBy(() -> options.setBootstrap("nowhere"))
        .hasMessageStartingWith("peers.bootstrap = [\"nowhere\"] is wrong: ");
    assertThatThrownBy(() -> options.set("peers.dailled", 4))
        .hasMessageStartingWith("peers.dailled = 4 is wrong: there is no such key; known are [");

    assertThat(options.toJson()).isEqualTo(before);
    assertThat(new FencewireOptions(before).toJson()).isEqualTo(before);
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }
}
