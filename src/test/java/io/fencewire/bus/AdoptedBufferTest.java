package io.fencewire.bus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import org.junit.jupiter.api.Test;

/** Applications get requests and replies in adopted arrays, and may use them like any buffer. */
class AdoptedBufferTest {
  @Test
  void itCanBeWrittenToASocketAndThenGrow() {
    Buffer reply = VertxInternals.adopt("milk".getBytes(UTF_8));
    Vertx vertx = Vertx.vertx();
    try {
      NetServer server = vertx
          .createNetServer()
          .connectHandler(accepted -> {})
          .listen(0, "127.0.0.1")
          .await();
      NetClient client = vertx.createNetClient();
      NetSocket socket = client.connect(server.actualPort(), "127.0.0.1").await();
      socket.write(reply).await();
      socket.write(reply).await();
      client.close().await();
    } finally {
      vertx.close().await();
    }

    assertThat(reply.appendString(" and tea").setByte(12, (byte) '!').copy())
        .isEqualTo(Buffer.buffer("milk and tea!"));
  }
}
