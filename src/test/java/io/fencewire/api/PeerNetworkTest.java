package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Heard;
import io.fencewire.TwoNodes;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The typed API against two whole nodes that find each other only by it. */
class PeerNetworkTest {
  private final TwoNodes nodes = new TwoNodes();
  private final PeerNetwork alpha = PeerNetwork.of(nodes.vertx, "alpha");
  private final PeerNetwork beta = PeerNetwork.of(nodes.vertx, "beta");
  private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void whoDialsWhileSomebodyElseDoesGetsTheSameConnection() {
    var first = alpha.connect(nodes.betaAddress());
    var second = alpha.connect(nodes.betaAddress());

    assertThat(await(second)).isEqualTo(await(first));
  }

  @Test
  void whoDialsWhileThePeerDoesSoTooGetsTheConnectionThatWins() {
    await(alpha.connect(nodes.betaAddress()));
    String alphaAddress = await(beta.peers()).get(0).connection().address().toString();
    for (int i = 0; i < 10; i++) {
      for (PeerStatus peer : await(alpha.peers())) {
        await(alpha.disconnect(peer.connection().token()));
      }
      var ours = alpha.connect(nodes.betaAddress());
      var theirs = beta.connect(alphaAddress);

      assertThat(await(ours).peer()).isEqualTo(nodes.betaId());
      assertThat(await(theirs).peer()).isEqualTo(nodes.alphaId());
    }
  }

  @Test
  void aDialGivesATokenAndThePeerIsListed() {
    ConnectionToken token = connect();

    List<PeerStatus> peers = await(alpha.peers());
    assertThat(peers).hasSize(1);
    assertThat(peers.get(0).connection().token()).isEqualTo(token);
    assertThat(peers.get(0).connection().peer()).isEqualTo(nodes.betaId());
    assertThat(peers.get(0).state()).isEqualTo(ConnectionState.LIVE);
    assertThat(await(alpha.connect(nodes.betaAddress())).token())
        .as("once more")
        .isEqualTo(token);
  }

  @Test
  void theRoundTripTimeIsListedOnceItIsMeasured() {
    connect();
    PeerStatus status = await(alpha.peers()).get(0);
    long end = System.nanoTime() + 10_000_000_000L;
    while (status.rtt() == null && System.nanoTime() < end) {
      status = await(alpha.peers()).get(0);
    }
    assertThat(status.rtt()).isNotNull();
    assertThat(status.rtt().lastNanos()).isPositive();
  }

  @Test
  void aTopicOfAnyNameIsHeardThere() {
    connect();
    for (String topic : List.of("prices", "transactions", "solutions")) {
      Heard there = new Heard(beta, topic);
      await(alpha.publish(topic, Buffer.buffer("42")));
      assertThat(there.text()).isEqualTo("42");
    }
  }

  @Test
  void whatIsPublishedRightAfterSubscribingIsHeard() {
    for (int i = 0; i < 100; i++) {
      Heard heard = new Heard(alpha, "topic " + i);
      alpha.publish("topic " + i, Buffer.buffer("42"));
      assertThat(heard.text()).isEqualTo("42");
    }
  }

  @Test
  void whatANodePublishesWhileItClosesIsHeardOrFails() throws Exception {
    connect();
    alpha.subscribe("prices").handler(heard::add);
    List<MessageId> published = new ArrayList<>();
    Future<Void> closed = nodes.stopBeta();
    while (!closed.isComplete()) {
      MessageId id = await(beta.publish("prices", Buffer.buffer("42")).otherwiseEmpty());
      if (id != null) {
        published.add(id);
      }
    }
    for (MessageId id : published) {
      assertThat(((Message<?>) heard.poll(10, TimeUnit.SECONDS)).id()).isEqualTo(id);
    }
  }

  @Test
  void whoComesLateCanHaveWhatWasSaidBefore() throws Exception {
    MessageId id = await(alpha.publish("prices", Buffer.buffer("42")));
    connect();

    beta.replay("prices").handler(heard::add);

    assertThat(((Message<?>) heard.poll(10, TimeUnit.SECONDS)).id()).isEqualTo(id);
  }

  @Test
  void aPausedSubscriberGetsEverythingLater() throws Exception {
    MessageStream<Buffer> stream = alpha.subscribe("prices");
    stream.pause().handler(heard::add);
    for (int i = 0; i < 1_000; i++) {
      await(alpha.publish("prices", Buffer.buffer(String.valueOf(i)).appendBytes(new byte[3_000])));
    }
    assertThat(heard).isEmpty();

    stream.fetch(1);
    assertThat(((Message<?>) heard.poll(10, TimeUnit.SECONDS)).number()).isEqualTo(1);
    stream.resume();
    for (int i = 2; i <= 1_000; i++) {
      assertThat(((Message<?>) heard.poll(10, TimeUnit.SECONDS)).number()).isEqualTo(i);
    }
  }

