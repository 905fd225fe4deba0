package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.peers;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.DialException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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
