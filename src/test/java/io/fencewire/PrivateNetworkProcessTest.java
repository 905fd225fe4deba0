package io.fencewire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.policy.Invitation;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of a private network, with the real program. */
@Tag("process")
class PrivateNetworkProcessTest {
  @TempDir
  private Path folder;

  private final List<String> output = new ArrayList<>();

  @Test
  void aMemberIsInvitedJoinsAndIsRemovedAndNoOutputHasAnInvitation() throws IOException {
    int port = PortAllocator.reserve();
    String owner = "--owner=" + folder.resolve("shops");
    String first =
        invitation(run(0, "network", "create", "shops", "--bootstrap=127.0.0.1:" + port, owner));
    try (Jvm hub = node("hub", port, first)) {
      String atHub = admin(hub, "first");
      run(0, "role", "set", "till", "--publish=orders.*", owner);
      String second = invitation(run(0, "member", "invite", "anna", "--role=till", owner));
      output.clear();
      try (Jvm anna = node("anna", 0, second)) {
        String atAnna = admin(anna, "anna");
        String token = "--token-file=" + folder.resolve("token");

        run(0, "publish", "orders.berlin", "milk", "--copies=1", atAnna, token);
        assertThat(run(1, "publish", "prices", "1", atAnna, token))
            .contains("may not publish on 'prices'");
        assertThat(run(0, "peer", "list", atHub, token))
            .containsPattern("MEMBER +ROLE +PATH\n(.*\n)*.* anna +till");
        assertThat(run(0, "member", "remove", "anna", owner))
            .contains("anna is removed", "answered: first", "1 batch stays valid");
        assertThat(run(1, "publish", "orders.berlin", "tea", atAnna, token))
            .contains("member 'anna'", "may not publish");
        assertThat(run(0, "subscribe", "orders.berlin", "--from-start", "--once", atHub, token))
            .matches("milk(\\Rnote: the replay may be incomplete.*)?");

        Path flight = folder.resolve("flight.jsonl");
        run(0, "flight", "save", flight.toString(), atAnna, token);
        output.add(Files.readString(flight));
        for (Jvm node : List.of(anna, hub)) {
          node.terminate();
          node.exitCode(30);
          output.addAll(node.said());
        }
      }
      String all = String.join("\n", output);
      assertThat(all).contains(" DEBUG ");
      for (String text : List.of(first, second)) {
        Bytes seed = Objects.requireNonNull(
            Invitation.parse(text, Invitation.Kind.INVITATION).seed());
        assertThat(all)
            .doesNotContain(
                "fwinv", text.substring(70, 90), HexFormat.of().formatHex(seed.toArray(), 0, 8));
      }
    }
  }

  private Jvm node(String name, int port, String invitation) throws IOException {
    JsonObject conf = new JsonObject()
        .put("node", name)
        .put("key", folder.resolve(name + ".key").toString())
        .put("listen", JsonObject.of("port", port))
        .put("network", JsonObject.of("invitation", invitation))
        .put("peers", JsonObject.of("addressBook", ""))
        .put("storage", JsonObject.of("directory", folder.resolve(name).toString()))
        .put(
            "gossip",
            JsonObject.of(
                "linger",
                "1s",
                "retention",
                JsonArray.of(JsonObject.of("topic", "orders.*", "keep", "16MiB"))))
        .put(
            "admin",
            JsonObject.of(
                "enabled", true, "port", 0, "tokenFile", folder.resolve("token").toString()));
    return Jvm.start(List.of("-Dfencewire.log=debug"), "-conf", conf.encode());
  }

  /** Waits until the node is a member and has an admin port, in either order. */
  private static String admin(Jvm node, String member) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    String option = "";
    boolean isMember = false;
    while (option.isEmpty() || !isMember) {
      assertThat(System.nanoTime() - deadline).as("%s has joined", member).isNegative();
      String line = node.await("");
      isMember |= line.contains("this node is member '" + member + "'");
      if (line.contains("admin port of")) {
        option = "--admin=" + line.substring(line.lastIndexOf(' ') + 1);
      }
    }
    return option;
  }

  private static String invitation(String printed) {
    return printed.lines().filter(line -> line.startsWith("fwinv1")).findFirst().orElseThrow();
  }

  private String run(int code, String... args) throws IOException {
    try (Jvm command = Jvm.start(List.of(), args)) {
      int actual = command.exitCode(60);
      String said = String.join("\n", command.said());
      assertThat(actual).as(said).isEqualTo(code);
      output.add(said);
      return said;
    }
  }
}
