package io.fencewire.service.reach;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.HiddenNodes;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

/** What the configuration says about ways to peers is what the nodes do. */
class ReachOptionsTest {
  private static JsonObject setting(String section, String key, Object value) {
    return JsonObject.of(section, JsonObject.of(key, value));
  }

  @Test
  void aNodeThatPassesNothingOnIsNoWay() {
    try (HiddenNodes nodes = new HiddenNodes(setting("relay", "rateLimit", 0), new JsonObject())) {
      assertThat(failure(nodes.ask())).hasMessageContaining("NOT_CONNECTED");
    }
  }

  @Test
  void aNodeThatAsksNobodyReachesItsPeersAlone() {
    try (HiddenNodes nodes =
        new HiddenNodes(new JsonObject(), setting("discovery", "scope", "off"))) {
      assertThat(failure(nodes.ask())).hasMessageContaining("NOT_CONNECTED");
    }
    try (HiddenNodes nodes =
        new HiddenNodes(new JsonObject(), setting("discovery", "scope", "peers"))) {
      assertThat(await(nodes.ask())).isEqualTo("bob: 42");
    }
  }
}
