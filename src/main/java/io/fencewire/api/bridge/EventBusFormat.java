package io.fencewire.api.bridge;

import io.fencewire.api.Envelope;
import io.fencewire.api.PeerException;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.LogText;
import io.fencewire.api.client.UndeliveredRequestException;
import io.fencewire.peer.Failure;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Event-bus messages as envelopes. A peer can name only a type of this table, and never a class. */
public final class EventBusFormat {
  /** Marks a request that carries a {@code send}. */
  static final String SEND = "fw-send";

  /** The random id of the bridge that has sent a message. */
  static final String ORIGIN = "fw-origin";

  static final String TYPE = "fw-type";
  private static final String NULL = "null";
  private static final String CUSTOM = "codec:";

  public static final EventBusFormat BUILT_IN = new EventBusFormat(List.of(
      new BodyType<>("string", String.class, Buffer::appendString, Buffer::toString),
      new BodyType<>("buffer", Buffer.class, Buffer::appendBuffer, in -> in),
      new BodyType<>("bytes", byte[].class, Buffer::appendBytes, Buffer::getBytes),
      new BodyType<>(
          "object",
          JsonObject.class,
          (out, json) -> out.appendBuffer(json.toBuffer()),
          JsonObject::new),
      new BodyType<>(
          "array",
          JsonArray.class,
          (out, json) -> out.appendBuffer(json.toBuffer()),
          JsonArray::new),
      new BodyType<>(
          "boolean",
          Boolean.class,
          (out, flag) -> out.appendByte((byte) (flag ? 1 : 0)),
          in -> in.getByte(0) != 0),
      new BodyType<>("byte", Byte.class, Buffer::appendByte, in -> in.getByte(0)),
      new BodyType<>("short", Short.class, Buffer::appendShort, in -> in.getShort(0)),
      new BodyType<>("int", Integer.class, Buffer::appendInt, in -> in.getInt(0)),
      new BodyType<>("long", Long.class, Buffer::appendLong, in -> in.getLong(0)),
      new BodyType<>("float", Float.class, Buffer::appendFloat, in -> in.getFloat(0)),
      new BodyType<>("double", Double.class, Buffer::appendDouble, in -> in.getDouble(0)),
      new BodyType<>("char", Character.class, (out, unit) -> out.appendUnsignedShort(unit), in ->
          (char) in.getShort(0)),
      new BodyType<>(
          "biginteger",
          BigInteger.class,
          (out, number) -> out.appendBytes(number.toByteArray()),
          in -> new BigInteger(in.getBytes())),
      new BodyType<>(
          "bigdecimal",
          BigDecimal.class,
          (out, number) ->
              out.appendInt(number.scale()).appendBytes(number.unscaledValue().toByteArray()),
          in -> new BigDecimal(new BigInteger(in.getBytes(4, in.length())), in.getInt(0))),
      new BodyType<>(
          "failure",
          ReplyException.class,
          EventBusFormat::writeFailure,
          EventBusFormat::readFailure)));

  private final List<BodyType<?>> types;

  private record BodyType<T>(
      String name, Class<T> type, BiConsumer<Buffer, T> writer, Function<Buffer, T> reader) {
    Envelope<Buffer> encode(Object body) {
      Buffer out = Buffer.buffer();
      writer.accept(out, type.cast(body));
      return ApiAccess.get().setReserved(Envelope.of(out), TYPE, name);
    }
  }

  /** The arguments of a local delivery. */
  record Decoded(@Nullable Object body, DeliveryOptions options) {}

  private EventBusFormat(List<BodyType<?>> types) {
    this.types = types;
  }

  public static String topic(String address) {
    return "eventbus/" + address;
  }

  /** Adds a type before its supertypes. */
  public <T> EventBusFormat with(Class<T> type, MessageCodec<T, T> codec) {
    String name = CUSTOM + ArgumentCheck.given(codec.name(), "the codec's name");
    if (types.stream().anyMatch(old -> old.name.equals(name) || old.type.equals(type))) {
      throw new IllegalArgumentException("the bridge already has a codec named '" + codec.name()
          + "', or one for " + type.getName());
    }
    List<BodyType<?>> all = new ArrayList<>(types);
    all.add(
        (int) types.stream().takeWhile(old -> !old.type.isAssignableFrom(type)).count(),
        new BodyType<>(name, type, codec::encodeToWire, in -> codec.decodeFromWire(0, in)));
    return new EventBusFormat(all);
  }

  Envelope<Buffer> encode(@Nullable Object body, MultiMap headers) {
    Envelope<Buffer> envelope = encode(body);
    envelope.headers().addAll(headers);
    return envelope;
  }

  Envelope<Buffer> encode(@Nullable Object body) {
    if (body == null) {
      return ApiAccess.get().setReserved(Envelope.of(Buffer.buffer()), TYPE, NULL);
    }
    for (BodyType<?> one : types) {
      if (one.type.isInstance(body)) {
        return one.encode(body);
      }
    }
    throw unlisted(body.getClass().getName());
  }

  /** A body without a type is a buffer: its sender is no bridge. */
  Decoded decode(Envelope<Buffer> envelope) {
    String name = Objects.requireNonNullElse(ApiAccess.get().reserved(envelope, TYPE), "buffer");
    DeliveryOptions options = new DeliveryOptions().setHeaders(envelope.headers());
    if (name.equals(NULL)) {
      return new Decoded(null, options);
    }
    for (BodyType<?> one : types) {
      if (one.name.equals(name)) {
        Object body = one.reader.apply(envelope.value());
        if (name.startsWith(CUSTOM) && !(body instanceof ReplyException)) {
          options.setCodecName(name.substring(CUSTOM.length()));
        }
        return new Decoded(body, options);
      }
    }
    throw unlisted(LogText.printable(name));
  }

  private static IllegalArgumentException unlisted(String type) {
    return new IllegalArgumentException(
        "the bridge does not list '" + type + "'; call addCodec at both nodes");
  }

  private static void writeFailure(Buffer out, ReplyException failure) {
    out.appendBuffer(
        JsonArray.of(failure.failureType().name(), failure.failureCode(), failure.getMessage())
            .toBuffer());
  }

  private static ReplyException readFailure(Buffer in) {
    JsonArray parts = new JsonArray(in);
    return new ReplyException(
        ReplyFailure.valueOf(parts.getString(0)), parts.getInteger(1), parts.getString(2));
  }

  /** A failure of the network or the bridge, for a caller on the event bus. */
  static ReplyException toReplyException(String address, Throwable problem) {
    Failure failure = problem instanceof PeerException failed
        ? failed.failure()
        : problem instanceof UndeliveredRequestException ? Failure.NO_HANDLER : Failure.REFUSED;
    ReplyFailure type = switch (failure) {
      case NO_HANDLER, NOT_CONNECTED -> ReplyFailure.NO_HANDLERS;
      case TIMEOUT -> ReplyFailure.TIMEOUT;
      default -> ReplyFailure.ERROR;
    };
    return new ReplyException(
        type,
        "address '" + address
            + (type == ReplyFailure.NO_HANDLERS ? "' has no reachable consumer: " : "': ")
            + Objects.requireNonNullElseGet(problem.getMessage(), problem::toString));
  }
}
