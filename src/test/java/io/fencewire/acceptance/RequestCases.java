package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static io.vertx.core.Future.failedFuture;
import static io.vertx.core.Future.succeededFuture;
import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.MemoryStreams;
import io.fencewire.acceptance.AcceptanceCase.Api;
import io.fencewire.acceptance.AcceptanceCase.Nodes;
import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.EventBusBridge;
import io.fencewire.api.EventBusBridgeOptions;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.PeerStream;
import io.fencewire.api.RequestDeadline;
import io.fencewire.api.Topic;
import io.fencewire.api.Work;
import io.fencewire.peer.Failure;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Requests, shared jobs, streams and the event-bus bridge. Between the device and the peer, they all pass the hub's relay. */
final class RequestCases {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Buffer CONTENT = buffer(MemoryStreams.content(1, 100_000));

  // A hub publishes only one search a second for each device, so the callers of a case search for
  // the same topic.
  private static final String JOBS = "app.jobs";
  private static final String JSON_JOBS = "app.json-jobs";
  private static final String PIPES = "app.pipes";

  private RequestCases() {}

  @AcceptanceCase(feature = Feature.REQUESTS)
  static void aRequestReachesAPeerAtEitherServerOfTheHub(Caller app) {
    for (RemoteNode peer : List.of(app.fleet().till(), app.fleet().kiosk())) {
      app.keep(peer.answer(app.topic()));
      PeerNetwork network = app.network();
      assertThat(await(network.request(peer.identity(), app.topic(), buffer("e4"), TIMEOUT)))
          .hasToString("e4!");
      assertThat(await(network.request(peer.identity(), app.topic(), buffer("e5"))))
          .hasToString("e5!");
      Work<String, String> typed = app.texts().answeredBy(RemoteNode.TEXT);
      assertThat(await(typed.request(peer.identity(), "e6"))).isEqualTo("e6!");
      assertThat(await(typed.request(peer.identity(), "e7", TIMEOUT))).isEqualTo("e7!");
      assertHeader(await(network.requestWithHeaders(peer.identity(), app.topic(), question())));
      assertHeader(
          await(network.requestWithHeaders(peer.identity(), app.topic(), question(), TIMEOUT)));
      assertThat(failure(network.request(peer.identity(), app.topic() + ".none", buffer(""))))
          .isInstanceOfSatisfying(
              PeerException.class,
              problem -> assertThat(problem.failure()).isEqualTo(Failure.NO_HANDLER));
    }
  }

  @AcceptanceCase(feature = Feature.REQUESTS)
  static void aRequestByNameHasADeadline(Caller app) {
    DirectRequestOptions options =
        new DirectRequestOptions().setTimeout(TIMEOUT).setDeadline(true);
    Work<String, String> typed = app.texts().answeredBy(RemoteNode.TEXT);
    Map.of("till", app.fleet().till(), "kiosk", app.fleet().kiosk()).forEach((name, peer) -> {
      app.keep(peer.answer(app.topic()));
      assertThat(await(app.network().requestMember(name, app.topic(), buffer("e4"), options)))
          .hasToString("e4!");
      assertThat(await(app.network().requestMember(name, app.topic(), buffer("e5"))))
          .hasToString("e5!");
      assertThat(
              await(app.network().requestPeer(peer.identity(), app.topic(), buffer("e6"), options)))
          .hasToString("e6!");
      assertThat(await(typed.requestMember(name, "e7"))).isEqualTo("e7!");
      assertThat(await(typed.requestMember(name, "e8", options))).isEqualTo("e8!");
      assertThat(await(typed.requestPeer(peer.identity(), "e9", options))).isEqualTo("e9!");
      assertThat(app.json("request", "member", name, "topic", app.topic(), "text", "d4")
              .getString("text"))
          .isEqualTo("d4!");
    });
  }

