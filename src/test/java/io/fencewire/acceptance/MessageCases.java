package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static io.fencewire.acceptance.Inbox.until;
import static io.vertx.core.Future.succeededFuture;
import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.acceptance.AcceptanceCase.Api;
import io.fencewire.acceptance.AcceptanceCase.Nodes;
import io.fencewire.api.Envelope;
import io.fencewire.api.From;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.Topic;
import io.fencewire.api.TopicPattern;
import io.fencewire.api.Topics;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Publish and subscribe, order, patterns, copies and replay. */
final class MessageCases {
  private static final List<String> NUMBERS =
      IntStream.range(0, 12).mapToObj(Integer::toString).toList();

  private MessageCases() {}

  @AcceptanceCase(feature = Feature.MESSAGES)
  static void aSubscriberGetsOwnAndRemoteMessagesOnce(Caller app) {
    Inbox<Message<Buffer>> heard = app.collect(app.network().subscribe(app.topic()));
    MessageId own = await(app.network().publish(app.topic(), buffer("own")));
    assertThat(heard.next().id()).isEqualTo(own);
    assertThat(app.peer().replay(app.topic(), 1).get(0).id()).isEqualTo(own);

    MessageId remote = app.peer().publish(app.topic(), "remote");
    assertThat(heard.next().id()).isEqualTo(remote);
    assertThat(heard.rest()).isEmpty();
  }

  @AcceptanceCase(feature = Feature.MESSAGES)
  static void headersAndKeysTravelWithAMessage(Caller app) {
    Topic<Envelope<String>> topic = app.texts().withHeaders();
    Inbox<Message<Envelope<String>>> heard = app.collect(topic.subscribe());
    await(topic.publish(Envelope.of("open").addHeader("tenant", "north").setKey("door")));

    for (Message<Envelope<String>> message :
        List.of(heard.next(), app.peer().replay(app.topic(), 1).get(0))) {
      assertThat(message.body().headers().get("tenant")).isEqualTo("north");
      assertThat(message.body().key()).isEqualTo("door");
    }
  }

  @AcceptanceCase(feature = Feature.MESSAGES, api = Api.JSON)
  static void aJsonSubscriberGetsMessagesWithHeaders(Caller app) {
    Inbox<JsonObject> shared =
        app.register(app.json("subscribe", "topic", app.topic()).getString("address"));
    Inbox<JsonObject> named = app.register(
        app.json("subscribe", "topic", app.topic(), "as", "display").getString("address"));
    String id = app.json(
            "publish",
            "topic",
            app.topic(),
            "text",
            "own",
            "headers",
            JsonObject.of("tenant", "north"))
        .getString("id");
    assertThat(app.peer().replayTexts(app.topic(), 1)).containsExactly("own");
    app.peer().publish(app.topic(), "remote");

    for (Inbox<JsonObject> heard : List.of(shared, named)) {
      List<JsonObject> messages = heard.next(2);
      assertThat(Caller.field("text", messages)).containsExactlyInAnyOrder("own", "remote");
      assertThat(messages)
          .anyMatch(one -> id.equals(one.getString("id"))
              && JsonObject.of("tenant", JsonArray.of("north"))
                  .equals(one.getJsonObject("headers")));
    }
    app.json("unsubscribe", "topic", app.topic());
    app.json("unsubscribe", "topic", app.topic(), "as", "display");
  }

  /** A client repeats a command whose reply it has missed, and another JVM's gateway may get that. */
  @AcceptanceCase(feature = Feature.MESSAGES, api = Api.JSON)
  static void aRepeatedJsonSubscriptionDeliversOnce(Caller app) {
    String shared = app.json("subscribe", "topic", app.topic()).getString("address");
    assertThat(app.json("subscribe", "topic", app.topic()).getString("address")).isEqualTo(shared);
    app.json("unsubscribe", "topic", app.topic());

    String address =
        app.json("subscribe", "topic", app.topic(), "as", "display").getString("address");
    Inbox<JsonObject> heard = app.register(address);
    for (int repeat = 0; repeat < 3; repeat++) {
      assertThat(app.json("subscribe", "topic", app.topic(), "as", "display").getString("address"))
          .isEqualTo(address);
    }
    for (String text : List.of("1", "2", "3")) {
      app.json("publish", "topic", app.topic(), "text", text);
      assertThat(heard.next().getString("text")).isEqualTo(text);
    }
    app.json("unsubscribe", "topic", app.topic(), "as", "display");
    assertThat(heard.rest()).isEmpty();
  }

