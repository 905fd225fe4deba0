package io.fencewire.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/**
 * Carries a byte stream in binary WebSocket frames (RFC 6455). The handlers after it see a plain
 * socket, so TLS, backpressure and closing work as over TCP.
 */
final class WebSocketCodec extends ChannelDuplexHandler {

  /** The largest frame that is accepted. An ingress may join frames. */
  static final int FRAME_BYTES_MAX = 256 * 1024;

  /** How many frames without data may arrive per second. No rate limit above sees them. */
  static final int EMPTY_FRAMES_MAX = 32;

  private static final int SENT_FRAME_BYTES = 32 * 1024;
  private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  private long secondBeganAt = System.nanoTime();
  private int emptyFrames;
  private boolean isClosing;

  private WebSocketCodec() {}

  /** Adds the codec to a socket whose upgrade is complete. */
  static void addTo(NetSocket socket, boolean isClient) {
    ChannelHandlerContext top = NettyChannels.context(socket);
    WebSocketDecoderConfig config = WebSocketDecoderConfig.newBuilder()
        .expectMaskedFrames(!isClient)
        .maxFramePayloadLength(FRAME_BYTES_MAX)
        .closeOnProtocolViolation(false)
        .build();
    top.pipeline()
        .addBefore(top.name(), "frame encoder", new WebSocket13FrameEncoder(isClient))
        .addBefore(top.name(), "frame decoder", new WebSocket13FrameDecoder(config))
        .addBefore(top.name(), "web socket", new WebSocketCodec());
  }

  /** The {@code Sec-WebSocket-Accept} header that answers this key. */
  static String acceptance(String key) {
    try {
      byte[] text = (key + ACCEPT_SUFFIX).getBytes(StandardCharsets.ISO_8859_1);
      return Base64.getEncoder()
          .encodeToString(MessageDigest.getInstance("SHA-1").digest(text));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("every JDK has SHA-1", missing);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    WebSocketFrame frame = (WebSocketFrame) message;
    try {
      boolean isData =
          frame instanceof BinaryWebSocketFrame || frame instanceof ContinuationWebSocketFrame;
      if (!isClosing && isData && frame.content().isReadable()) {
        context.fireChannelRead(frame.content().retain());
      } else if (!isClosing) {
        readOther(context, frame);
      }
    } finally {
      frame.release();
    }
  }

  private void readOther(ChannelHandlerContext context, WebSocketFrame frame) {
    if (System.nanoTime() - secondBeganAt > 1_000_000_000L) {
      secondBeganAt = System.nanoTime();
      emptyFrames = 0;
    }
    if (frame instanceof CloseWebSocketFrame) {
      close(context, context.newPromise());
    } else if (frame instanceof TextWebSocketFrame) {
      exceptionCaught(context, new IOException("the WebSocket has a text frame; expected binary"));
    } else if (++emptyFrames > EMPTY_FRAMES_MAX) {
      exceptionCaught(
          context,
          new IOException("the WebSocket has more than " + EMPTY_FRAMES_MAX
              + " frames without data in a second"));
    } else if (frame instanceof PingWebSocketFrame && context.channel().isWritable()) {
      var _ = context.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    context.fireExceptionCaught(problem);
    close(context, context.newPromise());
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (!(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
      var _ = context.write(message, promise);
      return;
    }
    while (bytes.readableBytes() > SENT_FRAME_BYTES) {
      // If it fails, so does the last frame.
      var _ = context.write(new BinaryWebSocketFrame(bytes.readRetainedSlice(SENT_FRAME_BYTES)));
    }
    var _ = context.write(new BinaryWebSocketFrame(bytes), promise);
  }

  /** The close frame is a courtesy to the ingress. Nothing waits for it. */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    if (!isClosing && context.channel().isActive()) {
      isClosing = true;
      var _ = context.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE));
    }
    var _ = context.close(promise);
  }
}
