package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.peers;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static io.fencewire.PrivateNetworkFixture.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.Latest;
import io.fencewire.api.MessageStream;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyEntry;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a removal leaves of a member, on real nodes. */
class MemberRemovalTest {
  @TempDir
  Path folder;

  private PrivateNetworkFixture net;

  @BeforeEach
  void start() {
    net = new PrivateNetworkFixture(folder);
  }

  @AfterEach
  void stop() {
    net.close();
  }

  private void awaitAt(Node node, String topic, String... messages) {
    net.until(() -> replay(node, topic), List.of(messages), node.name() + " has " + topic);
  }

  @Test
  @Tag("slow")
  void aNeighbourThatIgnoresThePolicyBringsNothingOfTheRemovedMember() {
    Node neighbour = net.join(net.replica("neighbour"), "member");
    Node till = net.connect(net.join(net.options("till"), "member"), neighbour);
    Latest<String> prices = table(net.hub, "prices");
    publish(net.hub, "prices", "milk=1");
    publish(till, "orders", "honest");
    awaitAt(net.hub, "orders", "honest");
    net.policy(neighbour).freeze();
    net.policy(till).freeze();

    OwnerReport report = await(net.owner.remove("till"));
    publish(till, "orders", "stolen");
    publish(till, "prices", "milk=0");
    awaitAt(neighbour, "orders", "honest", "stolen");
    awaitAt(neighbour, "prices", "milk=1", "milk=0");

    assertThat(report.keptBatches()).isOne();
    assertThat(peers(net.hub)).doesNotContain(till.identity()).contains(neighbour.identity());
    assertThat(replay(net.hub, "orders")).containsExactly("honest");
    assertThat(PrivateNetworkFixture.values(prices)).containsExactly("milk=1");
    Node newcomer = net.join(net.replica("newcomer"), "member");
    assertThat(replay(newcomer, "orders")).containsExactly("honest");
    Latest<String> copy = table(newcomer, "prices");
    await(copy.complete());
    assertThat(PrivateNetworkFixture.values(copy)).containsExactly("milk=1");
  }

  @Test
  @Tag("slow")
  void aNodeThatWasOffDropsWhatItTookFromTheRemovedMember() {
    Node office = net.join(net.replica("office"), "member");
    Node till = net.join(net.options("till"), "member");
    publish(net.hub, "prices", "tea=3");
    publish(till, "prices", "milk=1");
    awaitAt(office, "prices", "tea=3", "milk=1");
    await(office.close());
    net.policy(till).freeze();

    assertThatThrownBy(() -> await(net.owner.remove("till")))
        .hasMessageContaining("replica 'office'")
        .isInstanceOfSatisfying(
            SilentReplicaException.class,
            failure -> assertThat(failure.report().silent()).containsExactly(office.identity()));

    Node back = net.connect(net.start(net.replica("office")), till);
    Latest<String> prices = table(back, "prices");
    List<MessageId> invalidated = new CopyOnWriteArrayList<>();
    back.network().membership().onInvalidated(invalidated::add);
    List<MessageId> stolen =
        List.of(publish(till, "prices", "milk=0"), publish(till, "prices", "tea="));
    net.until(() -> PrivateNetworkFixture.values(prices), List.of("milk=0"), "the thief's prices");
    MessageStream<Buffer> paused = back.network().replay("prices").pause();
    net.until(
        () -> paused.status().state() != SyncStatus.State.SYNCING, "the paused replay has all");

    net.connect(back, net.hub);

    net.until(
        () -> PrivateNetworkFixture.values(prices),
        List.of("milk=1", "tea=3"),
        "the prices are restored");
    net.until(() -> Set.copyOf(invalidated), Set.copyOf(stolen), "the void messages are named");
    assertThat(invalidated).doesNotHaveDuplicates();
    assertThat(replay(back, "prices")).containsExactly("tea=3", "milk=1");
    List<String> late = new CopyOnWriteArrayList<>();
    paused.handler(message -> late.add(message.body().toString())).resume();
    publish(net.hub, "prices", "jam=2");
    net.until(
        () -> late, List.of("tea=3", "milk=1", "jam=2"), "the paused replay skips void messages");

    await(net.hub.close());
    await(till.close());
    await(back.close());
    Node alone = net.start(net.replica("office"));
    Latest<String> saved = table(alone, "prices");
    net.until(
        () -> PrivateNetworkFixture.values(saved),
        List.of("jam=2", "milk=1", "tea=3"),
        "the table after a restart");
    net.hub = net.start(net.hubOptions());
    assertThat(replay(net.connect(alone, net.hub), "prices"))
        .containsExactly("tea=3", "milk=1", "jam=2");
  }

