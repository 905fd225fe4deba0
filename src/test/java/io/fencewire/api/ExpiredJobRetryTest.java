package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.TwoNodes;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many queued jobs expire, and each is retried from its failure handler. */
class ExpiredJobRetryTest {
  private static final int CALLERS = 1_000;
  private static final int RETRIES = 10;

  private final TwoNodes nodes = new TwoNodes();
  private final PeerNetwork alpha = PeerNetwork.of(nodes.vertx, "alpha");
  private final AtomicInteger depth = new AtomicInteger();
  private final AtomicInteger deepest = new AtomicInteger();

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void noRetryRunsInsideAnotherJobsCall() {
    await(nodes.vertx.deployVerticle(context ->
        Future.all(Stream.generate(() -> request(RETRIES)).limit(CALLERS).toList())));

    assertThat(deepest).hasValue(1);
  }

  private Future<Buffer> request(int retries) {
    deepest.accumulateAndGet(depth.incrementAndGet(), Math::max);
    Future<Buffer> reply = alpha.request(
        "nobody", Buffer.buffer(), new PeerRequestOptions().setTimeout(Duration.ofMillis(20)));
    depth.decrementAndGet();
    return reply.recover(expired -> retries == 0 ? Future.succeededFuture() : request(retries - 1));
  }
}
