package io.fencewire.server.net;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The frames of a WebSocket, on a real socket. */
class WebSocketCodecTest {
  private static final int FRAME = 32 * 1024;

  /** Together they exceed the kernel's buffers. */
  private static final int FRAMES = 1_024;

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void aLongWriteIsSplitAndCompletesOnlyWhenThePeerReads() throws IOException {
    Promise<Void> written = Promise.promise();
    Promise<Void> queued = Promise.promise();
    NetServer server = await(vertx
        .createNetServer()
        .connectHandler(socket -> {
          WebSocketCodec.addTo(socket, false);
          socket.write(Buffer.buffer(new byte[FRAMES * FRAME])).onComplete(written);
          vertx.runOnContext(turn -> queued.complete());
        })
        .listen(0, "127.0.0.1"));

    try (Socket peer = new Socket()) {
      peer.setReceiveBufferSize(FRAME);
      peer.setSoTimeout(20_000);
      peer.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.actualPort()));
      await(queued.future());
      assertThat(written.future().isComplete()).isFalse();

      for (int i = 0; i < FRAMES; i++) {
        assertThat(peer.getInputStream().readNBytes(4)).asHexString().isEqualTo("827E8000");
        peer.getInputStream().skipNBytes(FRAME);
      }
      await(written.future());
    }
    await(server.close());
  }
}