  @AcceptanceCase(feature = Feature.MESSAGES)
  static void aValidatorRefusesMessages(Caller app) {
    Subscription bytes = await(
        app.network().validate(app.topic(), message -> judge(message.body().toString())));
    assertThat(failure(app.texts().publish("bad"))).isInstanceOf(IllegalArgumentException.class);
    await(bytes.cancel());

    app.keep(app.texts().validate(message -> judge(message.body())));
    assertThat(failure(app.texts().publish("bad"))).isInstanceOf(IllegalArgumentException.class);
    await(app.texts().publish("good"));
    assertThat(app.peer().replayTexts(app.topic(), 1)).containsExactly("good");
  }

  private static Future<Judgement> judge(String text) {
    return succeededFuture(text.equals("bad") ? Judgement.IGNORE : Judgement.ACCEPT);
  }

  @AcceptanceCase(feature = Feature.MESSAGES, api = Api.JSON)
  static void aJsonValidatorRefusesMessages(Caller app) {
    app.register(
        app.address(".validate." + app.topic()),
        batch -> JsonObject.of(
            "judgement",
            batch.getJsonArray("messages").getBuffer(0).toString().equals("bad")
                ? "ignore"
                : "accept"));
    app.refused("publish", "topic", app.topic(), "text", "bad");
    app.json("publish", "topic", app.topic(), "text", "good");
    assertThat(app.peer().replayTexts(app.topic(), 1)).containsExactly("good");
  }

  @AcceptanceCase(feature = Feature.ORDER)
  static void awaitedPublishesArriveInOrder(Caller app) {
    assertOneOrder(
        app, NUMBERS.stream().map(text -> await(app.texts().publish(text))).toList());
  }

  @AcceptanceCase(feature = Feature.ORDER)
  static void aSequenceEndsAtItsFirstRefusal(Caller app) {
    List<String> texts =
        Stream.concat(NUMBERS.stream(), Stream.of("x".repeat(200_000), "late")).toList();
    List<Future<MessageId>> results = app.texts().publishAll(texts);

    assertThat(failure(results.get(NUMBERS.size()))).isInstanceOf(IllegalArgumentException.class);
    assertThat(failure(results.get(NUMBERS.size() + 1))).hasMessageContaining("an earlier one");
    assertOneOrder(
        app, results.stream().limit(NUMBERS.size()).map(id -> await(id)).toList());
  }

  @AcceptanceCase(feature = Feature.ORDER, api = Api.JSON)
  static void awaitedJsonPublishesArriveInOrder(Caller app) {
    assertOneOrder(
        app,
        NUMBERS.stream()
            .map(text -> MessageId.parse(
                app.json("publish", "topic", app.topic(), "text", text).getString("id")))
            .toList());
  }

  /** Only one log has an order. Messages of two may arrive in order by chance. */
  private static void assertOneOrder(Caller app, List<MessageId> ids) {
    assertThat(ids.stream().map(MessageId::log).distinct()).as("their logs").hasSize(1);
    assertThat(app.peer().replayTexts(app.topic(), ids.size())).isEqualTo(NUMBERS);
  }

  @AcceptanceCase(feature = Feature.PATTERNS)
  static void aPatternCoversItsTopics(Caller app) {
    TopicPattern pattern = TopicPattern.of(app.topic() + ".*");
    Topics<Buffer> topics = app.network().topics(pattern);
    Inbox<Message<Envelope<Buffer>>> heard = app.collect(topics.withHeaders().subscribe());
    await(app.network().publish(app.topic() + ".eu", buffer("eu")));
    assertThat(heard.next().topic()).isEqualTo(app.topic() + ".eu");
    app.peer().store(app.topic() + ".us", "us");
    assertThat(heard.next().topic()).isEqualTo(app.topic() + ".us");

    Topics<String> texts = app.network().topics(pattern, RemoteNode.TEXT);
    assertThat(Caller.bodies(app.collect(texts.replay()).next(2)))
        .containsExactlyInAnyOrder("eu", "us");
    assertThat(Caller.bodies(app.collect(texts.replay(From.beginning())).next(2)))
        .containsExactlyInAnyOrder("eu", "us");
  }

