package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;

/** A stored batch, its arrival time in epoch milliseconds, and its order key. */
public record JournalRecord(Batch batch, long time, long order) {}
