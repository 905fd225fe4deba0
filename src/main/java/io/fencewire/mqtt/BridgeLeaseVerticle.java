package io.fencewire.mqtt;

import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.shareddata.LocalMap;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps an {@link MqttBridgeVerticle} deployed while this JVM has the {@link BridgeLease}. Two bridges with one client id would end each other's connections. */
final class BridgeLeaseVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(MqttBridge.class);

  private static final long CLAIM_MILLIS = 1_000;
  private static final long RELEASE_MILLIS = 2_000;

  private final PeerNetwork network;
  private final MqttBridgeOptions options;
  private final Path stateFile;
  private final BridgeLease lease;
  private final LossReporter losses = new LossReporter(MqttBridgeVerticle::millis);
  private final ProblemReporter problem =
      new ProblemReporter(MqttBridgeVerticle::millis, "one JVM of this node runs the bridge again");
  private final ProblemReporter conflict =
      new ProblemReporter(MqttBridgeVerticle::millis, "the broker of this JVM is bridged again");
  private final Promise<Void> stopped = Promise.promise();
  private Future<?> step = Future.succeededFuture();
  private @Nullable String deployment;
  private boolean isStandby;
  private long timer = -1;

  BridgeLeaseVerticle(PeerNetwork network, MqttBridgeOptions options, Path directory) {
    this.network = network;
    this.options = options;
    this.stateFile = directory.toAbsolutePath().resolve("mqtt-" + options.clientId() + ".json");
    this.lease = new BridgeLease(network.vertx(), network.nodeName(), options);
  }

  @Override
  public Future<?> start() {
    Stream.concat(options.inbound().stream(), options.outbound().stream()).forEach(this::check);
    if (bridgesOfThisJvm().putIfAbsent(stateFile.toString(), true) != null) {
      throw new IllegalStateException("another MQTT bridge of this node has the client id '"
          + options.clientId() + "'; give each its own");
    }
    return claim().andThen(first -> {
      if (first.failed()) {
        bridgesOfThisJvm().remove(stateFile.toString());
      } else if (vertx.isClustered()) {
        network.addHealthCheck(
            MqttBridge.HEALTH_CAUSE,
            () -> Stream.concat(problem.stream(), conflict.stream())
                .collect(Collectors.joining("; ")));
        timer = vertx.setPeriodic(CLAIM_MILLIS, due -> tick());
      }
    });
  }

  private LocalMap<String, Boolean> bridgesOfThisJvm() {
    return vertx.sharedData().getLocalMap("fencewire.mqtt");
  }

  private void check(MqttRoute route) {
    if (route.needsName() && !network.membership().isPrivate()) {
      throw new IllegalArgumentException("the topic '" + route.topic()
          + "' needs a member name, and only a private network has those");
    }
    var _ = network.topic(route.topicOf("name")); // it throws if the topic's name is invalid
  }

  /** While the cluster does not answer, a running bridge goes on, and a standby waits. */
  private void tick() {
    if (step.isComplete()) {
      step = claim()
          .onComplete(
              done -> problem.clear(),
              failure ->
                  problem.set("can't keep the bridge running in one JVM of this node", failure));
    }
  }

  private Future<?> claim() {
    return lease.claim().compose(holder -> {
      if (holder == BridgeLease.Holder.OTHER_BROKER) {
        conflict.set("the broker " + options.broker()
            + " of this JVM is not bridged, because another JVM of this node uses the client id '"
            + options.clientId() + "' for another broker. Give each broker its own mqtt.clientId");
      } else {
        conflict.clear();
      }
      return holder == BridgeLease.Holder.THIS_JVM ? run() : standBy();
    });
  }

  private Future<Void> run() {
    if (deployment != null) {
      return Future.succeededFuture();
    }
    return vertx
        .deployVerticle(new MqttBridgeVerticle(network, options, stateFile, losses))
        .compose(
            id -> {
              if (isStandby) {
                LOG.info("MQTT bridge: this JVM has taken over client {}", options.clientId());
              }
              deployment = id;
              isStandby = false;
              return Future.succeededFuture();
            },
            failure -> lease.release().transform(released -> Future.failedFuture(failure)));
  }

  private Future<Void> standBy() {
    if (!isStandby) {
      isStandby = true;
      LOG.info(
          "MQTT bridge: another JVM of this node runs client {}, and this one is a standby",
          options.clientId());
    }
    String running = deployment;
    deployment = null;
    return running == null ? Future.succeededFuture() : vertx.undeploy(running);
  }

  long lostCount() {
    return losses.count();
  }

  Future<Void> stopped() {
    return stopped.future();
  }

  /** Vert.x has undeployed the bridge by now. A lease that can't be released expires. */
  @Override
  public Future<?> stop() {
    vertx.cancelTimer(timer);
    return step.transform(ended -> lease.release())
        .timeout(RELEASE_MILLIS, TimeUnit.MILLISECONDS)
        .transform(released -> {
          bridgesOfThisJvm().remove(stateFile.toString());
          stopped.tryComplete();
          return Future.succeededFuture();
        });
  }
}
