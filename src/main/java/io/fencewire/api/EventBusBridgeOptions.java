package io.fencewire.api;

import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.MessageCodec;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiConsumer;

/** The addresses, codecs and limits of an {@link EventBusBridge}. They are copied when it starts. */
public final class EventBusBridgeOptions {
  final Set<String> inbound = new LinkedHashSet<>();
  final Set<String> outbound = new LinkedHashSet<>();
  EventBusFormat format = EventBusFormat.BUILT_IN;
  // Just under a caller's default, so that it learns the cause.
  Duration timeout = Duration.ofMillis(DeliveryOptions.DEFAULT_TIMEOUT).minusSeconds(1);
  long maxQueuedBytes = 16L << 20;
  BiConsumer<String, Throwable> lossHandler = (address, cause) -> {};

  /** Creates options without any address. */
  public EventBusBridgeOptions() {}

  /** Lets other nodes reach the local consumers of this address. */
  public EventBusBridgeOptions addInbound(String address) {
    inbound.add(checked(address));
    return this;
  }

  /** Forwards the local messages for this address to other nodes. */
  public EventBusBridgeOptions addOutbound(String address) {
    outbound.add(checked(address));
    return this;
  }

  private static String checked(String address) {
    if (PeerNetwork.given(address, "address").isBlank() || address.contains("*")) {
      throw new IllegalArgumentException(
          "can't bridge '" + address + "': list each address by its exact name");
    }
    if (address.equals("fencewire")
        || address.startsWith("fencewire.")
        || address.startsWith("__vertx")) {
      throw new IllegalArgumentException(
          "can't bridge '" + address + "': the addresses of Fencewire and Vert.x are reserved");
    }
    TopicMessage.check(EventBusFormat.topic(address));
    return address;
  }

  /**
   * Permits bodies of this type, or failures of this subclass of {@code ReplyException}. Both nodes list the codec.
   * That of a body must also be registered with both event buses.
   */
  public <T> EventBusBridgeOptions addCodec(Class<T> type, MessageCodec<T, T> codec) {
    format = format.with(PeerNetwork.given(type, "type"), PeerNetwork.given(codec, "codec"));
    return this;
  }

  /** Sets the timeout of each send and request: 29 s by default, at most an hour. */
  public EventBusBridgeOptions setTimeout(Duration timeout) {
    RequestClient.check(EventBusFormat.topic(""), PeerNetwork.given(timeout, "timeout"));
    this.timeout = timeout;
    return this;
  }

  /** Limits the unfinished messages of each outbound address: 16 MiB by default. Each counts 512 bytes more than its size. */
  public EventBusBridgeOptions setMaxQueuedBytes(long bytes) {
    if (bytes < 1024) {
      throw new IllegalArgumentException("maxQueuedBytes must be 1024 or more, not " + bytes);
    }
    maxQueuedBytes = bytes;
    return this;
  }

  /** Sets a handler for each send or publish that may be lost, and each gap. It gets the address and the cause, on an event loop. */
  public EventBusBridgeOptions setLossHandler(BiConsumer<String, Throwable> handler) {
    lossHandler = PeerNetwork.given(handler, "loss handler");
    return this;
  }

  EventBusBridgeOptions copy() {
    EventBusBridgeOptions copy = new EventBusBridgeOptions();
    copy.inbound.addAll(inbound);
    copy.outbound.addAll(outbound);
    copy.format = format;
    return copy.setTimeout(timeout).setMaxQueuedBytes(maxQueuedBytes).setLossHandler(lossHandler);
  }
}
