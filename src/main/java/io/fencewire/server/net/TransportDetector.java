package io.fencewire.server.net;

import io.fencewire.peer.RetrySchedule;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.vertx.core.net.NetSocket;
import java.util.Locale;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * Checks the first bytes for a plain TCP peer or a refusal, and then removes itself. The TLS handler
 * can't do that: it takes a ChallengeRequest for an SSL 2 record, and waits for its 12,547 bytes.
 */
public final class TransportDetector extends ChannelInboundHandlerAdapter {
  /** The TLS alert "access denied". No TLS library sends it first. */
  private static final byte[] REFUSAL = {0x15, 3, 3, 0, 2, 2, 49};

  private static final int ALERT = 0x15;
  private static final int HANDSHAKE = 0x16;

  /** Closes the socket. */
  private final Consumer<Throwable> failed;

  private boolean refuses;

  public TransportDetector(Consumer<Throwable> failed) {
    this.failed = failed;
  }

  /** Answers the first bytes with a refusal, and closes the socket. */
  void refuse() {
    refuses = true;
  }

  /** The refusal of a busy node. The wait in milliseconds follows the alert. */
  static ByteBuf busy(int waitMillis) {
    return Unpooled.buffer(REFUSAL.length + Short.BYTES)
        .writeBytes(REFUSAL)
        .writeShortLE(waitMillis);
  }

  /** Closes a socket that has no TLS layer yet, and tells its dialler how long to wait. */
  public static void refuseAsBusy(NetSocket socket, int waitMillis) {
    var _ = NettyChannels.context(socket).writeAndFlush(busy(waitMillis));
    TlsLayer.cut(socket);
  }

  /** The peer has no time for a handshake. */
  static final class Busy extends SSLException {
    private static final long serialVersionUID = 1;

    final int waitMillis;

    private Busy(int waitMillis) {
      super("the peer is busy with other handshakes");
      this.waitMillis = Math.max(1, Math.min(waitMillis, RetrySchedule.WAIT_MILLIS_MAX));
    }
  }

  /** The peer has refused the connection. */
  static final class Refused extends SSLException {
    private static final long serialVersionUID = 1;

    private Refused() {
      super(
          "the peer refused the connection: too many attempts from this IP address; see its server.attempts");
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    int first = bytes.getUnsignedByte(bytes.readerIndex());
    if (refuses) {
      bytes.release();
      context.writeAndFlush(Unpooled.wrappedBuffer(REFUSAL)).addListener(done -> {
        var _ = context.close(); // below TLS, which would send its own alert
      });
    } else if (bytes.equals(Unpooled.wrappedBuffer(REFUSAL))) {
      bytes.release();
      failed.accept(new Refused());
    } else if (bytes.readableBytes() == REFUSAL.length + Short.BYTES
        && bytes
            .slice(bytes.readerIndex(), REFUSAL.length)
            .equals(Unpooled.wrappedBuffer(REFUSAL))) {
      int waitMillis = bytes.getUnsignedShortLE(bytes.readerIndex() + REFUSAL.length);
      bytes.release();
      failed.accept(new Busy(waitMillis));
    } else if (first == HANDSHAKE || first == ALERT) {
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
    } else {
      bytes.release();
      failed.accept(new NotSslRecordException(String.format(
          Locale.ROOT,
          "TLS handshake failed: the first byte was %02x; expected 16, a TLS handshake record",
          first)));
    }
  }
}
