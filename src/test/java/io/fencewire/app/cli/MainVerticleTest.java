package io.fencewire.app.cli;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.ServerCommand;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.json.JsonObject;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MainVerticleTest {
  @ParameterizedTest
  @CsvSource({"2, 1", "3, 1", "3, 2", "4, 1", "4, 3", "8, 7"})
  void theAdminPortTakesAnEventLoopWithoutAServer(int loops, int servers, @TempDir Path folder)
      throws Exception {
    MainVerticle main = new MainVerticle(
        NodeOptions.fromJson(JsonObject.of(
            "key", folder.resolve("node.key").toString(),
            "listen", JsonObject.of("port", 0),
            "peers", JsonObject.of("addressBook", ""),
            "server", JsonObject.of("loops", servers))),
        AdminOptions.at(0),
        true);
    Set<Thread> senders = ConcurrentHashMap.newKeySet();
    Set<Thread> receivers = ConcurrentHashMap.newKeySet();
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(loops));
    try {
      vertx.deployVerticle(main).await(30, SECONDS);
      vertx.eventBus().addOutboundInterceptor(delivery -> noteThread(delivery, senders));
      vertx.eventBus().addInboundInterceptor(delivery -> noteThread(delivery, receivers));

      URI figures = URI.create("http://127.0.0.1:" + main.adminPort() + "/api/v1/figures");
      try (InputStream body = figures.toURL().openStream()) {
        assertThat(body.readAllBytes()).isNotEmpty();
      }

      assertThat(receivers).hasSize(servers);
      assertThat(senders).hasSize(1).doesNotContainAnyElementsOf(receivers);
    } finally {
      vertx.close().await(30, SECONDS);
    }
  }

  /** Only the admin port asks the servers for their figures. */
  private static void noteThread(DeliveryContext<?> delivery, Set<Thread> threads) {
    if (delivery.body() instanceof ServerCommand.AskStats) {
      threads.add(Thread.currentThread());
    }
    delivery.next();
  }
}
