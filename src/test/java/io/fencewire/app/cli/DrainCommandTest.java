package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.NodeNotRunningException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.HubDrainMessage;
import io.fencewire.bus.message.HubDrainMessage.AskDrain;
import io.fencewire.bus.message.HubDrainMessage.CancelDrain;
import io.fencewire.bus.message.HubDrainMessage.DrainState;
import io.fencewire.bus.message.HubDrainMessage.StartDrain;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code drain} and {@link PeerNetwork#drainHub}, at a store and a group whose answers the test sets. */
@Tag("slow")
class DrainCommandTest {
  private static final PeerId OTHER = PeerId.parse("11".repeat(32));
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final DrainState BEHIND =
      new DrainState(true, "", Map.of(OTHER, "it lacks 3 messages"), List.of());
  private static final DrainState COMPLETE = new DrainState(true, "", Map.of(OTHER, ""), List.of());
  private static final DrainState ENDED = new DrainState(false, "", Map.of(OTHER, ""), List.of());
  private static final DrainState NO_ANSWER =
      new DrainState(false, "no answer", Map.of(), List.of());

  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "hub");
  private final PeerNetwork network = PeerNetwork.of(vertx, "hub");
  private final AdminVerticle admin =
      new AdminVerticle(AdminOptions.at(0), List.of("hub"), new JsonObject());
  private final List<Object> requests = new CopyOnWriteArrayList<>();
  private final List<String> groups = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() {
    await(vertx.deployVerticle(admin));
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** Each start gets the first answer, and the polls the others. The last one repeats. */
  private void storeAnswers(DrainState... answers) {
    AtomicInteger next = new AtomicInteger();
    bus.listen(bus.addresses().history(bus.jvm()), HubDrainMessage.class, request -> {
      requests.add(request.body());
      if (request.body() instanceof StartDrain) {
        next.set(0);
      }
      DrainState answer = answers[Math.min(next.getAndIncrement(), answers.length - 1)];
      if (answer.equals(NO_ANSWER)) {
        NodeBus.fail(request, 0, "gossip is busy");
      } else {
        NodeBus.answer(request, answer);
      }
    });
  }

  private void addGroup(String name) {
    groups.add(name);
    bus.listen(
        bus.addresses().groups(),
        request -> NodeBus.answer(
            request,
            new DirectMessage.Handled(Bytes.wrap(new JsonArray(
                    groups.stream().map(one -> JsonObject.of("name", one)).toList())
                .toBuffer()
                .getBytes()))));
  }

  private void groupAnswers(String name, Runnable onQuestion, String... texts) {
    AtomicInteger next = new AtomicInteger();
    addGroup(name);
    bus.listen(bus.addresses().groupReplicator(name), request -> {
      requests.add(request.body());
      if (request.body() instanceof ReaderMessage.ResetHubConfirmations) {
        NodeBus.answer(request, new ReaderMessage.Done(1));
      } else {
        onQuestion.run();
        String text = texts[Math.min(next.getAndIncrement(), texts.length - 1)];
        NodeBus.answer(request, new ReaderMessage.HubConfirmations(Map.of(OTHER, text)));
      }
    });
  }

  private CommandRun drain(String... args) {
    return CommandRun.of(
        Map.of(),
        Stream.concat(Stream.of("drain", "--admin=127.0.0.1:" + admin.port()), Stream.of(args))
            .toArray(String[]::new));
  }

  private void assertBothFail(String... texts) {
    CommandRun run = drain();
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).contains(texts);
    assertThat(failure(network.drainHub(LONG))).hasMessageContainingAll(texts);
  }

  @Test
  void itStartsOnceAndWaitsThroughAPollWithoutAnAnswer() {
    storeAnswers(BEHIND, NO_ANSWER, COMPLETE);

    CommandRun run = drain("--timeout=2h");

    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.err())
        .containsSubsequence("hub " + OTHER.brief() + ": it lacks 3 messages", "gossip is busy");
    assertThat(run.out()).contains("the hub is drained");
    assertThat(requests).containsExactly(new StartDrain(), new AskDrain(), new AskDrain());
    requests.clear();
    assertThat(await(network.drainHub(LONG)).isDrained()).isTrue();
    assertThat(requests).containsExactly(new StartDrain(), new AskDrain(), new AskDrain());
  }

  @Test
  void aGroupIsResetBeforeTheStartAndAwaitedAfterIt() {
    storeAnswers(COMPLETE);
    groupAnswers("billing", () -> {}, "not yet", "");

    assertThat(await(network.drainHub(LONG)).groups()).isEqualTo(1);

    assertThat(requests)
        .containsExactly(
            new ReaderMessage.ResetHubConfirmations(),
            new StartDrain(),
            new ReaderMessage.AskHubConfirmations(),
            new AskDrain(),
            new ReaderMessage.AskHubConfirmations());
  }

  @Test
  void aGroupThatStopsMeanwhileIsNoSuccess() {
    storeAnswers(COMPLETE);
    groupAnswers("billing", groups::clear, "not yet");

    assertThat(drain().err()).contains("has stopped meanwhile");
    groups.add("billing");
    assertThat(failure(network.drainHub(LONG))).hasMessageContaining("has stopped meanwhile");
  }

  @Test
  void aTimeoutNamesWhatIsMissingAndCancelsNothing() {
    storeAnswers(BEHIND);
    addGroup("billing");
    String[] texts = {
      "it lacks 3 messages", "group 'billing' has neither hubs nor hubRole", "stays draining"
    };

    CommandRun run = drain("--timeout=100ms");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).contains("is incomplete").contains(texts);
    assertThat(failure(network.drainHub(Duration.ofMillis(100)))).hasMessageContainingAll(texts);
    assertThat(requests).doesNotContain(new CancelDrain());
  }

  @Test
  void aCancellationOrARestartFailsTheWait() {
    storeAnswers(BEHIND, ENDED);

    assertBothFail("it was cancelled, or the hub has restarted");
  }

  @Test
  void aNodeThatIsNoHubRefuses() {
    storeAnswers(new DrainState(false, "it is no hub", Map.of(), List.of()));

    assertBothFail("can't be drained: it is no hub");
  }

  @Test
  void aStartWithoutAnAnswerFails() {
    storeAnswers(NO_ANSWER, COMPLETE);

    assertBothFail("the drain may have begun", "gossip is busy");
  }

  @Test
  void aNodeThatDoesNotRunIsNotDrained() {
    assertThat(failure(network.drainHub(LONG))).isInstanceOf(NodeNotRunningException.class);
    assertThat(drain().code()).isEqualTo(1);
  }

  @Test
  void cancelSendsOnlyTheCancellation() {
    storeAnswers(ENDED);

    assertThat(drain("--cancel").out()).contains("accepts data");
    assertThat(requests).containsExactly(new CancelDrain());
  }

  @Test
  void theTimeoutHasItsOwnDefaultAndLimit() {
    assertThat(drain("--help").out()).contains("10m");
    assertThat(drain("--timeout=366d").code()).isEqualTo(2);
  }
}
