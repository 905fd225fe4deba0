package io.fencewire.kafka;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.peer.MessageId;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Turns messages into Kafka's records. A record has no offset, because the hubs keep those. It has no timestamp either, so it gets the
 * worker's time: Kafka's retention would follow a device's wrong clock.
 */
final class RecordMapper {
  private final SourceSettings settings;
  private final Map<String, String> partition;

  /** A message, with the name that its author had when it came. */
  record Received(Message<Envelope<Buffer>> message, String member) {}

  /** A record that says whom to tell when Kafka has it. Connect confirms this object, also if a transform has replaced it. */
  static final class TrackedRecord extends SourceRecord {
    private final Runnable confirmation;

    private TrackedRecord(
        Map<String, ?> partition,
        String topic,
        String key,
        byte[] value,
        Headers headers,
        Runnable confirmation) {
      super(
          partition,
          null,
          topic,
          null,
          Schema.STRING_SCHEMA,
          key,
          Schema.BYTES_SCHEMA,
          value,
          null,
          headers);
      this.confirmation = confirmation;
    }

    void confirm() {
      confirmation.run();
    }
  }

  RecordMapper(SourceSettings settings) {
    this.settings = settings;
    this.partition = Map.of("group", settings.group());
  }

  SourceRecord toRecord(Received received, Runnable confirmation) {
    Message<Envelope<Buffer>> message = received.message;
    Headers headers = new ConnectHeaders();
    // No header of an application begins with fw-, so no author can forge these.
    message.body().headers().forEach((name, value) -> headers.addString(name, value));
    headers.addString("fw-id", message.id().toString());
    headers.addString("fw-topic", message.topic());
    headers.addString("fw-member", received.member);
    headers.addString("fw-time", message.time().toString());
    String key = message.body().key();
    return new TrackedRecord(
        partition,
        settings.kafkaTopic(),
        key == null ? message.author().toString() : key,
        message.body().value().getBytes(),
        headers,
        confirmation);
  }

  /** The notice that a message is revoked. Its key and its value are the id. */
  SourceRecord toRevocation(MessageId id) {
    String text = id.toString();
    return new TrackedRecord(
        partition,
        settings.revokedTopic(),
        text,
        text.getBytes(StandardCharsets.US_ASCII),
        new ConnectHeaders().addString("fw-id", text),
        () -> {});
  }
}
