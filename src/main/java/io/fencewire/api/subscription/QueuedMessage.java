package io.fencewire.api.subscription;

import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A message for the application. The last one of a batch has the bytes of the whole batch.
 *
 * @param source its batch, if a policy may make that void; else null
 */
record QueuedMessage(
    String topic,
    MessageId name,
    long batch,
    Instant time,
    BodySlice body,
    int bytes,
    @Nullable Batch source,
    long publishedAt) {}
