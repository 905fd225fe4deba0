package io.fencewire.api;

import static io.fencewire.Ear.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.TwoNodes;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Everything that the typed API can do, done with plain JSON messages on the bus. */
class JsonGatewayTest {
  private final TwoNodes nodes = new TwoNodes();
  private final BlockingQueue<JsonObject> heard = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void aMessageIsPublishedAndHeardByWhoSubscribesInJson() throws Exception {
    connect();
    subscribe("beta");
    byte[] bytes = {-1, 0, 62, 63, -1};
    String body = Base64.getUrlEncoder().encodeToString(bytes);
    String id = ask(command("publish").put("topic", "prices").put("body", body)).getString("id");

    JsonObject message = next();
    assertThat(message.getString("topic")).isEqualTo("prices");
    assertThat(message.getString("id")).isEqualTo(id);
    assertThat(message.getLong("number")).isEqualTo(1);
    assertThat(message.getString("time")).endsWith("Z");
    assertThat(Base64.getDecoder().decode(message.getString("body"))).isEqualTo(bytes);
    assertThat(message.getString("text")).as("no UTF-8").isNull();
    assertThat(message.getString("author")).isEqualTo(nodes.alphaId().toString());
  }

  @Test
  void aNamedSubscriptionPausesUntilItsMessagesAreAcknowledged() throws Exception {
    BlockingQueue<Message<JsonObject>> given = new LinkedBlockingQueue<>();
    JsonObject subscribe = command("subscribe").put("topic", "prices").put("as", "board");
    String address = ask(subscribe).getString("address");
    for (int i = 0; i < 100; i++) {
      ask(command("publish").put("topic", "prices").put("text", "" + i));
    }
    nodes.vertx.eventBus().localConsumer(address, given::add);
    given.poll(10, TimeUnit.SECONDS).reply(null);

    List<Message<JsonObject>> window = new ArrayList<>();
    while (window.size() < 64) {
      window.add(given.poll(10, TimeUnit.SECONDS));
    }
    ask(command("peers"));
    assertThat(given).isEmpty();
    window.forEach(message -> message.reply(null));
    assertThat(text(given.poll(10, TimeUnit.SECONDS).body())).isEqualTo("65");
  }

  @Test
  void unsubscribeEndsASubscription() throws Exception {
    subscribe("alpha");
    ask(command("unsubscribe").put("topic", "prices"));
    ask(command("publish").put("topic", "prices").put("text", "missed"));
    ask(command("subscribe").put("topic", "prices"));
    ask(command("publish").put("topic", "prices").put("text", "heard"));

    assertThat(text(next())).isEqualTo("heard");
  }

  @Test
  void peersAreListedConnectedAndDisconnected() throws Exception {
    listen("fencewire.alpha.json.events");
    String token = connect();

    assertThat(next().getString("event")).isEqualTo("connected");
    JsonArray peers = ask(command("peers")).getJsonArray("peers");
    assertThat(peers).hasSize(1);
    JsonObject peer = peers.getJsonObject(0);
    assertThat(peer.getString("token")).isEqualTo(token);
    assertThat(peer.getString("peer")).isEqualTo(nodes.betaId().toString());
    assertThat(peer.getString("state")).isEqualTo("live");
    assertThat(peer.getString("direction")).isEqualTo("outbound");
    assertThat(peer.fieldNames())
        .contains("address", "nodeType", "version", "session", "rtt", "height");

    assertThat(ask(command("disconnect").put("token", token)).getString("outcome"))
        .isEqualTo("written");
    JsonObject over = next();
    assertThat(over.getString("event")).isEqualTo("disconnected");
    assertThat(over.getString("reason")).isEqualTo("requested");
    assertThat(over.getString("origin")).isEqualTo("command");
    assertThat(over.getString("token")).isEqualTo(token);
  }

