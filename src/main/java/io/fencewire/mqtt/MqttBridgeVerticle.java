package io.fencewire.mqtt;

import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.shareddata.LocalMap;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the parts of one MQTT bridge on one event loop, and gives them their clock.
 *
 * <p>Each inbound route has an MQTT session of its own. A session's acknowledgements are in order, so a route that the node refuses
 * would otherwise hold up all others. One more connection carries the outbound messages, and the broker's count of its drops.
 */
final class MqttBridgeVerticle extends VerticleBase {
  private static final long TICK_MILLIS = 1_000;
  private static final long CLOSE_MILLIS = 2_000;

  private final PeerNetwork network;
  private final MqttBridgeOptions options;
  private final Path stateFile;
  private final LossReporter losses = new LossReporter(MqttBridgeVerticle::millis);
  private final List<BridgePart> parts = new ArrayList<>();
  private final List<InboundSession> routeSessions = new ArrayList<>();
  private final Promise<Void> stopped = Promise.promise();
  private long timer = -1;

  MqttBridgeVerticle(PeerNetwork network, MqttBridgeOptions options, Path directory) {
    this.network = network;
    this.options = options;
    this.stateFile = directory.toAbsolutePath().resolve("mqtt-" + options.clientId() + ".json");
  }

  @Override
  public Future<?> start() {
    Stream.concat(options.inbound().stream(), options.outbound().stream()).forEach(this::check);
    if (runningBridges().putIfAbsent(stateFile.toString(), true) != null) {
      throw new IllegalStateException("another MQTT bridge of this node has the client id '"
          + options.clientId() + "'; give each its own");
    }
    return BridgeStateFile.open(vertx, stateFile, losses, MqttBridgeVerticle::millis)
        .map(state -> {
          createParts(state);
          network.addHealthCheck(MqttBridge.HEALTH_CAUSE, this::finding);
          timer = vertx.setPeriodic(TICK_MILLIS, due -> tick());
          tick();
          return null;
        })
        .onFailure(problem -> runningBridges().remove(stateFile.toString()));
  }

  private static long millis() {
    return System.nanoTime() / 1_000_000;
  }

  private LocalMap<String, Boolean> runningBridges() {
    return vertx.sharedData().getLocalMap("fencewire.mqtt");
  }

  private void check(MqttRoute route) {
    if (route.needsName() && !network.membership().isPrivate()) {
      throw new IllegalArgumentException("the topic '" + route.topic()
          + "' needs a member name, and only a private network has those");
    }
    var unused = network.topic(route.topicOf("name"));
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

  long lostCount() {
    return losses.count();
  }

  Future<Void> stopped() {
    return stopped.future();
  }

  @Override
  public Future<?> stop() {
    vertx.cancelTimer(timer);
    // What is unfinished after the timeout is sent again at the next start.
    return withTimeout(parts.stream().map(BridgePart::drain).toList())
        .transform(drained -> withTimeout(parts.stream().map(BridgePart::close).toList()))
        .transform(closed -> {
          runningBridges().remove(stateFile.toString());
          stopped.tryComplete();
          return Future.succeededFuture();
        });
  }

  private static Future<?> withTimeout(List<Future<Void>> steps) {
    return Future.join(steps).timeout(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
  }
}
