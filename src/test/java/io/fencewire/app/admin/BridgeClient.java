package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client of the bridge's text WebSocket. It keeps what it receives by address. It is the JDK's:
 * Vert.x's leaks buffers if it is closed while paused.
 */
final class BridgeClient implements WebSocket.Listener {
  static final String COMMANDS = "fencewire.alpha.json";

  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final Map<String, BlockingQueue<JsonObject>> received = new ConcurrentHashMap<>();
  private final Promise<String> closed = Promise.promise();
  private final StringBuilder text = new StringBuilder();
  private final WebSocket socket;
  private CompletableFuture<WebSocket> written;
  private volatile boolean isPaused;

  BridgeClient(int port) {
    this(port, "");
  }

  BridgeClient(int port, String query) {
    written = HTTP.newWebSocketBuilder()
        .buildAsync(URI.create("ws://127.0.0.1:" + port + "/bus/text" + query), this);
    socket = written.join();
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
    text.append(part);
    if (isLast) {
      Buffer message = Buffer.buffer(text.toString());
      text.setLength(0);
      assertThat(message.length()).as("the documented limit").isLessThanOrEqualTo(1_000_000);
      JsonObject frame = new JsonObject(message);
      at(frame.getString("address", "")).add(frame);
    }
    if (!isPaused) {
      from.request(1);
    }
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket from, int code, String reason) {
    closed.tryComplete(code + " " + reason);
    return null;
  }

  @Override
  public void onError(WebSocket from, Throwable problem) {
    at("").add(JsonObject.of("exception", problem.toString()));
    closed.tryFail(problem);
  }

  void pause() {
    isPaused = true;
  }

  void resume() {
    isPaused = false;
    socket.request(1);
  }

  void abort() {
    socket.abort();
  }

  BlockingQueue<JsonObject> at(String address) {
    return received.computeIfAbsent(address, none -> new LinkedBlockingQueue<>());
  }

  JsonObject next(String address) {
    try {
      JsonObject frame = at(address).poll(30, TimeUnit.SECONDS);
      assertThat(frame).as("a message at '%s'; errors: %s", address, at("")).isNotNull();
      return frame;
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }

  JsonObject nextBody(String address) {
    return next(address).getJsonObject("body");
  }

  /** Does not wait: the node may have stopped reading. A failed write shows as a missing reply. */
  void write(JsonObject frame) {
    write(frame.encode());
  }

  void write(String message) {
    written = written.thenCompose(same -> same.sendText(message, true));
  }

  void send(String replyAddress, JsonObject command) {
    write(JsonObject.of(
        "type", "send", "address", COMMANDS, "replyAddress", replyAddress, "body", command));
  }

  JsonObject call(JsonObject command) {
    send("reply", command);
    return nextBody("reply");
  }

  void register(String address) {
    write(JsonObject.of("type", "register", "address", address));
    call(JsonObject.of("do", "peers"));
  }

  /** Sends a command, and registers at the address in its reply. */
  String start(JsonObject command) {
    JsonObject reply = call(command);
    assertThat(reply.getString("error")).isNull();
    register(reply.getString("address"));
    return reply.getString("address");
  }

  void reply(JsonObject to, JsonObject body) {
    write(JsonObject.of("type", "send", "address", to.getString("replyAddress"), "body", body));
  }

  void close() {
    close(WebSocket.NORMAL_CLOSURE);
  }

  void close(int code) {
    written.thenCompose(same -> same.sendClose(code, "")).join();
    closeReason();
  }

  /** Waits for the close, and returns its code and reason. */
  String closeReason() {
    return await(closed.future());
  }
}
