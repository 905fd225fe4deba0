package io.fencewire.bus.message;

import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Map;

/** Drains the store of one JVM of a hub. Gossip answers each request with a {@link DrainState}. */
public sealed interface HubDrainMessage extends BusRecord {
  /** The store stops accepting and acknowledging. Each such request begins a new comparison with the other hubs. */
  record StartDrain() implements HubDrainMessage {}

  /** The store accepts and acknowledges again. */
  record CancelDrain() implements HubDrainMessage {}

  /** Changes nothing. */
  record AskDrain() implements HubDrainMessage {}

  /**
   * How far a drain is.
   *
   * @param refusal why this store can't be drained, for example because it is no hub; else empty
   * @param missing for each other hub, why it can't take over yet. The text is empty if that hub is not draining, and has all
   *     messages, table values and content that this store had at the last {@link StartDrain}
   * @param groups the names of the consumer groups in the configuration, whether they run or not
   */
  record DrainState(
      boolean isDraining, String refusal, Map<PeerId, String> missing, List<String> groups)
      implements HubDrainMessage {}
}
