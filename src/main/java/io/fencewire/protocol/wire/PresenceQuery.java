package io.fencewire.protocol.wire;

/**
 * A watcher's request for the changes since a witness's last {@link PresenceReport}.
 *
 * @param mayWait whether the witness may hold it until there is a change
 */
public record PresenceQuery(long epoch, long version, boolean mayWait) {
  /** An ordinary topic, so roles say who may ask and who may answer. */
  public static final String TOPIC = "fencewire.presence";

  /** How long a witness holds a query. */
  public static final long HOLD_MILLIS = 20_000;

  /** The body of the request. */
  public byte[] encode() {
    return new ByteWriter(17).u64(epoch).u64(version).u8(mayWait ? 1 : 0).toArray();
  }

  /** Ignores further bytes, which a later version may add. */
  public static PresenceQuery decode(byte[] body) throws WireException {
    ByteReader in = new ByteReader(body, 0, body.length);
    return new PresenceQuery(in.u64("epoch"), in.u64("version"), in.flag("wait"));
  }
}
