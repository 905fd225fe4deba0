package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.CodeOptions;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.EnrolledDevice;
import io.fencewire.api.EnrollerOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileTopic;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.peer.MessageId;
import io.fencewire.policy.Policy;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What real nodes have stored of enrolled authors keeps its names and its verdicts, over restarts, purges and seals. */
@Tag("slow")
class EnrolledNamesTest {
  @TempDir
  private Path folder;

  private static String nameOf(Node node, Message<?> message) {
    return node.network().membership().status(message.author()).name();
  }

  private static Latest<Buffer> table(Node node) {
    return node.network().topic("orders/acme/table").latest(message -> Key.of("level"));
  }

  private static List<DeadLetter> letters(Node node) {
    return await(node.network().topic("orders/acme/letter").reader("audit").deadLetters());
  }

  private static void readAndFail(Node node) {
    await(node.network()
        .topic("orders/acme/letter")
        .read(
            "audit",
            new ReaderOptions().setMaxAttempts(1),
            message -> Future.failedFuture("no paper")));
  }

  @Test
  void aDeviceThatASealOmitsReportsItsOutboxAsRevokedAndTheOwnerCanApproveThat() {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      List<String> warnings = new CopyOnWriteArrayList<>();
      NetworkOwner owner =
          fleet.owner.with(new OwnerOptions().setForce(true).setWarningHandler(warnings::add));
      await(owner.upgrade(3));
      String image = await(owner.invite("image", Policy.APPLICANT_ROLE));
      Node north = startEnroller(fleet, owner, "north");
      Node south = startEnroller(fleet, owner, "south");
      Node kept = fleet.start(device(fleet, "kept", image, north));
      Node omitted = fleet.start(device(fleet, "omitted", image, north));
      Stream.of(kept, omitted)
          .forEach(device -> await(device.network().membership().enrolled()));
      List<EnrolledDevice> valid = await(owner.enrolledDevices("north")).stream()
          .filter(one -> one.identity().equals(kept.identity()))
          .toList();
      assertThatThrownBy(
              () -> await(fleet.owner.with(new OwnerOptions()).sealEnroller("south", valid)))
          .hasMessageContaining("no hub and no ledger knows");
      await(owner.sealEnroller("north", valid));
      assertThat(warnings)
          .anyMatch(text -> text.contains("shuts out") && text.contains("acme/omitted"));
      fleet.until(
          "it says why it is refused",
          () -> await(omitted.health()).causes().getOrDefault("enrolment", "").contains("seal"));
      MessageId waiting =
          await(omitted.network().publish("orders/acme/omitted", Buffer.buffer("1")));
      await(omitted.close());

      FencewireOptions options = device(fleet, "omitted", image, south);
      Node again = fleet.start(options);
      fleet.until("it is connected", () -> !await(again.network().peers()).isEmpty());
      await(again.close());
      Node restarted = fleet.start(options);

      fleet.until(
          "its message is held back", () -> !await(owner.heldBack()).batches().isEmpty());
      await(owner.approve(await(owner.heldBack()).fingerprint()));
      Set<MessageId> handled = ConcurrentHashMap.newKeySet();
      await(south
          .network()
          .topics(TopicPattern.of("orders/*"))
          .consume(
              "billing",
              message -> Future.succeededFuture(handled.add(message.id())).mapEmpty()));
      fleet.until("the group gets it", () -> handled.contains(waiting));
      await(restarted.close());
    }
  }

  private static Node startEnroller(FleetFixture fleet, NetworkOwner owner, String name) {
    String key = await(
        owner.addEnroller(new EnrollerOptions(name, "station", "acme/").setHostRole("backend")));
    return fleet.start(fleet.invite("backend", List.of(name)).get(0).setEnrollerKey(key));
  }

  private static FencewireOptions device(
      FleetFixture fleet, String name, String image, Node enroller) {
    return fleet
        .options(name, Preset.DEVICE, image)
        .setEnrolCode(await(enroller
                .network()
                .enroller()
                .createCodes(List.of("acme/" + name), new CodeOptions()))
            .get(0));
  }

  @Test
  void tablesDeadLettersFilesAndGroupsKeepTheNamesAndTheVerdicts() throws IOException {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      NetworkOwner owner = fleet.owner.with(new OwnerOptions().setForce(true));
      await(owner.upgrade(3));
      String key = await(owner.addEnroller(
          new EnrollerOptions("north", "station", "acme/").setHostRole("backend")));
      String image = await(owner.invite("image", Policy.APPLICANT_ROLE));
      FencewireOptions options =
          fleet.invite("backend", List.of("backend")).get(0).setEnrollerKey(key);
      Node first = fleet.start(options);
      fleet.until(
          "the enroller works", () -> !await(first.health()).causes().containsKey("enrolment"));
      Latest<Buffer> firstTable = table(first);
      readAndFail(first);
      List<String> names = List.of("acme/table", "acme/letter", "acme/file");
      List<String> codes = await(first.network().enroller().createCodes(names, new CodeOptions()));
      for (int i = 0; i < names.size(); i++) {
        Node device = fleet.start(
            fleet.options("device" + i, Preset.DEVICE, image).setEnrolCode(codes.get(i)));
        String topic =
            "orders/" + await(device.network().membership().enrolled()).name();
        if (topic.endsWith("file")) {
          await(device
              .network()
              .files(topic)
              .publish(Files.writeString(folder.resolve("photo"), "pixels"))
              .future());
          await(device.network().files(topic).flush(new PublishOptions()));
        } else {
          await(device.network().publish(topic, Buffer.buffer("1"), new PublishOptions()));
        }
        await(device.close());
      }
      fleet.until(
          "the backend has the value and the letter",
          () -> firstTable.size() == 1 && letters(first).size() == 1);
      await(first.close());
      fleet.restartHubs();

      Node backend = fleet.start(options);
      Latest<Buffer> table = table(backend);
      readAndFail(backend);
      fleet.until("the table is loaded", () -> table.size() == 1);
      assertThat(nameOf(backend, Objects.requireNonNull(table.message("level"))))
          .isEqualTo("acme/table");
      assertThat(nameOf(backend, letters(backend).get(0).message())).isEqualTo("acme/letter");
      Node instance = fleet.join("instance", "backend");
      Set<String> handled = ConcurrentHashMap.newKeySet();
      await(instance
          .network()
          .topics(TopicPattern.of("orders/*"))
          .consume(
              "billing",
              message ->
                  Future.succeededFuture(handled.add(nameOf(instance, message))).mapEmpty()));
      fleet.until("the group knows each author", () -> handled.equals(Set.copyOf(names)));
      FileTopic files = backend.network().files("orders/acme/file");
      FileReference photo = await(fleet.hubs.get(0).network().files()).get(0).reference();
      await(files.fetch(photo, folder.resolve("copy")).future());
      assertThat(folder.resolve("copy")).hasContent("pixels");

      await(owner.with(new OwnerOptions().setPurge(true).setForce(true)).removeAll(names));

      fleet.until(
          "the value and the letter are revoked",
          () -> table.size() == 0 && letters(backend).isEmpty());
      fleet.until(
          "the file is revoked",
          () -> fleet.hubs.stream()
              .allMatch(
                  hub -> await(hub.network().files()).get(0).state() == FileStatus.State.REVOKED));
    }
  }
}
