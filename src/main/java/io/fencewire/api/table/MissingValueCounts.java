package io.fencewire.api.table;

import io.fencewire.api.BatchRange;
import io.fencewire.api.MissingValues;
import java.util.List;

/** The values of a {@link MissingValues}. */
public record MissingValueCounts(int undecodable, int deferred, List<BatchRange> batches) {}