  @Test
  void aHandlerThatPausesIsNotCalledAgainBeforeItIsResumed() throws Exception {
    for (int i = 0; i < 20; i++) {
      await(alpha.publish("prices", Buffer.buffer("42")));
    }
    MessageStream<Buffer> stream = alpha.replay("prices");
    stream.handler(message -> {
      stream.pause();
      heard.add(message);
    });

    for (int i = 1; i <= 20; i++) {
      assertThat(((Message<?>) heard.poll(10, TimeUnit.SECONDS)).number()).isEqualTo(i);
      await(alpha.peers());
      assertThat(heard).isEmpty();
      stream.resume();
    }
  }

  @Test
  void aHandlerThatThrowsIsReportedAndGetsTheNextMessageAllTheSame() throws Exception {
    BlockingQueue<Throwable> reported = new LinkedBlockingQueue<>();
    nodes.vertx.exceptionHandler(reported::add);
    alpha.subscribe("prices").handler(message -> {
      heard.add(message.body().toString());
      throw new IllegalStateException("cannot read " + message.body());
    });

    nodes.vertx.runOnContext(together -> {
      alpha.publish("prices", Buffer.buffer("41"));
      alpha.publish("prices", Buffer.buffer("42"));
    });

    for (String text : List.of("41", "42")) {
      assertThat(heard.poll(10, TimeUnit.SECONDS)).isEqualTo(text);
      assertThat(reported.poll(10, TimeUnit.SECONDS)).hasMessage("cannot read " + text);
    }
  }

  @Test
  void aConnectionIsClosedOnceAndItsTokenIsStaleAfterwards() {
    ConnectionToken token = connect();
    assertThat(await(alpha.disconnect(token))).isEqualTo(Outcome.WRITTEN);
    assertThat(nodes.nextEnd().reason()).isEqualTo(CloseReason.REQUESTED);

    assertThat(await(alpha.disconnect(token))).isIn(Outcome.STALE, Outcome.CLOSING);
  }

  @Test
  void aTokenOfAnotherServerIsStale() {
    ConnectionToken foreign = new ConnectionToken(new ServerId(1, 2), 3);

    assertThat(await(alpha.disconnect(foreign))).isEqualTo(Outcome.STALE);
  }

  @Test
  void whoIsBannedIsClosedAndRefused() {
    connect();
    assertThat(await(alpha.ban(nodes.betaId(), Duration.ofMinutes(1)))).isEqualTo(Outcome.WRITTEN);
    assertThat(nodes.nextEnd().reason()).isEqualTo(CloseReason.BANNED);

    assertThat(failure(alpha.connect(nodes.betaAddress()))).isInstanceOf(DialException.class);
  }

  @Test
  void aDialThatComesToNothingSaysWhy() {
    Throwable problem = failure(alpha.connect("nobody.invalid:4130"));

    assertThat(problem)
        .isInstanceOf(DialException.class)
        .hasMessageContaining("no address is known for this host name");
    assertThat(((DialException) problem).reason()).isEqualTo(CloseReason.DIAL_FAILED);
  }

  @Test
  void eventsTellOfComingAndGoing() throws Exception {
    alpha.onEvent(heard::add);
    ConnectionToken token = connect();
    assertThat(heard.poll(10, TimeUnit.SECONDS)).isInstanceOf(PeerEvent.Connected.class);
    await(alpha.disconnect(token));
    assertThat(heard.poll(10, TimeUnit.SECONDS)).isInstanceOf(PeerEvent.Disconnected.class);
  }

  @Test
  void aValidatorMayTakeItsTimeAndItsFailureIsRetried() {
    Set<String> asked = ConcurrentHashMap.newKeySet();
    connect();
    Promise<Judgement> later = Promise.promise();
    Heard there = new Heard(beta, "prices");
    await(beta.validate(
        "prices",
        message -> switch (asked.add(message.body().toString()) ? message.body().toString() : "") {
          case "late" -> later.future();
          case "thrown" -> throw new IllegalStateException("no judge today");
          case "null" -> null;
          default -> Future.succeededFuture(Judgement.ACCEPT);
        }));
    BlockingQueue<Throwable> reported = new LinkedBlockingQueue<>();
    nodes.vertx.exceptionHandler(reported::add);
    for (String text : List.of("thrown", "null", "late", "good")) {
      await(alpha.publish("prices", Buffer.buffer(text)));
    }
    assertThat(there.isEmpty()).as("an author's order holds").isTrue();
    later.complete(Judgement.ACCEPT);
    assertThat(there.text()).isEqualTo("thrown");
    assertThat(there.text()).isEqualTo("null");
    assertThat(there.text()).isEqualTo("late");
    assertThat(there.text()).isEqualTo("good");
    assertThat(reported)
        .extracting(Throwable::getMessage)
        .containsExactly("no judge today", "the validator's future must not be null");
  }

