package io.fencewire.protocol.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The header that gives a request a deadline, and the question for its remaining time. */
public final class RequestDeadlineFormat {

  /** The responder asks on this topic, with the call id of the request. The caller's server replies with nanoseconds. */
  public static final String TOPIC = TopicMessage.OF_NODES + "deadline";

  /** Its value is the caller's whole timeout, in decimal milliseconds. */
  private static final String HEADER = EnvelopeFormat.RESERVED + "deadline";

  private RequestDeadlineFormat() {}

  /** An encoded body with the header. */
  public static byte[] mark(byte[] body, long timeoutMillis) {
    List<Map.Entry<String, String>> headers = otherHeaders(body);
    headers.add(Map.entry(HEADER, Long.toString(timeoutMillis)));
    return EnvelopeFormat.wrap(headers, EnvelopeFormat.strip(body));
  }

  /** The same without it, so that a handler which passes the body on does not pass on the deadline. */
  public static Bytes unmark(Bytes body) {
    return Bytes.wrap(
        EnvelopeFormat.wrap(otherHeaders(body.unwrap()), EnvelopeFormat.strip(body.unwrap())));
  }

  private static List<Map.Entry<String, String>> otherHeaders(byte[] body) {
    List<Map.Entry<String, String>> headers =
        new ArrayList<>(EnvelopeFormat.read(body).headers());
    headers.removeIf(header -> header.getKey().equals(HEADER));
    return headers;
  }

  /** The value of the header; 0 if the request has no deadline. */
  public static long timeoutMillis(Bytes body) {
    return EnvelopeFormat.timeToLiveMillis(EnvelopeFormat.read(body.unwrap()).get(HEADER));
  }

  /** The reply to the question. */
  public static Bytes reply(long remainingNanos) {
    return Bytes.wrap(
        new ByteWriter(Long.BYTES).u64(Math.max(0, remainingNanos)).toArray());
  }

  /** Reads that reply. A malformed one leaves no time. */
  public static long remainingNanos(Bytes reply) {
    try {
      return Math.max(0, ByteReader.of(reply).u64("remaining time"));
    } catch (WireException malformed) {
      return 0;
    }
  }
}
