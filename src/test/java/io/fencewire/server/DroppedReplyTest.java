package io.fencewire.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.CloseNotice;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.Request;
import org.junit.jupiter.api.Test;

/** The queues of all connections share one limit, so a reply can lack room although its own queue is empty. */
class DroppedReplyTest {
  private static final int TOTAL_BYTES = 40 << 10;

  private final ToyNetwork network = new ToyNetwork();
  private final ToyServer handler = new ToyServer(
      network,
      1,
      1,
      ServerOptions.at(new ListenAddress("127.0.0.1", 4001))
          .withQueues(new ServerOptions.Queues(256 << 10, TOTAL_BYTES, 4_096, 64, 256 << 10)));

  @Test
  void theCloseNoticeListsARequestWhoseReplyHadNoRoom() {
    ServerConnection stalled = handler.dial(new ToyServer(network, 2));
    ServerConnection healthy = handler.dial(new ToyServer(network, 3));
    answer(healthy, 1);

    handler.socketOf(stalled).stuck = true;
    answer(stalled, 1);
    answer(healthy, 2);

    assertThat(CloseNotice.parse(requireNonNull(healthy.requests().closeNotice())))
        .as("the request has run, so its sender must not repeat it")
        .containsExactly(2L);
  }

  /** The peer sends a request, whose reply takes more than half of the shared limit. */
  private void answer(ServerConnection connection, long id) {
    Request request = new Request(id, 0, 10_000, "chess", Bytes.EMPTY);
    handler.socketOf(connection).other().inject(Frame.encode(request));
    Reply reply = new Reply(id, null, Bytes.wrap(new byte[TOTAL_BYTES * 3 / 4]));
    handler.server().exchange(network.now(), router -> router.handled(connection.token(), reply));
    network.settle();
  }
}
