package io.fencewire.api;

import io.fencewire.protocol.wire.TopicSelector;
import java.util.Optional;

/**
 * The status of a durable reader.
 *
 * @param topic the topic that it consumes. For a {@link #pattern} it is a reserved name, which
 *     {@link PeerNetwork#reader} and {@link PeerNetwork#deleteReader} accept
 * @param lag how many of the messages that this node knows it has not acknowledged
 * @param isReading whether it is running in this JVM
 */
public record ReaderStatus(String topic, String name, long lag, boolean isReading) {
  /** Its pattern; empty if it consumes one topic. */
  public Optional<TopicPattern> pattern() {
    return Optional.of(topic)
        .filter(TopicSelector::isPattern)
        .map(TopicSelector::of)
        .map(TopicPattern::new);
  }

  @Override
  public String toString() {
    return "ReaderStatus[" + (TopicSelector.isPattern(topic) ? "pattern=" : "topic=")
        + TopicSelector.text(topic) + ", name=" + name + ", lag=" + lag + ", isReading=" + isReading
        + "]";
  }
}
