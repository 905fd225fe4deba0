package io.fencewire.service.work;

import static io.fencewire.Ear.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.PeerStream;
import io.fencewire.api.Work;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests that any node may answer. */
class WorkTest {
  private static final Buffer JOB = Buffer.buffer("photo");
  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  private final Vertx vertx = Vertx.vertx();
  private final Node hub = await(Fencewire.start(vertx, options()));

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** Some jobs never end, and the close would wait for them. */
  private static FencewireOptions options() {
    return new FencewireOptions().set("work.drain", "100ms");
  }

  private Node beside(Node peer) {
    Node node = await(Fencewire.start(
        vertx,
        options().setBootstrap(peer.address()).set("peers.inbound", 0).set("peers.outbound", 1)));
    await(node.network().connect(peer.address()));
    return node;
  }

  private static Node working(Node node) {
    await(node.network()
        .handle(
            "resize",
            4,
            request -> Future.succeededFuture(Buffer.buffer(node.identity().toString()))));
    return node;
  }

  private static PeerId ask(Node node) {
    return PeerId.parse(
        await(node.network().request("resize", JOB, new PeerRequestOptions().setTimeout(TIMEOUT)))
            .toString());
  }

  @Test
  void aNodeThatIsNoPeerOfTheCallerAnswersWithoutBeingNamed() {
    Node worker = working(beside(hub));
    Node caller = beside(hub);

    assertThat(ask(caller)).isEqualTo(worker.identity());
  }

  @Test
  void aRequestBeforeTheFirstConnectionFindsAWorkerTwoHopsAway() {
    Node worker = working(beside(hub));
    Node caller = await(Fencewire.start(vertx, new FencewireOptions().set("peers.outbound", 0)));
    Future<Buffer> answer =
        caller.network().request("resize", JOB, new PeerRequestOptions().setTimeout(TIMEOUT));
    await(caller.network().connect(hub.address()));

    assertThat(await(answer)).hasToString(worker.identity().toString());
  }

  @Test
  void aNodeWithoutPeersSaysThatItIsNotConnected() {
    PeerRequestOptions briefly = new PeerRequestOptions().setTimeout(Duration.ofMillis(200));

    assertThatThrownBy(() -> await(hub.network().request("resize", JOB, briefly)))
        .rootCause()
        .hasMessageStartingWith("NOT_CONNECTED: 'resize': the search");
  }

  @Test
  void theHandlerOfTheNodeItselfCounts() {
    assertThat(ask(working(hub))).isEqualTo(hub.identity());
  }

  @Test
  void severalWorkersShareTheWork() {
    List<Node> workers =
        IntStream.range(0, 3).mapToObj(number -> working(beside(hub))).toList();
    Node caller = beside(hub);
    Map<PeerId, Integer> shares = new HashMap<>();
    long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (shares.size() < workers.size() && System.nanoTime() - deadline < 0) {
      shares.merge(ask(caller), 1, Integer::sum);
    }

    assertThat(shares.keySet())
        .containsExactlyInAnyOrderElementsOf(
            workers.stream().map(Node::identity).toList());
  }

  @Test
  @Tag("slow")
  void whereNobodyHandlesTheTopicTheCallerIsToldSo() {
    Node caller = beside(hub);

    assertThatThrownBy(() -> await(caller.network().request("resize", JOB)))
        .hasRootCauseInstanceOf(PeerException.class)
        .hasRootCauseMessage("NO_HANDLER: 'resize': no reachable node handles this topic");
  }

  @Test
  void whatAHandlerFailsWithIsFinalAndNoOtherNodeSeesIt() {
    List<PeerId> tried = Collections.synchronizedList(new ArrayList<>());
    for (int i = 0; i < 2; i++) {
      await(beside(hub).network().handle("resize", request -> Future.failedFuture("no photo")));
    }
    PeerRequestOptions asking = new PeerRequestOptions().setIdempotent(true).setTried(tried::add);

    assertThatThrownBy(() -> await(hub.network().request("resize", JOB, asking)))
        .hasRootCauseMessage("REFUSED: no photo");
    assertThat(tried).hasSize(1);
  }

  @Test
  @Tag("slow")
  void aWorkerThatIsBusyIsPassedOver() {
    Promise<Buffer> never = Promise.promise();
    Node busy = beside(hub);
    await(busy.network().handle("resize", 1, request -> never.future()));
    Node caller = beside(hub);
    Future<Buffer> stuck =
        hub.network().request(busy.identity(), "resize", JOB, Duration.ofMinutes(1));
    Node idle = working(beside(hub));

    assertThat(ask(caller)).isEqualTo(idle.identity());
    assertThat(stuck.isComplete()).isFalse();
  }

  /** Jobs that take for ever, until the test ends them. */
  private static List<Promise<Buffer>> longJobs(Node worker, int atOnce) {
    List<Promise<Buffer>> begun = Collections.synchronizedList(new ArrayList<>());
    await(worker.network().handle("resize", atOnce, request -> {
      Promise<Buffer> end = Promise.promise();
      begun.add(end);
      return end.future();
    }));
    return begun;
  }

  private static Future<Buffer> patiently(Node caller) {
    return caller.network().request("resize", JOB, new PeerRequestOptions().setTimeout(TIMEOUT));
  }

