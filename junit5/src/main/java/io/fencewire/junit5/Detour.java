package io.fencewire.junit5;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.vertx.core.transport.Transport;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/**
 * A transport that redirects the outbound sockets of one Vert.x. A node dials the address that it
 * knows, and reaches the {@link Link} to the node that listens there.
 */
final class Detour implements Transport {
  /** Chooses the real destination of a dial. */
  interface Signpost {
    /** Returns the same or another address, or throws if the dial must fail. */
    SocketAddress lead(SocketAddress target) throws ConnectException;
  }

  private final io.vertx.core.spi.transport.Transport plain = Transport.NIO.implementation();
  private final List<Executor> loops = new CopyOnWriteArrayList<>();
  private final Signpost signpost;

  Detour(Signpost signpost) {
    this.signpost = signpost;
  }

  /** The event loops that were made with this transport, except the acceptor's. */
  List<Executor> loops() {
    return loops;
  }

  private final class RedirectedChannel extends NioSocketChannel {
    @Override
    protected boolean doConnect(SocketAddress target, SocketAddress local) throws Exception {
      return super.doConnect(signpost.lead(target), local);
    }
  }

  @Override
  public String name() {
    return "nio";
  }

  @Override
  public boolean available() {
    return true;
  }

  @Override
  public Throwable unavailabilityCause() {
    return null;
  }

  /** A proxy, because the interface differs between Vert.x 5.0 and 5.1. */
  @Override
  public io.vertx.core.spi.transport.Transport implementation() {
    Class<?> type = io.vertx.core.spi.transport.Transport.class;
    return (io.vertx.core.spi.transport.Transport) Proxy.newProxyInstance(
        type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
          boolean dials = method.getName().equals("channelFactory") && arguments[0].equals(false);
          return dials
              ? (ChannelFactory<Channel>) RedirectedChannel::new
              : delegate(method, arguments);
        });
  }

  private Object delegate(Method method, Object[] arguments) throws Throwable {
    try {
      Object result = method.invoke(plain, arguments);
      if (result instanceof EventLoopGroup group
          && arguments[0].equals(io.vertx.core.spi.transport.Transport.IO_EVENT_LOOP_GROUP)) {
        group.forEach(loops::add);
      }
      return result;
    } catch (InvocationTargetException problem) {
      throw problem.getCause();
    }
  }
}
