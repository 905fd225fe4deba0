package io.fencewire.app.admin;

import io.fencewire.common.LogLine;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** One client's WebSocket, with its output queue. Use it from one context. */
final class BridgeSocket {
  /** The limit of an incoming message: the largest body fits, however its text is escaped. */
  static final int MESSAGE_BYTES_MAX = 1024 * 1024;

  // Close codes of RFC 6455.
  static final short NORMAL = 1000;
  static final short GOING_AWAY = 1001;
  static final short INVALID_DATA = 1007;
  static final short POLICY_VIOLATION = 1008;
  static final short TOO_BIG = 1009;
  static final short INTERNAL_ERROR = 1011;
  static final short TRY_AGAIN_LATER = 1013;

  /** A client that has sent nothing for so long, not even a pong, may be gone. */
  static final int SILENT_SECONDS = 45;

  /** A client that owes a pong is closed after this much silence. */
  static final int GONE_SECONDS = 120;

  private static final int WRITING_BYTES_MAX = 64 * 1024;
  private static final String TOO_BIG_REASON =
      "a message has at most " + MESSAGE_BYTES_MAX + " bytes";
  private static final Logger LOG = LoggerFactory.getLogger(BridgeSocket.class);

  private final ServerWebSocket socket;
  private final Channel channel;
  private final BridgeFraming framing;
  private final ByteBudget.Share queued;
  private final ArrayDeque<Outgoing> queue = new ArrayDeque<>();
  private final Handler<Throwable> onError = this::failed;
  private Runnable onDrain = () -> {};
  private Runnable onEnd = () -> {};
  private Buffer incoming = Buffer.buffer();
  private long progressAt = System.nanoTime();
  private long writingBytes;
  private int silentSeconds;
  private long sentCount;
  private boolean hasReadAll;
  private boolean isPongDue;
  private @Nullable Short closeCode;
  private boolean isFlushing;
  private boolean isEnded;

  private record Outgoing(Buffer json, long cost, Runnable onWritten) {}

  BridgeSocket(ServerWebSocket socket, Channel channel, BridgeFraming framing, ByteBudget output) {
    this.socket = socket;
    this.channel = channel;
    this.framing = framing;
    this.queued = output.share();
  }

  /**
   * Starts to read.
   *
   * @param drained is called when queued messages have left
   * @param ended is called once, when either end closes
   */
  void start(Consumer<String> onMessage, Runnable drained, Runnable ended) {
    onDrain = drained;
    onEnd = ended;
    socket.exceptionHandler(onError);
    socket.pongHandler(pong -> {
      heard();
      hasReadAll = pong.equals(ping());
    });
    socket.closeHandler(closed -> end());
    socket.frameHandler(frame -> received(frame, onMessage));
    if (framing == BridgeFraming.SOCKJS) {
      socket.writeFinalTextFrame("o").onFailure(onError);
    }
  }

