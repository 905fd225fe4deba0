package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.Topic;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Two hubs, an office, a Mosquitto that is not started yet, and the options of a gateway that bridges to it. */
final class MqttSiteFixture implements AutoCloseable {
  final FleetFixture fleet;
  final MosquittoProcess broker;
  final FencewireOptions gateway;
  final Node office;

  MqttSiteFixture(Path folder) throws IOException, InterruptedException {
    fleet = new FleetFixture(folder);
    broker = new MosquittoProcess(fleet.vertx, folder.resolve("mosquitto"));
    setRights("readings/{name}");
    await(owner()
        .setRole(
            new RoleOptions("office").addPublish("commands/*").addRead("readings/*", "meters/*")));
    // As Notepad saves it.
    Path password = Files.writeString(
        folder.resolve("mqtt.pass"), "\ufeff" + MosquittoProcess.PASSWORD + "\r\n");
    gateway = fleet
        .invite("site", List.of("oslo"))
        .get(0)
        .setPreset(Preset.GATEWAY)
        .set("mqtt.broker", broker.url())
        .set("mqtt.user", "fencewire")
        .set("mqtt.passwordFile", password.toString())
        .set("mqtt.in", JsonArray.of(route("sensors/#", "readings/{name}")))
        .set("mqtt.out", JsonArray.of(route("cmd/#", "commands/{name}")));
    office = fleet.join("office", "office");
  }

  private NetworkOwner owner() {
    return fleet.owner.with(new OwnerOptions());
  }

  /** Sets what the gateway may publish. */
  void setRights(String... topics) {
    await(owner().setRole(new RoleOptions("site").addPublish(topics).addRead("commands/{name}")));
  }

  static JsonObject route(String filter, String topic) {
    return JsonObject.of("filter", filter, "topic", topic);
  }

  /** Waits until a bridge has so many sessions at the broker. */
  void untilSubscribed(Path stateFile, int sessions) {
    fleet.until("the bridge subscribes", () -> sessions(stateFile).size() == sessions);
  }

  static JsonArray sessions(Path stateFile) {
    try {
      return new JsonObject(Files.readString(stateFile)).getJsonArray("sessions");
    } catch (IOException notYet) {
      return new JsonArray();
    }
  }

  /** Collects all that the office gets on a topic. */
  List<Message<Envelope<Buffer>>> collect(String topic) {
    List<Message<Envelope<Buffer>>> messages = Collections.synchronizedList(new ArrayList<>());
    office.network().topic(topic).withHeaders().replay().handler(messages::add);
    return messages;
  }

  /** The bodies as numbers, each where it has first come. */
  static List<Integer> firstNumbers(List<Message<Envelope<Buffer>>> messages) {
    return List.copyOf(messages).stream()
        .map(one -> Integer.valueOf(one.body().value().toString()))
        .distinct()
        .toList();
  }

  Topic<Envelope<Buffer>> commands() {
    return office.network().topic("commands/oslo").withHeaders();
  }

  @Override
  public void close() {
    try {
      fleet.close();
    } finally {
      broker.kill();
    }
  }
}
