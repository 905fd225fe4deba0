package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** When a topic was in use, as its metadata record says. Times are milliseconds since 1970. */
public final class TopicUsePeriod {
  /** The name of the record is this and the topic. */
  static final String PREFIX = "used ";

  /** After this idle time a topic loses its reserved quota. */
  public static final long IDLE_MILLIS = 30 * 86_400_000L;

  /** So many patterns reserve the quota for their topics. Each is compared with each batch. */
  public static final int PATTERNS_MAX = 1_024;

  private final long first;
  private final long last;

  private TopicUsePeriod(long first, long last) {
    this.first = first;
    this.last = last;
  }

  /** Decodes a record; null stands for no use. Released versions wrote only the last use. */
  static TopicUsePeriod of(@Nullable Bytes record) {
    ByteBuffer in = ByteBuffer.wrap(record == null ? new byte[0] : record.toArray())
        .order(ByteOrder.LITTLE_ENDIAN);
    long last = in.remaining() < Long.BYTES ? -IDLE_MILLIS : in.getLong();
    return new TopicUsePeriod(in.remaining() < Long.BYTES ? 0 : in.getLong(), last);
  }

  long last() {
    return last;
  }

  boolean isInUse(long now) {
    return now - last < IDLE_MILLIS;
  }

  /** Whether a batch of this age was published before the use began. */
  boolean isHistory(long age, long now) {
    return first > 0 && first <= now && now - age < first;
  }

  /** The record after another use. */
  Bytes extended(long now) {
    long since = isInUse(now) ? Math.min(first, now) : now;
    return Bytes.wrap(new ByteWriter(2 * Long.BYTES).u64(now).u64(since).toArray());
  }

  /** Both as one period; the later one if the topic was idle between them. */
  TopicUsePeriod union(TopicUsePeriod other) {
    if (other.last > last) {
      return other.union(this);
    }
    return other.isInUse(first) ? new TopicUsePeriod(Math.min(first, other.first), last) : this;
  }
}
