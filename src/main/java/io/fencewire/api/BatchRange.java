package io.fencewire.api;

import io.fencewire.peer.LogId;

/**
 * Consecutive batches of one log. A batch is what an author published together.
 *
 * @param from the number of the first batch
 * @param to the number of the last batch, inclusive
 */
public record BatchRange(LogId log, long from, long to) {}
