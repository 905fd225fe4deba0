package io.fencewire.app.cli;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.OwnThread;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.NetworkReport;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands take the name of a member in place of an identity, also in their new spellings. */
class MemberNameArgumentTest {
  @TempDir
  private Path folder;

  @SuppressWarnings("NullAway.Init")
  private PrivateNetworkFixture network;

  private String admin = "";

  @BeforeEach
  void start() {
    network = new PrivateNetworkFixture(folder, 2);
    AdminVerticle port = new AdminVerticle(AdminOptions.at(0), List.of("hub"), new JsonObject());
    await(network.vertx.deployVerticle(port));
    admin = " --admin " + port.port();
  }

  @AfterEach
  void stop() {
    network.close();
  }

  private CommandRun run(String line) {
    return CommandRun.in(folder, line.split(" ", -1));
  }

  private String succeed(String line) {
    CommandRun run = run(line);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out().strip();
  }

  @Test
  void aRunningNodeFindsAMembersNodeAlsoAfterItHasLeft() {
    Node anna = network.join(network.replica("anna"), "member");
    await(anna.network().handle("stock", request -> Future.succeededFuture(Buffer.buffer("7"))));

    assertThat(succeed("request --peer anna stock tea" + admin)).isEqualTo("7");
    succeed("publish orders tea --replica anna" + admin);
    assertThat(PrivateNetworkFixture.replay(anna, "orders")).containsExactly("tea");
    assertThat(succeed("disconnect anna" + admin)).startsWith("disconnected ");
    await(anna.close());
    assertThat(succeed("peer explain anna" + admin)).startsWith(anna.identity() + ": ");
    assertThat(succeed("ban anna 1h" + admin)).isEqualTo("banned " + anna.identity());
  }

  @Test
  void aNameWithoutExactlyOneNodeIsRefusedWithTheReason() {
    String invitation = await(network.owner.invite("tills", "member"));
    assertThat(run("ban tills 1h" + admin).err()).contains("has met no node of member 'tills'");
    assertThat(run("ban tils 1h" + admin).err()).contains("knows no member of that name");

    Node one = network.connect(
        network.start(network.options("one").setInvitation(invitation)), network.hub);
    Node two = network.connect(
        network.start(network.options("two").setInvitation(invitation)), network.hub);
    network.until(
        () -> PrivateNetworkFixture.peers(network.hub)
            .containsAll(List.of(one.identity(), two.identity())),
        "both are connected");
    assertThat(run("ban tills 1h" + admin).err())
        .contains("has 2 nodes", one.identity().toString(), two.identity().toString());
  }

  @Test
  void aTemporaryNodeFindsAMemberToo() {
    await(network
        .hub
        .network()
        .handle("stock", request -> Future.succeededFuture(Buffer.buffer("7"))));

    assertThat(succeed("request --peer first stock tea --invitation "
            + await(network.owner.invite("anna", "member"))))
        .isEqualTo("7");
  }

  @Test
  void aTemporaryNodeFindsEachHubThatItDials() {
    Node second = network.join(network.replica("second"), "member");

    String invitation = await(network.owner.invite("anna", "member"));
    // The second dial passes only when the first has succeeded.
    Promise<Void> first = Promise.promise();
    ListenAddress behind = ListenAddress.parse(second.address());
    NetClient client = network.vertx.createNetClient();
    NetServer proxy = await(network
        .vertx
        .createNetServer()
        .connectHandler(socket -> {
          socket.pause();
          first
              .future()
              .compose(done -> client.connect(behind.port(), behind.ip()))
              .onSuccess(onward -> {
                socket.pipeTo(onward);
                onward.pipeTo(socket);
              });
        })
        .listen(0, "127.0.0.1"));
    CompletableFuture<String> published = OwnThread.supply(() -> succeed(
        "publish orders tea --replica first,second --copies 2 --bootstrap " + network.hub.address()
            + ",127.0.0.1:" + proxy.actualPort() + " --invitation " + invitation));
    network.until(
        () -> PrivateNetworkFixture.peers(network.hub).stream()
            .anyMatch(
                peer -> network.hub.network().membership().status(peer).name().equals("anna")),
        "the first dial succeeds");
    first.complete();

    assertThat(published.join()).isNotEmpty();
    assertThat(PrivateNetworkFixture.replay(second, "orders")).containsExactly("tea");
  }

  @Test
  void manyMembersArePinnedAllOrNone() {
    Node anna = network.join(network.options("anna"), "member");
    Node ben = network.join(network.options("ben"), "member");
    await(network.owner.invite("unused", "member"));

    assertThat(run("member pin anna unused ben").err())
        .contains("no further node has used the invitation of 'unused';");
    assertThat(succeed("member pin anna ben")).contains("the invitations of 2 members have ended");
    assertThat(await(network.owner.list()).members())
        .filteredOn(member -> !member.hasInvitation())
        .extracting(member -> member.status().name() + " "
            + member.nodes().stream().map(NetworkReport.NodeReport::identity).toList())
        .containsExactlyInAnyOrder(
            "anna [" + anna.identity() + "]", "ben [" + ben.identity() + "]");
  }

  @Test
  void aNodeThatWasNeverMetIsFoundOnceItsMemberIsPinned() {
    Node ben = network.join(network.options("ben").set("gossip.edge", true), "member");
    await(ben.network().handle("stock", request -> Future.succeededFuture(Buffer.buffer("7"))));
    String request = "request --peer ben stock tea --invitation "
        + await(network.owner.invite("anna", "member"));

    assertThat(run(request).err()).contains("has met no node of member 'ben'", "pin the member");
    succeed("member pin ben");
    assertThat(succeed(request)).isEqualTo("7");
  }

  @Test
  void theSubcommandsReachTheNode() {
    String invitation = await(network.owner.invite("anna", "member"));
    Path record = folder.resolve("flight.jsonl");

    assertThat(
            succeed("peer crawl " + network.hub.address() + " --full --invitation " + invitation))
        .contains(network.hub.identity().toString());
    assertThat(succeed("flight save " + record + admin)).endsWith(" lines in " + record);
    assertThat(succeed("flight show " + record)).contains("connected");
    for (String noun : List.of("topic", "reader", "group", "table", "rule")) {
      assertThat(new JsonObject(succeed(noun + " list --json" + admin)).getJsonArray(noun + "s"))
          .isNotNull();
    }
  }
}
