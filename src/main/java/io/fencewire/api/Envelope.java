package io.fencewire.api;

import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.vertx.core.MultiMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A value with headers: of a message on {@link Topic#withHeaders}, of a request, or of a reply. There may be
 * 64 headers with 8 KiB together, which count towards the body's 128 KiB. It is encoded when it is
 * sent, so it may be changed and sent again. It is not thread-safe.
 *
 * <p>This command has a header and a key, and expires after 30 s:
 *
 * <pre>{@code
 * Envelope<Buffer> command = Envelope.of(Buffer.buffer("open"))
 *     .addHeader("user", "anna")
 *     .setKey("door/7")
 *     .setTimeToLive(Duration.ofSeconds(30));
 * network.topic("doors").withHeaders().publish(command);
 * }</pre>
 */
public final class Envelope<T> {
  static {
    ApiAccess.install(new ApiAccessProvider());
  }

  private final T value;
  private final List<Map.Entry<String, String>> reserved = new ArrayList<>(0);
  private @Nullable MultiMap headers;
  private @Nullable LongSupplier ageMillis;

  private Envelope(T value) {
    this.value = value;
  }

  /** An envelope without headers. */
  public static <T> Envelope<T> of(T value) {
    return new Envelope<>(ArgumentCheck.given(value, "value"));
  }

  static <T> Envelope<T> of(T value, List<Map.Entry<String, String>> received) {
    Envelope<T> envelope = of(value);
    for (Map.Entry<String, String> header : received) {
      if (EnvelopeFormat.isReserved(header.getKey())) {
        envelope.reserved.add(header);
      } else {
        envelope.headers().add(header.getKey(), header.getValue());
      }
    }
    return envelope;
  }

  /** The body without its headers. */
  public T value() {
    return value;
  }

  /**
   * The headers, which may be changed. Names are ASCII, and their case does not matter. Those that start
   * with {@code fw-} are reserved. Values are any text.
   */
  public MultiMap headers() {
    if (headers == null) {
      headers = MultiMap.caseInsensitiveMultiMap();
    }
    return headers;
  }

  /** Adds a header. A name may have several values. */
  public Envelope<T> addHeader(String name, String text) {
    checkName(ArgumentCheck.given(name, "header name"));
    headers().add(name, ArgumentCheck.given(text, "header value"));
    return this;
  }

  private static void checkName(String name) {
    EnvelopeFormat.checkName(name);
    if (EnvelopeFormat.isReserved(name)) {
      throw new IllegalArgumentException(
          "header '" + name + "': names that start with 'fw-' are reserved");
    }
  }

  /** The entity that the message is about, or null. */
  public @Nullable String key() {
    return reserved(EnvelopeFormat.KEY);
  }

  /** Names an entity within the topic. Many keys cost far less than as many topics. Null removes it. */
  public Envelope<T> setKey(@Nullable String key) {
    return setReserved(EnvelopeFormat.KEY, key);
  }

  /** The time to live that the author has set, or null. */
  public @Nullable Duration timeToLive() {
    long millis = EnvelopeFormat.timeToLiveMillis(reserved(EnvelopeFormat.TIME_TO_LIVE));
    return millis == 0 ? null : Duration.ofMillis(millis);
  }

  /**
   * How long the message has left to live now, or null if it has no time to live. It is zero once the message has expired. Pass it
   * on when you forward a message to another system. Only subscribers, replays and durable readers know a message's age.
   * Elsewhere, as in a consumer group, this is the whole {@link #timeToLive}.
   */
  public @Nullable Duration remainingTimeToLive() {
    Duration whole = timeToLive();
    return whole == null || ageMillis == null
        ? whole
        : Duration.ofMillis(Math.max(0, whole.toMillis() - ageMillis.getAsLong()));
  }

  void setAge(LongSupplier millis) {
    ageMillis = millis;
  }

  /** Subscribers and readers don't handle a message that is older than this: 1 ms to 30 days. Null removes it. */
  public Envelope<T> setTimeToLive(@Nullable Duration time) {
    if (time != null
        && (time.compareTo(Duration.ofMillis(1)) < 0
            || time.compareTo(EnvelopeCodec.TIME_TO_LIVE_MAX) > 0)) {
      throw new IllegalArgumentException("the time to live must be 1 ms to 30 days, not " + time);
    }
    ageMillis = null;
    return setReserved(
        EnvelopeFormat.TIME_TO_LIVE, time == null ? null : Long.toString(time.toMillis()));
  }

  @Nullable
  String reserved(String name) {
    return new EnvelopeFormat.Head(reserved, 0).get(name);
  }

  Envelope<T> setReserved(String name, @Nullable String text) {
    reserved.removeIf(header -> header.getKey().equals(name));
    if (text != null) {
      reserved.add(Map.entry(name, text));
    }
    return this;
  }

  /** All headers as they are sent. */
  List<Map.Entry<String, String>> toSend() {
    if (headers == null) {
      return reserved;
    }
    List<Map.Entry<String, String>> all = new ArrayList<>(reserved);
    for (Map.Entry<String, String> header : headers) {
      checkName(header.getKey());
      all.add(header);
    }
    return all;
  }

  /** The value and the headers' names. Their values may be secret. */
  @Override
  public String toString() {
    return "Envelope[value=" + value + ", key=" + key() + ", headers="
        + (headers == null ? "[]" : headers.names()) + "]";
  }
}
