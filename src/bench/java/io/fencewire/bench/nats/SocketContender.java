package io.fencewire.bench.nats;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.parsetools.RecordParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The baseline: one Vert.x TLS socket. A frame is the topic, padded to 8 bytes, and the body, in one write. */
@SuppressWarnings("NullAway.Init") // open and the first connection set the fields.
final class SocketContender implements ContenderPort {
  private static final int HEAD = 8;

  private final Map<String, Consumer<byte[]>> handlers = new ConcurrentHashMap<>();
  private final Queue<Consumer<byte[]>> callers = new ArrayDeque<>();
  private Vertx vertx;

  @SuppressWarnings("FieldCanBeLocal") // Vert.x closes a client that is garbage.
  private NetClient client;

  private volatile Context context;
  private volatile NetSocket socket;

  @Override
  public String open(@Nullable String peer, @Nullable String folder) {
    vertx = Vertx.vertx();
    handlers.put("reply", body -> callers.remove().accept(body));
    if (peer == null) {
      var key = new PemKeyCertOptions().setKeyPath("key.pem").setCertPath("cert.pem");
      var server =
          vertx.createNetServer(new NetServerOptions().setSsl(true).setKeyCertOptions(key));
      return Integer.toString(
          server.connectHandler(this::take).listen(0, "127.0.0.1").await().actualPort());
    }
    client = vertx.createNetClient(
        new NetClientOptions().setSsl(true).setHostnameVerificationAlgorithm("HTTPS"));
    client.connect(Integer.parseInt(peer), "127.0.0.1").map(this::take).await();
    return "none";
  }

  private NetSocket take(NetSocket opened) {
    context = vertx.getOrCreateContext();
    socket = opened;
    // The rows "start" and "idle" end their client with a reset.
    return opened
        .exceptionHandler(reset -> {})
        .handler(RecordParser.newFixed(HEAD + BodyFormat.SIZE, this::deliver));
  }

  private void deliver(Buffer frame) {
    Objects.requireNonNull(handlers.get(frame.getString(0, HEAD).trim()))
        .accept(frame.getBytes(HEAD, frame.length()));
  }

  @Override
  public void close() {
    vertx.close().await();
  }

  @Override
  public void run(Runnable task) {
    context.runOnContext(now -> task.run());
  }

  @Override
  public void echo() {
    handlers.put("echo", body -> publish("reply", body));
  }

  @Override
  public void request(byte[] body, Consumer<byte[]> answer) {
    callers.add(answer);
    publish("echo", body);
  }

  @Override
  public void subscribe(String topic, Consumer<byte[]> handler) {
    handlers.put(topic, handler);
  }

  @Override
  public void publish(String topic, byte[] body) {
    byte[] head = Arrays.copyOf(topic.getBytes(StandardCharsets.UTF_8), HEAD);
    // A failed write shows as a missing message. A listener on each would slow the baseline.
    var _ = socket.write(Buffer.buffer(HEAD + body.length).appendBytes(head).appendBytes(body));
  }
}
