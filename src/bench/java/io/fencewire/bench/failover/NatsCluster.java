package io.fencewire.bench.failover;

import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.Replica;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Three NATS servers with a stream and a pull consumer of three replicas each. The README explains the settings. */
final class NatsCluster implements GroupCluster {
  private static final List<String> SERVERS = List.of("nats0", "nats1", "nats2");
  private static final String STREAM = "orders";
  private static final String CONSUMER = "billing";

  private final String program;
  private final Map<String, MachineProcess> servers = new HashMap<>();
  private final List<Connection> connections = new ArrayList<>();
  private @Nullable JetStream publisher;

  NatsCluster(String program) {
    this.program = program;
  }

  private void startServer(String name) throws IOException {
    int index = SERVERS.indexOf(name);
    servers.put(
        name,
        MachineProcess.start(
            name,
            List.of(
                program,
                "-n",
                name,
                "-a",
                "127.0.0.1",
                "-p",
                String.valueOf(4222 + index),
                "-js",
                "-sd",
                ".",
                "--cluster_name",
                "trial",
                "--cluster",
                "nats://127.0.0.1:" + (6222 + index),
                "--routes",
                "nats://127.0.0.1:6222,nats://127.0.0.1:6223,nats://127.0.0.1:6224")));
  }

  private Connection connect() throws IOException, InterruptedException {
    Connection connection = Nats.connectReconnectOnConnect(new Options.Builder()
        .servers(new String[] {"127.0.0.1:4222", "127.0.0.1:4223", "127.0.0.1:4224"})
        .maxReconnects(-1)
        .reconnectWait(Duration.ofMillis(100))
        .errorListener(new ErrorListener() {})
        .build());
    connections.add(connection);
    return connection;
  }

  @Override
  public void start(LongConsumer handler) throws Exception {
    for (String name : SERVERS) {
      startServer(name);
    }
    Connection admin = connect();
    awaitSuccess("the stream exists", () -> {
      admin
          .jetStreamManagement()
          .addStream(StreamConfiguration.builder()
              .name(STREAM)
              .subjects(STREAM)
              .replicas(3)
              .build());
      admin
          .jetStreamManagement()
          .addOrUpdateConsumer(
              STREAM,
              ConsumerConfiguration.builder()
                  .durable(CONSUMER)
                  .ackPolicy(AckPolicy.Explicit)
                  .ackWait(Duration.ofSeconds(6))
                  .maxAckPending(1_000_000)
                  .build());
      return true;
    });
    publisher = connect().jetStream();
    var _ = connect()
        .getConsumerContext(STREAM, CONSUMER)
        .consume(ConsumeOptions.builder().expiresIn(1_000).build(), order -> {
          handler.accept(ByteBuffer.wrap(order.getData()).getLong());
          order.ack();
        }); // it ends with its connection
  }

  /** The servers fail requests while they elect a leader. */
  private static void awaitSuccess(String what, Callable<Boolean> condition) throws Exception {
    MachineProcess.await(what, () -> {
      try {
        return condition.call();
      } catch (IOException | JetStreamApiException electing) {
        return false;
      }
    });
  }

  /** It is repeated until it is acknowledged. Its id keeps the stream from storing it twice. */
  @Override
  public CompletionStage<?> publish(long number) {
    return Objects.requireNonNull(publisher)
        .publishAsync(
            STREAM,
            new Headers().put("Nats-Msg-Id", String.valueOf(number)),
            GroupCluster.body(number))
        .orTimeout(1, TimeUnit.SECONDS)
        .<Boolean>thenApply(ack -> true)
        .exceptionallyComposeAsync(
            failed -> publish(number).thenApply(ack -> true),
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run));
  }

  private ClusterInfo consumerGroup() throws IOException, JetStreamApiException {
    return Objects.requireNonNull(connections
        .get(0)
        .jetStreamManagement()
        .getConsumerInfo(STREAM, CONSUMER)
        .getClusterInfo());
  }

  @Override
  public MachineProcess deliveringServer() throws Exception {
    return Objects.requireNonNull(servers.get(consumerGroup().getLeader()));
  }

  @Override
  public void restart(MachineProcess server) throws Exception {
    startServer(server.name());
    awaitSuccess(
        server.name() + " is current",
        () -> Objects.requireNonNull(consumerGroup().getReplicas()).stream()
            .allMatch(Replica::isCurrent));
  }

  @Override
  public void stop() throws InterruptedException {
    for (Connection connection : connections) {
      connection.close();
    }
    for (MachineProcess server : servers.values()) {
      server.end(true);
    }
  }
}
