package io.fencewire.storage.journal;

import java.util.List;

/**
 * What a node takes from its disk into memory when it starts.
 *
 * @param newest the last batches, in the order in which they came
 * @param known which batches there are of the last logs
 */
public record Recovery(List<Stored> newest, Contents known) {
  /** Nothing was there. */
  public static final Recovery NONE = new Recovery(List.of(), new Contents());
}
