package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Dials that are only to see who is at an address, over real sockets. */
class LookTest {
  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "one");
  private final PeerServerVerticle one = server("one", 1);
  private final PeerServerVerticle other = server("other", 2);

  @BeforeEach
  void start() {
    await(vertx.deployVerticle(one));
    await(vertx.deployVerticle(other));
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void aLookTellsWhoIsThereAndIsOverThen() {
    ConnectAnswer answer = await(dial(true));

    assertThat(answer.peer()).isEqualTo(identity(2).peerId());
    assertThat(answer.refusal()).isEqualTo(CloseReason.LOOKED);
    assertThat(answer.token()).isNull();
  }

  @Test
  void whoeverIsConnectedAnywayStaysSo() {
    ConnectAnswer connected = await(dial(false));

    assertThat(await(dial(true)).token()).isNotNull().isEqualTo(connected.token());
  }

  @Test
  void aDialThatMeetsALookMakesAConnectionOfIt() {
    Future<ConnectAnswer> look = dial(true);
    Future<ConnectAnswer> dial = dial(false);

    assertThat(await(dial).token()).isNotNull();
    assertThat(await(look).peer()).isEqualTo(identity(2).peerId());
  }

  private Future<ConnectAnswer> dial(boolean looks) {
    return bus.ask(
        bus.addresses().server(one.serverId()),
        new ServerCommand.Connect(other.listening(), System.nanoTime() + 5_000_000_000L, looks),
        20_000,
        ConnectAnswer.class);
  }

  private static PeerServerVerticle server(String node, int key) {
    return new PeerServerVerticle(
        node, ServerOptions.at(new ListenAddress("127.0.0.1", 0)), identity(key));
  }

  private static Ed25519Identity identity(int key) {
    byte[] seed = new byte[32];
    seed[0] = (byte) key;
    return Ed25519Identity.fromSeed(seed);
  }
}
