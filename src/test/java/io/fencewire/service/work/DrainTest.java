package io.fencewire.service.work;

import static io.fencewire.Ear.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerRequest;
import io.fencewire.protocol.wire.DrainNotice;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a single worker and its caller see of a drain. */
class DrainTest {
  private static final String TOPIC = "resize";
  private static final Buffer JOB = Buffer.buffer("photo");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Vertx vertx = Vertx.vertx();
  private final Node caller = await(Fencewire.start(vertx));
  private final List<Promise<Buffer>> begun = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    begun.forEach(job -> job.tryComplete(JOB));
    await(vertx.close());
  }

  private Node worker(String limit) {
    Node node = await(Fencewire.start(
        vertx, new FencewireOptions().set("node", "worker").set("work.drain", limit)));
    await(node.network().connect(caller.address()));
    return node;
  }

  private Future<Buffer> hold(PeerRequest request) {
    Promise<Buffer> end = Promise.promise();
    begun.add(end);
    return end.future();
  }

  private Future<Buffer> ask(Node worker) {
    return caller.network().request(worker.identity(), TOPIC, JOB, MINUTE);
  }

  private Future<Buffer> running(Node worker) {
    int before = begun.size();
    Future<Buffer> answer = ask(worker);
    until(() -> begun.size() > before, () -> "the job has not begun");
    return answer;
  }

  private static void assertHandedBack(Future<Buffer> answer) {
    assertThatThrownBy(() -> await(answer)).hasRootCauseMessage("BUSY: " + DrainNotice.HANDED_BACK);
  }

  @Test
  void cancelHandsNewJobsBackAndWaitsForTheRunningOne() {
    Node worker = worker("1m");
    Subscription handler = await(worker.network().handle(TOPIC, this::hold));
    Future<Buffer> answer = running(worker);

    Future<Void> cancelled = handler.cancel();

    assertHandedBack(ask(worker));
    assertThat(cancelled.isComplete()).isFalse();
    begun.get(0).complete(JOB);
    await(cancelled);
    assertThat(await(answer)).isEqualTo(JOB);
  }

  @Test
  void cancelOnTheHandlersOwnEventLoopWaitsToo() {
    Node worker = worker("1m");
    Context context = vertx.getOrCreateContext();
    Subscription handler = await(worker.network().handle(TOPIC, this::hold));
    Future<Buffer> answer = running(worker);

    Future<Void> cancelled =
        Future.future(end -> context.runOnContext(turn -> handler.cancel().onComplete(end)));
    await(Future.future(turn -> context.runOnContext(now -> turn.complete())));

    assertHandedBack(ask(worker));
    assertThat(cancelled.isComplete()).isFalse();
    begun.get(0).complete(JOB);
    await(Future.all(cancelled, answer));
  }

  @Test
  @Tag("slow")
  void aJobThatNeverEndsHoldsCancelAndCloseForTheLimitOnly() {
    Node worker = worker("100ms");
    Subscription handler = await(worker.network().handle(TOPIC, this::hold));
    running(worker);
    await(handler.cancel());
    await(worker.network().handle(TOPIC, this::hold));
    Future<Buffer> answer = running(worker);

    await(worker.close());

    assertThatThrownBy(() -> await(answer)).rootCause().hasMessageStartingWith("PEER_GONE");
  }

  @Test
  void aJobMayCancelItsOwnHandlerAndWaitForThat() {
    Node worker = worker("1h");
    AtomicReference<Subscription> handler = new AtomicReference<>();
    handler.set(await(worker
        .network()
        .handle(
            TOPIC,
            request -> vertx
                .executeBlocking(request::body)
                .compose(
                    body -> vertx.timer(1).compose(due -> handler.get().cancel().map(body))))));

    assertThat(await(ask(worker))).isEqualTo(JOB);
  }

  @Test
  void aNewHandlerServesWhileTheOldOneDrains() {
    Node worker = worker("1m");
    Subscription old = await(worker.network().handle(TOPIC, this::hold));
    Future<Buffer> answer = running(worker);
    Future<Void> cancelled = old.cancel();

    await(worker.network().handle(TOPIC, request -> Future.succeededFuture(Buffer.buffer("new"))));

    assertThat(await(ask(worker))).hasToString("new");
    begun.get(0).complete(JOB);
    await(Future.all(cancelled, answer, old.cancel()));
    assertThat(await(ask(worker))).hasToString("new");
  }

  @Test
  void aJobThatIsQueuedBehindABlockedVerticleIsHandedBack() {
    Node worker = worker("1m");
    Semaphore blocked = new Semaphore(0);
    AtomicReference<Subscription> handler = new AtomicReference<>();
    await(vertx.deployVerticle(
        context -> worker
            .network()
            .handle(TOPIC, request -> {
              blocked.acquireUninterruptibly();
              return Future.succeededFuture(JOB);
            })
            .onSuccess(handler::set),
        new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    await(worker.network().handle("echo", request -> Future.succeededFuture(JOB)));
    Future<Buffer> first = ask(worker);
    until(blocked::hasQueuedThreads, () -> "the job has not begun");
    Future<Buffer> queued = ask(worker);
    await(caller.network().request(worker.identity(), "echo", JOB)); // follows it on the wire

    Future<Void> cancelled = handler.get().cancel();
    blocked.release(2);

    assertHandedBack(queued);
    await(Future.all(first, cancelled));
  }

  @Test
  void aDrainingJobCanStillAskAndPublish() {
    Node worker = worker("1m");
    List<String> heard = new CopyOnWriteArrayList<>();
    caller
        .network()
        .subscribe("done")
        .handler(message -> heard.add(message.body().toString()));
    await(caller.network().handle("echo", request -> Future.succeededFuture(request.body())));
    PeerNetwork network = worker.network();
    await(network.handle(
        TOPIC,
        request -> hold(request)
            .compose(body -> network.request("echo", body))
            .compose(body -> network.publish("done", body).map(body))));
    Future<Buffer> answer = running(worker);
    Future<Void> closed = worker.close();
    until(() -> isHandedBack(worker, "none"), () -> "the drain has not begun");

    begun.get(0).complete(JOB);

    await(Future.all(answer, closed));
    until(() -> heard.contains("photo"), heard::toString);
  }

  private boolean isHandedBack(Node worker, String topic) {
    return await(caller
        .network()
        .request(worker.identity(), topic, JOB)
        .transform(end -> Future.succeededFuture(end.failed()
            && String.valueOf(end.cause().getMessage()).endsWith(DrainNotice.HANDED_BACK))));
  }

  @Test
  void aHandlerServesTheNextStartOfItsNode() {
    await(PeerNetwork.of(vertx, "worker").handle(TOPIC, request -> Future.succeededFuture(JOB)));
    await(worker("1m").close());

    assertThat(await(ask(worker("1m")))).isEqualTo(JOB);
  }

  @Test
  void aJobThatFailsOnAMissingBusAddressIsNotCalledUnprocessed() {
    Node worker = worker("1m");
    await(worker
        .network()
        .handle(TOPIC, request -> vertx.eventBus().request("undeployed", "").map(JOB)));

    assertThatThrownBy(() -> await(ask(worker))).rootCause().hasMessageStartingWith("REFUSED");
  }

  private JsonObject command(String name, String topic) {
    JsonObject command = new JsonObject().put("do", name).put("topic", topic);
    return await(vertx.eventBus().<JsonObject>request("fencewire.worker.json", command))
        .body();
  }

  @Test
  void aDrainedJsonConsumerGetsNoJobUntilItHandlesAgain() {
    Node worker = worker("1m");
    vertx
        .eventBus()
        .consumer(
            command("handle", TOPIC).getString("address"),
            job -> job.reply(new JsonObject().put("text", "small")));

    assertThat(command("drain", TOPIC)).isEqualTo(new JsonObject().put("topic", TOPIC));
    assertThat(command("drain", TOPIC)).isEqualTo(new JsonObject().put("topic", TOPIC));
    assertHandedBack(ask(worker));
    command("handle", TOPIC);
    assertThat(await(ask(worker))).hasToString("small");
    assertThat(command("drain", "rezise").getString("error"))
        .isEqualTo("can't drain 'rezise': it has no JSON handler");
  }

  @Test
  void closeWaitsForAJsonConsumerThatHasSentNoCommand() {
    Node worker = worker("1m");
    vertx.eventBus().consumer("fencewire.worker.json.handle." + TOPIC, job -> {
      Promise<Buffer> end = Promise.promise();
      begun.add(end);
      end.future().onSuccess(done -> job.reply(new JsonObject().put("text", "small")));
    });
    Future<Buffer> answer = running(worker);
    Future<Void> closed = worker.close();
    until(() -> isHandedBack(worker, "none"), () -> "the drain has not begun");

    assertHandedBack(ask(worker));
    begun.get(0).complete(JOB);

    assertThat(await(answer)).hasToString("small");
    await(closed);
  }
}
