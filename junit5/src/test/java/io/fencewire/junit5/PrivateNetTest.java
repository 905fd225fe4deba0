package io.fencewire.junit5;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fencewire.api.PeerStatus;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.RoleRights;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.function.Executable;

class PrivateNetTest {
  private static final Buffer HELLO = Buffer.buffer("hello");

  @FencewireTest(nodes = 2, privateNetwork = true)
  void aRemovedTillIsShutOut(Net net) {
    net.await(net.owner().setRole(new RoleRights("till", List.of("orders"), List.of(), List.of())));
    int till = net.start("anna", "till");
    net.awaitConnected();
    net.await(net.owner().remove("anna"));
    net.awaitApart(0, till);
  }

  @FencewireTest(privateNetwork = true)
  void aMemberHasItsNameAndTheRightsOfItsRole(Net net) {
    int relay = net.start("anna", "relay");
    int plain = net.start();
    net.awaitConnected();

    assertEquals(new MemberStatus("node-1", "member", MemberState.ACTIVE), status(net, 0, 1));
    assertEquals(new MemberStatus("anna", "relay", MemberState.ACTIVE), status(net, 0, relay));
    assertEquals(new MemberStatus("node-3", "member", MemberState.ACTIVE), status(net, 0, plain));
    assertInstanceOf(
        PermissionDeniedException.class,
        failure(net, net.node(relay).network().publish("news", HELLO)));
  }

  @FencewireTest(nodes = 1, privateNetwork = true)
  void anUnknownRoleStartsNoNode(Net net) {
    String cause = assertThrows(AssertionError.class, () -> net.start("anna", "cook"))
        .getCause()
        .getMessage();
    assertTrue(cause.contains("there is no role"), cause);
    assertEquals(1, net.size());
  }

  @FencewireTest(nodes = 1)
  void anOpenNetworkHasNoOwner(Net net) {
    for (Executable call : List.<Executable>of(
        net::owner, () -> net.ignorePolicy(0), () -> net.start("anna", "member"))) {
      String refusal = assertThrows(IllegalStateException.class, call).getMessage();
      assertTrue(refusal.contains("needs a private network"), refusal);
    }
  }

  @FencewireTest(nodes = 4, privateNetwork = true)
  void suspendedMembersAreSkippedUntilTheyAreResumed(Net net) {
    net.await(net.owner().suspend("node-2"));
    net.await(net.owner().suspend("node-3"));
    net.awaitApart(0, 2);
    net.awaitApart(0, 3);
    net.awaitConnected();
    assertEquals(List.of(1), peers(net, 0));

    net.await(net.owner().resume("node-2"));
    net.await(net.owner().resume("node-3"));
    net.awaitConnected();
    assertEquals(List.of(0, 1, 2), peers(net, 3));
  }

  @FencewireTest(nodes = 3, privateNetwork = true)
  void aNodeThatIgnoresThePolicyKeepsARemovedPeerAfterARestart(Net net) {
    net.ignorePolicy(1);
    net.ignorePolicy(2);
    net.await(net.owner().remove("node-2"));
    net.kill(1);
    net.start(1);
    net.awaitApart(0, 2);
    net.awaitConnected();

    assertEquals(List.of(1), peers(net, 0));
    assertEquals(List.of(0, 2), peers(net, 1));
    assertEquals(MemberState.REMOVED, status(net, 0, 2).state());
    assertEquals(MemberState.ACTIVE, status(net, 1, 2).state());
  }

  @FencewireTest(nodes = 3, privateNetwork = true)
  void aMessageGoesAroundACutAndIsDelayed(Net net) {
    Promise<Long> heard = Promise.promise();
    net.node(1).network().subscribe("news").handler(news -> heard.complete(System.nanoTime()));
    net.cut(0, 1);
    net.awaitApart(0, 1);
    net.delay(2, 1, Duration.ofMillis(200));
    long sent = System.nanoTime();
    net.await(net.node(0).network().publish("news", HELLO));

    assertTrue(net.await(heard.future()) - sent >= TimeUnit.MILLISECONDS.toNanos(200));
    net.heal(0, 1);
    net.awaitConnected();
    assertEquals(List.of(1, 2), peers(net, 0));
  }

  @FencewireTest(privateNetwork = true, keepsMessages = true)
  void membersMessagesAndTheOwnerSurviveARestartOfAll(Net net) {
    net.await(net.node(0).network().publish("news", HELLO));
    net.stopAll();
    net.startAll();

    Promise<Buffer> heard = Promise.promise();
    net.node(1).network().replay("news").handler(news -> heard.complete(news.body()));
    assertEquals(HELLO, net.await(heard.future()));
    net.await(net.owner().suspend("node-1"));
    net.awaitApart(0, 1);
  }

  @FencewireTest(privateNetwork = true)
  void theOwnerCanNotDialAHiddenNode(Net net) {
    var owner = net.owner();
    net.hide(0);
    net.hide(1);

    String refusal = failure(net, owner.suspend("node-1")).getMessage();
    assertTrue(refusal.contains("the test has put node-0 behind NAT"), refusal);
    refusal = failure(net, net.owner().suspend("node-1")).getMessage();
    assertTrue(refusal.contains("every node is stopped or hidden"), refusal);
  }

  private static MemberStatus status(Net net, int at, int of) {
    return net.node(at).network().membership().status(net.node(of).identity());
  }

  /** The numbers of a node's direct peers. */
  private static List<Integer> peers(Net net, int of) {
    List<PeerStatus> peers = net.await(net.node(of).network().peers());
    return IntStream.range(0, net.size())
        .filter(i -> peers.stream()
            .map(PeerStatus::connection)
            .anyMatch(one ->
                one.peer().equals(net.node(i).identity()) && !one.address().isThrough()))
        .boxed()
        .toList();
  }

  private static Throwable failure(Net net, Future<?> future) {
    return assertThrows(AssertionError.class, () -> net.await(future)).getCause();
  }
}
