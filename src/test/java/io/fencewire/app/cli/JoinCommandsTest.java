package io.fencewire.app.cli;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.OwnThread;
import io.fencewire.PortAllocator;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.RoleOptions;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.peer.Judgement;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code publish} and {@code subscribe} without a running node. */
@Tag("slow")
class JoinCommandsTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private static CommandRun run(String line) {
    return CommandRun.of(Map.of(), line.split(" "));
  }

  private static String succeed(String line) {
    CommandRun run = run(line);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }

  private static void assertFails(String line, String cause) {
    CommandRun run = run(line);
    assertThat(run.err()).contains(cause);
    assertThat(run.out()).isEmpty();
    assertThat(run.code()).isEqualTo(1);
  }

  @Test
  void aNodeWithoutADirectoryHasTheMessageAndReplaysIt() {
    Node node = await(Fencewire.start(vertx));
    String join = " --bootstrap " + node.address();
    succeed("publish news one --message-key a" + join);
    assertThat(succeed("subscribe news --from-start --once --headers" + join).lines())
        .containsExactly("[key=a] one");
    await(Future.all(IntStream.range(0, 900)
        .mapToObj(i -> node.network().publish("many", Buffer.buffer("m" + i)))
        .toList()));
    assertThat(succeed("subscribe --pattern m* --from-start --once" + join)).hasLineCount(900);
    assertThat(succeed("subscribe many --last 1 --once" + join).lines()).containsExactly("m899");
    assertFails("publish news two --copies 1 --timeout 1s" + join, "0 of 1 copies");
    assertThat(run("publish news x --ttl soon" + join).code()).isEqualTo(2);
  }

  @Test
  void publishFailsUnlessAPeerTakesTheMessage() {
    Node node = await(Fencewire.start(vertx));
    await(node.network().validate("news", message -> Future.succeededFuture(Judgement.REJECT)));
    Node edge = await(Fencewire.start(vertx, new FencewireOptions().set("gossip.edge", true)));
    String publish = "publish news one --timeout 1s --bootstrap ";
    assertFails(publish + PortAllocator.reserve(), "check that a node runs there");
    assertFails(publish + node.address() + " --network-name other", "--invitation");
    assertFails(publish + node.address(), "no peer has confirmed");
    assertFails(publish + edge.address(), "no peer has confirmed");
  }

  @Test
  void aSubscriberGetsNewMessagesOnceItIsReadyAndReportsALostPeer() throws Exception {
    Node node = await(Fencewire.start(vertx));
    publish(node, "news", "old");
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] args = {"subscribe", "news", "--timeout=1s", "--bootstrap", node.address()};
    CompletableFuture<Integer> code = OwnThread.supply(() -> CommandParser.commandLine(
            new Surroundings(Map.of(), Map.of(), ""), launch -> -1, args)
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(args));
    Patience.until(() -> err.toString().contains("subscribed to 'news'"), err::toString);
    publish(node, "news", "new");
    Patience.until(() -> out.toString().contains("new"), err::toString);
    await(node.network()
        .disconnect(await(node.network().peers()).get(0).connection().token()));
    publish(node, "news", "meanwhile");
    Patience.until(() -> out.toString().contains("meanwhile"), err::toString);
    await(node.close());

    assertThat(code.get(30, TimeUnit.SECONDS)).isEqualTo(1);
    assertThat(out.toString().lines()).containsExactly("new", "meanwhile");
    assertThat(err.toString())
        .containsSubsequence("lost peer", "connected again", "lost peer", "no peer for 1s");
  }

  @Test
  void endedCommandsDelayNoPinAndNoRemoval(@TempDir Path folder) {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder, 2)) {
      await(network.owner.setRole(new RoleOptions("till").addPublish("orders").addRead("prices")));
      String anna = " --data " + folder.resolve("anna");
      succeed(
          "publish orders one --invitation " + await(network.owner.invite("anna", "till")) + anna);
      assertFails("publish prices 0" + anna, "may not publish");
      assertFails("subscribe orders" + anna, "may not read");
      assertThat(succeed(
                  "subscribe orders --from-start --once --invitation " + network.firstInvitation)
              .lines())
          .containsExactly("one");

      assertThat(await(network.owner.pin("anna")).pinned()).hasSize(1);
      assertThat(await(network.owner.remove("anna")).silent()).isEmpty();
      assertFails("publish orders two" + anna, "admitted");
      assertThat(replay(network.hub, "orders")).containsExactly("one");
    }
  }

  @Test
  void aMissingCopyNamesTheFlagThatGetsIt(@TempDir Path folder) {
    Node node = await(
        Fencewire.start(vertx, new FencewireOptions().setStorageDirectory(folder.toString())));
    String publish = "publish news one --bootstrap " + node.address();
    String flag = " --replica " + node.identity();

    assertThat(run(publish + " --copies 1 --timeout 1s").err())
        .contains(flag)
        .doesNotContain("replication continues");
    succeed(publish + flag);
  }

  @Test
  void aDirectoryWithoutAMembershipIsNamedAndNotCreated(@TempDir Path folder) {
    Path typo = folder.resolve("typo");

    assertThat(run("publish news one --data " + typo).err()).contains(typo + " has no membership");
    assertThat(typo).doesNotExist();
  }
}
