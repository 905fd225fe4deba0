package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Envelope;
import io.fencewire.peer.MessageId;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Headers, keys, expiry and patterns for a WebSocket client, and over REST. */
class JsonHeadersTest {

  @AutoClose
  private final BridgeFixture node = new BridgeFixture(Duration.ofSeconds(30));

  private final BridgeClient client = node.connect();
  private final Http http = new Http(node.vertx, node.port);

  private static JsonObject json(String text) {
    return new JsonObject(text.replace('\'', '"'));
  }

  private JsonObject call(String command) {
    return client.call(json(command));
  }

  private JsonObject publish(String fields) {
    return http.post("/api/v1/publish", json("{'topic':'t','text':'open'" + fields + "}"))
        .json();
  }

  @Test
  void everyConsumerGetsThem() {
    String live = client.start(json("{'do':'subscribe','topic':'t'}"));
    String reader = client.start(json("{'do':'startReader','topic':'t','as':'r','maxAttempts':1}"));
    publish(",'headers':{'id':'007','tag':['a','']},'key':'7','timeToLive':600");
    JsonObject job = client.next(reader);
    client.reply(job, json("{'error':'jammed'}"));
    String letters = "{'do':'deadLetters','topic':'t','as':'r'}";
    Patience.until(
        () -> !call(letters).getJsonArray("deadLetters").isEmpty(), () -> "no dead letter");

    assertThat(List.of(
            client.nextBody(live),
            job.getJsonObject("body"),
            call(letters).getJsonArray("deadLetters").getJsonObject(0),
            call("{'do':'replay','topic':'t'}").getJsonArray("messages").getJsonObject(0),
            http.events("/api/v1/topics/t/messages?from=start", Map.of()).next()))
        .allSatisfy(message -> assertThat(message.getMap())
            .containsAllEntriesOf(
                json("{'text':'open','headers':{'id':['007'],'tag':['a','']},'key':'7','timeToLive':'600s'}")
                    .getMap()));
    publish(",'headers':{},'key':null");
    assertThat(client.nextBody(live).fieldNames())
        .containsExactly("id", "topic", "author", "number", "time", "body", "text");
  }

  @Test
  void aValidatorGetsTheBodyAlone() {
    String validator = BridgeClient.COMMANDS + ".validate.t";
    client.register(validator);
    client.send("id", json("{'do':'publish','topic':'t','text':'42','key':'7'}"));
    assertThat(client.nextBody(validator).getJsonArray("messages")).containsExactly("NDI=");
  }

  @Test
  void requestsAndRepliesHaveThem() {
    String handler = client.start(json("{'do':'handle','topic':'t'}"));
    client.send("answer", json("{'do':'request','topic':'t','text':'e4','headers':{'id':'007'}}"));
    JsonObject job = client.next(handler);
    assertThat(job.getJsonObject("body").getMap())
        .containsAllEntriesOf(json("{'text':'e4','headers':{'id':['007']}}").getMap());
    client.reply(job, json("{'text':'e5','headers':{'id':['8','9']}}"));
    assertThat(client.nextBody("answer"))
        .isEqualTo(json("{'body':'ZTU=','text':'e5','headers':{'id':['8','9']}}"));
  }

  @Test
  void aMistakeIsNamed() {
    Map.of(
            "'headers':{'id':7}",
            "must be a string",
            "'headers':['id: 7']",
            "must be an object",
            "'headers':{'FW-ttl':'1'}",
            "reserved",
            "'timeToLive':'31d'",
            "30 days",
            "'timeToLive':86400000",
            "2592000",
            "'ttl':5",
            "timeToLive",
            "'key':'" + "k".repeat(9_000) + "'",
            "8192")
        .forEach((field, cause) -> {
          JsonObject problem = publish("," + field);
          assertThat(problem.getInteger("status")).isEqualTo(400);
          assertThat(problem.getString("detail")).contains(cause);
        });
  }

