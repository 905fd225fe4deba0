package io.fencewire.app.cli;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.OwnerReport;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.PolicySamples;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of an owner and of a member, against real nodes. */
class MemberCommandsTest {
  @TempDir
  private Path folder;

  @SuppressWarnings("NullAway.Init")
  private PrivateNetworkFixture network;

  @BeforeEach
  void start() {
    network = new PrivateNetworkFixture(folder);
    await(network
        .hub
        .network()
        .handle("stock", request -> Future.succeededFuture(Buffer.buffer("7"))));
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
  @Tag("slow")
  void aRemovalNamesWhoAnsweredAndExitsWithOneForASilentReplica() {
    Node anna = network.join(network.options("anna"), "member");
    Node archive = network.join(network.replica("archive"), "relay");
    PrivateNetworkFixture.publish(anna, "orders", "milk");
    network.until(
        () -> PrivateNetworkFixture.replay(network.hub, "orders"),
        List.of("milk"),
        "the hub has it");
    assertThat(succeed("member list"))
        .containsPattern("archive +relay +active +open +" + archive.identity() + " +yes +1\\.3");
    await(archive.close());

    CommandRun refused = run("member remove anna");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err())
        .contains("replica 'archive'", "fencewire member held")
        .contains("member remove is incomplete: ")
        .doesNotContain("failed");
    assertThat(refused.out().lines())
        .containsExactly(
            "anna is removed; policy 1.5",
            "answered: first (" + network.hub.identity().brief() + ")",
            "silent, and passed over: archive (" + archive.identity().brief() + ")",
            "1 batch stays valid");
    assertThat(run("member resume anna").err()).contains("add --force").hasLineCount(1);
    succeed("network prune --manifests 1");
    JsonObject list = new JsonObject(succeed("member list --json --offline"));
    assertThat(list.getJsonArray("members")).hasSize(2);
    assertThat(list.getJsonArray("manifests")).isEmpty();

    succeed("member remove archive");
    assertThat(run("member suspend archive").out()).startsWith("archive stays removed");
    assertThat(run("member suspend " + archive.identity()).out()).contains("stays removed");
    assertThat(succeed("member held")).containsPattern("orders .* milk");
    succeed(
        "member approve " + new JsonObject(succeed("member held --json")).getString("fingerprint"));
    assertThat(succeed("member held")).contains("nothing back");
  }

  @Test
  @Tag("slow")
  void aChangedRoleNamesTheRightsThatItLoses() {
    succeed("role set till --publish orders --publish receipts/anna --request stock");
    succeed("member invite anna --role till");

    CommandRun changed = run("role set till --publish receipts/* --request stock");

    assertThat(changed.code()).as(changed.err()).isZero();
    assertThat(changed.err()).contains("no longer include: publish 'orders'. ");
  }

  @Test
  @Tag("slow")
  void aRequestJoinsByInvitationOrByAStoredMembership() {
    Path key = folder.resolve("till.key");
    String identity = succeed("keygen --out " + key);
    succeed("role set till --request stock");
    String invitation = succeed("member invite anna --role till");

    assertThat(succeed(
            "request --invitation " + invitation + " --key-file " + key + " --topic stock milk"))
        .isEqualTo("7");
    assertThat(succeed("member pin anna")).contains("pinned: " + identity);
    assertThat(succeed(
            "request --key-file " + key + " --peer " + network.hub.identity() + " stock milk"))
        .isEqualTo("7");
    CommandRun denied = run("request --key-file " + key + " --topic prices milk");
    assertThat(denied.code()).isEqualTo(1);
    assertThat(denied.err()).contains("role 'till' of member 'anna' may not request on 'prices'");

    succeed("member suspend " + identity);
    assertThat(run("request --key-file " + key + " --topic stock milk").code()).isEqualTo(1);
    succeed("member resume anna");
    succeed("member role anna relay");
    assertThat(run("request --key-file " + key + " --topic stock milk").err())
        .contains("role 'relay'");
  }

