package io.fencewire.service.reach;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.HiddenNodes;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

/** What the configuration says about ways to peers is what the nodes do. */
class ReachOptionsTest {
  private static JsonObject reach(String key, Object value) {
    return new JsonObject().put("reach", new JsonObject().put(key, value));
  }

  @Test
  void aNodeThatPassesNothingOnIsNoWay() {
    try (HiddenNodes nodes = new HiddenNodes(reach("pass", 0), new JsonObject())) {
      assertThat(failure(nodes.ask())).hasMessageContaining("NOT_CONNECTED");
    }
  }

  @Test
  void aNodeThatAsksNobodyReachesItsPeersAlone() {
    try (HiddenNodes nodes = new HiddenNodes(new JsonObject(), reach("ask", "off"))) {
      assertThat(failure(nodes.ask())).hasMessageContaining("NOT_CONNECTED");
    }
    try (HiddenNodes nodes = new HiddenNodes(new JsonObject(), reach("ask", "peers"))) {
      assertThat(await(nodes.ask())).isEqualTo("bob: 42");
    }
  }
}
