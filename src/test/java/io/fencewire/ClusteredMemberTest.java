package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.peers;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member in three JVMs, and an application in a fourth. */
@Tag("cluster")
class ClusteredMemberTest {
  @TempDir
  Path folder;

  /** With a new key at each start, the node would not know the messages in its outbox as its own. */
  @Test
  void aPresetKeepsItsKeyInTheStorageDirectory() throws IOException {
    try (TestCluster cluster = new TestCluster()) {
      Vertx vertx = cluster.join();
      FencewireOptions options = new FencewireOptions()
          .set("preset", "device")
          .set("storage.directory", folder.toString());
      Path key = folder.resolve("member.key");
      assertThatThrownBy(() -> await(Fencewire.start(vertx, options)))
          .hasMessageContainingAll(key.toString(), "a cluster does not generate one");

      PeerId identity =
          KeyFile.make(key, Ed25519Identity.KEY_FORM, new SecureRandom()).peerId();

      assertThat(await(Fencewire.start(vertx, options)).identity()).isEqualTo(identity);
    }
  }

  @Test
  void aRemovalReachesEveryJvm() throws IOException {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder);
        TestCluster cluster = new TestCluster()) {
      Node till = net.join(net.options("till"), "member");
      String invitation = await(net.owner.invite("billing", "member"));
      KeyFile.make(folder.resolve("billing.key"), Ed25519Identity.KEY_FORM, new SecureRandom());
      String unmarked = Files.copy(folder.resolve("billing.key"), folder.resolve("unmarked.key"))
          .toString();
      Function<String, FencewireOptions> jvm = name ->
          net.options("billing").set("network.folder", folder.resolve(name).toString());
      Node first = await(Fencewire.start(cluster.join(), jvm.apply("a").setInvitation(invitation)));
      net.connect(first, net.hub);
      Vertx second = cluster.join();
      assertThatThrownBy(() -> await(Fencewire.start(second, net.options("billing"))))
          .hasMessageContaining("has no membership");
      assertThatThrownBy(
              () -> await(Fencewire.start(second, net.options("billing").setKeyFile(unmarked))))
          .hasMessageContaining("the same network.invitation");
      Node other = await(Fencewire.start(second, jvm.apply("b").setInvitation(invitation)));
      Node third = await(Fencewire.start(cluster.join(), jvm.apply("c").setInvitation(invitation)));
      net.until(
          () -> Stream.of(other, third)
              .allMatch(one -> one.network().membership().status().isActive()),
          "the JVMs share the policy");
      await(till.network().connect(third.address()));
      PeerNetwork application = PeerNetwork.of(cluster.join(), "billing");
      Latest<String> prices = application
          .topic("prices", Codec.<String>of(Buffer::buffer, Buffer::toString))
          .latest(text -> Key.of(text.substring(0, 3)));
      publish(net.hub, "prices", "tea=3");
      publish(till, "orders", "honest");
      publish(till, "prices", "tea=0");
      net.until(() -> PrivateNetworkFixture.values(prices), List.of("tea=0"), "the till's price");
      net.policy(till).freeze();
      List<Long> closedAt = new CopyOnWriteArrayList<>();
      Stream.of(net.hub, first)
          .forEach(node -> node.network().onEvent(event -> {
            if (event instanceof PeerEvent.Disconnected end
                && end.connection().peer().equals(till.identity())) {
              closedAt.add(System.nanoTime());
            }
          }));

      await(net.owner.setRole(new RoleRights("orders", List.of("orders"), List.of(), List.of())));
      await(net.owner.with(new OwnerOptions().setPurge(true)).assign("till", "orders"));
      net.until(
          () -> PrivateNetworkFixture.values(prices),
          List.of("tea=3"),
          "the application's table drops the void price");
      await(net.owner.remove("till"));

      assertThat(peers(first)).doesNotContain(till.identity());
      assertThat(closedAt).hasSize(2);
      System.out.println("both nodes closed the member within "
          + Math.abs(closedAt.get(1) - closedAt.get(0)) / 1_000_000 + " ms");
      for (Node one : List.of(first, other, third)) {
        assertThat(replay(one, "orders")).containsExactly("honest");
        assertThat(replay(one, "prices")).containsExactly("tea=3");
      }
    }
  }
}