  @AcceptanceCase(feature = Feature.PATTERNS, api = Api.JSON)
  static void aJsonPatternCoversItsTopics(Caller app) {
    String pattern = app.topic() + ".*";
    Inbox<JsonObject> heard =
        app.register(app.json("subscribe", "pattern", pattern).getString("address"));
    app.json("publish", "topic", app.topic() + ".eu", "text", "eu");
    assertThat(heard.next().getString("topic")).isEqualTo(app.topic() + ".eu");
    app.peer().store(app.topic() + ".us", "us");
    assertThat(heard.next().getString("topic")).isEqualTo(app.topic() + ".us");

    assertThat(
            Caller.field("text", app.json("replay", "pattern", pattern).getJsonArray("messages")))
        .containsExactlyInAnyOrder("eu", "us");
    app.json("unsubscribe", "pattern", pattern);
  }

  @AcceptanceCase(feature = Feature.COPIES, nodes = Nodes.DEVICE)
  static void aDeviceWaitsForTheCopyAtItsHub(Caller app) {
    PublishOptions ofPreset = new PublishOptions();
    await(app.network().publish(app.topic(), buffer("1"), ofPreset));
    await(app.texts().publish("2", ofPreset));
    assertThat(await(app.network().publishAndCount(app.topic(), buffer("3"), ofPreset))
            .copies())
        .isOne();
    assertThat(await(app.texts().publishAndCount("4", ofPreset)).copies()).isOne();

    await(app.texts().publish("5"));
    await(app.texts().flush());
    await(app.texts().flush(ofPreset));
    assertThat(await(app.texts().flushAndCount(ofPreset))).isOne();
    assertThat(app.peer().replayTexts(app.topic(), 5))
        .containsExactlyInAnyOrder("1", "2", "3", "4", "5");

    PublishOptions impossible =
        new PublishOptions().setCopies(3).setTimeout(Duration.ofMillis(100));
    assertThat(failure(app.texts().publish("6", impossible)))
        .isInstanceOf(NotReplicatedException.class);
  }

  /** It runs alone, because during another case's flush the hub's copy does not count until the hub confirms it. */
  @AcceptanceCase(feature = Feature.COPIES, nodes = Nodes.DEVICE, api = Api.JSON)
  static void aJsonPublishWaitsForItsCopy(List<Caller> apps) {
    apps.forEach(MessageCases::publishWithOneOfTwoCopies);
  }

  private static void publishWithOneOfTwoCopies(Caller app) {
    assertThat(app.json(
                "publish",
                "topic",
                app.topic(),
                "text",
                "1",
                "copies",
                2,
                "minCopies",
                1,
                "replicaRole",
                "hub",
                "seconds",
                1)
            .getInteger("copies"))
        .isOne();
    app.json("publish", "topic", app.topic(), "text", "2");
    assertThat(app.json("flush", "topic", app.topic()).getInteger("copies")).isOne();
  }

  @AcceptanceCase(
      feature = Feature.COPIES,
      nodes = Nodes.DEVICE,
      api = {Api.JAVA, Api.JSON})
  static void aFlushCoversAllThatTheDeviceHasPublished(List<Caller> apps) {
    for (Caller app : apps) {
      await(app.texts().publish("last"));
      await(app.network().flush());
      await(app.network().flush(new PublishOptions()));
      assertThat(await(app.network().flushAndCount(new PublishOptions()))).isOne();
      assertThat(app.json("flush").getInteger("copies")).isOne();
    }
  }

