/** A Kafka Connect source that writes the messages of a consumer group to Kafka. It uses only Fencewire's public API. */
@NullMarked
package io.fencewire.kafka;

import org.jspecify.annotations.NullMarked;
