package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.WorkerSelector.Choice;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The dispatcher hears exactly one outcome, whenever the caller's thread pool ends. */
class AssignmentGuardTest {
  private final Vertx vertx = Vertx.vertx();
  private final List<String> outcomes = new CopyOnWriteArrayList<>();
  private final Choice choice = new Choice(
      PeerId.parse("01".repeat(32)),
      false,
      false,
      0,
      null,
      "",
      (failure, transit, isHandedBack) -> outcomes.add(String.valueOf(failure)));
  private final Promise<Consumer<Choice>> guard = Promise.promise();
  private final Promise<Choice> received = Promise.promise();
  private final Promise<Context> verticle = Promise.promise();
  private final String caller = await(vertx.deployVerticle(
      context -> {
        verticle.complete(context);
        Promise<Choice> chosen = VertxInternals.promise(context);
        chosen.future().onComplete(received);
        guard.complete(AssignmentGuard.completing(List.of(context), chosen));
        return Future.succeededFuture();
      },
      new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER).setWorkerPoolName("own")));

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void aChoiceAfterTheUndeployIsReleased() {
    await(vertx.undeploy(caller));
    await(guard.future()).accept(choice);

    assertThat(outcomes).containsExactly("NOT_SENT");
  }

  @Test
  void aGuardMadeAfterTheUndeployIsCancelled() {
    await(vertx.undeploy(caller));
    AssignmentGuard late =
        AssignmentGuard.completing(List.of(await(verticle.future())), Promise.promise());

    assertThat(late.isCancelled()).isTrue();
  }

  @Test
  void anOutcomeAfterTheUndeployIsDropped() {
    await(guard.future()).accept(choice);
    Choice guarded = await(received.future());
    await(vertx.undeploy(caller));
    guarded.ending().told(Failure.BUSY, 0, false);

    assertThat(outcomes).containsExactly("NOT_SENT");
  }

  @Test
  void anOutcomeBeforeTheUndeployIsTheOnlyOne() {
    await(guard.future()).accept(choice);
    await(received.future()).ending().told(Failure.BUSY, 0, false);
    await(vertx.undeploy(caller));

    assertThat(outcomes).containsExactly("BUSY");
  }
}