  private void received(WebSocketFrame frame, Consumer<String> onMessage) {
    heard();
    if (frame.isClose() && !isEnded) {
      closeCode = frame.closeStatusCode();
      end();
    }
    if (isEnded || !(frame.isText() || frame.isBinary() || frame.isContinuation())) {
      return;
    }
    Buffer part = frame.binaryData();
    if (incoming.length() + part.length() > MESSAGE_BYTES_MAX) {
      close(TOO_BIG, TOO_BIG_REASON);
    } else if (frame.isFinal()) {
      byte[] message = incoming.appendBuffer(part).getBytes();
      incoming = Buffer.buffer();
      try {
        onMessage.accept(
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(message)).toString());
      } catch (CharacterCodingException invalid) {
        close(INVALID_DATA, "a message must be UTF-8");
      }
    } else {
      incoming.appendBuffer(part);
    }
  }

  /**
   * Queues a message. {@code onWritten} runs when the kernel has all of it.
   *
   * @param copies how many times its size the node holds until then
   */
  void send(Buffer json, int copies, Runnable onWritten) {
    if (!isEnded) {
      progressAt = queuedBytes() == 0 ? System.nanoTime() : progressAt;
      long cost = (long) copies * (json.length() + BridgeMemory.OVERHEAD);
      queue.add(new Outgoing(json, cost, onWritten));
      queued.add(cost);
      sentCount++;
      hasReadAll = false;
      flush();
    }
  }

  /** Vert.x's write queue counts frames, not bytes. So this counts them until the kernel has them. */
  private void flush() {
    if (isFlushing) {
      return;
    }
    isFlushing = true;
    while (!queue.isEmpty() && isWritable()) {
      Outgoing next = queue.remove();
      writingBytes += next.json.length();
      Future.all(framing.encode(next.json).stream().map(socket::writeFrame).toList())
          .onComplete(done -> written(next), this::failed);
    }
    isFlushing = false;
  }

  private void written(Outgoing message) {
    if (!isEnded) {
      writingBytes -= message.json.length();
      queued.add(-message.cost);
      progressAt = System.nanoTime();
      message.onWritten.run();
      flush();
      onDrain.run();
    }
  }

  private boolean isWritable() {
    return !isEnded && !socket.isClosed() && writingBytes < WRITING_BYTES_MAX;
  }

  /** Keeps proxies from timing out, and asks the client for a sign of life. */
  void keepAlive() {
    if (isWritable() && queuedBytes() == 0) {
      if (framing == BridgeFraming.SOCKJS) {
        socket.writeFinalTextFrame("h").onFailure(onError);
      }
      isPongDue |= hasReadAll;
      socket.writePing(ping()).onFailure(onError);
    }
  }

  /** The pong repeats this, and so says how many messages the client has read. */
  private Buffer ping() {
    return Buffer.buffer(Long.toString(sentCount));
  }

  private void heard() {
    silentSeconds = 0;
    isPongDue = false;
  }

  /** Whether it has ignored a ping. One behind unread messages does not count: the client may be slow. */
  boolean isGone() {
    return !isEnded && isPongDue && silentSeconds >= GONE_SECONDS;
  }

  /** Counts the client's silence, but not while the node does not read. */
  void everySecond() {
    if (channel.config().isAutoRead() && silentSeconds < GONE_SECONDS) {
      silentSeconds++;
    }
  }

  boolean isSilent() {
    return silentSeconds >= SILENT_SECONDS;
  }

  /** Whether it has ended without a normal close. */
  boolean hasCrashed() {
    Short code = closeCode != null ? closeCode : socket.closeStatusCode();
    return code == null || (code != NORMAL && code != GOING_AWAY);
  }

  /** A paused Vert.x socket would still buffer sixteen frames, of any size. */
  void setReading(boolean isReading) {
    channel.config().setAutoRead(isReading || isEnded);
  }

  /** Closes the connection without waiting for the client. */
  void cut() {
    ChannelHandlerContext first = channel.flush().pipeline().firstContext();
    if (first != null) {
      var _ = first.close(); // the channel's close future reports it
    }
  }

  BridgeFraming framing() {
    return framing;
  }

  long queuedBytes() {
    return queued.bytes();
  }

  /** For how long it has taken nothing of its queue; after a close, the time since then. */
  long stalledNanos(long now) {
    return queuedBytes() == 0 && !isEnded ? 0 : now - progressAt;
  }

  boolean isEnded() {
    return isEnded;
  }

  /** Drops the queue, and closes with a reason of at most 123 bytes. */
  void close(short code, String reason) {
    close(code, reason, code == GOING_AWAY ? Level.DEBUG : Level.WARN);
  }

  /** Closes because the client's token has ended. That is no fault, so it logs no warning. */
  void closeForToken(String reason) {
    close(POLICY_VIOLATION, reason, Level.INFO);
  }

  private void close(short code, String reason, Level level) {
    if (isEnded) {
      return;
    }
    LogLine.at(LOG, level).log("closing the WebSocket of {}: {}", socket.remoteAddress(), reason);
    closeCode = code;
    end();
    if (!socket.isClosed()) {
      if (framing == BridgeFraming.SOCKJS) {
        socket.writeFinalTextFrame("c[" + code + ",\"" + reason + "\"]").onFailure(onError);
      }
      setReading(true);
      socket.close(code, reason).onFailure(onError);
    }
  }

  private void failed(Throwable problem) {
    if (problem instanceof CorruptedWebSocketFrameException invalid) {
      WebSocketCloseStatus status = invalid.closeStatus();
      close((short) status.code(), status.code() == TOO_BIG ? TOO_BIG_REASON : status.reasonText());
    } else if (!isEnded && channel.isActive() && !(problem instanceof IOException)) {
      LOG.warn("the WebSocket of {} has failed", socket.remoteAddress(), problem);
      close(INTERNAL_ERROR, "internal error; see the node's log");
    } else if (!isEnded) {
      LOG.debug("the WebSocket of {} has failed", socket.remoteAddress(), problem);
      end();
    }
  }

  /** The connection is gone, or is about to go. */
  void end() {
    if (!isEnded) {
      isEnded = true;
      progressAt = System.nanoTime();
      queue.clear();
      queued.clear();
      incoming = Buffer.buffer();
      onEnd.run();
    }
  }
}
