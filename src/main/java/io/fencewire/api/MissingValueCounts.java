package io.fencewire.api;

import java.util.List;

/** The values of a {@link MissingValues}. */
record MissingValueCounts(int undecodable, int deferred, List<BatchRange> batches) {}
