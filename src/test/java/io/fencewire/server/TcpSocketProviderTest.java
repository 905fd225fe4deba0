package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.OneContext;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.net.PortListener;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.junit5.VertxExtension;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class TcpSocketProviderTest {
  private static final ServerOptions OPTIONS =
      ServerOptions.at(new ListenAddress("127.0.0.1", 0)).withTransport(Transport.PLAIN);

  private static final Set<String> HERE = Set.of("127.0.0.1");
  private static final Set<String> NOWHERE = Set.of();

  private final TcpSocketProvider network = new TcpSocketProvider(
      new PortListener(OPTIONS.listen()), OPTIONS, Ed25519Identity.fromSeed(new byte[32]));
  private final Promise<Void> accepted = Promise.promise();
  private final Promise<List<Object>> ended = Promise.promise();

  @Test
  void aConnectionEndsWhenThisMachineHasLostItsAddressForMoreThanAMoment(Vertx vertx) {
    OneContext loop = new OneContext(vertx);
    AtomicInteger port = new AtomicInteger();
    loop.call(() -> network
        .listen(vertx.getOrCreateContext(), events())
        .onSuccess(here -> port.set(here.port())));
    NetClient peer = vertx.createNetClient(); // would be closed if nobody held it
    await(peer.connect(port.get(), "127.0.0.1"));
    await(accepted.future());

    for (Set<String> present : List.of(HERE, NOWHERE, HERE, NOWHERE)) {
      loop.turn(() -> network.found(present));
    }
    assertThat(ended.future().result()).isNull();
    loop.turn(() -> network.found(NOWHERE));

    assertThat(await(ended.future()))
        .endsWith(CloseReason.SOCKET_FAILED, "this machine has lost its address 127.0.0.1");
    await(peer.close());
  }

  /** Gives what is accepted to a connection, and notes how that ends. */
  private SocketEvents events() {
    return (SocketEvents) Proxy.newProxyInstance(
        SocketEvents.class.getClassLoader(),
        new Class<?>[] {SocketEvents.class},
        (proxy, method, args) -> {
          if (method.getName().equals("accepted")) {
            SocketPort socket = (SocketPort) args[0];
            socket.ownedBy(new ServerConnection(
                socket,
                null,
                Direction.INBOUND,
                (ListenAddress) args[1],
                OPTIONS,
                new ByteBudget(1),
                ReceiveRateLimiter.ofAll(),
                new LocalPauseDetector(0),
                new RttProbeScheduler.Group()));
            accepted.complete();
          } else if (method.getName().equals("closed")) {
            ended.complete(List.of(args));
          }
          return null;
        });
  }
}
