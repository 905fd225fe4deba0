package io.fencewire.api;

import io.fencewire.api.bridge.BridgeSettings;
import io.fencewire.api.bridge.EventBusFormat;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.eventbus.MessageCodec;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The addresses, codecs and limits of an {@link EventBusBridge}. They are copied when it starts. */
public final class EventBusBridgeOptions {
  private final Set<String> inbound = new LinkedHashSet<>();
  private final Set<String> outbound = new LinkedHashSet<>();
  private EventBusFormat format = EventBusFormat.BUILT_IN;
  private @Nullable Duration timeout;
  private long maxQueuedBytes = 16L << 20;
  private BiConsumer<String, Throwable> lossHandler = (address, cause) -> {};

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
    if (ArgumentCheck.given(address, "address").isBlank() || address.contains("*")) {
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
    format = format.with(ArgumentCheck.given(type, "type"), ArgumentCheck.given(codec, "codec"));
    return this;
  }

  /** Limits the time of each send and request, to at most an hour. By default a request has its sender's timeout, and a send has 29 s. */
  public EventBusBridgeOptions setTimeout(Duration timeout) {
    RequestClient.check(EventBusFormat.topic(""), ArgumentCheck.given(timeout, "timeout"));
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
    lossHandler = ArgumentCheck.given(handler, "loss handler");
    return this;
  }

  boolean isEmpty() {
    return inbound.isEmpty() && outbound.isEmpty();
  }

  BridgeSettings toSettings() {
    return new BridgeSettings(
        new LinkedHashSet<>(inbound),
        new LinkedHashSet<>(outbound),
        format,
        timeout,
        maxQueuedBytes,
        lossHandler);
  }
}
