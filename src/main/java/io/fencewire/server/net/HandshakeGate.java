package io.fencewire.server.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.net.NetSocket;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Holds the first bytes of an inbound socket until the handshake threads have time for it. */
public final class HandshakeGate extends ChannelInboundHandlerAdapter {
  private final HandshakeWorkers workers;
  private final BooleanSupplier mayStart;
  private final HandshakeSlots.@Nullable Slot slot;
  private final Queue<Object> held = new ArrayDeque<>();
  private @Nullable ChannelHandlerContext waitingAt;
  private @Nullable Runnable start;
  private boolean hasInput;

  private HandshakeGate(
      HandshakeWorkers workers, HandshakeSlots.@Nullable Slot slot, BooleanSupplier mayStart) {
    this.workers = workers;
    this.slot = slot;
    this.mayStart = mayStart;
  }

  /**
   * Adds a gate just before TLS.
   *
   * @param mayStart is asked after a wait. If it says no, it has closed the socket
   */
  public static HandshakeGate addTo(
      NetSocket socket,
      HandshakeWorkers workers,
      HandshakeSlots.@Nullable Slot slot,
      BooleanSupplier mayStart) {
    HandshakeGate gate = new HandshakeGate(workers, slot, mayStart);
    NettyChannels.context(socket).pipeline().addBefore("tls", "gate", gate);
    return gate;
  }

  /** Whether any bytes have arrived. */
  public boolean hasInput() {
    return hasInput;
  }

  /** Whether it holds bytes. */
  public boolean isWaiting() {
    return !held.isEmpty();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    hasInput = true;
    held.add(bytes);
    if (start != null) {
      return;
    }
    if (workers.isFree() || (slot != null && slot.isPreferred())) {
      open(context);
    } else {
      context.channel().config().setAutoRead(false);
      start = () -> {
        if (mayStart.getAsBoolean()) {
          context.channel().config().setAutoRead(true);
          open(context);
        }
      };
      waitingAt = context;
      setQueued(true);
      workers.whenFree(start);
    }
  }

  /** The socket is about to close. If its handshake has not begun, the dialler is told how long to wait. */
  public void refuseIfWaiting() {
    if (isWaiting() && waitingAt != null && slot != null) {
      var _ = waitingAt.writeAndFlush(TransportDetector.busy(slot.nextWaitMillis()));
      waitingAt = null;
    }
  }

  private void setQueued(boolean waits) {
    if (slot != null) {
      slot.setQueued(waits);
    }
  }

  /** TLS would ask for more input. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {}

  private void open(ChannelHandlerContext context) {
    while (!held.isEmpty()) {
      context.fireChannelRead(held.remove());
    }
    if (!context.isRemoved()) {
      context.pipeline().remove(this);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (start != null) {
      workers.cancel(start);
      setQueued(false);
    }
    held.forEach(ReferenceCountUtil::release);
    held.clear();
  }
}
