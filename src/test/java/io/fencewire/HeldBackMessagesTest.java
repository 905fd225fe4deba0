package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static io.fencewire.PrivateNetworkFixture.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.HeldBackReport;
import io.fencewire.api.Latest;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.SyncMessage;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What only a silent replica has is held back until the owner approves it. */
@Tag("slow")
class HeldBackMessagesTest {
  @TempDir
  Path folder;

  private static List<String> bodies(HeldBackReport report) {
    return report.batches().stream()
        .flatMap(batch -> batch.messages().stream())
        .map(one -> one.body().toString().strip())
        .toList();
  }

  @Test
  void approvedMessagesReachReadersReplaysAndTables() {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder)) {
      Node office = net.join(net.replica("office"), "member");
      Node till = net.connect(net.join(net.options("till"), "member"), office);
      await(net.hub.close());
      for (String text : List.of("milk=1" + " ".repeat(70_000), "tea=2", "jam=3")) {
        await(till.network()
            .publish(
                "prices",
                Buffer.buffer(text),
                new PublishOptions().setReplicas(office.identity())));
      }
      await(till.close());
      await(office.close());
      net.hub = net.start(net.hubOptions());
      Latest<String> prices = table(net.hub, "prices");
      List<String> booked = new CopyOnWriteArrayList<>();
      await(net.hub.network().read("prices", "billing", one -> {
        booked.add(one.body().toString().strip());
        return Future.succeededFuture();
      }));

      assertThatThrownBy(() -> await(net.owner.remove("till")))
          .isInstanceOf(SilentReplicaException.class);
      await(net.connect(net.start(net.replica("office")), net.hub).close());
      Node back = net.connect(net.start(net.replica("office")), net.hub);
      assertThat(await(net.owner.remove("till")).keptBatches()).isZero();
      HeldBackReport held = await(net.owner.heldBack("till"));
      assertThat(bodies(held)).containsExactly("milk=1", "tea=2", "jam=3");
      assertThat(held.batches().get(0).replicas()).containsExactly(back.identity());
      assertThat(replay(net.hub, "prices")).isEmpty();

      assertThatThrownBy(() -> await(net.owner.approve("00".repeat(16))))
          .hasMessageContaining("last list");
      await(net.owner.approve(held.batches().get(0).hash()));
      net.until(() -> booked, List.of("milk=1"), "one is approved");
      HeldBackReport rest = await(net.owner.heldBack());
      assertThat(bodies(rest)).containsExactly("tea=2", "jam=3");
      assertThatThrownBy(() -> await(net.owner.approve(held.fingerprint())))
          .hasMessageContaining("last list");
      await(net.owner.approve(rest.fingerprint()));
      net.until(() -> booked, bodies(held), "all are approved");
      net.until(() -> PrivateNetworkFixture.values(prices).size(), 3, "the table has them");
      assertThat(replay(net.hub, "prices")).hasSize(3);
    }
  }

  @Test
  void onlyTheOwnerGetsThemAlsoFromATable() {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder, 2)) {
      Node screen = net.join(net.options("screen"), "member");
      Latest<String> prices = table(screen, "prices");
      publish(net.join(net.options("till"), "member"), "prices", "milk=1");
      net.until(() -> PrivateNetworkFixture.values(prices), List.of("milk=1"), "the price");
      await(net.owner.with(new OwnerOptions().setPurge(true)).remove("till"));

      assertThat(await(
                  net.owner.with(new OwnerOptions().setPeers(screen.address())).heldBack())
              .batches()
              .get(0)
              .replicas())
          .containsExactlyInAnyOrder(net.hub.identity(), screen.identity());
      NodeBus bus = new NodeBus(net.vertx, screen.name());
      SyncMessage.PullRequest pull = new SyncMessage.PullRequest(
          List.of(SyncMessage.PullRequest.HELD_BACK_START),
          1_000,
          Long.MAX_VALUE,
          SyncMessage.PullRequest.HELD_BACK);
      assertThat(await(bus.askHere(
                  bus.addresses().history(bus.jvm()),
                  new SyncMessage.SendRequest(
                      new SyncMessage.ReplicaAddress(net.hub.identity(), ""), 0, pull),
                  10_000,
                  SyncMessage.class))
              .toString())
          .contains("only the owner");
    }
  }

  @Test
  void aManifestIsDroppedOnceNoReplicaStoresItsBatches() {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder, 2)) {
      Node till = net.join(net.options("till"), "member");
      await(till.network()
          .publish(
              "orders",
              Buffer.buffer("milk"),
              new PublishOptions().setReplicas(net.hub.identity())));
      await(net.owner.remove("till"));
      await(net.owner.prune(0));
      assertThat(replay(net.hub, "orders")).containsExactly("milk");

      net.join(net.replica("office"), "relay");
      await(net.owner.suspend("office"));
      await(net.hub.close());
      net.hub = net.start(
          net.hubOptions().set("storage.directory", folder.resolve("empty").toString()));
      await(net.owner.prune(0));
      assertThat(net.policy(net.hub).current().manifests())
          .as("the office is silent")
          .hasSize(1);
      await(net.owner.remove("office"));
      await(net.owner.prune(0));
      assertThat(net.policy(net.hub).current().manifests()).isEmpty();
    }
  }

  private static void pay(PrivateNetworkFixture net, Node meter, String text) {
    await(meter
        .network()
        .publish(
            "fees", Buffer.buffer(text), new PublishOptions().setReplicas(net.hub.identity())));
  }

  private void restartWithoutBatches(PrivateNetworkFixture net) throws IOException {
    await(net.hub.close());
    try (Stream<Path> files = Files.list(folder.resolve("hub"))) {
      for (Path file :
          files.filter(one -> one.toString().matches(".*[.](log|idx|state)")).toList()) {
        Files.delete(file);
      }
    }
    net.hub = net.start(net.hubOptions());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeadLetterOutlivesItsBatchUntilAPurge(boolean isEvictedFirst) throws IOException {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder, 2)) {
      Supplier<Integer> letters =
          () -> await(net.hub.network().reader("fees", "billing").deadLetters()).size();
      await(net.hub
          .network()
          .read(
              "fees",
              "billing",
              new ReaderOptions().setMaxAttempts(1),
              one -> Future.failedFuture("no tariff")));
      Node meter = net.join(net.options("meter"), "member");
      pay(net, meter, "2.50");
      net.until(letters, 1, "the letter");
      await(meter.close());
      if (isEvictedFirst) {
        restartWithoutBatches(net);
      }

      // By its identity, so that the prune keeps the name.
      assertThat(await(net.owner.remove(meter.identity().toString())).keptBatches())
          .isOne();
      restartWithoutBatches(net);
      await(net.owner.prune(0));
      assertThat(letters.get()).isOne();

      await(net.owner
          .with(new OwnerOptions().setPurge(true))
          .remove(meter.identity().toString()));
      assertThat(letters.get()).isZero();
      assertThat(warningsOfList(net)).anyMatch(text -> text.contains("revoked dead letters"));
    }
  }

  private static List<String> warningsOfList(PrivateNetworkFixture net) {
    List<String> warnings = new CopyOnWriteArrayList<>();
    await(net.owner.with(new OwnerOptions().setWarningHandler(warnings::add)).heldBack("meter"));
    return warnings;
  }

  @Test
  void theListCountsWhatRetentionHasEvicted() {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder, 2)) {
      await(net.hub.close());
      net.hub = net.start(net.hubOptions().set("storage.maxBytes", 1 << 20));
      pay(net, net.join(net.options("meter"), "member"), "2.50");
      await(net.owner.with(new OwnerOptions().setPurge(true)).remove("meter"));
      assertThat(warningsOfList(net)).isEmpty();

      Node other = net.join(net.options("other"), "member");
      for (int i = 0; i < 30; i++) {
        pay(net, other, " ".repeat(60_000));
      }
      await(net.owner.remove("other"));

      assertThat(warningsOfList(net)).anyMatch(text -> text.contains("has evicted 1 held-back"));
    }
  }
}
