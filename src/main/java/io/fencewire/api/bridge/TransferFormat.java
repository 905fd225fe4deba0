package io.fencewire.api.bridge;

import io.fencewire.api.Envelope;
import io.fencewire.api.bridge.TransferOrder.Mode;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.ReplyException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The transfers, receipts and polls between two bridges. Only a bridge that has given a receipt gets batches and polls. */
final class TransferFormat {
  static final String ORDER = "fw-order";
  private static final String CALL = "fw-call";
  private static final String RECEIPT = "fw-receipt";
  private static final String POLL = "poll";
  private static final int ERROR_CHARS_MAX = 200;

  /** More than the headers that a transfer adds to a message. */
  private static final List<Map.Entry<String, String>> RESERVE =
      Collections.nCopies(3, Map.entry(ORDER, " ".repeat(56)));

  /** Each envelope starts with these bytes. */
  private static final long MARKER = poll("", 0).getLong(0);

  private TransferFormat() {}

  /** A send or a request, as an encoded envelope. */
  record Call(int id, int timeoutMillis, Buffer body) {}

  /** The reply to a call, as an encoded envelope. */
  record Result(int id, Buffer body) {}

  /** How many calls a node has taken, and those of them that it could not deliver. */
  record Receipt(int taken, List<Result> errors) {}

  static boolean hasRoomForOrder(Envelope<Buffer> message) {
    List<Map.Entry<String, String>> headers =
        new ArrayList<>(ApiAccess.get().headersToSend(message));
    headers.addAll(RESERVE);
    return EnvelopeFormat.fits(headers, message.value().length());
  }

  static Buffer transfer(String origin, TransferOrder order, List<Call> calls) {
    Envelope<Buffer> envelope;
    if (order.mode() == Mode.BATCH) {
      Buffer out = Buffer.buffer();
      calls.forEach(call -> out.appendInt(call.id)
          .appendInt(call.timeoutMillis)
          .appendInt(call.body.length())
          .appendBuffer(call.body));
      envelope = ApiAccess.get().setReserved(Envelope.of(out), EventBusFormat.TYPE, "batch");
    } else {
      Call call = calls.get(0);
      envelope = EnvelopeCodec.ENVELOPES.decode(call.body);
      ApiAccess.get()
          .setReserved(
              envelope,
              CALL,
              order.mode() == Mode.PUBLISH ? null : call.id + " " + call.timeoutMillis);
    }
    ApiAccess.get().setReserved(envelope, EventBusFormat.ORIGIN, origin);
    ApiAccess.get().setReserved(envelope, ORDER, order.text());
    return EnvelopeCodec.ENVELOPES.encode(envelope);
  }

  static List<Call> readCalls(Buffer in) {
    EnvelopeFormat.Head head = EnvelopeCodec.head(in);
    String single = head.get(CALL);
    if (single != null) {
      String[] parts = single.split(" ", -1);
      return List.of(new Call(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), in));
    }
    List<Call> calls = new ArrayList<>();
    for (int at = head.size();
        at < in.length() && calls.size() <= OutboundQueue.BATCH_MESSAGES_MAX; ) {
      Buffer body = part(in, at + 8);
      calls.add(new Call(in.getInt(at), in.getInt(at + 4), body));
      at += 12 + body.length();
    }
    if (calls.size() > OutboundQueue.BATCH_MESSAGES_MAX) {
      throw new IllegalArgumentException(
          "a bridged batch has at most " + OutboundQueue.BATCH_MESSAGES_MAX + " messages");
    }
    return Collections.unmodifiableList(calls);
  }

  /** The bytes behind the length at this position. */
  private static Buffer part(Buffer in, int at) {
    int length = in.getInt(at);
    if (length < 0 || length > in.length() - at - 4) {
      throw new IllegalArgumentException(
          "a bridged message of " + length + " bytes exceeds its batch");
    }
    return in.getBuffer(at + 4, at + 4 + length);
  }

  static Buffer poll(String origin, long generation) {
    return EnvelopeCodec.wrap(
        List.of(Map.entry(EventBusFormat.TYPE, POLL), Map.entry(EventBusFormat.ORIGIN, origin)),
        Buffer.buffer().appendLong(generation));
  }

  /** See {@link RecentReplies}. */
  static long readGeneration(Buffer poll) {
    return poll.getLong(EnvelopeCodec.head(poll).size());
  }

  static boolean isPoll(EnvelopeFormat.Head head) {
    return POLL.equals(head.get(EventBusFormat.TYPE));
  }

  /** Id and length replace each envelope's marker, so a reply of the largest size still fits. */
  static Buffer results(List<Result> results) {
    Buffer out = Buffer.buffer();
    for (Result one : results) {
      int length = one.body.length() - Long.BYTES;
      out.appendInt(one.id).appendInt(length).appendBuffer(one.body, Long.BYTES, length);
    }
    return out;
  }

  static List<Result> readResults(Buffer in) {
    List<Result> results = new ArrayList<>();
    for (int at = 0; at < in.length(); ) {
      Buffer body = Buffer.buffer().appendLong(MARKER).appendBuffer(part(in, at + 4));
      results.add(new Result(in.getInt(at), body));
      at += body.length();
    }
    return results;
  }

  static Result error(int id, String address, Throwable problem) {
    ReplyException failure = EventBusFormat.toReplyException(address, problem);
    String text = String.valueOf(failure.getMessage());
    return new Result(
        id,
        EnvelopeCodec.ENVELOPES.encode(EventBusFormat.BUILT_IN.encode(new ReplyException(
            failure.failureType(), text.substring(0, Math.min(text.length(), ERROR_CHARS_MAX))))));
  }

  static Buffer receipt(int taken, List<Result> errors) {
    return EnvelopeCodec.wrap(
        List.of(Map.entry(RECEIPT, Integer.toString(taken))), results(errors));
  }

  /** The receipt for a transfer of so many calls; null if it is an ordinary reply. */
  static @Nullable Receipt readReceipt(Buffer in, int calls) {
    EnvelopeFormat.Head head = EnvelopeCodec.head(in);
    String taken = head.get(RECEIPT);
    return taken == null
        ? null
        : new Receipt(
            Objects.checkIndex(Integer.parseInt(taken), calls + 1),
            readResults(EnvelopeCodec.rest(in, head)));
  }
}
