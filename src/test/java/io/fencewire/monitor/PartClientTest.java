package io.fencewire.monitor;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A part that does not reply is not taken for an empty one. */
class PartClientTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void withoutGossipTheServersAreUnknownAndNotNone() {
    PartClient parts = new PartClient(new NodeBus(vertx, "absent"));

    assertThatThrownBy(
            () -> parts.servers(new ServerCommand.AskStats(), ServerStats.class).await())
        .hasMessage("the gossip of node 'absent' did not answer");
  }
}