  @Test
  @Tag("slow")
  void aReaderInJsonGoesOnBehindWhatItHasAnswered() throws Exception {
    for (String order : new String[] {"one", "two", "three"}) {
      ask(command("publish").put("topic", "orders").put("text", order));
    }
    BlockingQueue<Message<JsonObject>> given = new LinkedBlockingQueue<>();
    MessageConsumer<JsonObject> billing = nodes
        .vertx
        .eventBus()
        .localConsumer("fencewire.alpha.json.continue.orders.billing", given::add);
    JsonObject read = command("startReader").put("topic", "orders").put("as", "billing");
    assertThat(ask(read).getString("address")).isEqualTo(billing.address());
    Message<JsonObject> one = given.poll(10, TimeUnit.SECONDS);
    assertThat(text(one.body())).isEqualTo("one");
    one.reply(new JsonObject());
    assertThat(text(given.poll(10, TimeUnit.SECONDS).body())).isEqualTo("two");

    ask(read); // it has lost its connection, and is back
    Message<JsonObject> two = given.poll(10, TimeUnit.SECONDS);
    assertThat(text(two.body())).isEqualTo("two");
    two.reply(new JsonObject().put("error", "no paper"));
    Message<JsonObject> again = given.poll(10, TimeUnit.SECONDS);
    assertThat(text(again.body())).isEqualTo("two");
    again.reply(new JsonObject().put("eror", "no paper")); // a typo must not lose it
    assertThat(text(given.poll(10, TimeUnit.SECONDS).body())).isEqualTo("two");

    JsonObject reader = ask(command("readers")).getJsonArray("readers").getJsonObject(0);
    assertThat(reader)
        .isEqualTo(new JsonObject()
            .put("topic", "orders")
            .put("as", "billing")
            .put("lag", 2)
            .put("deadLetters", 0)
            .put("isReading", true));
    JsonObject delete = command("deleteReader").put("topic", "orders").put("as", "billing");
    assertThat(ask(delete).getString("error"))
        .contains("reader 'billing' of topic 'orders' is running");
  }

  @Test
  void theLatestMessageOfEachKeyIsReadInJson() {
    for (String price : new String[] {
      "{\"article\": \"tea\", \"cents\": 300}",
      "{\"article\": \"milk\", \"cents\": 120}",
      "{\"article\": \"tea\", \"cents\": 320}",
      "{\"article\": \"milk\", \"ended\": true}",
      "{\"article\": \"salt\", \"cents\": 50}",
      "no price"
    }) {
      ask(command("publish").put("topic", "prices").put("text", price));
    }
    JsonObject latest =
        command("latest").put("topic", "prices").put("key", "article").put("removed", "ended");
    JsonObject answer = ask(latest);
    assertThat(answer.getJsonObject("values").fieldNames()).containsExactly("salt", "tea");
    assertThat(text(answer.getJsonObject("values").getJsonObject("tea"))).contains("320");
    assertThat(answer.getBoolean("isAll")).isTrue();
    assertThat(answer.getBoolean("isComplete")).isTrue();

    JsonObject first = ask(latest.copy().put("most", 1));
    assertThat(first.getJsonObject("values").fieldNames()).containsExactly("salt");
    assertThat(first.getBoolean("isAll")).isFalse();
    assertThat(ask(latest.copy().put("after", "salt")).getJsonObject("values").fieldNames())
        .containsExactly("tea");
    assertThat(ask(latest.copy().put("of", "tea")).getJsonObject("values").size())
        .isEqualTo(1);
    assertThat(ask(latest.copy().put("of", "milk")).getJsonObject("values").size())
        .isZero();
  }

  @Test
  void mistypedTablesMakeRoomForOthers() {
    ask(command("publish").put("topic", "prices").put("text", "{\"article\": \"tea\"}"));
    JsonObject latest = command("latest").put("topic", "prices");
    for (int i = 0; i < 65; i++) {
      assertThat(ask(latest.put("key", "typo" + i)).getJsonObject("values")).isEmpty();
    }

    JsonObject answer = ask(latest.put("key", "article").put("dismissMissing", true));

    assertThat(answer.getJsonObject("values").fieldNames()).containsExactly("tea");
  }

