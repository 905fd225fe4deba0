package io.fencewire.app.admin;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** Limits the pending TLS handshakes of one admin port. Vert.x reports a connection only after its handshake. */
final class AdminHandshakeLimiter extends JdkSSLEngineOptions {
  private static final int PENDING_MAX = 192;

  // With their clients' addresses, oldest first. Confined to the port's event loop.
  private final Map<ChannelHandlerContext, InetAddress> pending = new LinkedHashMap<>();

  /** All copies of the server's options share the limit. */
  @Override
  public JdkSSLEngineOptions copy() {
    return this;
  }

  @Override
  public SslContextFactory sslContextFactory() {
    return new DefaultSslContextFactory(SslProvider.JDK, false) {
      @Override
      public SslContext create() throws SSLException {
        return new LimitedContext(super.create());
      }
    };
  }

  /** At the limit, closes the oldest handshake of the busiest address. */
  private void begun(ChannelHandlerContext channel, InetAddress address) {
    if (pending.size() >= PENDING_MAX) {
      Map<InetAddress, Long> counts = pending.values().stream()
          .collect(Collectors.groupingBy(one -> one, Collectors.counting()));
      ChannelHandlerContext oldest = Collections.max(
              pending.entrySet(),
              Comparator.comparingLong(one -> counts.getOrDefault(one.getValue(), 0L)))
          .getKey();
      pending.remove(oldest);
      var _ = oldest.close(); // that fails its handshake
    }
    pending.put(channel, address);
  }

  private final class LimitedContext extends DelegatingSslContext {
    private LimitedContext(SslContext context) {
      super(context);
    }

    @Override
    protected void initEngine(SSLEngine engine) {
      // The wrapped context has configured it.
    }

    @Override
    protected SslHandler newHandler(
        ByteBufAllocator allocator, boolean startTls, Executor executor) {
      return counted(newEngine(allocator), startTls, executor);
    }

    @Override
    protected SslHandler newHandler(
        ByteBufAllocator allocator, String host, int port, boolean startTls, Executor executor) {
      return counted(newEngine(allocator, host, port), startTls, executor);
    }

    private SslHandler counted(SSLEngine engine, boolean startTls, Executor executor) {
      return new SslHandler(engine, startTls, executor) {
        @Override
        public void handlerAdded(ChannelHandlerContext channel) throws Exception {
          super.handlerAdded(channel);
          if (channel.channel().remoteAddress() instanceof InetSocketAddress remote) {
            begun(channel, remote.getAddress());
            var _ = handshakeFuture().addListener(end -> pending.remove(channel));
          }
        }
      };
    }
  }
}
