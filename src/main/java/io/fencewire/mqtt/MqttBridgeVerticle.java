package io.fencewire.mqtt;

import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the parts of one MQTT bridge on one event loop, and gives them their clock.
 *
 * <p>Each inbound route has an MQTT session of its own. A session's acknowledgements are in order, so a route that the node refuses
 * would otherwise hold up all others. One more connection carries the outbound messages, and the broker's count of its drops.
 */
final class MqttBridgeVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(MqttBridge.class);

  private static final long TICK_MILLIS = 1_000;
  private static final long CLOSE_MILLIS = 2_000;

  private final PeerNetwork network;
  private final MqttBridgeOptions options;
  private final Path stateFile;
  private final LossReporter losses;
  private final List<BridgePart> parts = new ArrayList<>();
  private final List<InboundSession> routeSessions = new ArrayList<>();
  private long timer = -1;

  MqttBridgeVerticle(
      PeerNetwork network, MqttBridgeOptions options, Path stateFile, LossReporter losses) {
    this.network = network;
    this.options = options;
    this.stateFile = stateFile;
    this.losses = losses;
  }

  @Override
  public Future<?> start() {
    return BridgeStateFile.open(vertx, stateFile, losses, MqttBridgeVerticle::millis)
        .map(state -> {
          createParts(state);
          network.addHealthCheck(MqttBridge.HEALTH_CAUSE, this::finding);
          timer = vertx.setPeriodic(TICK_MILLIS, due -> tick());
          tick();
          return null;
        });
  }

  static long millis() {
    return System.nanoTime() / 1_000_000;
  }

  private void createParts(BridgeStateFile state) {
    BridgeContext shared =
        new BridgeContext(network, options, MqttBridgeVerticle::millis, losses, state);
    OutboundSession sender = new OutboundSession(shared);
    options
        .inbound()
        .forEach(route -> routeSessions.add(InboundSession.ofRoute(shared, route, sender)));
    parts.addAll(routeSessions);
    for (MqttFilter filter : state.sessions()) {
      if (options.inbound().stream().noneMatch(route -> route.filter().equals(filter))) {
        parts.add(InboundSession.ofFormerRoute(
            shared,
            filter,
            sender,
            () -> routeSessions.stream().allMatch(InboundSession::isSubscribed)));
      }
    }
    options.outbound().forEach(route -> parts.add(new OutboundReader(shared, route, sender)));
    parts.add(sender);
    parts.add(state);
  }

  private void tick() {
    parts.forEach(BridgePart::tick);
  }

  private String finding() {
    return Stream.concat(parts.stream().flatMap(BridgePart::problems), losses.recent())
        .distinct()
        .collect(Collectors.joining("; "));
  }

  @Override
  public Future<?> stop() {
    vertx.cancelTimer(timer);
    return withTimeout(parts.stream().map(BridgePart::drain).toList())
        .compose(drained -> withTimeout(parts.stream().map(BridgePart::close).toList()));
  }

  /** It logs a failure and succeeds, because the bridge must stop all the same. */
  private static Future<?> withTimeout(List<Future<Void>> steps) {
    return Future.join(steps)
        .timeout(CLOSE_MILLIS, TimeUnit.MILLISECONDS)
        .onFailure(problem -> LOG.info(
            "MQTT bridge: it stops with unfinished work, which is sent again at the next start: {}",
            problem.toString()))
        .otherwiseEmpty();
  }
}
