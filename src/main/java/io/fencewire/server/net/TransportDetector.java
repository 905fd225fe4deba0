package io.fencewire.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import java.util.Locale;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * Looks at the first bytes that come, which tell a plain peer from one that speaks TLS, and a peer
 * that refuses us from one that goes on. Then it goes away. TLS can't tell by itself: it takes the
 * first bytes of a ChallengeRequest for a record of SSL 2, and waits in vain for its 12,547 bytes.
 */
public final class TransportDetector extends ChannelInboundHandlerAdapter {
  /** The TLS alert "access denied". No TLS library sends it first. */
  private static final byte[] REFUSAL = {0x15, 3, 3, 0, 2, 2, 49};

  private static final int ALERT = 0x15;
  private static final int HANDSHAKE = 0x16;

  /** Ends the socket. */
  private final Consumer<Throwable> failed;

  private boolean refuses;

  public TransportDetector(Consumer<Throwable> failed) {
    this.failed = failed;
  }

  /** Answers what comes first with a refusal, and ends the socket. */
  void refuse() {
    refuses = true;
  }

  /** The other end has refused us. */
  static final class Refused extends SSLException {
    private static final long serialVersionUID = 1;

    private Refused() {
      super("the other end takes no more from this IP address for now, see server.attempts there");
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    int first = bytes.getUnsignedByte(bytes.readerIndex());
    if (refuses) {
      bytes.release();
      context.writeAndFlush(Unpooled.wrappedBuffer(REFUSAL)).addListener(done -> {
        var unused = context.close(); // below TLS, which would add words of its own
      });
    } else if (bytes.equals(Unpooled.wrappedBuffer(REFUSAL))) {
      bytes.release();
      failed.accept(new Refused());
    } else if (first == HANDSHAKE || first == ALERT) {
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
    } else {
      bytes.release();
      failed.accept(new NotSslRecordException(String.format(
          Locale.ROOT,
          "the first byte was %02x; 16, as of a TLS ClientHello, would be right",
          first)));
    }
  }
}