  @AcceptanceCase(feature = Feature.REQUESTS)
  static void aHandlerInAnyJvmGetsTheRemainingTime(Caller app) {
    app.keep(app.network()
        .handle(
            app.topic(),
            request -> Future.succeededFuture(
                buffer("" + RequestDeadline.current().orElseThrow().remaining().toMillis()))));
    app.register(
        app.address(".handle." + app.topic() + ".json"),
        request -> JsonObject.of("text", "" + request.getLong("remainingMillis")));
    for (String topic : List.of(app.topic(), app.topic() + ".json")) {
      Buffer left = await(app.peer()
          .requestMember(
              app.place().isHub() ? "first" : "shop",
              topic,
              new DirectRequestOptions().setTimeout(TIMEOUT)));
      assertThat(Long.parseLong(left.toString())).isBetween(1L, TIMEOUT.toMillis());
    }
  }

  private static Envelope<Buffer> question() {
    return Envelope.of(buffer("e4")).addHeader("game", "7");
  }

  private static void assertHeader(Envelope<?> reply) {
    assertThat(reply.headers().get("game")).isEqualTo("7");
  }

  @AcceptanceCase(feature = Feature.REQUESTS)
  static void aHandlerAnswersAPeerAtEitherServerOfTheHub(Caller app) {
    String topic = app.topic();
    app.keep(app.network()
        .handle(topic, request -> succeededFuture(buffer(request.from().toString()))));
    app.keep(app.network()
        .handleWithHeaders(topic + ".a", (request, headers) -> succeededFuture(question())));
    app.keep(app.network()
        .handleWithHeaders(
            topic + ".b", 1, (request, headers) -> failedFuture("no game " + headers.get("game"))));

    for (RemoteNode peer : List.of(app.fleet().till(), app.fleet().kiosk())) {
      assertThat(await(peer.request(app.identity(), topic, "")))
          .isEqualTo(peer.identity().toString());
      assertHeader(peer.request(app.identity(), topic + ".a", Envelope.of(buffer(""))));
      assertThatThrownBy(() -> peer.request(app.identity(), topic + ".b", question()))
          .hasMessageContaining("no game 7");
    }
  }

  @AcceptanceCase(feature = Feature.REQUESTS, api = Api.JSON)
  static void jsonRequestsGoBothWays(Caller app) {
    app.register(
        app.address(".handle." + app.topic()),
        request -> JsonObject.of("text", request.getString("text") + "?"));
    for (RemoteNode peer : List.of(app.fleet().till(), app.fleet().kiosk())) {
      app.keep(peer.answer(app.topic()));
      JsonObject reply = app.json(
          "request",
          "topic",
          app.topic(),
          "text",
          "e4",
          "peer",
          peer.identity().toString(),
          "seconds",
          TIMEOUT.toSeconds());
      assertThat(reply.getString("text")).isEqualTo("e4!");
      assertThat(await(peer.request(app.identity(), app.topic(), "e5"))).isEqualTo("e5?");
    }
  }

  @AcceptanceCase(feature = Feature.JOBS)
  static void aJobFindsARemoteWorker(Caller app) {
    Topic<String> jobs = app.network().topic(JOBS, RemoteNode.TEXT);
    app.keep(app.peer().answer(JOBS));
    PeerRequestOptions patient = new PeerRequestOptions().setTimeout(TIMEOUT);
    assertThat(await(app.network().request(JOBS, buffer("1"), patient))).hasToString("1!");
    assertThat(await(app.network().request(JOBS, buffer("2")))).hasToString("2!");
    assertHeader(await(app.network().requestWithHeaders(JOBS, question())));
    assertHeader(await(app.network().requestWithHeaders(JOBS, question(), patient)));

    assertThat(await(jobs.answeredBy(RemoteNode.TEXT).request("3"))).isEqualTo("3!");
    assertThat(await(jobs.answeredWithHeaders(RemoteNode.TEXT).request("4", patient))
            .value())
        .isEqualTo("4!");
  }

