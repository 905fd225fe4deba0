package io.fencewire.api.json;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dead letters and seeks in the JSON gateway. */
class JsonReaderCommandsTest {
  private final Vertx vertx = Vertx.vertx();
  private final PeerNetwork network =
      await(Fencewire.start(vertx, new FencewireOptions().setName("shop"))).network();
  private final List<String> handled = new CopyOnWriteArrayList<>();
  private volatile boolean isFixed;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private JsonObject ask(String command, String fields) {
    JsonObject request = new JsonObject("{" + fields.replace('\'', '"') + "}")
        .put("do", command)
        .put("topic", "orders")
        .put("as", "billing");
    return await(vertx.eventBus().<JsonObject>request("fencewire.shop.json", request))
        .body();
  }

  private String publish(String text) {
    return await(network.publish("orders", Buffer.buffer(text))).toString();
  }

  private void awaitHandled(String... orders) {
    Patience.until(() -> handled.equals(List.of(orders)), handled::toString);
    handled.clear();
  }

  @Test
  void deadLettersArePagedRetriedAndDiscardedAndTheReaderIsMoved() {
    vertx.eventBus().<JsonObject>consumer("fencewire.shop.json.continue.orders.billing", order -> {
      String text = order.body().getString("text");
      if (isFixed || text.equals("good")) {
        handled.add(text);
        order.reply(new JsonObject());
      } else if (text.equals("bad")) {
        order.reply(new JsonObject().put("error", "no paper"));
      }
    });
    String bad = publish("bad");
    String silent = publish("silent");
    publish("good");
    ask("startReader", "'maxAttempts': 2, 'backoff': '1ms', 'timeout': '500ms'");
    awaitHandled("good");

    JsonObject first = ask("deadLetters", "'most': 1");
    assertThat(first.getBoolean("isAll")).isFalse();
    assertThat(first.getJsonArray("deadLetters").getJsonObject(0).getMap())
        .containsEntry("id", bad)
        .containsEntry("text", "bad")
        .containsEntry("reason", "failed")
        .containsEntry("attempts", 2)
        .containsEntry(
            "cause",
            "the reader did not acknowledge the message with {}; it replied: {\"error\":\"no paper\"}");
    assertThat(ask("discard", "'id': '" + bad + "'").getInteger("count")).isEqualTo(1);
    JsonObject second = ask("deadLetters", "'after': '" + bad + "'");
    assertThat(second.getBoolean("isAll")).isTrue();
    assertThat(second.encode()).contains(silent, "500 ms");

    isFixed = true;
    assertThat(ask("retry", "'all': true").getInteger("count")).isEqualTo(1);
    awaitHandled("silent");
    ask("seek", "'to': '" + silent + "'");
    awaitHandled("silent", "good");
    for (String to : List.of(" Start", "2001-01-15 08:00:00.5+01:00")) {
      assertThat(ask("seek", "'to': '" + to + "'")).isEmpty();
      awaitHandled("bad", "silent", "good");
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
          startReader | 'maxAttempts': 0                | maxAttempts | from 1
          startReader | 'timeout': '0ms'                | timeout     | 1 ms
          startReader | 'backoff': 5, 'maxBackoff': '2' | maxBackoff  | less than backoff
          discard     | 'all': false                    | id          | either id
          seek        | 'to': '2027-01-15T08:00'        | to          | with its zone
          seek        | 'to': 'end'                     | ``          | no reader
          """)
  void aWrongCommandNamesItsKey(String command, String fields, String key, String error) {
    JsonObject answer = ask(command, fields);
    assertThat(answer.getString("error")).contains(error);
    assertThat(answer.getString("key")).isEqualTo(key);
  }
}