  @Test
  void aPeerIsBanned() {
    connect();
    JsonObject ban = command("ban").put("peer", nodes.betaId().toString()).put("seconds", 60);

    assertThat(ask(ban).getString("outcome")).isEqualTo("written");
    assertThat(nodes.nextEnd().reason().name()).isEqualTo("BANNED");
  }

  @Test
  void aValidatorInJsonJudges() throws Exception {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    connect();
    subscribe("beta");
    await(nodes
        .vertx
        .eventBus()
        .<JsonObject>localConsumer("fencewire.beta.json.validate.prices", message -> {
          String encoded = message.body().getJsonArray("messages").getString(0);
          String text = new String(Base64.getDecoder().decode(encoded), UTF_8);
          message.reply(
              text.equals("nonsense")
                  ? isFirst.getAndSet(false)
                      ? new JsonArray().add("what?")
                      : new JsonObject().put("judgements", JsonArray.of("ignore"))
                  : new JsonObject().put("judgement", text));
        })
        .completion());
    BlockingQueue<Throwable> reported = new LinkedBlockingQueue<>();
    nodes.vertx.exceptionHandler(reported::add);
    for (String text : new String[] {"reject", "ignore", "nonsense", "accept"}) {
      ask(command("publish").put("topic", "prices").put("text", text));
    }
    assertThat(text(next())).isEqualTo("accept");
    assertThat(heard).isEmpty();
    assertThat(reported)
        .extracting(Throwable::getMessage)
        .containsExactly("fencewire.beta.json.validate.prices: a validator must reply"
            + " {\"judgement\": \"accept\"}, \"ignore\" or \"reject\", not [\"what?\"]");
  }

  @Test
  void whatWillNotComeIsToldInItsPlace() throws Exception {
    Node hasty = await(Fencewire.start(
        nodes.vertx,
        new FencewireOptions()
            .setName("hasty")
            .set("listen.transport", "plain")
            .set("gossip.validationTimeout", "500ms")));
    assertThat(ask(command("connect").put("address", hasty.address())).getString("error"))
        .isNull();
    subscribe("hasty");
    await(nodes
        .vertx
        .eventBus()
        .<JsonObject>localConsumer("fencewire.hasty.json.validate.prices", message -> {
          if (!message.body().getJsonArray("messages").contains("")) {
            message.reply("accept");
          }
        })
        .completion());
    for (String text : new String[] {"41", "", "42"}) {
      ask(command("publish").put("topic", "prices").put("text", text));
    }

    assertThat(text(next())).isEqualTo("41");
    assertThat(next())
        .isEqualTo(new JsonObject()
            .put("topic", "prices")
            .put("author", nodes.alphaId().toString())
            .put("from", 2L)
            .put("to", 2L)
            .put("reason", "lost"));
    assertThat(text(next())).isEqualTo("42");
  }

  @Test
  void aPeerIsAskedAndAnswersInJson() throws Exception {
    connect();
    answer("chess", question -> {
      heard.add(question);
      return new JsonObject().put("text", question.getString("text") + " e5");
    });
    answer("bytes", question -> new JsonObject().put("body", "__4"));

    JsonObject text = ask(request("chess"));
    assertThat(text.getString("text")).isEqualTo("e4 e5");
    assertThat(text(text)).isEqualTo("e4 e5");
    JsonObject question = next();
    assertThat(question.getString("peer")).isEqualTo(nodes.alphaId().toString());
    assertThat(question.getString("topic")).isEqualTo("chess");
    assertThat(question.getString("call")).matches("[0-9a-f]{16}");

    JsonObject bytes = ask(request("bytes").put("seconds", 20));
    assertThat(bytes).isEqualTo(new JsonObject().put("body", "//4=").putNull("text"));
  }

