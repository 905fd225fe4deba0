package io.fencewire.server.net;

import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;

/** Reaches the Netty channel of a socket, through {@code io.vertx.core.internal}. */
final class NettyChannels {
  private NettyChannels() {}

  /** The context of Vert.x's handler, which is the last in the socket's pipeline. */
  static ChannelHandlerContext context(NetSocket socket) {
    return ((NetSocketInternal) socket).channelHandlerContext();
  }
}