  @Test
  void longJobsTakeAllPlacesOfAWorkerThoughNoneHasEnded() {
    List<Promise<Buffer>> begun = longJobs(beside(hub), 4);
    Node caller = beside(hub);
    List<Future<Buffer>> all =
        IntStream.range(0, 6).mapToObj(i -> patiently(caller)).toList();
    until(() -> begun.size() == 4, () -> begun.size() + " jobs have begun");

    begun.get(2).complete(JOB); // the others may hang: its place is free again
    until(() -> begun.size() == 5, () -> begun.size() + " jobs have begun");
    begun.get(4).complete(JOB);
    until(() -> begun.size() == 6, () -> begun.size() + " jobs have begun");
    begun.forEach(one -> one.tryComplete(JOB));
    await(Future.all(all));
  }

  @Test
  @Tag("slow")
  void aPatientJobWaitsWhileAllWorkersAreBusyAndAnotherOneIsToldSo() {
    List<Promise<Buffer>> begun = longJobs(beside(hub), 1);
    Node caller = beside(hub);
    Future<Buffer> first = patiently(caller);
    until(() -> begun.size() == 1, () -> begun.size() + " jobs have begun");
    Future<Buffer> patient = patiently(caller);

    assertThatThrownBy(() -> await(caller.network().request("resize", JOB)))
        .hasRootCauseMessage("BUSY: 'resize': all nodes that handle this topic are busy");
    assertThat(patient.isComplete()).isFalse();
    begun.get(0).complete(JOB);
    until(() -> begun.size() == 2, () -> begun.size() + " jobs have begun");
    begun.get(1).complete(JOB);
    await(Future.all(first, patient));
  }

  @Test
  void aNewcomerFindsAWorkerThatHasJustAnsweredToAnother() {
    Node worker = working(beside(hub));
    assertThat(ask(beside(hub))).isEqualTo(worker.identity());

    assertThat(ask(beside(hub))).isEqualTo(worker.identity());
  }

  @Test
  void aRequestThatWaitsForAPlaceEndsAtItsTimeout() {
    Promise<Buffer> never = Promise.promise();
    await(hub.network().handle("resize", 1, request -> never.future()));
    PeerRequestOptions hasty = new PeerRequestOptions().setTimeout(Duration.ofMillis(300));
    List<Future<Buffer>> all = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      all.add(hub.network().request("resize", JOB, hasty));
    }

    assertThat(all)
        .allSatisfy(one -> assertThatThrownBy(() -> await(one))
            .rootCause()
            .hasMessageMatching("(TIMEOUT|BUSY): .*(in time|timed out).*"));
  }

  @Test
  void aStreamFindsANodeThatTakesIt() {
    Node worker = beside(hub);
    Promise<String> heard = Promise.promise();
    await(worker.network().onStream("films", stream -> {
      stream.handler(bytes -> heard.tryComplete(bytes.toString()));
      stream.endHandler(end -> stream.end());
    }));
    PeerStream stream = await(beside(hub).network().openStream("films"));
    assertThat(stream.peer()).isEqualTo(worker.identity());
    stream.write(Buffer.buffer("film"));

    assertThat(await(heard.future())).isEqualTo("film");
  }

  @Test
  @Tag("slow")
  void aRepeatableJobIsAnsweredThoughItsWorkerGoesAway() {
    Node leaving = beside(hub);
    await(leaving.network().handle("resize", request -> {
      leaving.close();
      return Promise.<Buffer>promise().future();
    }));
    Node caller = beside(hub);
    PeerRequestOptions repeatable =
        new PeerRequestOptions().setTimeout(TIMEOUT).setIdempotent(true);
    Future<Buffer> answer = caller.network().request("resize", JOB, repeatable);
    Node staying = working(beside(hub));

    assertThat(await(answer).toString()).isEqualTo(staying.identity().toString());
  }

  /** Each of its jobs is one that waits for half a second until another node has it, too. */
  @Test
  @Tag("slow")
  void aNodeThatClaimsTheTopicAndAnswersNothingDelaysOneJobAndNotAll() {
    Node liar = beside(hub);
    await(liar.network().handle("resize", request -> Promise.<Buffer>promise().future()));
    Node honest = working(beside(hub));
    Node caller = beside(hub);
    List<PeerId> tried = Collections.synchronizedList(new ArrayList<>());
    PeerRequestOptions asking =
        new PeerRequestOptions().setTimeout(TIMEOUT).setIdempotent(true).setTried(tried::add);
    for (int i = 0; i < 100; i++) {
      assertThat(await(caller.network().request("resize", JOB, asking)).toString())
          .isEqualTo(honest.identity().toString());
    }

    assertThat(tried).filteredOn(liar.identity()::equals).hasSizeLessThanOrEqualTo(1);
  }

  @Test
  void aTypedTopicTakesQuestionsAndGivesAnswers() {
    Node caller = beside(hub);
    Work<String, Integer> lengths = lengths(caller);
    await(lengths(hub).handle(2, text -> Future.succeededFuture(text.length())));

    assertThat(await(lengths.request("four"))).isEqualTo(4);
  }

  @Test
  void aTypedHandlerCanKnowTheNodeThatAsks() {
    Node caller = beside(hub);
    List<PeerId> callers = Collections.synchronizedList(new ArrayList<>());
    await(lengths(hub).handle(2, (from, text) -> {
      callers.add(from);
      return Future.succeededFuture(text.length());
    }));

    await(lengths(caller).request("four"));

    assertThat(callers).containsExactly(caller.identity());
  }

  private static Work<String, Integer> lengths(Node node) {
    Codec<String> text = Codec.of(Buffer::buffer, Buffer::toString);
    Codec<Integer> number =
        Codec.of(value -> Buffer.buffer().appendInt(value), bytes -> bytes.getInt(0));
    return node.network().topic("length", text).answeredBy(number);
  }
}
