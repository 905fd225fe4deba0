package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class PendingRemoteCallsTest {
  @Test
  void aCallToADeadJvmFailsAfterAnEarlierCallerWasUndeployed(Vertx vertx) {
    PendingRemoteCalls calls = new PendingRemoteCalls(vertx, () -> Set.of("alive"));
    vertx
        .deployVerticle(context -> {
          calls.watch("alive", Promise.promise());
          return Future.succeededFuture();
        })
        .compose(vertx::undeploy)
        .await();

    Promise<Void> answer = Promise.promise();
    calls.watch("dead", answer);

    assertThatThrownBy(() -> answer.future().await(10, TimeUnit.SECONDS))
        .hasMessage("its JVM has left the cluster");
  }
}