  @AcceptanceCase(feature = Feature.JOBS)
  static void aWorkerGetsRemoteAndOwnJobs(Caller app) {
    Work<String, String> work = app.texts().answeredBy(RemoteNode.TEXT);
    Subscription first = await(work.handle(2, text -> succeededFuture(text + "?")));
    assertThat(app.peer().submit(app.topic(), "1")).isEqualTo("1?");
    assertThat(await(work.request("2"))).isEqualTo("2?");
    await(first.cancel());

    Subscription second = await(work.handle(2, (from, text) -> succeededFuture(from.toString())));
    assertThat(app.peer().submit(app.topic(), "3"))
        .isEqualTo(app.peer().identity().toString());
    await(second.cancel());

    app.keep(app.network().handle(app.topic(), 1, request -> succeededFuture(request.body())));
    assertThat(app.peer().submit(app.topic(), "4")).isEqualTo("4");
  }

  /** The other JVMs learn of the end of a handler a moment late. */
  @AcceptanceCase(feature = Feature.JOBS, nodes = Nodes.HUB)
  static void aWorkerThatStopsLosesNoJob(Caller app) {
    for (int round = 0; round < 10; round++) {
      Inbox<PeerRequest> begun = new Inbox<>();
      Subscription worker =
          await(app.network().handle(app.topic(), job -> begun.acknowledge(job).map(job.body())));
      List<Future<String>> callers =
          IntStream.range(0, 4).mapToObj(caller -> repeatUntilRefused(app)).toList();
      begun.next(8);
      await(worker.cancel());
      callers.forEach(caller -> assertUnprocessed(failure(caller)));
    }
  }

  private static Future<String> repeatUntilRefused(Caller app) {
    return app.peer()
        .request(app.identity(), app.topic(), "job")
        .compose(done -> repeatUntilRefused(app));
  }

  private static void assertUnprocessed(Throwable problem) {
    assertThat(problem)
        .isInstanceOfSatisfying(
            PeerException.class,
            refusal ->
                assertThat(refusal.mayHaveBeenProcessed()).as("%s", refusal).isFalse());
  }

  @AcceptanceCase(feature = Feature.JOBS, api = Api.JSON)
  static void jsonJobsGoBothWaysUntilTheDrain(Caller app) {
    app.keep(app.peer().answer(JSON_JOBS));
    assertThat(app.json("request", "topic", JSON_JOBS, "text", "1", "seconds", TIMEOUT.toSeconds())
            .getString("text"))
        .isEqualTo("1!");

    Inbox<JsonObject> jobs =
        app.register(app.address(".handle." + app.topic()), job -> JsonObject.of("text", "done"));
    app.json("handle", "topic", app.topic(), "atOnce", 2);
    assertThat(app.peer().submit(app.topic(), "2")).isEqualTo("done");
    assertThat(jobs.next().getString("text")).isEqualTo("2");

    app.json("drain", "topic", app.topic());
    for (RemoteNode peer : List.of(app.fleet().till(), app.fleet().kiosk())) {
      assertUnprocessed(failure(peer.request(app.identity(), app.topic(), "3")));
    }
    assertThat(jobs.rest()).isEmpty();

    app.json("handle", "topic", app.topic());
    for (RemoteNode peer : List.of(app.fleet().till(), app.fleet().kiosk())) {
      assertThat(await(peer.request(app.identity(), app.topic(), "4"))).isEqualTo("done");
    }
    app.json("drain", "topic", app.topic());
  }

  @AcceptanceCase(feature = Feature.STREAMS)
  static void aStreamReachesAPeerAtEitherServerOfTheHub(Caller app) {
    for (RemoteNode peer : List.of(app.fleet().till(), app.fleet().kiosk())) {
      app.keep(peer.echoStreams(app.topic()));
      PeerStream stream = await(app.network().openStream(peer.identity(), app.topic()));
      assertThat(stream.peer()).isEqualTo(peer.identity());
      assertEchoes(stream);
    }
  }

