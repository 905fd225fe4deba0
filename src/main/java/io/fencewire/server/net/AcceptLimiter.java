package io.fencewire.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.RejectedExecutionException;

/**
 * Backpressure for a listening channel. Vert.x accepts on a thread of its own, faster than an event loop
 * can refuse. So a flood of dials would queue without limit, ahead of all other tasks of the node.
 */
final class AcceptLimiter extends ChannelInboundHandlerAdapter {
  /** A prime, so that the event loops of several servers take turns as the one that is awaited. */
  private static final int SOCKETS_PER_PAUSE = 61;

  private long accepted;

  @Override
  public void channelRead(ChannelHandlerContext context, Object socket) {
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
}
