package io.fencewire.released;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Membership;
import io.fencewire.api.NetworkReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.house.Platform;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The folders of a member and an owner of the third release open whole. */
@Tag("slow")
class ThirdFolderTest {
  private static final Path SOURCE = FilesTest.FOLDER.resolve("third");
  private static final PeerId BAKER =
      PeerId.parse("292658c291547ab24393a408230472d28285f54dfceaceb832c8ff552f7d5a92");
  private static final PeerId THIEF =
      PeerId.parse("9bde24c48d70c53253dba1552961bc4b6281fba5113c2ef7eb64a712ec24565a");

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node open() throws IOException {
    return openWithout("");
  }

  private Node openWithout(String endings) throws IOException {
    try (Stream<Path> files = Files.walk(SOURCE)) {
      for (Path file : files.skip(1).toList()) {
        if (!file.toString().matches(".*[.](" + endings + ")")) {
          Path copy = Files.copy(file, folder.resolve(SOURCE.relativize(file)));
          Platform.setMode(copy, "rwx------");
        }
      }
    }
    return startShop();
  }

  private Node startShop() {
    return start(new FencewireOptions()
        .setKeyFile(path("node.key"))
        .set("network.folder", path("network"))
        .set("storage.directory", path("messages")));
  }

  private Node start(FencewireOptions options) {
    return await(
        Fencewire.start(vertx, options.set("peers.outbound", 0).set("gossip.linger", "1s")));
  }

  /** An empty node joins by the invitation. Alone, a member waits long before it is caught up. */
  private Node withPeer(Node shop) throws IOException {
    Node anna = start(new FencewireOptions()
        .setName("anna")
        .setInvitation(Files.readString(folder.resolve("invitation.txt")).strip()));
    await(anna.network().connect(shop.address()));
    return shop;
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "idx|state"})
  void allSegmentsAreReplayedWithTheMessageThatTheManifestKeeps(String missing) throws IOException {
    Node shop = withPeer(openWithout(missing));

    assertThat(replay(shop, "orders"))
        .hasSize(7)
        .contains("thief 1")
        .containsSubsequence("shop 1", "shop 2", "shop 3")
        .containsSubsequence("baker 1", "baker 2", "baker 3");
    assertThat(replay(shop, "weather")).containsExactly("rain", "sun");
    assertThat(replay(shop, "archive")).containsExactly("old 1", "old 2", "old 3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"billing", "audit"})
  void aReaderContinuesAtItsOffsetsOrItsStart(String reader) throws IOException {
    List<String> heard = new CopyOnWriteArrayList<>();
    Promise<Void> last = Promise.promise();
    await(open().network().read("orders", reader, order -> {
      heard.add(order.body().toString());
      if (heard.containsAll(List.of("shop 3", "baker 3"))) {
        last.tryComplete();
      }
      return Future.succeededFuture();
    }));
    await(last.future());

    assertThat(heard).hasSize(2);
  }

  @Test
  void aDeadLetterIsListed() throws IOException {
    assertThat(await(open().network().reader("orders", "billing").deadLetters()))
        .extracting(letter -> letter.message().body().toString(), DeadLetter::reason)
        .containsExactly(tuple("baker 2", DeadLetter.Reason.FAILED));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "log|idx"})
  void aTableHasItsUpdatesAndRemovals(String missing) throws IOException {
    Latest<JsonObject> prices = withPeer(openWithout(missing))
        .network()
        .topic("prices", Codec.json())
        .latest(price -> price.containsKey("cents")
            ? Key.of(price.getString("article"))
            : Key.removed(price.getString("article")));
    await(prices.complete());

    assertThat(prices.keys()).containsExactlyInAnyOrder("tea", "bread");
    assertThat(prices.get("tea").getInteger("cents")).isEqualTo(320);
  }

  @Test
  void theCopiesOfAnOfflineReplicaStillCount() throws IOException {
    await(open().network().flush(new PublishOptions().setReplicas(BAKER)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeadLetterIsJudgedByItsBatchAlsoWhenThatIsGone(boolean isPurge) throws IOException {
    Node shop = open();
    NetworkOwner owner = await(NetworkOwner.open(vertx, path("owner")));
    await(owner.setBootstrap(shop.address().toString()));
    await(owner.with(new OwnerOptions().setForce(true).setPurge(isPurge)).remove("baker"));
    await(shop.close());
    try (Stream<Path> files = Files.list(folder.resolve("messages"))) {
      for (Path file :
          files.filter(one -> one.toString().matches(".*[.](log|idx|state)")).toList()) {
        Files.delete(file);
      }
    }

    ReaderAdmin billing = startShop().network().reader("orders", "billing");

    assertThat(await(billing.deadLetters())).hasSize(isPurge ? 0 : 1);
    assertThat(await(billing.retryAll())).isEqualTo(isPurge ? 0 : 1);
  }

  @Test
  void aDeadLetterThatTheRemovalHasNotSeenIsKeptWithItsBatch() throws IOException {
    Node shop = openWithout("letters");
    NetworkOwner owner = await(NetworkOwner.open(vertx, path("owner")));
    await(owner.setBootstrap(shop.address().toString()));
    await(owner.with(new OwnerOptions().setForce(true)).remove("baker"));
    await(shop.close());
    String letters = "messages/4b30d82670787155d899316720435225.letters";
    Files.copy(
        SOURCE.resolve(letters), folder.resolve(letters), StandardCopyOption.REPLACE_EXISTING);

    assertThat(await(startShop().network().reader("orders", "billing").deadLetters()))
        .hasSize(1);
  }

  @Test
  void theStoreKeepsItsId() throws IOException {
    await(open().close());

    assertThat(Files.readAllBytes(folder.resolve("messages/store.state")))
        .startsWith(Files.readAllBytes(SOURCE.resolve("messages/store.state")));
  }

  @Test
  void thePolicyAndTheMetNodesAreKnown() throws IOException {
    Membership members = openWithout("log|idx|table").network().membership();

    assertThat(members.status()).isEqualTo(new MemberStatus("first", "member", MemberState.ACTIVE));
    assertThat(members.status(BAKER).name()).isEqualTo("baker");
    assertThat(members.status(THIEF).state()).isEqualTo(MemberState.REMOVED);
  }

  @Test
  void theInvitationAndBothKeysStillWork() throws IOException {
    Node shop = withPeer(open());

    NetworkOwner owner = await(NetworkOwner.open(vertx, path("owner")));
    await(owner.setBootstrap(shop.address().toString()));
    await(owner.invite("ben", "till"));
    await(NetworkOwner.recover(vertx, path("owner"), path("owner/root.key"), new OwnerOptions()));

    NetworkReport report = await(NetworkOwner.open(vertx, path("owner"))
        .compose(
            recovered -> recovered.with(new OwnerOptions().setOffline(true)).list()));
    assertThat(report.version()).startsWith("2.");
    assertThat(report.manifests()).containsExactly(1);
    assertThat(report.members())
        .extracting(member -> member.status().name())
        .containsExactlyInAnyOrder("first", "baker", "thief", "anna", "ben");
  }
}
