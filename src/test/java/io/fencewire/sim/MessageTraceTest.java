package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Envelope;
import io.fencewire.api.JsonCommands;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The trace of a message, asked at each of two hubs. */
class MessageTraceTest {
  @AutoClose
  private final PresetScenario net = new PresetScenario(true);

  private final PresetHost device = net.add(PresetHost.Kind.DEVICE, null);

  private JsonObject execute(PresetHost hub, JsonObject command) {
    Future<JsonObject> reply =
        net.call(hub, application -> new JsonCommands(application.peers).execute(command));
    assertThat(reply.cause()).isNull();
    return reply.result();
  }

  private JsonObject trace(PresetHost hub, MessageId id) {
    return execute(hub, JsonObject.of("do", "trace", "id", id.toString()))
        .getJsonArray("messages")
        .getJsonObject(0);
  }

  private static List<String> copies(JsonObject message) {
    return message.getJsonArray("hubs").stream()
        .map(hub -> ((JsonObject) hub).getString("state"))
        .toList();
  }

  private static JsonObject group(JsonObject message) {
    return message.getJsonArray("groups").getJsonObject(0);
  }

  private void assertState(MessageId id, String state, String text) {
    for (PresetHost hub : net.hubs) {
      assertThat(group(trace(hub, id)).getMap())
          .containsEntry("group", "billing")
          .containsEntry("state", state)
          .hasEntrySatisfying("text", said -> assertThat(said.toString()).contains(text));
    }
  }

  private MessageId publish(String key, boolean isPoison) {
    Publication order =
        net.fleet.ledger.create(device, PresetTopic.ORDERS, 100, isPoison, net.world.now());
    return net.call(
            device,
            application -> application
                .peers
                .topic(PresetTopic.ORDERS.of(device.member))
                .withHeaders()
                .publish(Envelope.of(Buffer.buffer(order.content())).setKey(key)))
        .result();
  }

  @Test
  void aHandledMessageIsFoundByItsIdAndByItsKey() {
    net.start();
    MessageId id = publish("A-1", false);
    IntStream.range(0, 40).forEach(other -> publish("B-" + other, false));
    net.run(10);
    assertState(id, "handled", "an instance has handled it");
    JsonObject found =
        execute(net.hubs.get(1), JsonObject.of("do", "trace", "pattern", "orders/*", "key", "A-1"));
    assertThat(found.getJsonArray("messages")).hasSize(1);
    JsonObject message = found.getJsonArray("messages").getJsonObject(0);
    assertThat(message.getMap())
        .containsEntry("id", id.toString())
        .containsEntry("authorName", device.member)
        .containsEntry("key", "A-1");
    assertThat(copies(message)).containsExactly("stored", "stored");
    assertThat(found.getJsonArray("searches"))
        .hasSize(2)
        .allSatisfy(search -> assertThat(((JsonObject) search).getString("text"))
            .startsWith("searched all 41 messages"));
  }

  @Test
  void aNodeThatIsNoHubNamesTheHubsThatCanTrace() {
    net.start();
    JsonObject command = JsonObject.of("do", "trace", "pattern", "orders/*", "key", "A-1");

    Future<JsonObject> reply =
        net.call(net.office, application -> new JsonCommands(application.peers).execute(command));

    assertThat(reply.cause())
        .hasMessageContainingAll("only a hub can trace", "admin port", "'hub0'", "'hub1'");
  }

  @Test
  void aWaitingMessageNamesWhatItIsBehind() {
    net.start();
    net.fleet.hangingInstances.add(net.instance);
    MessageId blocker = publish("A-1", false);
    MessageId behind = publish("A-1", false);
    net.run(10);
    assertState(blocker, "waiting", "holds up its author's later messages");
    assertState(behind, "waiting", "it is behind an earlier message with the key 'A-1'");
    assertThat(group(trace(net.hubs.get(0), behind)).getString("behind"))
        .isEqualTo(blocker.toString());
    net.instance.kill(false);
    net.run(40);
    assertState(behind, "waiting", "no instance");
  }

  @Test
  void aDeadLetterIsNotCalledHandledAlsoAfterItsDiscard() {
    net.start();
    MessageId id = publish("A-1", true);
    net.run(30);
    assertState(id, "dead_letter", "dead letter");
    execute(
        net.hubs.get(0), JsonObject.of("do", "discard", "group", "billing", "id", id.toString()));
    net.run(5);
    assertState(id, "discarded", "an operator");

    MessageId later = publish("A-2", false);
    net.run(5);
    execute(
        net.hubs.get(0), JsonObject.of("do", "seek", "group", "billing", "to", later.toString()));
    net.run(10);
    assertState(id, "unknown", "a seek has moved it");
  }

  @Test
  void aMessageInTheOutboxIsUnknownAndItsAuthorIsExplained() {
    net.start();
    publish("A-1", false);
    net.run(5);
    net.hubs.forEach(hub -> net.cut(device, hub, true));
    MessageId id = publish("A-2", false);
    net.run(90);
    assertState(id, "unknown", "no hub that has answered has it");
    JsonObject message = trace(net.hubs.get(0), id);
    assertThat(copies(message)).containsExactly("missing", "missing");
    assertThat(message.getJsonObject("device").getString("state")).isEqualTo("silent");
  }

  @Test
  void aHubThatDoesNotAnswerIsUnknown() {
    net.start();
    MessageId id = publish("A-1", false);
    net.run(5);
    net.hubs.get(1).kill(true);
    JsonObject message = trace(net.hubs.get(0), id);
    assertThat(copies(message)).containsExactly("stored", "unknown");
    assertThat(message.getJsonArray("problems").getString(0)).contains("'hub1'");
    assertThat(execute(
                net.hubs.get(0), JsonObject.of("do", "trace", "pattern", "orders/*", "key", "none"))
            .getJsonArray("searches")
            .getJsonObject(1)
            .getBoolean("isComplete"))
        .isFalse();
  }

  @Test
  void aSearchThatNoHubHasMadeFails() {
    net.start();
    net.hubs.get(1).kill(false);
    net.hubs.get(0).hangDisk(true);
    JsonObject search = JsonObject.of("do", "trace", "pattern", "orders/*", "key", "A-1");
    List<Future<JsonObject>> traces = new ArrayList<>();
    net.hubs
        .get(0)
        .onApplication(application -> IntStream.range(0, 12)
            .forEach(i -> traces.add(new JsonCommands(application.peers).execute(search))));
    net.run(15);
    assertThat(traces.get(11).cause())
        .hasMessageContaining("no hub has searched")
        .hasMessageContaining("limit");
  }
}
