package io.fencewire.api.reader;

import io.fencewire.api.Codec;
import io.fencewire.api.Message;
import io.fencewire.bus.message.Letter;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;

/** Turns a stored dead letter back into the message that was published. */
public final class DeadLetterDecoder {
  private DeadLetterDecoder() {}

  /** The letter's topic. It names one only if its reader has a pattern. */
  public static String topic(String selector, Letter letter) {
    return letter.topic().isEmpty() ? selector : letter.topic();
  }

  public static <T> Message<T> message(String selector, Letter letter, Codec<T> codec) {
    return new Message<>(
        letter.id(),
        topic(selector, letter),
        Instant.ofEpochMilli(letter.time()),
        codec.decode(Buffer.buffer(letter.body().toArray())));
  }
}
