package io.fencewire.protocol.aleo;

import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects peers on a fork by comparing the block hashes that they advertise at the same heights.
 * The majority's hash counts as the chain's, because this node validates no blocks.
 */
public final class ForkDetector {
  private final Map<Locator, Integer> named = new HashMap<>();
  private final Map<Long, Integer> most = new HashMap<>();

  /** A node names these, see {@link io.fencewire.protocol.wire.AleoBlockLocators#landmarks}. */
  public void add(List<Locator> landmarks) {
    for (Locator landmark : landmarks) {
      int count = named.merge(landmark, 1, Integer::sum);
      most.merge(landmark.height(), count, Math::max);
    }
  }

  /**
   * The lowest of these blocks in whose place more nodes name another one: a node that names them
   * is on another chain. Null if there is none.
   */
  public @Nullable Locator elsewhere(List<Locator> landmarks) {
    return landmarks.stream()
        .filter(each -> named.getOrDefault(each, 0) < most.getOrDefault(each.height(), 0))
        .min(Comparator.comparingLong(Locator::height))
        .orElse(null);
  }
}
