package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.TwoNodes;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Topics whose names mean something in a URL. */
@Timeout(60)
class TopicNamesTest {
  @AutoClose
  private final TwoNodes nodes = new TwoNodes();

  private final String admin = "--admin=" + nodes.openAdmin(new JsonObject());

  @Test
  void eachTopicGetsItsOwnMessage() {
    Map<String, CompletableFuture<CommandRun>> replays = new LinkedHashMap<>();
    for (String topic :
        List.of("a b", "a+b", "a%20b", "/a//b/", "..", "50%?x=1&y;#", "цены 😀", "a.b")) {
      assertThat(CommandRun.of(Map.of(), "publish", admin, topic, "to " + topic).code())
          .isZero();
      replays.put(
          topic,
          CompletableFuture.supplyAsync(
              () -> CommandRun.of(
                  Map.of(), "subscribe", admin, "--node=alpha", topic, "--from-start", "--once"),
              task -> new Thread(task).start()));
    }

    String note =
        "note: the replay may be incomplete, because the node reaches no other node that stores messages\n";
    replays.forEach((topic, replay) ->
        assertThat(replay.join()).isEqualTo(new CommandRun(0, "to " + topic + "\n", note)));
  }
}
