package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.Node;
import io.fencewire.api.JsonCommands;
import io.fencewire.api.NodeClosingException;
import io.fencewire.api.NodeNotRunningException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishLimitException;
import io.fencewire.api.PublishQueueFullException;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The exception and the status of a valid call that the node can't take. */
class UnavailableNodeTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  private static void assertUnavailable(Future<?> call, Class<?> type) {
    Throwable problem = await(call.transform(end -> Future.succeededFuture(end.cause())));
    assertThat(problem).isInstanceOf(type);
    assertThat(HttpProblem.status(problem)).isEqualTo(503);
    assertThat(JsonCommands.error(problem).getBoolean("isUnavailable")).isTrue();
  }

  @Test
  void aCommandThatTheNodeHasNotAnsweredHasAnUnknownOutcome() {
    Throwable timeout =
        new IllegalStateException("no answer", new ReplyException(ReplyFailure.TIMEOUT));

    assertThat(HttpProblem.of(new IllegalStateException("publish", timeout))
            .toJson()
            .getMap())
        .containsEntry("outcome", "unknown");
    assertThat(JsonCommands.error(new IllegalStateException("refused")).getMap())
        .doesNotContainKey("outcome");
  }

  @Test
  void anAbsentNodeIsNamed() {
    PeerNetwork network = PeerNetwork.of(vertx, "shop");
    assertUnavailable(network.publish("orders", Buffer.buffer("1")), NodeNotRunningException.class);
    assertUnavailable(
        network.read("orders", "billing", order -> Future.succeededFuture()),
        NodeNotRunningException.class);
    assertUnavailable(network.readers(), NodeNotRunningException.class);
    assertUnavailable(network.groups(), NodeNotRunningException.class);
    assertUnavailable(network.deleteReader("orders", "billing"), NodeNotRunningException.class);
    assertUnavailable(network.membership().repeatInvalidated(), NodeNotRunningException.class);
    Future<Void> purged = network.purge("orders");
    assertUnavailable(purged, ReplyException.class);
    assertThat(purged.cause()).hasMessageContaining("node 'shop' does not run");
  }

  @Test
  @Tag("slow")
  void fullQueuesAndAClosingNodeAreNoBadRequests() {
    Node node = await(Fencewire.start(vertx));
    await(
        node.network().validate("orders", order -> Promise.<Judgement>promise().future()));
    Buffer body = Buffer.buffer(new byte[120_000]);
    List<Future<MessageId>> queued =
        Stream.generate(() -> node.network().publish("orders", body)).limit(300).toList();
    assertUnavailable(queued.get(299), PublishLimitException.class);
    PeerNetwork other = PeerNetwork.of(vertx, node.name());
    List<Future<MessageId>> all = new ArrayList<>(queued.subList(0, 279));
    all.add(other.publish("orders", body));
    assertUnavailable(Future.all(all), PublishQueueFullException.class);
    await(node.close());
    assertUnavailable(queued.get(0), NodeClosingException.class);
  }
}
