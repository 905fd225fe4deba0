package io.fencewire.bus;

import io.fencewire.bus.message.BusRecord;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageCodec;
import org.jspecify.annotations.Nullable;

/**
 * A request to a consumer in this JVM. It travels on the event bus as the body of a {@code send}, and brings the way back to its
 * caller along. The consumer's handler gets it as an ordinary message.
 */
public final class LocalCall implements Message<BusRecord> {
  private final BusRecord record;
  private final PendingCallQueue.PendingCall pending;

  LocalCall(BusRecord record, PendingCallQueue.PendingCall pending) {
    this.record = record;
    this.pending = pending;
  }

  /** For an interceptor: the request if the delivery carries a call, or else its body. */
  public static Object recordOf(DeliveryContext<?> delivery) {
    return delivery.body() instanceof LocalCall call ? call.record : delivery.body();
  }

  /** Whether its consumer may handle it. It may not if the caller was told that it was discarded. */
  boolean take() {
    return pending.take();
  }

  /** The reply, for an interceptor. */
  public Future<?> result() {
    return pending.result();
  }

  @Override
  public String address() {
    return pending.consumer.address();
  }

  @Override
  public MultiMap headers() {
    return MultiMap.caseInsensitiveMultiMap();
  }

  @Override
  public BusRecord body() {
    return record;
  }

  @Override
  public @Nullable String replyAddress() {
    return null;
  }

  @Override
  public boolean isSend() {
    return true;
  }

  @Override
  public void reply(Object reply, DeliveryOptions options) {
    pending.reply(reply);
  }

  @Override
  public <R> Future<Message<R>> replyAndRequest(Object reply, DeliveryOptions options) {
    return Future.failedFuture(
        new IllegalStateException("the reply to a local call can't be answered"));
  }

  /** Passes a call by reference. */
  static final class ReferenceCodec implements MessageCodec<LocalCall, LocalCall> {
    static final String NAME = "fencewire.call";

    @Override
    public LocalCall transform(LocalCall call) {
      return call;
    }

    @Override
    public void encodeToWire(Buffer buffer, LocalCall call) {
      throw new IllegalStateException("a local call can't leave its JVM");
    }

    @Override
    public LocalCall decodeFromWire(int position, Buffer buffer) {
      throw new IllegalStateException("a local call can't come from another JVM");
    }

    @Override
    public String name() {
      return NAME;
    }

    @Override
    public byte systemCodecID() {
      return -1;
    }
  }
}
