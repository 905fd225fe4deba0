package io.fencewire.api.reader;

import io.fencewire.peer.MessageId;

/**
 * A message that holds up later ones of its author.
 *
 * @param topic empty unless the reader has a pattern
 * @param key empty if it has none
 * @param waitNanos how long the reader has had it
 * @param cause why it is not finished
 */
public record ReaderBlockage(
    MessageId id, String topic, String key, int attempts, long waitNanos, String cause) {}
