package io.fencewire.server.net;

import io.fencewire.peer.ListenAddress;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Backpressure for a listening channel. Vert.x accepts on a thread of its own, faster than an event loop
 * can refuse. So a flood of dials would queue without limit, ahead of all other tasks of the node.
 * It also closes the sockets that get no handshake slot, before an event loop sees them.
 */
final class AcceptLimiter extends ChannelInboundHandlerAdapter {
  /** A prime, so that the event loops of several servers take turns as the one that is awaited. */
  private static final int SOCKETS_PER_PAUSE = 61;

  /** The slot that was taken for an accepted channel. */
  static final AttributeKey<HandshakeSlots.Slot> SLOT = AttributeKey.valueOf("fencewire.slot");

  private final @Nullable HandshakeSlots slots;
  private long accepted;

  /** Without slots it refuses nothing. */
  AcceptLimiter(@Nullable HandshakeSlots slots) {
    this.slots = slots;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object socket) {
    if (slots != null
        && socket instanceof Channel child
        && child.remoteAddress() instanceof InetSocketAddress remote) {
      HandshakeSlots.Slot slot =
          slots.tryTake(ListenAddress.of(remote.getAddress().getAddress(), remote.getPort()));
      if (slot == null) {
        refuse(context, child, slots);
        return;
      }
      child.attr(SLOT).set(slot);
      child.closeFuture().addListener(closed -> slot.release());
    }
    context.fireChannelRead(socket);
    if (++accepted % SOCKETS_PER_PAUSE == 0 && socket instanceof Channel child) {
      ChannelConfig config = context.channel().config();
      try {
        child.eventLoop().execute(() -> context.executor().execute(() -> config.setAutoRead(true)));
        config.setAutoRead(false);
      } catch (IllegalStateException | RejectedExecutionException closing) {
        // No event loop has taken the socket, so none is behind.
      }
    }
  }

  /** The socket has no event loop yet. The accepting one writes the refusal. */
  private static void refuse(ChannelHandlerContext context, Channel child, HandshakeSlots slots) {
    if (!slots.hasTls()) {
      child.unsafe().closeForcibly();
      return;
    }
    child.config().setAutoRead(false);
    context.channel().eventLoop().register(child).addListener(registered -> {
      if (registered.isSuccess()) {
        // If the write fails, the dialler sees a closed socket, and uses its own backoff.
        var _ = child.writeAndFlush(TransportDetector.busy(slots.nextWaitMillis()));
        var _ = child.close();
      }
    });
  }
}
