package io.fencewire.junit5;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fencewire.api.Message;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerStatus;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerEvent.Disconnected;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Set;

class NetTest {
  private static final Buffer HELLO = Buffer.buffer("hello");

  /** How a connection ends if nobody says why. */
  private static final Set<CloseReason> BROKEN =
      Set.of(CloseReason.SOCKET_CLOSED, CloseReason.SOCKET_FAILED);

  @FencewireTest(nodes = 3)
  void survivesACut(Net net) {
    net.cut(0, 1);
    net.awaitApart(0, 1);
    net.heal(0, 1);
    net.awaitConnected();
  }

  @FencewireTest
  void whoIsHealedAtOnceHasANewConnection(Net net) {
    answer(net, 1);
    net.cut(0, 1);
    net.heal(0, 1);
    net.awaitConnected();
    assertEquals(HELLO, net.await(ask(net, Duration.ofSeconds(5))));
  }

  @FencewireTest(nodes = 3)
  void aMessageGoesAroundACut(Net net) {
    Promise<Message<Buffer>> heard = Promise.promise();
    net.node(1).network().subscribe("news").handler(heard::complete);
    net.cut(0, 1);
    net.awaitApart(0, 1);
    net.await(net.node(0).network().publish("news", HELLO));
    assertEquals(HELLO, net.await(heard.future()).body());
  }

  @FencewireTest
  void aCutIsNoGoodbyeAndNobodyGetsThrough(Net net) {
    Future<CloseReason> reason = endOfAConnection(net, 0);
    net.cut(0, 1);
    assertTrue(BROKEN.contains(net.await(reason)), "ended with " + reason.result());
    net.awaitApart(0, 1);
    String refusal =
        failure(net, net.node(0).network().connect(net.node(1).address())).getMessage();
    assertTrue(refusal.contains("the test has cut the link to node-1"), refusal);
  }

  @FencewireTest(nodes = 3)
  void aNodeBehindARouterIsAskedThroughAnotherOne(Net net) {
    net.hide(0);
    net.hide(1);
    net.awaitConnected();
    answer(net, 1);
    assertEquals(HELLO, net.await(ask(net, Duration.ofSeconds(5))));
    assertTrue(net.await(net.node(0).network().peers()).stream()
        .map(PeerStatus::connection)
        .filter(one -> one.peer().equals(net.node(1).identity()))
        .allMatch(one -> one.address().isThrough(net.node(2).identity())));
  }

  @FencewireTest
  void nobodyCanDialANodeBehindARouter(Net net) {
    net.hide(0);
    net.hide(1);
    String refusal =
        failure(net, net.node(1).network().connect(net.node(0).address())).getMessage();
    assertTrue(refusal.contains("the test has put node-0 behind NAT"), refusal);
  }

  @FencewireTest
  void whatIsDelayedTakesSoMuchLonger(Net net) {
    answer(net, 1);
    net.delay(0, 1, Duration.ofMillis(150));
    long asked = System.nanoTime();
    net.await(ask(net, Duration.ofSeconds(5)));
    assertTrue(System.nanoTime() - asked >= 300_000_000L, "there and back");
    net.delay(0, 1, Duration.ofHours(1));
    Future<Buffer> lost = ask(net, Duration.ofSeconds(5));
    net.delay(0, 1, Duration.ZERO);
    assertEquals(HELLO, net.await(lost));
  }

  @FencewireTest
  void aPausedNodeAnswersWhenItIsResumed(Net net) {
    answer(net, 1);
    net.pause(1);
    Throwable late = failure(net, ask(net, Duration.ofMillis(300)));
    assertEquals(Failure.TIMEOUT, assertInstanceOf(PeerException.class, late).failure());
    net.resume(1);
    assertEquals(HELLO, net.await(ask(net, Duration.ofSeconds(5))));
  }

  @FencewireTest
  void aNodeThatIsPausedForSecondsIsGivenUp(Net net) {
    net.pause(1);
    net.awaitApart(0, 1);
    net.resume(1);
    net.awaitConnected();
  }

  @FencewireTest
  void aKilledNodeSaysNothingAndComesBackAsTheSame(Net net) {
    Future<CloseReason> reason = endOfAConnection(net, 0);
    PeerId identity = net.node(1).identity();
    net.kill(1);
    assertTrue(BROKEN.contains(net.await(reason)), "ended with " + reason.result());
    assertThrows(IllegalStateException.class, () -> net.node(1));
    net.start(1);
    net.awaitConnected();
    assertEquals(identity, net.node(1).identity());
    net.kill(0);
    net.awaitApart(0, 1);
  }

  @FencewireTest(nodes = 3, keepsMessages = true)
  void messagesSurviveANightInWhichAllAreOff(Net net) {
    net.await(net.node(0).network().publish("notes", Buffer.buffer("buy milk")));
    net.stopAll();
    net.startAll();
    Promise<Message<Buffer>> note = Promise.promise();
    net.node(0).network().replay("notes").handler(note::tryComplete);
    assertEquals("buy milk", net.await(note.future()).body().toString());
  }

  @FencewireTest(nodes = 1)
  void oneMoreIsConnectedToAll(Net net) {
    assertEquals(1, net.start());
    assertEquals(2, net.start());
    net.awaitConnected();
    assertEquals(2, net.await(net.node(2).network().peers()).size());
  }

  @FencewireTest
  void whoIsNotConnectedIsNamedWithTheReason(Net net) {
    net.await(net.node(0).network().ban(net.node(1).identity(), Duration.ofMinutes(1)));
    net.awaitApart(0, 1);
    net.patience = Duration.ofSeconds(1);
    String problem = assertThrows(AssertionError.class, net::awaitConnected).getMessage();
    assertTrue(
        problem.matches("(?s)after 1 s not connected:\nnode-0 to node-1: .*BANNED.*"), problem);
  }

  private static Throwable failure(Net net, Future<?> future) {
    return assertThrows(AssertionError.class, () -> net.await(future)).getCause();
  }

  private static void answer(Net net, int i) {
    net.await(net.node(i).network().handle("echo", asked -> Future.succeededFuture(asked.body())));
  }

  private static Future<Buffer> ask(Net net, Duration patience) {
    return net.node(0).network().request(net.node(1).identity(), "echo", HELLO, patience);
  }

  private static Future<CloseReason> endOfAConnection(Net net, int i) {
    Promise<CloseReason> reason = Promise.promise();
    net.node(i).network().onEvent(event -> {
      if (event instanceof Disconnected gone) {
        reason.tryComplete(gone.reason());
      }
    });
    return reason.future();
  }
}
