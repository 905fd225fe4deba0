package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.FencewireOptions;
import io.fencewire.FleetFixture;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From a network of format 2 to a removed device, with the commands and real nodes. */
@Tag("slow")
class EnrollerCommandTest {
  @TempDir
  private Path folder;

  private CommandRun run(String... arguments) {
    return CommandRun.of(Map.of(), arguments);
  }

  private CommandRun owner(String... arguments) {
    return run(Stream.concat(
            Stream.of(arguments), Stream.of("--owner", folder.resolve("owner").toString()))
        .toArray(String[]::new));
  }

  private static String out(CommandRun run) {
    assertThat(run.code()).as(run.err()).isZero();
    return run.out().strip();
  }

  private FencewireOptions device(String directory, String image, String code) {
    return new FencewireOptions()
        .setName(directory)
        .setPreset(Preset.DEVICE)
        .setDataDirectory(folder.resolve(directory).toString())
        .setListen("127.0.0.1", 0)
        .setInvitation(image)
        .setEnrolCode(code)
        .set("gossip.linger", "1s");
  }

  @Test
  void aDeviceEnrolsFromTheImageAndIsRemovedByItsName() throws IOException {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      assertThat(owner("enroller", "add", "north", "--role", "station", "--prefix", "acme/")
              .err())
          .contains("needs policy format 3");
      assertThat(out(owner("network", "upgrade"))).contains("format 2");
      assertThat(owner("member", "invite", "image", "--role", "applicant").err())
          .contains("'applicant' needs policy format 3", "'fencewire network upgrade --format 3'")
          .doesNotContain("'fencewire network upgrade'");
      assertThat(out(owner("network", "upgrade", "--format", "3"))).contains("format 3");
      String key = out(owner(
          "enroller",
          "add",
          "north",
          "--role",
          "station",
          "--prefix",
          "acme/",
          "--depth",
          "3",
          "--limit",
          "1",
          "--host-role",
          "backend"));
      String image = out(owner("member", "invite", "image", "--role", "applicant"));

      Node backend =
          fleet.start(fleet.invite("backend", List.of("backend")).get(0).setEnrollerKey(key));
      Path token = Files.writeString(
          folder.resolve("admin.token"), "a-token-that-is-long-enough-for-the-port");
      int port = fleet.openAdmin(
          backend,
          NodeSettings.read(JsonObject.of(
                  "data",
                  folder.resolve("admin").toString(),
                  "admin",
                  JsonObject.of("enabled", true, "port", 0, "tokenFile", token.toString())))
              .admin());
      fleet.until(
          "the enroller works", () -> !await(backend.health()).causes().containsKey("enrolment"));
      Path names = Files.write(
          folder.resolve("names.csv"),
          "\uFEFF\"acme/oslo/1\"\r\n\r\nacme/oslo/2 \r\n".getBytes(StandardCharsets.UTF_16LE));
      assertThat(run("codes", "acme/1", "--admin", "" + port, "--token-file", token.toString())
              .err())
          .contains("expected 3 levels");
      List<String> codes = out(run(
              "codes",
              "--from",
              names.toString(),
              "--admin",
              "" + port,
              "--token-file",
              token.toString()))
          .lines()
          .map(line -> line.split(" ", -1)[1])
          .toList();

      assertThatThrownBy(() -> fleet.start(fleet.options("bare", Preset.DEVICE, image)))
          .hasMessageContaining("only permits to apply");
      Node device = fleet.start(device("first", image, codes.get(0)));
      assertThat(await(device.network().membership().enrolled()).name()).isEqualTo("acme/oslo/1");
      MessageId order = await(device
          .network()
          .publish("orders/acme/oslo/1", Buffer.buffer("tea"), new PublishOptions()));
      fleet.untilListed("acme/oslo/1", row -> row.sinceLastMessage().isPresent());

      await(device.network().handle("doors", request -> Future.succeededFuture(request.body())));
      assertThat(out(run(
              "request",
              "--peer=acme/oslo/1",
              "doors",
              "open",
              "--admin=" + port,
              "--token-file=" + token)))
          .isEqualTo("open");

      assertThat(run("doctor", "--admin", "" + port, "--token-file", token.toString())
              .out())
          .contains("has made 1 grants");
      Node copy = fleet.start(device("copy", image, codes.get(0)));
      assertThatThrownBy(() -> await(copy.network().membership().enrolled()))
          .hasMessageContaining("another key has used this code");
      assertThat(await(copy.health()).causes().get("enrolment")).contains("refused");
      await(copy.close());

      assertThat(out(owner("enroller", "grants", "north")))
          .isEqualTo(device.identity() + " 1 1 acme/oslo/1 active");
      assertThat(owner("member", "remove", "--from", names.toString()).err())
          .contains("nothing was changed", "acme/oslo/2");
      assertThat(out(owner("member", "remove", "acme/oslo/1"))).contains("acme/oslo/1 is removed");
      assertThat(out(owner("enroller", "list")).lines())
          .last()
          .asString()
          .matches("north +open +acme/ +3 +station +backend +0 +1");
      BlockingQueue<MessageId> handled = new LinkedBlockingQueue<>();
      await(backend
          .network()
          .topics(TopicPattern.of("orders/*"))
          .consume(
              "billing",
              message -> Future.succeededFuture(handled.add(message.id())).mapEmpty()));
      fleet.until("its earlier order is still valid", () -> handled.contains(order));
    }
  }

  @Test
  void aNodeThatCouldNotKeepItsGrantDoesNotStart() {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      assertThatThrownBy(
              () -> fleet.start(new FencewireOptions().setEnrollers(List.of("north"), "")))
          .hasMessageContaining("a key that outlasts a restart");
      assertThatThrownBy(() -> fleet.start(new FencewireOptions().setEnrolCode("ABCDE")))
          .hasMessageContaining("has 5 letters");
    }
  }
}
