package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.TwoNodes;
import io.fencewire.peer.PeerId;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A verticle's job starts inside the call. */
class JobCallerTest {
  private static final String TOPIC = "jobs";
  private static final Buffer BODY = Buffer.buffer("x");

  private final TwoNodes nodes = new TwoNodes();
  private final PeerNetwork alpha = PeerNetwork.of(nodes.vertx, "alpha");
  private final PeerNetwork beta = PeerNetwork.of(nodes.vertx, "beta");

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"WORKER", "EVENT_LOOP"})
  void aFullQueueRefusesInsideTheCall(ThreadingModel model) {
    await(beta.handle(TOPIC, request -> Promise.<Buffer>promise().future()));
    await(alpha.connect(nodes.betaAddress()));
    PeerRequestOptions patient = new PeerRequestOptions().setTimeout(Duration.ofMinutes(10));

    await(nodes.vertx.deployVerticle(
        context -> {
          var refused = Stream.generate(() -> alpha.request(TOPIC, BODY, patient))
              .limit(40_000)
              .filter(Future::failed)
              .findFirst();
          assertThat(refused.orElseThrow().cause()).hasMessageContaining("the job queue is full");
          return Future.succeededFuture();
        },
        new DeploymentOptions().setThreadingModel(model)));
  }

  @ParameterizedTest
  @CsvSource({"WORKER", "EVENT_LOOP"})
  void anIdleWorkerIsTriedInsideTheCall(ThreadingModel model) {
    await(beta.handle(TOPIC, request -> Future.succeededFuture(BODY)));
    PeerId worker = await(alpha.connect(nodes.betaAddress())).peer();
    await(alpha.request(TOPIC, BODY));

    await(nodes.vertx.deployVerticle(
        context -> {
          List<PeerId> tried = new ArrayList<>();
          Future<Buffer> reply =
              alpha.request(TOPIC, BODY, new PeerRequestOptions().setTried(tried::add));
          assertThat(tried).containsExactly(worker);
          return reply;
        },
        new DeploymentOptions().setThreadingModel(model)));
  }
}