  @AcceptanceCase(feature = Feature.REPLAY)
  static void aReplayBringsTheStoredMessages(Caller app) {
    MessageId first = app.peer().publish(app.topic(), "1");
    app.peer().publish(app.topic(), "2");
    app.peer().store(app.topic(), "3");

    Inbox<String> events = new Inbox<>();
    MessageStream<Buffer> stream = app.network()
        .replay(app.topic())
        .pause()
        .gapHandler(gap -> events.add("gap"))
        .topicGapHandler((topic, gap) -> events.add("gap"))
        .exceptionHandler(problem -> events.add(problem.toString()))
        .caughtUpHandler(all -> events.add("caught up"))
        .endHandler(end -> events.add("end"))
        .handler(message -> events.add(message.body().toString()));
    stream.fetch(1);
    assertThat(events.next()).isEqualTo("1");
    stream.resume();
    assertThat(events.next(3)).containsExactly("2", "3", "caught up");
    await(stream.cancel());

    assertThat(Caller.bodies(
            app.collect(app.network().replay(app.topic(), From.after(first))).next(2)))
        .containsExactly("2", "3");
    assertThat(app.collect(app.texts().replay(From.last(1))).next().body()).isEqualTo("3");
  }

  @AcceptanceCase(feature = Feature.REPLAY)
  static void anExpiredMessageIsReplayedAsANotice(Caller app) {
    MessageId id =
        app.peer().publish(app.topic(), Envelope.of("stale").setTimeToLive(Duration.ofMillis(1)));
    app.peer().store(app.topic(), "fresh");

    Inbox<Message<Envelope<Buffer>>> expired = new Inbox<>();
    assertThat(app.collect(app.texts().replay().expiredHandler(expired::add))
            .next()
            .body())
        .isEqualTo("fresh");
    assertThat(expired.next().id()).isEqualTo(id);
  }

  @AcceptanceCase(feature = Feature.REPLAY, nodes = Nodes.DEVICE)
  static void theSyncStatusCountsTheHub(Caller app) {
    Inbox<SyncStatus> ofNode = new Inbox<>();
    app.atEnd(app.network().onSyncStatus(ofNode::add)::cancel);
    Inbox<SyncStatus> ofStream = new Inbox<>();
    MessageStream<String> stream = app.texts().replay().statusHandler(ofStream::add);
    app.collect(stream);

    ofNode.next(status -> status.replicas() > 0);
    ofStream.next(status -> status.replicas() > 0);
    // The hub does not count while its catalog is read again, as for another case's new topic.
    until(() -> assertThat(stream.status().replicas()).isPositive());
    until(() -> assertThat(await(app.network().syncStatus()).replicas()).isPositive());
  }

  @AcceptanceCase(feature = Feature.REPLAY, nodes = Nodes.DEVICE, api = Api.JSON)
  static void theJsonSyncStatusCountsTheHub(Caller app) {
    app.json("replay", "topic", app.topic());
    until(() -> assertThat(app.json("syncStatus").getInteger("replicas")).isPositive());
  }

  @AcceptanceCase(feature = Feature.REPLAY, api = Api.JSON)
  static void aJsonReadReturnsPages(Caller app) {
    String first = app.peer().publish(app.topic(), "1").toString();
    app.peer().store(app.topic(), "2");

    assertThat(Caller.field(
            "id", app.json("replay", "topic", app.topic(), "most", 1).getJsonArray("messages")))
        .containsExactly(first);
    JsonObject rest = app.json("replay", "topic", app.topic(), "after", first);
    assertThat(Caller.field("text", rest.getJsonArray("messages"))).containsExactly("2");
    assertThat(rest.getBoolean("isAll")).isTrue();
  }

  /** No other node reads the topic, so none can bring its messages back. */
  @AcceptanceCase(
      feature = Feature.REPLAY,
      nodes = Nodes.HUB,
      api = {Api.JAVA, Api.JSON})
  static void aPurgeEmptiesATopicInEveryJvm(Caller app) {
    List<Runnable> purges = List.of(
        () -> await(app.network().purge(app.topic())),
        () -> app.json("purge", "topic", app.topic()));
    for (Runnable purge : purges) {
      await(app.texts().publish("secret"));
      assertThat(app.json("replay", "topic", app.topic()).getJsonArray("messages"))
          .hasSize(1);
      purge.run();
      for (Node jvm : app.fleet().hub()) {
        assertThat(PrivateNetworkFixture.replay(jvm, app.topic())).doesNotContain("secret");
      }
    }
  }
}
