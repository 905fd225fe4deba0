package io.fencewire.app.admin;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocketFrame;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import java.util.ArrayList;
import java.util.List;

/** How the bridge's JSON messages are put into WebSocket frames. */
enum BridgeFraming {
  /** Each message is binary. */
  BINARY,
  /** Each message is text. */
  TEXT,
  /**
   * SockJS's WebSocket transport, for Vert.x's own client. The server side of vertx-web is not used:
   * it queues without a limit, and closes without a reason.
   */
  SOCKJS;

  /** Clients limit the size of a frame; Vert.x's to this by default. */
  private static final int FRAME_BYTES = 64 * 1024;

  /** The frames of one outgoing message. */
  List<WebSocketFrame> encode(Buffer json) {
    Buffer payload = this == SOCKJS
        ? Buffer.buffer("a").appendBuffer(JsonArray.of(json.toString()).toBuffer())
        : json;
    int length = payload.length();
    // A first text frame is made from a string, so it must not end within a character.
    int end = length <= FRAME_BYTES ? length : 1;
    List<WebSocketFrame> frames = new ArrayList<>();
    frames.add(
        this == BINARY
            ? WebSocketFrame.binaryFrame(payload.slice(0, end), end == length)
            : WebSocketFrame.textFrame(payload.slice(0, end).toString(), end == length));
    for (int from = end; from < length; from += FRAME_BYTES) {
      int to = Math.min(length, from + FRAME_BYTES);
      frames.add(WebSocketFrame.continuationFrame(payload.slice(from, to), to == length));
    }
    return frames;
  }

  /** The JSON texts in one incoming message. Throws a DecodeException if SockJS's array is invalid. */
  List<String> decode(String message) {
    if (this != SOCKJS) {
      return List.of(message);
    }
    Object value = Json.decodeValue(message);
    return value instanceof JsonArray array
        ? array.stream().map(String::valueOf).toList()
        : List.of(String.valueOf(value));
  }
}
