package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node closes before it has its first peer. */
@Tag("slow")
class CloseWhileDialingTest {
  private static final Buffer ORDER = Buffer.buffer("order");

  private final Vertx vertx = Vertx.vertx();
  private final NetClient client = vertx.createNetClient();
  private final Promise<NetSocket> dialed = Promise.promise();
  private final String proxy = "127.0.0.1:"
      + await(vertx
              .createNetServer()
              .connectHandler(socket -> dialed.tryComplete(socket.pause()))
              .listen(0, "127.0.0.1"))
          .actualPort();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  private Node start(String linger, boolean hasBootstrap) {
    FencewireOptions options =
        new FencewireOptions().set("gossip.linger", linger).set("server.handshake", "1m");
    return await(
        Fencewire.start(vertx, hasBootstrap ? options.set("peers.bootstrap", proxy) : options));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnsentMessageWaitsForTheDial(boolean hasBootstrap) {
    Node hub = await(Fencewire.start(vertx));
    Future<Message<Buffer>> heard =
        Future.future(one -> hub.network().subscribe("orders").handler(one::complete));
    Node till = start("1m", hasBootstrap);
    if (!hasBootstrap) {
      till.network().connect(proxy).onFailure(dialed::tryFail);
      await(dialed.future());
    }
    await(till.network().publish("orders", ORDER));

    Future<Void> closed = till.close();
    await(vertx.timer(300)); // the link's delay
    assertThat(closed.isComplete()).isFalse();
    NetSocket near = await(dialed.future());
    NetSocket far =
        await(client.connect(Integer.parseInt(hub.address().replaceAll(".*:", "")), "127.0.0.1"));
    far.handler(near::write).closeHandler(end -> near.close());
    near.handler(far::write).resume();

    await(closed);
    assertThat(await(heard).body()).isEqualTo(ORDER);
  }

  @Test
  void theWaitEndsWithTheLinger() {
    Node till = start("200ms", true);
    await(till.network().publish("orders", ORDER));

    assertClosesSoon(till);
  }

  @Test
  void aNodeWithNothingUnsentOrNobodyToDialDoesNotWait() {
    Node idle = start("1m", true);
    Node alone = start("1m", false);
    await(dialed.future());
    await(alone.network().publish("orders", ORDER));

    assertClosesSoon(idle);
    assertClosesSoon(alone);
  }

  private static void assertClosesSoon(Node node) {
    assertThat(node.close().toCompletionStage()).succeedsWithin(Duration.ofSeconds(8));
  }
}
