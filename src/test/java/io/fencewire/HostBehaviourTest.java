package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storm.Patience;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What applications and their platforms do to a node. */
class HostBehaviourTest {
  private final Vertx vertx = Vertx.vertx();
  private final Node node = await(Fencewire.start(vertx));

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  @Tag("slow")
  void aFailureHandlerMayRetryAtOnce() {
    Promise<Void> done = Promise.promise();
    vertx.exceptionHandler(done::tryFail);
    Supplier<Future<?>> refused = () -> node.network().request("", Buffer.buffer());
    assertThat(refused.get().failed()).isTrue();
    vertx.runOnContext(turn -> retry(refused, 10_000, done));
    await(done.future());
  }

  private static void retry(Supplier<Future<?>> call, int left, Promise<Void> done) {
    if (left == 0) {
      done.complete();
    } else {
      call.get().onFailure(refused -> retry(call, left - 1, done));
    }
  }

  @Test
  void aTcpProbeIsNoFailedPeerButABrokenHandshakeIs() throws IOException {
    MeterRegistry registry = new SimpleMeterRegistry();
    NodeMeterBinder binder = new NodeMeterBinder(node);
    binder.bindTo(registry);
    for (byte[] sent : List.of(new byte[0], new byte[] {0x16})) {
      try (Socket socket = new Socket(
          InetAddress.getLoopbackAddress(), node.verticle().listening().port())) {
        socket.getOutputStream().write(sent);
        socket.shutdownOutput();
        socket.getInputStream().readAllBytes();
      }
    }
    DoubleSupplier closes = () -> {
      await(binder.refresh());
      return registry.get("fencewire.server.closes").functionCounters().stream()
          .mapToDouble(counter -> counter.count())
          .sum();
    };
    Patience.until(() -> closes.getAsDouble() > 0, () -> "no close");
    assertThat(closes.getAsDouble()).isOne();
  }

  @Test
  @Tag("slow")
  void closeAndWaitReturnsAfterTheRunningJob() {
    Node caller = await(Fencewire.start(vertx));
    Promise<Future<Buffer>> begun = Promise.promise();
    await(node.network().handle("job", job -> {
      Future<Buffer> work = vertx.timer(300).map(job.body());
      begun.complete(work);
      return work;
    }));
    await(caller.network().connect(node.address()));
    Future<Buffer> reply = caller.network().request(node.identity(), "job", Buffer.buffer("1"));
    Future<Buffer> work = await(begun.future());
    node.closeAndWait();
    assertThat(work.isComplete()).isTrue();
    assertThat(await(reply)).hasToString("1");
  }
}
