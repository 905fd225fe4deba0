package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.ServerCommand.Ask;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Failure;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.server.ServerOptions.Purpose;
import io.fencewire.server.exchange.ConnectionRequests.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A connection that is there for requests alone. */
class GuestTest {
  private final ToyNetwork network = new ToyNetwork();
  private final ToyServer host = new ToyServer(network, 1);
  private final ToyServer guest = new ToyServer(
      network,
      2,
      2,
      ServerOptions.at(new ListenAddress("127.0.0.1", 4002)).forGuests(Purpose.VISITS));

  @Test
  void syncIsNoUseByTheApplicationAndKeepsItOnlyWhileItLasts() {
    ServerConnection connection = guest.dial(host);
    Ask ask = new Ask(
        host.identity().peerId(),
        TopicMessage.OF_KEEPERS + "sync",
        1,
        Bytes.EMPTY,
        network.now() + 15_000_000_000L);
    guest.server().exchange(network.now(), all -> all.ask(ask, network.now(), answer -> {}));
    assertThat(connection.isInUse(network.now())).isFalse();
    assertThat(guest.server().isExchanging()).as("close() would wait").isFalse();

    network.advance(Duration.ofSeconds(14));
    assertThat(connection.state()).isEqualTo(ConnectionState.LIVE);
    assertThat(host.only().isInUse(network.now())).isFalse();
    network.advance(Duration.ofSeconds(14));
    assertThat(connection.state()).isEqualTo(ConnectionState.CLOSED);
  }

  @Test
  void itStaysForAMinuteAfterTheLastRequestHoweverShortThatWas() {
    ServerConnection connection = guest.dial(host);
    network.advance(Duration.ofSeconds(4));
    Ask ask =
        new Ask(host.identity().peerId(), "sum", 1, Bytes.EMPTY, network.now() + 1_000_000_000L);
    guest.server().exchange(network.now(), all -> all.ask(ask, network.now(), answer -> {}));
    host.publish(host.only().token(), Lease.NONE, network.now() + 1); // so that it is not silent
    network.advance(Duration.ofSeconds(55));
    assertThat(connection.state()).isEqualTo(ConnectionState.LIVE);

    network.advance(Duration.ofSeconds(15));
    assertThat(connection.state()).isEqualTo(ConnectionState.CLOSED);
  }

  @Test
  void aRequestThatCrossesTheIdleCloseIsKnownToBeUnprocessed() {
    ToyServer called = onDemandServer();
    ServerConnection connection = guest.dial(called);
    network.advance(Duration.ofSeconds(4));
    network.skip(Duration.ofSeconds(1));
    guest.server().tick(network.now());
    guest.server().wake(connection, network.now());
    List<Answer> answers = askGuest(called);
    network.skip(Duration.ofMillis(100));
    network.settle();

    assertThat(connection.ending().reason()).isEqualTo(CloseReason.ROTATION);
    assertThat(answers).extracting(Answer::failure).containsExactly(Failure.NOT_CONNECTED);
  }

  @Test
  void theAcceptingEndOfAnOrdinaryServerLearnsThatToo() {
    ServerConnection connection = guest.dial(host);
    network.advance(Duration.ofSeconds(4));
    network.skip(Duration.ofSeconds(1));
    guest.server().tick(network.now());
    guest.server().wake(connection, network.now());
    List<Answer> answers = askGuest(host);
    network.settle();

    assertThat(connection.ending().reason()).isEqualTo(CloseReason.ROTATION);
    assertThat(answers).extracting(Answer::failure).containsExactly(Failure.NOT_CONNECTED);
  }

  private ToyServer onDemandServer() {
    return new ToyServer(
        network,
        3,
        3,
        ServerOptions.at(new ListenAddress("127.0.0.1", 4003)).forGuests(Purpose.VISITS));
  }

  private List<Answer> askGuest(ToyServer caller) {
    List<Answer> answers = new ArrayList<>();
    Ask ask =
        new Ask(guest.identity().peerId(), "sum", 1, Bytes.EMPTY, network.now() + 1_000_000_000L);
    caller.server().exchange(network.now(), all -> all.ask(ask, network.now(), answers::add));
    assertThat(answers).as("the close is still on its way").isEmpty();
    return answers;
  }
}
