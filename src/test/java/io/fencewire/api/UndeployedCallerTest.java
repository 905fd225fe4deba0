package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.LoggedWarnings;
import io.fencewire.TwoNodes;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.CompositeFuture;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A verticle is undeployed during a call. Other callers must not suffer. */
class UndeployedCallerTest {
  private static final String TOPIC = "jobs";
  private static final Buffer BODY = Buffer.buffer("x");
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final int STREAM_SLOTS = 8;
  private static final int JOB_SLOTS = 64;
  private static final int BACKLOG = 500;

  private final TwoNodes nodes = new TwoNodes();
  private final PeerNetwork alpha = PeerNetwork.of(nodes.vertx, "alpha");
  private final PeerNetwork beta = PeerNetwork.of(nodes.vertx, "beta");
  private final DeploymentOptions ownPool =
      new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER).setWorkerPoolName("own");

  // A field, because Vert.x holds hooks weakly.
  private final AtomicReference<UndeployHook> hook = new AtomicReference<>();

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void itsStreamsFreeTheirSlots() {
    await(beta.onStream(TOPIC, stream -> stream.exceptionHandler(reset -> {})));
    await(alpha.connect(nodes.betaAddress()));

    for (int i = 0; i < 2 * STREAM_SLOTS; i++) {
      Promise<PeerStream> opened = Promise.promise();
      await(nodes
          .vertx
          .deployVerticle(context -> {
            alpha.openStream(TOPIC).onComplete(opened);
            return Future.succeededFuture();
          })
          .compose(nodes.vertx::undeploy));
      await(opened.future().otherwiseEmpty()); // it may open before the undeploy
    }

    for (int i = 0; i < STREAM_SLOTS; i++) {
      assertThat(await(alpha.openStream(TOPIC)).peer()).isEqualTo(nodes.betaId());
    }
  }

  @Test
  void itsOpenStreamsAreResetBeforeItsThreadPoolEnds() throws InterruptedException {
    Semaphore resets = new Semaphore(0);
    await(beta.onStream(TOPIC, stream -> stream.exceptionHandler(reset -> resets.release())));
    await(alpha.connect(nodes.betaAddress()));

    for (int round = 0; round < 50; round++) {
      await(nodes
          .vertx
          .deployVerticle(
              context -> Future.all(Stream.generate(() -> alpha.openStream(nodes.betaId(), TOPIC))
                  .limit(STREAM_SLOTS)
                  .toList()),
              ownPool)
          .compose(nodes.vertx::undeploy));

      assertThat(resets.tryAcquire(STREAM_SLOTS, 20, TimeUnit.SECONDS))
          .as("round " + round)
          .isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"WORKER, false", "EVENT_LOOP, true"})
  void itsRunningJobsFreeTheirSlots(ThreadingModel model, boolean hasOwnNetwork) {
    ownPool.setThreadingModel(model);
    undeployWhileJobsRun(
        () -> request(hasOwnNetwork ? PeerNetwork.of(nodes.vertx, "alpha") : alpha));

    assertThat(await(request(alpha))).isEqualTo(BODY);
  }

  /** A request made during the undeploy keeps its reply consumer, on a pool that ends. */
  @Test
  void aLateReplyClosesNoConnection() {
    Promise<Void> running = Promise.promise();
    Promise<Buffer> reply = Promise.promise();
    await(beta.handle(TOPIC, request -> {
      running.tryComplete();
      return reply.future();
    }));
    ConnectionToken token = await(alpha.connect(nodes.betaAddress())).token();
    String caller = deployCaller(() -> {
      PeerNetwork own = PeerNetwork.of(nodes.vertx, "alpha");
      hook.set(new UndeployHook(
          nodes.vertx.getOrCreateContext(),
          () -> Future.any(own.request(nodes.betaId(), TOPIC, BODY, TIMEOUT), running.future())
              .mapEmpty()));
      hook.get().add();
      return Future.succeededFuture();
    });
    await(nodes.vertx.undeploy(caller));
    assertThat(running.future().succeeded()).isTrue();

    reply.complete(BODY);

    assertThat(await(alpha.request(nodes.betaId(), TOPIC, BODY, TIMEOUT))).isEqualTo(BODY);
    assertThat(await(alpha.peers())).map(peer -> peer.connection().token()).containsExactly(token);
  }

  /** Released programs may rely on this. */
  @ParameterizedTest
  @CsvSource({"WORKER, false", "WORKER, true", "EVENT_LOOP, true"})
  void itsQueuedJobsRun(ThreadingModel model, boolean hasOwnNetwork) throws InterruptedException {
    ownPool.setThreadingModel(model);
    Promise<Buffer> reply = Promise.promise();
    Semaphore handled = new Semaphore(0);
    await(beta.handle(TOPIC, request -> {
      handled.release();
      return reply.future();
    }));
    await(alpha.connect(nodes.betaAddress()));
    await(nodes.vertx.undeploy(deployCaller(() -> {
      PeerNetwork network = hasOwnNetwork ? PeerNetwork.of(nodes.vertx, "alpha") : alpha;
      return Future.all(Stream.generate(() -> request(network)).limit(BACKLOG).toList());
    })));

    reply.complete(BODY);

    assertThat(handled.tryAcquire(BACKLOG, 20, TimeUnit.SECONDS)).isTrue();
    assertThat(await(request(alpha))).isEqualTo(BODY);
    assertThat(handled.availablePermits()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"WORKER", "EVENT_LOOP"})
  void aJobDuringTheUndeployGetsItsReply(ThreadingModel model) {
    ownPool.setThreadingModel(model);
    await(beta.handle(TOPIC, request -> Future.succeededFuture(BODY)));
    await(alpha.connect(nodes.betaAddress()));

    Future<?> call = callDuringUndeploy(() -> request(PeerNetwork.of(nodes.vertx, "alpha")));

    assertThat(call.succeeded()).as("%s", call).isTrue();
  }

  /** As released, and as on the event bus. */
  @Test
  void aJobInFlightGetsNoCallback() {
    ownPool.setThreadingModel(ThreadingModel.EVENT_LOOP);
    AtomicInteger callbacks = new AtomicInteger();
    undeployWhileJobsRun(() -> request(PeerNetwork.of(nodes.vertx, "alpha"))
        .onComplete(end -> callbacks.incrementAndGet()));

    assertThat(await(request(alpha))).isEqualTo(BODY);
    assertThat(callbacks).hasValue(0);
  }

  @Test
  void aFailureWithoutACallbackIsLoggedOnce() {
    ownPool.setThreadingModel(ThreadingModel.EVENT_LOOP);
    Promise<Void> running = Promise.promise();
    Promise<Buffer> reply = Promise.promise();
    await(beta.handle("doomed", request -> {
      running.tryComplete();
      return reply.future();
    }));
    await(alpha.connect(nodes.betaAddress()));
    String caller = deployCaller(() -> {
      PeerNetwork own = PeerNetwork.of(nodes.vertx, "alpha");
      return Future.all(
          Stream.generate(() -> own.request("doomed", BODY)).limit(BACKLOG).toList());
    });
    await(running.future());
    await(nodes.vertx.undeploy(caller));

    try (LoggedWarnings warnings = new LoggedWarnings()) {
      reply.fail("out of paper");
      await(alpha.request("doomed", BODY).otherwiseEmpty());

      assertThat(warnings.lines())
          .filteredOn(line -> line.startsWith("a job of 'doomed' failed after its verticle"))
          .hasSize(1);
    }
  }

  /** Else a loop that sends its next job from the callback would outlive its verticle. */
  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aQueuedJobGetsNoCallback(boolean isHandlerLocal) {
    ownPool.setThreadingModel(ThreadingModel.EVENT_LOOP);
    Promise<Void> running = Promise.promise();
    Promise<Buffer> reply = Promise.promise();
    await((isHandlerLocal ? alpha : beta).handle(TOPIC, request -> {
      running.tryComplete();
      return reply.future();
    }));
    await(alpha.connect(nodes.betaAddress()));
    AtomicInteger callbacks = new AtomicInteger();
    String caller = deployCaller(() -> {
      PeerNetwork network = isHandlerLocal ? alpha : PeerNetwork.of(nodes.vertx, "alpha");
      hook.set(new UndeployHook(nodes.vertx.getOrCreateContext(), () -> {
        request(network).onComplete(end -> callbacks.incrementAndGet()); // races with the undeploy
        return Future.succeededFuture();
      }));
      hook.get().add();
      return Future.all(
          Stream.generate(() -> request(network).onComplete(end -> callbacks.incrementAndGet()))
              .limit(BACKLOG)
              .toList());
    });
    await(running.future());
    await(nodes.vertx.undeploy(caller));

    reply.complete(BODY);

    assertThat(await(request(alpha))).isEqualTo(BODY);
    assertThat(callbacks).hasValue(0);
  }

  @Test
  void jobsFreeTheirSlotsWhenTheirNetworksVerticleEnds() {
    ownPool.setThreadingModel(ThreadingModel.EVENT_LOOP);
    undeployWhileJobsRun(() -> {
      PeerNetwork own = PeerNetwork.of(nodes.vertx, "alpha");
      return nodes.vertx.deployVerticle(child -> Future.succeededFuture(request(own)));
    });

    assertThat(await(request(alpha))).isEqualTo(BODY);
  }

  /** Released programs may rely on this. */
  @Test
  void jobsGoOnIfTheirEventLoopAndNetworkDo() {
    ownPool.setThreadingModel(ThreadingModel.EVENT_LOOP);
    Promise<Buffer> reply = Promise.promise();
    await(beta.handle(TOPIC, request -> reply.future()));
    await(alpha.connect(nodes.betaAddress()));
    Promise<CompositeFuture> all = Promise.promise();
    await(nodes.vertx.undeploy(deployCaller(
        () -> Future.all(Stream.generate(() -> request(alpha)).limit(BACKLOG).toList())
            .onComplete(all))));

    reply.complete(BODY);

    assertThat(await(all.future()).<Buffer>list()).hasSize(BACKLOG).containsOnly(BODY);
  }

  @ParameterizedTest
  @CsvSource({"WORKER, any stream", "WORKER, stream", "EVENT_LOOP, any stream", "EVENT_LOOP, stream"
  })
  void aStreamDuringTheUndeployIsRefused(ThreadingModel model, String kind) {
    ownPool.setThreadingModel(model);
    await(beta.onStream(TOPIC, stream -> stream.exceptionHandler(reset -> {})));
    await(alpha.connect(nodes.betaAddress()));

    Future<?> call = callDuringUndeploy(() -> {
      Future<?> begun =
          kind.equals("stream") ? alpha.openStream(nodes.betaId(), TOPIC) : alpha.openStream(TOPIC);
      // A retry from the failure handler would then overflow the stack.
      return begun.isComplete() ? Future.failedFuture("refused inside the call") : begun;
    });

    assertThat(call.cause())
        .isInstanceOf(PeerException.class)
        .hasMessageContaining("its verticle was undeployed");
  }

  @Test
  void aListenerOnAnEndedPoolHidesNoEvent() {
    Future<?> late = callDuringUndeploy(() -> Future.succeededFuture(alpha.onEvent(event -> {})));
    assertThat(late.succeeded()).isTrue();
    Promise<PeerEvent> heard = Promise.promise();
    alpha.onEvent(heard::tryComplete);

    await(alpha.connect(nodes.betaAddress()));

    assertThat(await(heard.future())).isInstanceOf(PeerEvent.Connected.class);
  }

  /** Calls on the verticle's context after its {@code stop()}, and returns the ended call. */
  private Future<?> callDuringUndeploy(Supplier<Future<?>> call) {
    Promise<Void> ended = Promise.promise();
    await(nodes.vertx.undeploy(deployCaller(() -> {
      Context context = nodes.vertx.getOrCreateContext();
      hook.set(new UndeployHook(context, () -> {
        context.runOnContext(turn -> call.get().<Void>mapEmpty().onComplete(ended));
        return ended.future().otherwiseEmpty();
      }));
      hook.get().add();
      return Future.succeededFuture();
    })));
    return ended.future();
  }

  /** Undeploys as many callers as the worker has slots, each while its job runs. */
  private void undeployWhileJobsRun(Supplier<Future<?>> call) {
    AtomicReference<Supplier<Future<Buffer>>> handler =
        new AtomicReference<>(() -> Future.succeededFuture(BODY));
    await(beta.handle(TOPIC, request -> handler.get().get()));
    await(alpha.connect(nodes.betaAddress()));

    for (int i = 0; i < JOB_SLOTS; i++) {
      Promise<Void> running = Promise.promise();
      Promise<Buffer> reply = Promise.promise();
      handler.set(() -> {
        running.tryComplete();
        return reply.future();
      });
      String caller = deployCaller(call);
      await(running.future());
      await(nodes.vertx.undeploy(caller));
      reply.complete(BODY);
    }
  }

  private String deployCaller(Supplier<Future<?>> call) {
    return await(
        nodes.vertx.deployVerticle(context -> Future.succeededFuture(call.get()), ownPool));
  }

  private static Future<Buffer> request(PeerNetwork network) {
    return network.request(TOPIC, BODY, new PeerRequestOptions().setTimeout(TIMEOUT));
  }
}
