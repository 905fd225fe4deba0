package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;

/** A batch, when it came in milliseconds since 1970, and its order key. */
public record JournalRecord(Batch batch, long time, long order) {}
