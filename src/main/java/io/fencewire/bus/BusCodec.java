package io.fencewire.bus;

import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Undecodable;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageCodec;

/**
 * The event-bus codec of records. They are immutable, so within one JVM they pass by reference. To
 * another JVM they go as a length (u32, big-endian, as Vert.x writes its own) and the bytes of
 * {@link RecordCodec}.
 */
public final class BusCodec implements MessageCodec<BusRecord, BusRecord> {
  /** The codec's name in delivery options. */
  public static final String NAME = "fencewire";

  /** One for every Vert.x. */
  BusCodec() {}

  /** Registers the codecs with this Vert.x. Idempotent. */
  public static void register(Vertx vertx) {
    register(vertx, new BusCodec());
    register(vertx, new LocalCall.ReferenceCodec());
    JsonCodec json = new JsonCodec();
    if (register(vertx, json)) {
      json.speakPlainly();
    }
  }

  /**
   * Has a clustered Vert.x refuse Java objects in serialised form, both ways. By default it reads a
   * few harmless classes; an application in the same JVM may have allowed more.
   */
  public static void refuseSerialized(Vertx vertx) {
    vertx
        .eventBus()
        .serializableChecker(className -> false)
        .clusterSerializableChecker(className -> false);
  }

  /** False if another node of this Vert.x registered it first; they are all the same. */
  private static boolean register(Vertx vertx, MessageCodec<?, ?> codec) {
    try {
      vertx.eventBus().registerCodec(codec);
      return true;
    } catch (IllegalStateException alreadyKnown) {
      return false;
    }
  }

  @Override
  public BusRecord transform(BusRecord message) {
    return message;
  }

  @Override
  public void encodeToWire(Buffer buffer, BusRecord message) {
    byte[] bytes = RecordCodec.encode(message);
    buffer.appendInt(bytes.length).appendBytes(bytes);
  }

  /**
   * The record, or an {@link Undecodable}; never throws, for Vert.x has no use for an exception.
   */
  @Override
  public BusRecord decodeFromWire(int position, Buffer buffer) {
    int there = buffer.length() - position - Integer.BYTES;
    int length = there < 0 ? -1 : buffer.getInt(position);
    if (length < 0 || length > there) {
      return new Undecodable("the bus record is truncated");
    }
    int start = position + Integer.BYTES;
    try {
      return RecordCodec.decode(buffer.getBytes(start, start + length));
    } catch (WireException problem) {
      return new Undecodable(String.valueOf(problem.getMessage()));
    }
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