  @AcceptanceCase(feature = Feature.STREAMS)
  static void streamsFindTheirHandlers(Caller app) {
    app.keep(app.peer().echoStreams(PIPES));
    PeerStream stream = await(app.network().openStream(PIPES));
    assertThat(stream.peer()).isEqualTo(app.peer().identity());
    await(stream.reset(0));

    Inbox<PeerStream> accepted = new Inbox<>();
    app.keep(app.network().onStream(app.topic(), accepted::add));
    assertThat(app.fleet().kiosk().openStream(app.topic()).peer()).isEqualTo(app.identity());
    await(accepted.next().reset(0));
  }

  @AcceptanceCase(feature = Feature.STREAMS)
  static void aStreamOfAPeerIsAcceptedAndReset(Caller app) {
    Inbox<PeerStream> accepted = new Inbox<>();
    app.keep(app.network().onStream(app.topic(), accepted::add));
    for (RemoteNode peer : List.of(app.fleet().till(), app.fleet().kiosk())) {
      PeerStream remote = peer.openStream(app.identity(), app.topic());
      PeerStream own = accepted.next();
      assertThat(own.topic()).isEqualTo(app.topic());
      Future<Void> echo = own.pipeTo(own);
      assertEchoes(remote);
      await(echo);

      Inbox<Throwable> resets = new Inbox<>();
      peer.openStream(app.identity(), app.topic()).exceptionHandler(resets::add);
      await(accepted.next().reset(7));
      assertThat(resets.next())
          .isInstanceOfSatisfying(
              PeerException.class, reset -> assertThat(reset.code()).isEqualTo(7));
    }
  }

  private static void assertEchoes(PeerStream stream) {
    Buffer echoed = Buffer.buffer();
    Promise<Void> ended = Promise.promise();
    stream
        .pause()
        .handler(echoed::appendBuffer)
        .endHandler(ended::tryComplete)
        .exceptionHandler(ended::tryFail);
    stream.fetch(1).resume();
    Promise<Void> drained = Promise.promise();
    stream.setWriteQueueMaxSize(1_024).drainHandler(drained::tryComplete);
    Future<Void> written = stream.write(CONTENT);
    if (stream.writeQueueFull()) {
      await(drained.future());
    }
    await(written);
    await(stream.end());
    await(ended.future());
    assertThat(echoed.equals(CONTENT))
        .as("%d bytes have come back unchanged", echoed.length())
        .isTrue();
  }

  @AcceptanceCase(
      feature = Feature.BRIDGE,
      api = {Api.JAVA, Api.JSON})
  static void theBridgeCarriesRequestsBothWays(Caller app) {
    String inbound = app.topic() + ".in";
    String outbound = app.topic() + ".out";
    Vertx remote = app.peer().vertx();
    app.atEnd(remote.eventBus().consumer(outbound, message -> message.reply("remote"))::unregister);
    app.atEnd(
        app.peer().bridge(new EventBusBridgeOptions().addInbound(outbound).addOutbound(inbound)));
    Inbox<JsonObject> own = app.register(inbound, message -> message);
    EventBusBridge bridge = await(EventBusBridge.start(
        app.network(), new EventBusBridgeOptions().addInbound(inbound).addOutbound(outbound)));
    app.atEnd(() -> bridge.close());

    assertThat(await(app.place().vertx().eventBus().request(outbound, "own")).body())
        .isEqualTo("remote");
    JsonObject stock = JsonObject.of("tea", 3);
    assertThat(await(remote.eventBus().request(inbound, stock)).body()).isEqualTo(stock);
    remote.eventBus().publish(inbound, stock);
    assertThat(own.next(2)).containsOnly(stock);
    assertThat(bridge.lostCount()).isZero();
  }
}
