package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Role;
import io.fencewire.protocol.wire.Batches;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Publishing while gossip gives no answer: bounded in number and in time. */
class PublishBoundTest {
  private static final String FULL =
      "can't publish on 'prices': the limit of 33554432 bytes in flight is reached; retry when"
          + " earlier publishes have completed";
  private static final Buffer LONG = Buffer.buffer(new byte[131_072]);
  private static final int MOST = 255;

  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "mute");
  private final PeerNetwork network = PeerNetwork.of(vertx, "mute");
  private final BlockingQueue<Message<BusRecord>> asked = new LinkedBlockingQueue<>();

  private Message<BusRecord> last;

  @BeforeEach
  void start() {
    await(bus.listen(bus.addresses().role(Role.GOSSIP), asked::add).completion());
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void tooMuchIsRefusedAtOnceAndThereIsRoomAgainAfterAnAnswer() throws Exception {
    Future<MessageId> first = network.publish("prices", LONG);
    Publish asked = (Publish) asked(first);
    for (int i = 1; i < MOST; i++) {
      network.publish("prices", LONG);
    }
    Future<MessageId> refused = network.publish("prices", LONG);

    assertThat(refused.failed()).as("at once").isTrue();
    assertThat(refused.cause()).isInstanceOf(IllegalStateException.class).hasMessage(FULL);

    assertThat(asked.messages()).hasSize(1);
    NodeBus.answer(
        last, new Published(Batches.LOG, List.of(7L), "", null, null, false, 0, "", null));
    assertThat(await(first)).isEqualTo(new MessageId(Batches.LOG, 7));
    assertThat(network.publish("prices", LONG).isComplete()).isFalse();
    assertThat(network.publish("prices", LONG).failed()).isTrue();
  }

  @Test
  void whatIsPublishedInOneTurnGoesThereTogetherAndIsAnsweredOneByOne() throws Exception {
    List<Future<MessageId>> names = new ArrayList<>();
    Promise<Void> turn = Promise.promise();
    vertx.getOrCreateContext().runOnContext(begun -> {
      for (int i = 0; i < 3; i++) {
        names.add(network.publish("prices", Buffer.buffer(String.valueOf(i))));
      }
      turn.complete();
    });
    await(turn.future());
    Publish asked = (Publish) next().body();
    assertThat(asked.messages()).hasSize(3);

    NodeBus.answer(
        last,
        new Published(Batches.LOG, List.of(1L, 0L, 2L), "no good", null, null, false, 0, "", null));

    assertThat(await(names.get(0)).number()).isEqualTo(1);
    assertThatThrownBy(() -> await(names.get(1))).hasMessageContaining("no good");
    assertThat(await(names.get(2)).number()).isEqualTo(2);
  }

  @Test
  void whatIsPublishedWhileOthersAreWrittenSharesTheirSignature() throws Exception {
    publishInTurns(100);

    int commands = 0;
    for (int messages = 0; messages < 100; commands++) {
      messages += ((Publish) next().body()).messages().size();
    }
    assertThat(commands).isLessThan(10);
  }

  @Test
  void gossipSaysWhichMessagesHaveTimedOut() throws Exception {
    Future<MessageId> published = network.publish("prices", LONG);

    NodeBus.answer(
        next(), new Published(Batches.LOG, List.of(0L), "", null, null, false, 1, "", null));

    assertThatThrownBy(() -> await(published)).hasMessageContaining("timed out after 5 s");
    assertThat(published.cause()).isInstanceOf(IllegalStateException.class);
  }

  private void publishInTurns(int left) {
    vertx.getOrCreateContext().runOnContext(turn -> {
      network.publish("prices", Buffer.buffer("1"));
      if (left > 1) {
        publishInTurns(left - 1);
      }
    });
  }

  @Test
  void aMessageCarriesADeadlineAndTheCallerIsToldThatThereWasNoAnswer() throws Exception {
    long before = System.nanoTime();
    Future<MessageId> published = network.publish("prices", Buffer.buffer("1"));
    Message<BusRecord> message = next();

    long deadline = ((Publish) message.body()).deadline();
    assertThat(deadline - before).isBetween(5_000_000_000L, 5_000_000_000L + sinceNanos(before));
    message.fail(500, "no time");
    assertThatThrownBy(() -> await(published))
        .hasMessageContaining("the gossip of node 'mute' did not answer");
  }

  private static long sinceNanos(long before) {
    return System.nanoTime() - before;
  }

  private BusRecord asked(Future<?> pending) throws InterruptedException {
    assertThat(pending.isComplete()).isFalse();
    return next().body();
  }

  private Message<BusRecord> next() throws InterruptedException {
    last = asked.poll(10, TimeUnit.SECONDS);
    assertThat(last).as("a question to gossip within 10 s").isNotNull();
    return last;
  }
}
