package io.fencewire.assembly;

import io.fencewire.api.PeerNetwork;
import io.fencewire.mqtt.MqttBridge;
import io.fencewire.options.ConfigurationException;
import io.fencewire.options.MqttSettings;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import org.jspecify.annotations.Nullable;

/** Runs the MQTT bridge of the keys {@code mqtt.*}, as an application would. */
final class ConfiguredMqttVerticle extends VerticleBase {
  private final String node;
  private final MqttSettings settings;
  private @Nullable MqttBridge bridge;

  ConfiguredMqttVerticle(String node, MqttSettings settings) {
    this.node = node;
    this.settings = settings;
  }

  @Override
  public Future<?> start() {
    return vertx
        .executeBlocking(() -> settings.load(vertx), false)
        .compose(options -> MqttBridge.start(PeerNetwork.of(vertx, node), options)
            .recover(problem -> Future.failedFuture(new ConfigurationException(
                "can't start the MQTT bridge: " + problem.getMessage()))))
        .map(started -> bridge = started);
  }

  @Override
  public Future<?> stop() {
    return bridge == null ? Future.succeededFuture() : bridge.close();
  }
}
