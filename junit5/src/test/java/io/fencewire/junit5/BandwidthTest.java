package io.fencewire.junit5;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fencewire.api.PeerStream;
import io.fencewire.peer.PeerEvent.Disconnected;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

class BandwidthTest {
  @FencewireTest
  void theLimitHoldsInEachDirection(Net net) {
    echo(net);
    net.limit(0, 1, 50_000);
    long millis = roundTripMillis(net, 25_000);
    assertTrue(millis >= 1000 && millis < 2500, "500 ms each way, but it took " + millis + " ms");
  }

  @FencewireTest
  void aVaryingDelayDoesNotStarveATransfer(Net net) {
    echo(net);
    net.await(ask(net, randomBytes(10_000))); // the nodes have seen the link without delay
    Random random = new Random(1);
    AtomicLong received = new AtomicLong();
    net.node(1).network().replay("file").handler(part -> received.incrementAndGet());
    Buffer part = randomBytes(100_000);
    net.delay(0, 1, Duration.ofMillis(150));

    Future<?> published = Future.succeededFuture();
    for (int i = 0; i < 200; i++) {
      published = published.compose(done -> net.node(0).network().publish("file", part));
    }
    for (int step = 0; step < 125 && received.get() < 200; step++) {
      net.await(net.vertx(0).timer(200));
      net.delay(0, 1, Duration.ofMillis(random.nextInt(20, 151)));
    }

    assertEquals(200, received.get());
    net.await(published);
  }

  @FencewireTest
  void aDelayAddsToTheLimitAlsoOnANewConnection(Net net) {
    echo(net);
    net.limit(0, 1, 50_000);
    net.cut(0, 1);
    net.heal(0, 1);
    net.awaitConnected();
    net.delay(0, 1, Duration.ofMillis(250));
    long millis = roundTripMillis(net, 12_500);
    assertTrue(millis >= 1000, "250 + 250 ms each way, but it took " + millis + " ms");
  }

  @FencewireTest
  void removingTheLimitReleasesQueuedData(Net net) {
    echo(net);
    net.limit(0, 1, 1);
    Buffer body = randomBytes(25_000);
    Future<Buffer> answer = ask(net, body);
    net.await(net.vertx(0).timer(300));
    assertFalse(answer.isComplete(), "the request passed a link of 1 byte a second");
    net.removeLimit(0, 1);
    assertEquals(body, net.await(answer));
  }

  @FencewireTest
  void badArgumentsAreNamed(Net net) {
    assertRefused("at least 1 byte a second, not 0", () -> net.limit(0, 1, 0));
    assertRefused("at least 1 byte a second, not -1", () -> net.limit(0, 1, -1));
    assertRefused("two different nodes", () -> net.limit(1, 1, 1000));
    assertRefused("there is no node 2", () -> net.removeLimit(0, 2));
  }

  @FencewireTest
  void requestsAreAnsweredBesideAStreamOnASlowLink(Net net) {
    List<Disconnected> closed = new CopyOnWriteArrayList<>();
    for (int i = 0; i < net.size(); i++) {
      net.node(i).network().onEvent(event -> {
        if (event instanceof Disconnected gone) {
          closed.add(gone);
        }
      });
    }
    echo(net);
    AtomicLong received = new AtomicLong();
    Promise<Void> running = Promise.promise();
    net.await(net.node(1)
        .network()
        .onStream(
            "bulk",
            stream -> stream.exceptionHandler(ended -> {}).handler(part -> {
              received.addAndGet(part.length());
              running.tryComplete();
            })));
    net.limit(0, 1, 32_000);
    PeerStream stream = net.await(net.node(0).network().openStream(net.node(1).identity(), "bulk"));
    stream.exceptionHandler(running::tryFail);
    stream.write(randomBytes(1_000_000)); // half a minute of this link
    net.await(running.future());
    long before = received.get();

    // Two requests a second, for longer than the kit's server.idleTimeout of 3 s.
    List<Future<Buffer>> answers = new ArrayList<>();
    for (int i = 1; i <= 8; i++) {
      answers.add(net.vertx(0).timer(500L * i).compose(due -> ask(net, randomBytes(50))));
    }
    net.await(Future.join(answers).otherwiseEmpty());

    List<Throwable> failures =
        answers.stream().filter(Future::failed).map(Future::cause).toList();
    assertEquals(List.of(), closed, "closed connections");
    assertEquals(List.of(), failures, "failed requests");
    assertTrue(received.get() > before, "the stream stalled at " + before + " bytes");
  }

  private static void assertRefused(String reason, Runnable call) {
    String message = assertThrows(IllegalArgumentException.class, call::run).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private static long roundTripMillis(Net net, int size) {
    Buffer body = randomBytes(size);
    long startNanos = System.nanoTime();
    assertEquals(body, net.await(ask(net, body)));
    return (System.nanoTime() - startNanos) / 1_000_000;
  }

  private static void echo(Net net) {
    net.await(net.node(1).network().handle("echo", asked -> Future.succeededFuture(asked.body())));
  }

  /** Sends a request with the default timeout of 5 s. */
  private static Future<Buffer> ask(Net net, Buffer body) {
    return net.node(0).network().request(net.node(1).identity(), "echo", body);
  }

  private static Buffer randomBytes(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return Buffer.buffer(bytes);
  }
}