  /** The first message expires while the gateway waits for its consumer.  */
  @Test
  void aClientThatRegistersLateLearnsWhatHasExpired() {
    String reader = call("{'do':'startReader','topic':'t','as':'r','acknowledgeExpired':true}")
        .getString("address");
    String live = call("{'do':'subscribe','topic':'t','as':'s'}").getString("address");
    String id = publish(",'timeToLive':'300ms'").getString("id");
    publish(",'timeToLive':'1ms'");
    publish("");
    Patience.until(
        () -> http.get("/api/v1/figures").text().contains("\"ttl_expired\":2"),
        () -> "not counted");

    for (String address : List.of(live, reader)) {
      client.register(address);
      JsonObject notice = client.next(address);
      assertThat(notice.getJsonObject("body").fieldNames()).doesNotContain("id", "text", "body");
      assertThat(notice.getJsonObject("body").getJsonObject("expired").getString("id"))
          .isEqualTo(id);
      client.reply(notice, json("{'error':'what is this?'}"));
      client.reply(client.next(address), new JsonObject());
      assertThat(client.nextBody(address).getLong("number")).isEqualTo(3);
    }
    String usual = BridgeClient.COMMANDS + ".continue.t.usual";
    client.register(usual);
    call("{'do':'startReader','topic':'t','as':'usual'}");
    assertThat(client.next(usual).encode()).contains("expired").doesNotContain("replyAddress");

    JsonObject page = call("{'do':'replay','topic':'t','most':1}");
    assertThat(page.getJsonArray("messages")).hasSize(1);
    assertThat(page.getJsonArray("gaps")).isEmpty();
    assertThat(page.getJsonArray("expired").getJsonObject(0).getMap())
        .containsEntry("from", 1)
        .containsEntry("to", 2);
  }

  @Test
  void aPatternStandsWhereATopicDoes() {
    String literal = client.start(json("{'do':'subscribe','topic':'t*'}"));
    String live = client.start(json("{'do':'subscribe','pattern':'t*'}"));
    String reader = client.start(json("{'do':'startReader','pattern':'t*','as':'r'}"));
    assertThat(reader).isEqualTo("fencewire.alpha.json.pattern.continue.t*.r");
    publish(",'key':'7'");
    assertThat(List.of(
            client.nextBody(live),
            client.nextBody(reader),
            call("{'do':'replay','pattern':'t*'}").getJsonArray("messages").getJsonObject(0)))
        .allSatisfy(message ->
            assertThat(message.getMap()).containsEntry("topic", "t").containsEntry("key", "7"));

    JsonObject listed = call("{'do':'readers'}").getJsonArray("readers").getJsonObject(0);
    assertThat(listed.getString("pattern")).isEqualTo("t*");
    assertThat(client.call(
            json("{'do':'retry','as':'r','all':true}").put("topic", listed.getString("topic"))))
        .isEqualTo(json("{'count':0}"));
    assertThat(call("{'do':'deleteReader','pattern':'t*'}").getString("key")).isEqualTo("as");
    assertThat(call("{'do':'replay','pattern':'t*','topic':'t'}").getString("key"))
        .isEqualTo("pattern");
    assertThat(http.get("/api/v1/messages").json().getMap())
        .containsEntry("status", 400)
        .containsEntry("key", "topic");
    assertThat(call("{'do':'stopReader','pattern':'t*','as':'r'}"))
        .isEqualTo(json("{'pattern':'t*','as':'r'}"));
    assertThat(call("{'do':'deleteReader','pattern':'t*','as':'r'}"))
        .isEqualTo(json("{'deadLetters':0}"));
    call("{'do':'unsubscribe','pattern':'t*'}");
    node.publish("t*", "literal");
    assertThat(client.nextBody(literal).getString("text")).isEqualTo("literal");
    assertThat(call("{'do':'readers'}").getJsonArray("readers")).isEmpty();
    assertThat(client.at(live)).isEmpty();
  }

  private Future<MessageId> publishExpired(String topic) {
    return node.network
        .topic(topic)
        .withHeaders()
        .publish(Envelope.of(Buffer.buffer()).setTimeToLive(Duration.ofMillis(1)));
  }

  @Test
  void aReaderPassesNoNoticeThatItsSocketHasNotTaken() {
    await(publishExpired("t"));
    publish("");
    String reader = call("{'do':'startReader','topic':'t','as':'r'}").getString("address");
    Patience.until(
        () -> http.get("/api/v1/figures").text().contains("\"ttl_expired\":1"),
        () -> "not counted");

    client.register(reader);

    assertThat(client.next(reader).encode()).contains("expired").doesNotContain("replyAddress");
    assertThat(client.nextBody(reader).getLong("number")).isEqualTo(2);
  }

  @Test
  @Tag("slow")
  void aPageCountsTheExpiredMessagesThatItCannotList() {
    for (int i = 0; i < 510; i++) {
      await(publishExpired("t" + i));
    }
    publish("");

    JsonObject page = call("{'do':'replay','pattern':'t*'}");

    assertThat(page.getJsonArray("expired").size()).isEqualTo(500);
    assertThat(page.getMap()).containsEntry("moreExpired", 10).containsEntry("isAll", true);
    assertThat(page.getJsonArray("messages")).hasSize(1);
  }
}
