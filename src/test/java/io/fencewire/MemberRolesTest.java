package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.peers;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.DialException;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invitations and roles, on real nodes. */
class MemberRolesTest {
  private static final RoleRights TILL =
      new RoleRights("till", List.of("orders.*"), List.of(), List.of("stock"));
  private static final Buffer BODY = Buffer.buffer("milk");

  @TempDir
  Path folder;

  private PrivateNetworkFixture net;

  @BeforeEach
  void start() {
    net = new PrivateNetworkFixture(folder);
    await(net.owner.setRole(TILL));
  }

  @AfterEach
  void stop() {
    net.close();
  }

  @Test
  @Tag("slow")
  void aFleetJoinsWithOneInvitationAndPublishesAtOnce() {
    String invitation = await(net.owner.invite("tills", "till"));

    for (String name : List.of("a", "b")) {
      Node till = net.start(new FencewireOptions().setInvitation(invitation));
      publish(till, "orders.berlin", name);
      assertThat(till.network().membership().status())
          .isEqualTo(new MemberStatus("tills", "till", MemberState.ACTIVE));
      net.until(() -> replay(net.hub, "orders.berlin").contains(name), "the order has arrived");
      assertThat(net.hub.network().membership().status(till.identity()).name()).isEqualTo("tills");
    }
  }

  @Test
  void aDeniedCallFailsAtTheCallerAndNamesRoleRightAndTopic() {
    PeerNetwork till = net.join(net.options("anna"), "till").network();
    PeerId hub = net.hub.identity();

    Map.<String, List<Supplier<Future<?>>>>of(
            "publish", List.of(() -> till.publish("prices", BODY)),
            "request",
                List.of(
                    () -> till.request("prices", BODY),
                    () -> till.request(hub, "prices", BODY),
                    () -> till.openStream(hub, "prices"),
                    () -> till.openStream("prices")),
            "handle",
                List.of(
                    () -> till.handle("prices", request -> Future.succeededFuture(BODY)),
                    () -> till.onStream("prices", stream -> {})))
        .forEach((right, calls) -> calls.forEach(call -> assertThatThrownBy(() -> await(call.get()))
            .isInstanceOf(PermissionDeniedException.class)
            .hasMessage("role 'till' of member 'anna' may not " + right + " on 'prices'")));
  }

  @Test
  @Tag("slow")
  void aWorkerThatHasLostItsRightGetsNoJob() {
    await(net.owner.setRole(new RoleRights("worker", List.of(), List.of("stock"), List.of())));
    Node worker = net.join(net.options("worker"), "worker");
    AtomicInteger jobs = new AtomicInteger();
    await(worker
        .network()
        .handle(
            "stock",
            request -> Future.succeededFuture(Buffer.buffer("job " + jobs.incrementAndGet()))));
    await(worker.network().onStream("stock", stream -> jobs.incrementAndGet()));
    assertThat(await(net.hub.network().request("stock", BODY))).hasToString("job 1");
    net.policy(worker).freeze();

    await(net.owner.assign("worker", "till"));

    String denial = "role 'till' of member 'worker' may not handle on 'stock'";
    assertThatThrownBy(() -> await(net.hub.network().request(worker.identity(), "stock", BODY)))
        .hasMessageContaining(denial);
    assertThatThrownBy(() -> await(net.hub.network().openStream(worker.identity(), "stock")))
        .hasMessageContaining(denial);
    assertThatThrownBy(() -> await(net.hub.network().request("stock", BODY)))
        .hasMessageContaining("NO_HANDLER");
    assertThat(jobs).hasValue(1);
  }

  @Test
  @Tag("slow")
  void anOpenStreamEndsWithItsRight() {
    Node worker = net.join(net.options("worker"), "member");
    await(worker.network().onStream("stock", stream -> stream.exceptionHandler(problem -> {})));
    Promise<Throwable> failure = Promise.promise();
    await(net.hub.network().openStream(worker.identity(), "stock"))
        .exceptionHandler(failure::tryComplete);
    net.policy(worker).freeze();

    await(net.owner.assign("worker", "till"));

    assertThat(await(failure.future())).hasMessageContaining("may not handle on 'stock'");
  }

  @Test
  @Tag("slow")
  void aQueuedRequestDoesNotLeaveOnceItIsDenied() {
    Node worker = net.join(net.options("worker"), "member");
    AtomicInteger jobs = new AtomicInteger();
    await(worker.network().handle("stock", request -> {
      jobs.incrementAndGet();
      return Promise.<Buffer>promise().future();
    }));
    List<Future<Buffer>> requests = Stream.generate(() ->
            net.hub.network().request(worker.identity(), "stock", BODY, Duration.ofMinutes(1)))
        .limit(100)
        .toList();
    net.until(() -> jobs.get() >= 60, "the connection has its limit of open requests");
    net.policy(worker).freeze();

    await(net.owner.with(new OwnerOptions().setPurge(true)).assign("worker", "till"));

    net.until(
        () -> requests.stream().filter(Future::failed).count() + jobs.get(),
        100L,
        "each request has left before, or has failed");
    assertThat(requests)
        .filteredOn(Future::failed)
        .isNotEmpty()
        .allSatisfy(
            one -> assertThat(one.cause()).hasMessageContaining("may not handle on 'stock'"));
  }