  @Test
  void theVariableServesARequestAndACrawl() {
    Map<String, String> environment = Map.of(MembershipOptions.VARIABLE, network.firstInvitation);
    String hub = network.hub.address();

    assertThat(CommandRun.of(environment, "request", hub, "stock", "milk").out().strip())
        .isEqualTo("7");
    assertThat(CommandRun.of(environment, "request", "--topic", "stock", "milk")
            .out()
            .strip())
        .isEqualTo("7");
    CommandRun crawl = CommandRun.of(environment, "peer", "crawl", hub, "--full");
    assertThat(crawl.code()).as(crawl.toString()).isZero();
    assertThat(crawl.out()).contains(network.hub.identity().toString());
    assertThat(
            CommandRun.of(environment, "request", "--network-name", "other", hub, "stock", "milk")
                .err())
        .contains("is for network");
    assertThat(run("request " + hub + " stock milk").err()).contains("needs --invitation");
  }

  @Test
  void anAddedKeyJoinsAndAnotherDoesNot() {
    Path key = folder.resolve("bob.key");
    String request = "request --topic stock milk --invitation "
        + succeed("member add " + succeed("keygen --out " + key) + " bob");

    assertThat(succeed(request + " --key-file " + key)).isEqualTo("7");
    assertThat(run(request).code()).isEqualTo(1);
  }

  @Test
  void aRecoveryIntoANewFolderNamesTheApproval() {
    String recover = "network recover --root owner/root.key --owner new";
    CommandRun asked = run(recover);
    Matcher hint =
        Pattern.compile("hint: to approve it, add (--approve \\w+)").matcher(asked.err());

    assertThat(asked.code()).isEqualTo(1);
    assertThat(hint.find()).as(asked.err()).isTrue();
    assertThat(succeed(recover + " " + hint.group(1))).endsWith("has a new owner key; policy 2.1");
  }

  @Test
  void aMemberThatHasMovedIsNamedWithPeer() {
    succeed("member list");
    await(network.hub.close());
    Node moved = network.start(network.replica("hub"));

    CommandRun run = run("member invite anna");
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("add --peer ADDRESS", "add --offline");
    assertThat(succeed("member invite anna --peer " + moved.address())).startsWith("fwinv1");
  }

  @Test
  @Tag("slow")
  void anUpgradeNeedsNoSilentMemberAndThenAddressesReachTheMembers() {
    Node till = network.join(network.options("till"), "member");
    await(till.close());
    assertThat(run("network bootstrap " + network.hub.address()).err())
        .contains("members don't learn", "network upgrade");

    CommandRun unlearned = run("network bootstrap 127.0.0.1:1");
    assertThat(unlearned.code()).isOne();
    assertThat(unlearned.err()).contains("nothing was changed", "members don't learn");

    assertThat(succeed("member list --offline")).contains("format 1");
    succeed("network upgrade");
    assertThat(succeed("member list --offline")).contains("format 2");

    await(network.hub.close());
    assertThat(run("network bootstrap 127.0.0.1:1").code()).isOne();
    CommandRun offline = run("network bootstrap 127.0.0.1:1 --offline");
    assertThat(offline.code()).isZero();
    assertThat(offline.err()).contains("no member was reached");
    Node moved = network.start(network.replica("hub"));
    succeed("network bootstrap " + moved.address());
    assertThat(network.policy(moved).current().policy().bootstrap())
        .hasToString("[" + moved.address() + "]");
  }

  @Test
  void aHundredSilentNodesTakeOneShortLine() {
    List<PeerId> silent = IntStream.range(0, 100).mapToObj(PolicySamples::id).toList();
    assertThat(OwnerReportFormatter.change(
            "done", new OwnerReport("1.2", true, 0, List.of(), silent, List.of()), List.of()))
        .hasSizeLessThan(300)
        .endsWith("and 90 more");
  }
}
