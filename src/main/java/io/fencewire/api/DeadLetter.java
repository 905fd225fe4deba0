package io.fencewire.api;

import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.reader.DeadLetterDecoder;
import io.fencewire.bus.message.Letter;
import io.fencewire.peer.MessageId;
import io.vertx.core.buffer.Buffer;

/**
 * A message that a durable reader has skipped, and keeps for a retry. See {@link ReaderAdmin}.
 */
public final class DeadLetter {
  private final String topic;
  private final Letter letter;

  /** Why a message is a dead letter. */
  public enum Reason {
    /** The handler has failed or timed out. */
    FAILED,
    /** The topic's codec can't decode it. */
    UNDECODABLE,
    /** It has arrived after its gap was reported. Or it was revoked, is valid again, and waits for its redelivery. */
    LATE
  }

  DeadLetter(String topic, Letter letter) {
    this.topic = DeadLetterDecoder.topic(topic, letter);
    this.letter = letter;
  }

  /** The id of the message. */
  public MessageId id() {
    return letter.id();
  }

  /** The message as it was published, also after it has expired from the node's store. */
  public Message<Buffer> message() {
    return DeadLetterDecoder.message(topic, letter, EnvelopeCodec.BYTES);
  }

  /** The message with its headers and its key. */
  public Message<Envelope<Buffer>> messageWithHeaders() {
    return DeadLetterDecoder.message(topic, letter, EnvelopeCodec.ENVELOPES);
  }

  /** The reason of the last failure. */
  public Reason reason() {
    return Reason.valueOf(letter.status().reason().name());
  }

  /** The last error, in at most 500 characters. */
  public String cause() {
    return letter.status().cause();
  }

  /** How often the reader has tried to decode and handle it; 0 for a late message. */
  public int attempts() {
    return letter.status().attempts();
  }

  /** Whether it is marked for a retry. */
  public boolean isRetrying() {
    return letter.status().isRetrying();
  }

  @Override
  public String toString() {
    return id() + " of '" + topic + "': " + reason() + " after " + attempts() + " attempts: "
        + cause();
  }
}
