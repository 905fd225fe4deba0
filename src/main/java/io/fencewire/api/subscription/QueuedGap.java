package io.fencewire.api.subscription;

import io.fencewire.peer.Gap;
import io.fencewire.protocol.wire.LogRange;
import org.jspecify.annotations.Nullable;

/** A queued gap, the first unread batch before it, and its batches. */
record QueuedGap(
    String topic, Gap gap, long batch, @Nullable LogRange batches) {}