  @Test
  void aSecondValidatorOfATopicIsRefusedUntilTheFirstHasGone() {
    Function<Message<Buffer>, Future<Judgement>> kind =
        message -> Future.succeededFuture(Judgement.ACCEPT);
    Future<Subscription> one = alpha.validate("prices", kind);
    Future<Subscription> other = PeerNetwork.of(nodes.vertx, "alpha").validate("prices", kind);

    Subscription first = await(one);
    assertThat(failure(other))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("node 'alpha' has a validator for 'prices' in this JVM; cancel that one first");
    await(alpha.validate("others", kind));
    await(first.cancel());
    await(alpha.validate("prices", kind));
  }

  @Test
  void whatTheValidatorRejectsIsNotPublished() {
    await(alpha.validate(
        "prices",
        message -> Future.succeededFuture(
            message.body().toString().equals("bad") ? Judgement.REJECT : Judgement.ACCEPT)));
    Future<MessageId> good = alpha.publish("prices", Buffer.buffer("good"));
    Future<MessageId> bad = alpha.publish("prices", Buffer.buffer("bad"));
    Future<MessageId> better = alpha.publish("prices", Buffer.buffer("better"));

    assertThat(await(good).number()).isEqualTo(1);
    assertThat(failure(bad)).hasMessage("publish on topic 'prices' failed validation: REJECT");
    assertThat(await(better).number()).isEqualTo(2);
  }

  @Test
  void aMessageThatIsTooLongFailsAloneAndNotWhatIsPublishedWithIt() {
    Future<MessageId> good = alpha.publish("prices", Buffer.buffer("good"));
    Future<MessageId> tooLong = alpha.publish("prices", Buffer.buffer(new byte[131_073]));
    Future<MessageId> better = alpha.publish("prices", Buffer.buffer("better"));

    assertThat(await(good).number()).isEqualTo(1);
    assertThat(failure(tooLong))
        .hasMessage("a message of 131073 bytes exceeds the limit of 131072 bytes");
    assertThat(await(better).number()).isEqualTo(2);
  }

  @Test
  void anAnswerComesOnTheContextOfWhoAsked() {
    Context mine = nodes.vertx.getOrCreateContext();
    Promise<Context> answered = Promise.promise();
    mine.runOnContext(
        turn -> alpha.peers().onComplete(peers -> answered.complete(Vertx.currentContext())));

    assertThat(await(answered.future())).isEqualTo(mine);
  }

  @Test
  void withoutTheNodeEveryCallFailsAtOnceWithWordsThatSayWhatIsMissing() {
    PeerNetwork absent = PeerNetwork.of(nodes.vertx, "gamma");
    ConnectionToken token = new ConnectionToken(new ServerId(1, 2), 3);

    for (Future<?> call : List.of(
        absent.publish("prices", Buffer.buffer("1")),
        absent.peers(),
        absent.connect("127.0.0.1:1"),
        absent.disconnect(token),
        absent.ban(nodes.betaId(), Duration.ofSeconds(1)))) {
      assertThat(failure(call))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("node 'gamma' does not run in this Vert.x");
    }
  }

  @Test
  void wrongArgumentsAreToldApartFromTroubleAndSayWhatWouldBeRight() {
    PeerId peer = nodes.betaId();

    for (Future<?> call : List.of(
        alpha.publish("", Buffer.buffer("1")),
        alpha.publish("prices", Buffer.buffer(new byte[131_073])),
        alpha.publish(null, Buffer.buffer("1")),
        alpha.publish("prices", null),
        alpha.request(null, "prices", Buffer.buffer("1")),
        alpha.request(peer, null, Buffer.buffer("1")),
        alpha.handle("prices", null),
        alpha.ban(null, Duration.ofSeconds(1)),
        alpha.publish("x".repeat(256), Buffer.buffer("1")),
        alpha.validate("\ud800", message -> Future.failedFuture("")),
        alpha.connect("nowhere"),
        alpha.connect("example.org:0"),
        alpha.ban(peer, Duration.ZERO))) {
      assertThat(failure(call)).isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> alpha.subscribe("")).hasMessageContaining("1 to 255 bytes");
    assertThatThrownBy(() -> alpha.subscribe("prices").fetch(-1)).hasMessageContaining("0 or more");
  }

  private ConnectionToken connect() {
    ConnectionToken token = await(alpha.connect(nodes.betaAddress())).token();
    assertThat(nodes.nextConnection().token()).isEqualTo(token);
    return token;
  }

  private static Throwable failure(Future<?> call) {
    await(call.otherwiseEmpty());
    assertThat(call.failed()).isTrue();
    return call.cause();
  }
}
