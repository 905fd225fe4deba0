package io.fencewire.api.client;

import io.fencewire.api.Codec;
import io.fencewire.api.Envelope;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Adapts an application's codec to bodies as they travel and are stored. Streams, readers, tables and
 * validators get only adapted codecs, so each body is unwrapped once.
 */
public final class EnvelopeCodec {
  /** Bodies as they travel. */
  public static final Codec<Buffer> RAW = Codec.of(Function.identity(), Function.identity());

  /** Bytes without headers. */
  public static final Codec<Buffer> BYTES = bare(RAW);

  /** The application's bytes, with their headers. */
  public static final Codec<Envelope<Buffer>> ENVELOPES = withHeaders(RAW);

  /** The age of a message stops at 49 days. */
  public static final Duration TIME_TO_LIVE_MAX = Duration.ofDays(30);

  private static final byte[] PLAIN = {};

  private EnvelopeCodec() {}

  /** Sends no headers, and drops those that it gets. */
  public static <T> Codec<T> bare(Codec<T> codec) {
    return Codec.of(
        value -> wrap(List.of(), codec.encode(value)),
        body -> codec.decode(rest(body, head(body))));
  }

  public static <T> Codec<Envelope<T>> withHeaders(Codec<T> codec) {
    return Codec.of(
        envelope -> wrap(
            ApiAccess.get().headersToSend(ArgumentCheck.given(envelope, "envelope")),
            codec.encode(envelope.value())),
        body -> {
          EnvelopeFormat.Head head = head(body);
          return ApiAccess.get().envelope(codec.decode(rest(body, head)), head.headers());
        });
  }

  /** Refuses null in both directions. Any peer can send the JSON null, and handlers must never get it. */
  public static <T> Codec<T> nonNull(Codec<T> codec, String what) {
    String encoded = "encoded " + what;
    String decoded = "decoded " + what;
    return Codec.of(
        value -> ArgumentCheck.given(codec.encode(ArgumentCheck.given(value, what)), encoded),
        bytes -> ArgumentCheck.given(codec.decode(bytes), decoded));
  }

  public static EnvelopeFormat.Head head(Buffer body) {
    return EnvelopeFormat.read(
        mayBeEnvelope(body)
            ? body.getBytes(
                0, Math.min(body.length(), EnvelopeFormat.EMPTY_SIZE + EnvelopeFormat.BYTES_MAX))
            : PLAIN);
  }

  /** A copy, because an application may append to it. */
  public static Buffer rest(Buffer body, EnvelopeFormat.Head head) {
    return head.size() == 0 ? body : body.getBuffer(head.size(), body.length());
  }

  public static Buffer wrap(List<Map.Entry<String, String>> headers, Buffer body) {
    return headers.isEmpty() && !mayBeEnvelope(body)
        ? body
        : Buffer.buffer(EnvelopeFormat.wrap(headers, body.getBytes()));
  }

  private static boolean mayBeEnvelope(Buffer body) {
    return body.length() > 0 && body.getByte(0) == EnvelopeFormat.FIRST_BYTE;
  }
}
