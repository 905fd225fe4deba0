package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientWebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A client of the bridge's text WebSocket. It keeps what it receives by address. */
final class BridgeClient {
  static final String COMMANDS = "fencewire.alpha.json";
  static final int FRAME_MAX = 64 * 1024;

  final ClientWebSocket socket;
  private final Map<String, BlockingQueue<JsonObject>> received = new ConcurrentHashMap<>();
  private final Promise<String> closed = Promise.promise();

  BridgeClient(WebSocketClient client, int port) {
    socket = client.webSocket();
    socket.textMessageHandler(text -> {
      JsonObject frame = new JsonObject(text);
      at(frame.getString("address", "")).add(frame);
    });
    socket.exceptionHandler(problem -> at("").add(JsonObject.of("exception", problem.toString())));
    socket.closeHandler(
        gone -> closed.tryComplete(socket.closeStatusCode() + " " + socket.closeReason()));
    await(socket.connect(port, "127.0.0.1", "/bus/text"));
  }

  /** Takes the documented million bytes in a message, and no more. */
  static WebSocketClient factory(Vertx vertx) {
    return vertx.createWebSocketClient(new WebSocketClientOptions()
        .setMaxConnections(2 * WebSocketBridge.CLIENTS_MAX)
        .setMaxFrameSize(FRAME_MAX)
        .setMaxMessageSize(1_000_000));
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
    var unused = socket.writeTextMessage(frame.encode());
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
    await(socket.close());
  }

  /** Waits for the close, and returns its code and reason. */
  String closeReason() {
    return await(closed.future());
  }
}
