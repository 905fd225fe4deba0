package io.fencewire.sim;

import io.fencewire.peer.MessageId;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A message or a file that an application has tried to publish. It is <i>accepted</i> once the
 * application has its id.
 */
final class Publication {
  /** How many keys the table of prices has. */
  private static final int KEYS = 3;

  final int serial;
  final PresetHost author;
  final PresetTopic topic;
  final int size;
  final long begunAt;

  /** Whether every attempt to handle it fails. */
  final boolean isPoison;

  /** Whether a flush of its author has reported it as lost. */
  boolean isReportedLost;

  /** Whether the removal of its author may have revoked it. */
  boolean mayBeRevoked;

  private @Nullable MessageId id;
  private long acceptedAt = Long.MAX_VALUE;

  Publication(
      int serial, PresetHost author, PresetTopic topic, int size, boolean isPoison, long begunAt) {
    this.begunAt = begunAt;
    this.serial = serial;
    this.author = author;
    this.topic = topic;
    this.size = size;
    this.isPoison = isPoison;
  }

  /** The serial number with which a message's body or a file's content begins. */
  static int serialOf(byte[] content) {
    return content.length < Integer.BYTES ? -1 : ByteBuffer.wrap(content).getInt();
  }

  /** The key of a price. */
  static String keyOf(int serial) {
    return "key" + serial % KEYS;
  }

  /** Its body or content. It follows from the serial number, so that nobody has to keep it. */
  byte[] content() {
    byte[] bytes = new byte[size];
    LongBuffer words = ByteBuffer.wrap(bytes).asLongBuffer();
    for (long word = serial; words.hasRemaining(); word += 0x9E3779B97F4A7C15L) {
      words.put(word);
    }
    return ByteBuffer.wrap(bytes).putInt(serial).array();
  }

  void accept(MessageId given, long now) {
    id = given;
    acceptedAt = now;
  }

  MessageId id() {
    return Objects.requireNonNull(id, "it was not accepted");
  }

  /** {@code Long.MAX_VALUE} if it was not accepted. */
  long acceptedAt() {
    return acceptedAt;
  }

  @Override
  public String toString() {
    return "%s %d of %s on %s"
        .formatted(topic.hasFiles ? "file" : "message", serial, author, topic.pattern());
  }
}
