package io.fencewire.app.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.Batches;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three fake nodes on a real event bus, whose gossip gives every item to everybody at once. */
class PublishGeneratorTest {
  private static final int NODES = 3;
  private static final long SEED = 11;

  private final Vertx vertx = Vertx.vertx();
  private final Context loop = vertx.getOrCreateContext();
  private final List<NodeBus> buses = IntStream.range(0, NODES)
      .mapToObj(node -> new NodeBus(vertx, "node-" + node))
      .toList();
  private final List<Subscriber> subscribers = new ArrayList<>();
  private long numbers;
  private boolean refusing;
  private boolean deaf;

  @TempDir
  private Path directory;

  @BeforeEach
  void startGossip() {
    for (NodeBus bus : buses) {
      bus.listen(bus.addresses().role(Role.GOSSIP), message -> {
        if (message.body() instanceof Subscribe wish) {
          subscribers.add(new Subscriber(bus, wish));
          NodeBus.answer(message, new RoleAnswer.Here(new RoleInstance(Role.GOSSIP, 1, ""), 0));
        } else if (message.body() instanceof Publish publish) {
          int all = publish.messages().size();
          NodeBus.answer(
              message,
              new RoleAnswer.Published(
                  Batches.LOG,
                  Collections.nCopies(all, refusing ? 0L : 1L),
                  refusing ? "too many of them" : "",
                  null,
                  null,
                  false,
                  0,
                  "",
                  null));
          if (!refusing) {
            subscribers.forEach(subscriber -> subscriber.give(publish));
          }
        }
      });
    }
  }

  /** Whoever has subscribed at one of the nodes. */
  private final class Subscriber {
    private final NodeBus bus;
    private final Subscribe wish;
    private long sequence;

    private Subscriber(NodeBus bus, Subscribe wish) {
      this.bus = bus;
      this.wish = wish;
    }

    private void give(Publish publish) {
      boolean hears = !deaf || buses.indexOf(bus) < NODES - 1;
      if (hears && publish.topic().equals(wish.topic())) {
        List<Delivery.Part> parts = publish.messages().stream()
            .map(body -> Delivery.Part.ofBatch(Batches.of(++numbers, body)))
            .toList();
        bus.tell(
            bus.addresses().subscriber(wish.id()),
            new Delivery(wish.id(), wish.attempt(), ++sequence, parts));
      }
    }
  }

  @AfterEach
  void close() throws TimeoutException {
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  @Test
  void asManyArePublishedAsTheRateSaysAndAllAreCounted() throws TimeoutException {
    PublishGenerator traffic = traffic(DevnetPayloads.numbered());
    assertThat(run(traffic, 200, 2_000)).isTrue();
    assertThat(traffic.ledger().published()).isEqualTo(200 * 300 / 1_000);
    assertThat(traffic.ledger().expected()).isEqualTo(120);
    assertThat(traffic.ledger().delivered()).isEqualTo(120);
    assertThat(traffic.ledger().twice()).isZero();
    assertThat(traffic.ledger().corrupt()).isZero();
    assertThat(traffic.refused()).isZero();
    for (int node = 0; node < NODES; node++) {
      assertThat(traffic.ledger().deliveredTo(node)).as("seed %d", SEED).isBetween(1L, 59L);
    }
  }

  @Test
  void theLinesOfAFileArePublishedOnceEach() throws TimeoutException, IOException {
    Path file = Files.writeString(directory.resolve("lines"), "one\ntwo\ntwo\n");
    PublishGenerator traffic = traffic(DevnetPayloads.ofFile(file));
    assertThat(run(traffic, 200, 2_000)).isTrue();
    assertThat(traffic.ledger().published()).isEqualTo(3);
    assertThat(traffic.ledger().delivered()).isEqualTo(6);
  }

  @Test
  void whatIsMissingStaysMissing() throws TimeoutException {
    deaf = true;
    PublishGenerator traffic = traffic(DevnetPayloads.numbered());
    assertThat(run(traffic, 200, 100)).isFalse();
    assertThat(traffic.ledger().delivered()).isLessThan(traffic.ledger().expected());
    assertThat(traffic.ledger().deliveredTo(NODES - 1)).isZero();
  }

  @Test
  void whatANodeRefusesIsCountedAndTheFirstRefusalIsTold() throws TimeoutException {
    refusing = true;
    PublishGenerator traffic = traffic(DevnetPayloads.numbered());
    assertThat(run(traffic, 200, 100)).isFalse();
    assertThat(traffic.refused()).isEqualTo(60);
    assertThat(traffic.refusal()).startsWith("message 0 at node ").endsWith(": too many of them");
  }

  private PublishGenerator traffic(DevnetPayloads items) {
    List<PeerNetwork> networks =
        buses.stream().map(bus -> PeerNetwork.of(vertx, bus.addresses().node())).toList();
    return new PublishGenerator(vertx, networks, items, new SplittableRandom(SEED));
  }

  private Boolean run(PublishGenerator traffic, int rate, long settleMillis)
      throws TimeoutException {
    return onLoop(() -> {
          traffic.subscribe();
          return traffic
              .run(Duration.ofMillis(300), rate)
              .compose(over -> traffic.settle(settleMillis));
        })
        .await(10, TimeUnit.SECONDS);
  }

  private <T> Future<T> onLoop(Supplier<Future<T>> task) {
    Promise<T> promise = Promise.promise();
    loop.runOnContext(turn -> task.get().onComplete(promise));
    return promise.future();
  }
}
