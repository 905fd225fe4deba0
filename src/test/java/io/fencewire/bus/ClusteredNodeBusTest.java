package io.fencewire.bus;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.IdleNode;
import io.fencewire.NodeVerticle;
import io.fencewire.OneContext;
import io.fencewire.TestCluster;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.server.ServerOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node's bus does where Vert.x is clustered. */
@Tag("slow")
class ClusteredNodeBusTest {
  private static final int ANSWER_MILLIS = 20_000;
  private static final Judge QUESTION =
      new Judge("news", List.of(Bytes.parse("c0ffee")), Batches.LOG, 1, 0, null);

  private static TestCluster cluster;
  private static Vertx one;

  @BeforeAll
  static void start() {
    cluster = new TestCluster(true);
    one = cluster.join();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** To look in the cluster who listens takes other threads, and seconds while partitions move. */
  @Test
  void whatIsSaidToARoleOfOnesOwnJvmDoesNotWaitForTheCluster() {
    OneContext loop = new OneContext(one);
    NodeBus bus = new NodeBus(one, "near");
    for (int id = 0; id < 20; id++) {
      RoleInstance near = new RoleInstance(Role.GOSSIP, id, bus.jvm());
      List<BusRecord> heard = new ArrayList<>();
      loop.call(
          () -> bus.listen(bus.addresses().instance(near), message -> heard.add(message.body()))
              .completion());

      loop.turn(() -> bus.tell(near, new RoleQuestion.AskStats()));

      assertThat(heard).as("instance %d", id).containsExactly(new RoleQuestion.AskStats());
    }
  }

  /** A JVM that was cut off may be taken for gone while its answer is under way. */
  @Test
  void anAnswerThatComesAfterItsJvmWasTakenForGoneHarmsNobody() {
    CompletableFuture<Throwable> harm = new CompletableFuture<>();
    one.exceptionHandler(harm::complete);
    NodeBus asking = new NodeBus(one, "asking");
    CompletableFuture<Message<BusRecord>> question = new CompletableFuture<>();
    await(asking.listen("late", question::complete).completion());
    var gone = new NodeBus.RemoteListener("no such JVM", "late");

    Future<Answer> answer =
        asking.ask(gone, new RoleQuestion.AskStats(), ANSWER_MILLIS, Answer.class);
    assertThatThrownBy(() -> await(answer)).hasMessageContaining("has left the cluster");
    NodeBus.answer(question.join(), new Answer(Outcome.WRITTEN, 1));

    Future<Answer> next = asking.ask("late", new RoleQuestion.AskStats(), 1, Answer.class);
    assertThatThrownBy(() -> await(next)).hasMessageContaining("TIMEOUT");
    assertThat(harm).isNotDone();
  }

  /** Else each message waits for it: who listens where is kept in all members. */
  @Test
  void whereNobodyJudgesThatIsKnownWhileAMemberHangs() {
    NodeBus bus = new NodeBus(one, "unjudged");

    Patience.until(() -> isUnjudged(bus), () -> "known without a look into the cluster");
  }

  @Test
  void whoSubscribesWhileAMemberHangsHearsWhatIsPublishedInHisJvm() {
    NodeOptions options = IdleNode.options(
        "heard",
        ServerOptions.at(new ListenAddress("127.0.0.1", 0)),
        new HeartbeatOptions(Duration.ofSeconds(1), 0));
    await(one.deployVerticle(new NodeVerticle(options, Ed25519Identity.fromSeed(new byte[32]))));
    Patience.until(() -> isUnjudged(new NodeBus(one, "heard")), () -> "nobody judges");
    PeerNetwork network = PeerNetwork.of(one, "heard");
    Promise<Buffer> heard = Promise.promise();

    cluster.hang(true);
    try {
      network.subscribe("news").handler(message -> heard.complete(message.body()));
      await(network.publish("news", Buffer.buffer("!")));
      assertThat(await(heard.future())).hasToString("!");
    } finally {
      cluster.hang(false);
    }
  }

  @Test
  void aValidatorInAnotherJvmJudgesAsSoonAsItIsReportedAsDone() {
    NodeBus bus = new NodeBus(one, "judged");
    Vertx other = cluster.join();
    Patience.until(() -> isUnjudged(bus), () -> "nobody judges");

    await(PeerNetwork.of(other, "judged")
        .validate("news", message -> Future.succeededFuture(Judgement.REJECT)));

    assertThat(await(bus.judge(QUESTION, ANSWER_MILLIS)).judgements())
        .containsExactly(Judgement.REJECT);
    await(cluster.leave(other));
  }

  /** One that speaks JSON is any listener of Vert.x, and tells nobody. */
  @Test
  void aValidatorInAnotherJvmThatSpeaksJsonIsFound() {
    NodeBus bus = new NodeBus(one, "judged in JSON");
    Vertx other = cluster.join();
    Patience.until(() -> isUnjudged(bus), () -> "nobody judges");

    await(other
        .eventBus()
        .consumer(
            bus.addresses().jsonValidator("news"),
            message -> message.reply(new JsonObject().put("judgement", "reject")))
        .completion());

    Patience.until(
        () -> await(bus.judge(QUESTION, ANSWER_MILLIS).map(true).otherwise(false)),
        () -> "it judges");
    await(cluster.leave(other));
  }

  private static boolean isUnjudged(NodeBus bus) {
    cluster.hang(true);
    try {
      // The first may be answered by a look that began before; the second can't.
      boolean first = isAbsent(bus);
      return first && isAbsent(bus);
    } finally {
      cluster.hang(false);
    }
  }

  private static boolean isAbsent(NodeBus bus) {
    return await(bus.judge(QUESTION, 100).map(false).otherwise(NodeBus::isAbsence));
  }
}