  @Test
  void aHandlerInJavaComesFirst() {
    connect();
    PeerNetwork beta = PeerNetwork.of(nodes.vertx, "beta");
    answer("chess", question -> new JsonObject().put("text", "JSON"));
    var java = await(beta.handle("chess", asked -> Future.succeededFuture(Buffer.buffer("Java"))));

    assertThat(ask(request("chess")).getString("text")).isEqualTo("Java");
    await(java.cancel());
    assertThat(ask(request("chess")).getString("text")).isEqualTo("JSON");
  }

  @Test
  @Tag("slow")
  void aRequestThatComesToNothingSaysWhetherItMayHaveBeenProcessed() {
    JsonObject alone = ask(request("chess"));
    assertThat(alone.getString("failure")).isEqualTo("not_connected");
    assertThat(alone.getBoolean("mayHaveBeenProcessed")).isFalse();
    assertThat(alone.getString("error")).contains("there is no connection to");

    connect();
    assertThat(ask(request("chess")).getString("failure")).isEqualTo("no_handler");
    answer("chess", question -> new JsonObject().put("error", "not my turn"));
    JsonObject refused = ask(request("chess"));
    assertThat(refused.getString("failure")).isEqualTo("refused");
    assertThat(refused.getBoolean("mayHaveBeenProcessed")).isTrue();
    assertThat(refused.getString("error")).isEqualTo("REFUSED: not my turn");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}                      | a handler must reply {\"body\": \"<base64>\"}, {\"text\":",
        "{'text':7}              | a handler must reply",
        "{'text':'a','body':''}  | and nothing else",
        "{'body':'*'}            | body is not base64",
        "{'text':'%s'}           | an answer has at most 131072 bytes, not 131073",
      })
  void whatAHandlerMayNotAnswerIsToldToWhoAsks(String json, String error) {
    connect();
    String filled = json.replace("%s", "a".repeat(131_073)).replace('\'', '"');
    answer("chess", question -> new JsonObject(filled));

    assertThat(ask(request("chess")).getString("error")).startsWith("REFUSED: ").contains(error);
  }

  @Test
  void aDialThatComesToNothingSaysWhy() {
    JsonObject answer = ask(command("connect").put("address", "nobody.invalid:4130"));

    assertThat(answer.getString("reason")).isEqualTo("dial_failed");
    assertThat(answer.getString("error")).contains("no address is known for this host name");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}                                            | do     | do is missing",
        "{'do':7}                                      | do     | do must be a string, not 7",
        "{'do':'purge','topic':'a','as':'r'}           | as     | there is no key 'as'",
        "{'do':'dance'}                                | do     | do must be publish, flush, subscribe",
        "{'do':'peers','all':true}                     | all    | there is no key 'all'",
        "{'do':'publish','text':'x'}                   | topic  | topic is missing",
        "{'do':'publish','tpoic':'p','text':'x'}       | topic  | the command has only [text, tpoic]",
        "{'do':'publish','topic':'p','txt':'x'}        | body   | the command has only [topic, txt]",
        "{'do':'publish','topic':'p'}                  | body   | either body (base64) or text",
        "{'do':'publish','topic':'p','text':'','body':''} | body | and not both",
        "{'do':'publish','topic':'p','body':'*'}       | body   | body is not base64",
        "{'do':'request','topic':'t','text':'','repeatable':1} | repeatable | true or false, not 1",
        "{'do':'request','peer':'%s','text':''}        | topic  | topic is missing",
        "{'do':'request','peer':'%s','topic':'t'}      | body   | either body (base64) or text",
        "{'do':'request','peer':'%s','topic':'t','text':'','seconds':0} | seconds | from 1 to 3600",
        "{'do':'request','peer':'%s','topic':'t','text':'','for':1}     | for     | text, topic]",
        "{'do':'subscribe'}                            | topic  | topic is missing",
        "{'do':'subscribe','topic':'a','all':true}     | all    | there is no key 'all'",
        "{'do':'publish','topic':'','text':'x'}        | topic  | a topic must have 1 to 255 bytes",
        "{'do':'connect','address':'nowhere'}          | address | has no port",
        "{'do':'disconnect','token':'7'}               | token  | is not a connection token",
        "{'do':'ban','peer':'xy','seconds':1}          | peer   | peer:",
        "{'do':'ban','peer':'00','seconds':1}          | peer   | 64 hexadecimal digits",
        "{'do':'ban','peer':'%s','seconds':0}          | seconds | a whole number from 1 to",
        "{'do':'ban','peer':'%s','seconds':1.5}        | seconds | not 1.5",
        "{'do':'ban','peer':'%s'}                      | seconds | not null",
      })
  void aWrongCommandIsAnsweredWithTheKeyAndWhatWouldBeRight(String json, String key, String error) {
    String filled = json.replace("%s", "0".repeat(64)).replace('\'', '"');
    JsonObject answer = ask(new JsonObject(filled));

    assertThat(answer.getString("key")).isEqualTo(key);
    assertThat(answer.getString("error")).contains(error);
  }

  @Test
  void whatIsNoJsonObjectIsAnsweredToo() {
    for (Object body : new Object[] {"publish", 7, new JsonArray(), new byte[3]}) {
      assertThat(ask(body).getString("error")).contains("a command is a JSON object");
    }
    assertThat(ask(null).getString("error")).contains("not nothing");
  }

  private String connect() {
    JsonObject answer = ask(command("connect").put("address", nodes.betaAddress()));
    assertThat(answer.getString("error")).isNull();
    nodes.nextConnection();
    return answer.getString("token");
  }

  /** A bridge names its topic once; from then on other nodes find it. */
  @Test
  void aHandlerInJsonIsFoundByNodesThatDoNotNameIt() {
    connect();
    answer("resize", asked -> new JsonObject().put("text", "small " + asked.getString("text")));
    JsonObject wish = command("handle").put("topic", "resize").put("atOnce", 4);
    Object address = await(nodes.vertx.eventBus().<JsonObject>request("fencewire.beta.json", wish))
        .body()
        .getValue("address");
    JsonObject job = command("request").put("topic", "resize").put("text", "photo");

    assertThat(address).isEqualTo("fencewire.beta.json.handle.resize");
    assertThat(ask(job).getString("text")).isEqualTo("small photo");
  }

  private JsonObject request(String topic) {
    return command("request")
        .put("peer", nodes.betaId().toString())
        .put("topic", topic)
        .put("text", "e4");
  }

  /** Answers at beta what peers ask on a topic. */
  private void answer(String topic, Function<JsonObject, JsonObject> handler) {
    String address = "fencewire.beta.json.handle." + topic;
    await(nodes
        .vertx
        .eventBus()
        .<JsonObject>localConsumer(address, message -> message.reply(handler.apply(message.body())))
        .completion());
  }

  private static JsonObject command(String word) {
    return new JsonObject().put("do", word);
  }

  private JsonObject ask(Object command) {
    return await(nodes.vertx.eventBus().<JsonObject>request("fencewire.alpha.json", command))
        .body();
  }

  private void subscribe(String node) {
    JsonObject wish = command("subscribe").put("topic", "prices");
    listen(await(nodes.vertx.eventBus().<JsonObject>request("fencewire." + node + ".json", wish))
        .body()
        .getString("address"));
  }

  private void listen(String address) {
    await(nodes
        .vertx
        .eventBus()
        .<JsonObject>localConsumer(address, message -> heard.add(message.body()))
        .completion());
  }

  private JsonObject next() throws InterruptedException {
    JsonObject next = heard.poll(10, TimeUnit.SECONDS);
    assertThat(next).as("something within 10 s").isNotNull();
    return next;
  }

  private static String text(JsonObject item) {
    return new String(Base64.getDecoder().decode(item.getString("body")), UTF_8);
  }
}