  @Test
  @Tag("slow")
  void aCallerThatIgnoresThePolicyIsDeniedByTheHandlersNode() {
    Node caller = net.join(net.options("caller"), "member");
    AtomicInteger jobs = new AtomicInteger();
    await(net.hub
        .network()
        .handle(
            "prices",
            request -> Future.succeededFuture(Buffer.buffer("job " + jobs.incrementAndGet()))));
    await(net.hub.network().onStream("prices", stream -> jobs.incrementAndGet()));
    net.policy(caller).freeze();

    await(net.owner.assign("caller", "till"));

    assertThatThrownBy(() -> await(caller.network().request(net.hub.identity(), "prices", BODY)))
        .hasMessageContaining("role 'till' of member 'caller' may not request on 'prices'");
    assertThatThrownBy(() -> await(caller.network().openStream(net.hub.identity(), "prices")))
        .isInstanceOf(PeerException.class);
    assertThat(jobs).hasValue(0);
  }

  @Test
  @Tag("slow")
  void aNodesOwnHandlerNeedsTheRightToo() {
    Node node = net.join(net.options("anna"), "member");
    await(node.network().handle("stock", request -> Future.succeededFuture(BODY)));
    assertThat(await(node.network().request("stock", BODY))).isEqualTo(BODY);

    await(net.owner.assign("anna", "till"));

    net.until(() -> node.network().membership().status().role(), "till", "the node has the policy");
    assertThatThrownBy(() -> await(node.network().request("stock", BODY)))
        .hasMessageContaining("NO_HANDLER");
  }

  @Test
  @Tag("slow")
  void aSuspendedNodeIsToldAndComesBackByItself() {
    Node anna = net.start(net.options("anna")
        .set("peers.outbound", 1)
        .setInvitation(await(net.owner.invite("anna", "till"))));
    List<MemberState> states = new CopyOnWriteArrayList<>();
    anna.network().membership().onChange(status -> states.add(status.state()));
    net.until(() -> states, List.of(MemberState.ACTIVE), "it has joined");

    await(net.owner.suspend("anna"));

    net.until(() -> states, List.of(MemberState.ACTIVE, MemberState.SUSPENDED), "it is told");
    assertThat(peers(net.hub)).doesNotContain(anna.identity());
    assertThatThrownBy(() -> publish(anna, "orders.1", "late"))
        .isInstanceOf(PermissionDeniedException.class)
        .hasMessageContaining("is suspended");
    assertThatThrownBy(() -> await(net.hub.network().connect(anna.address())))
        .isInstanceOf(DialException.class);
    await(net.owner.resume("anna"));
    net.until(
        () -> states,
        List.of(MemberState.ACTIVE, MemberState.SUSPENDED, MemberState.ACTIVE),
        "it is back");
  }

  @Test
  void aNodeWithTheNewerPolicyBringsItInTheHandshake() {
    NetworkOwner offline = net.owner.with(new OwnerOptions().setOffline(true));
    for (int i = 0; i < 4; i++) { // far more than the control lane holds
      String prefix = "x".repeat(200) + i;
      List<String> patterns =
          IntStream.range(0, 64).mapToObj(number -> prefix + number).toList();
      await(offline.setRole(new RoleRights("wide" + i, patterns, patterns, List.of())));
    }

    Node anna = net.start(net.options("anna").setInvitation(await(offline.invite("anna", "till"))));
    net.connect(anna, net.hub);

    assertThat(net.policy(net.hub).current().version())
        .isEqualTo(net.policy(anna).current().version());
    net.join(net.options("bob"), "till");
  }

  @Test
  void aPinnedInvitationAdmitsNoFurtherNode() {
    String invitation = await(net.owner.invite("anna", "till"));
    Node anna = net.connect(net.start(net.options("anna").setInvitation(invitation)), net.hub);
    publish(anna, "orders.1", "before");

    assertThat(await(net.owner.pin("anna")).pinned()).containsExactly(anna.identity());

    Node other = net.start(net.options("other").setInvitation(invitation));
    assertThatThrownBy(() -> await(other.network().connect(net.hub.address())))
        .isInstanceOf(DialException.class);
    assertThat(net.policy(other).current().policy())
        .as("a stranger gets no policy")
        .isNull();
    publish(anna, "orders.1", "after");
    net.until(
        () -> replay(net.hub, "orders.1"), List.of("before", "after"), "the pinned node publishes");
    assertThat(peers(net.hub)).contains(anna.identity());
  }
}