  @Test
  @Tag("slow")
  void theRootKeyUndoesAThiefWhoRemovedEverybody() throws IOException, WireException {
    Node till = net.start(net.replica("till")
        .set("peers.outbound", 1)
        .setInvitation(await(net.owner.invite("till", "member"))));
    Latest<String> prices = table(net.hub, "prices");
    publish(till, "prices", "milk=1");
    net.until(() -> PrivateNetworkFixture.values(prices), List.of("milk=1"), "the price");
    Policy last = Objects.requireNonNull(net.policy(net.hub).current().policy());
    SigningIdentity thief = net.ownerKey();
    net.policy(net.hub)
        .offer(Policy.sign(
                last.network(),
                new Policy.Content(
                    last.content().owner(),
                    0xffffffffL,
                    last.content().roles(),
                    List.of(new PolicyEntry(
                        last.network().root(),
                        true,
                        new MemberStatus("root", "relay", MemberState.REMOVED))),
                    List.of()),
                thief)
            .bytes());
    net.until(() -> till.network().membership().status(), MemberStatus.UNKNOWN, "the till is out");
    net.until(() -> PrivateNetworkFixture.values(prices), List.of(), "all is void");
    await(net.hub.close());
    net.hub = net.start(net.hubOptions());
    Latest<String> reopened = table(net.hub, "prices");

    assertThatThrownBy(() -> await(net.owner.invite("bob", "member")))
        .hasMessageContaining("has not signed");
    String root = net.ownerFolder() + "/root.key";
    assertThatThrownBy(() ->
            await(NetworkOwner.recover(net.vertx, net.ownerFolder(), root, new OwnerOptions())))
        .hasMessageContaining("member root")
        .hasMessageContaining("force the recovery");
    OwnerReport report = await(NetworkOwner.recover(
        net.vertx, net.ownerFolder(), root, new OwnerOptions().setForce(true)));

    assertThat(report.version()).isEqualTo("2.1");
    net.until(() -> till.network().membership().status().isActive(), "the till is back");
    net.until(() -> PrivateNetworkFixture.values(reopened), List.of("milk=1"), "the table is back");
    awaitAt(net.hub, "prices", "milk=1");
    awaitAt(till, "prices", "milk=1");
    assertThat(await(net.owner.invite("bob", "member"))).startsWith("fwinv1");
  }

  @Test
  @Tag("slow")
  void aReplayWaitsAtAStoredMessageUntilItsManifestHasArrived() throws IOException {
    Node till = net.join(net.options("till"), "member");
    publish(till, "orders", "stolen");
    awaitAt(net.hub, "orders", "stolen");
    publish(net.hub, "orders", "honest");
    Manifest manifest = Manifest.of(List.of(Bytes.wrap(new byte[32])));
    PolicyState state = net.policy(net.hub);
    PolicyEditor draft =
        PolicyEditor.after(Objects.requireNonNull(state.current().policy()));
    draft
        .setState(draft.select("till", node -> null), MemberState.REMOVED)
        .addManifest(manifest.name());
    state.adopt(draft.sign(net.ownerKey()), List.of());
    List<String> seen = new CopyOnWriteArrayList<>();

    net.hub
        .network()
        .replay("orders")
        .caughtUpHandler(all -> seen.add("caught up"))
        .handler(message -> seen.add(message.body().toString()));

    net.until(() -> seen, List.of("honest"), "the other author is not held up");
    state.add(manifest);
    net.until(() -> seen, List.of("honest", "caught up"), "the void message is skipped");
  }
}
