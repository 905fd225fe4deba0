package io.fencewire.bus;

import io.fencewire.bus.message.BusRecord;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.json.JsonObject;

/**
 * The event-bus codec that delivers records as JSON. The bus calls it once per local consumer and
 * once per other JVM with consumers, so no JSON is made without a consumer.
 *
 * <p>On the wire it poses as Vert.x's own codec for a {@link JsonObject}, so that a bridge, or a
 * JVM without Fencewire, can read it.
 */
final class JsonCodec implements MessageCodec<BusRecord, JsonObject> {
  /** The codec's name in delivery options. */
  static final String NAME = "fencewire.json";

  /** What Vert.x puts before a JsonObject on the wire, in place of a codec's name. */
  private static final byte JSON_OBJECT = 13;

  private static final byte BY_NAME = -1;

  private volatile byte id = BY_NAME;

  /** To be called once it is registered: Vert.x registers only codecs that go by their name. */
  void speakPlainly() {
    id = JSON_OBJECT;
  }

  @Override
  public JsonObject transform(BusRecord record) {
    return JsonMapper.of(record);
  }

  @Override
  public void encodeToWire(Buffer buffer, BusRecord record) {
    Buffer json = JsonMapper.of(record).toBuffer();
    buffer.appendInt(json.length()).appendBuffer(json);
  }

  @Override
  public JsonObject decodeFromWire(int position, Buffer buffer) {
    throw new UnsupportedOperationException("Vert.x's own codec reads what this one writes");
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public byte systemCodecID() {
    return id;
  }
}
