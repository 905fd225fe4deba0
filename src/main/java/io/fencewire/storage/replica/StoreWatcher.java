package io.fencewire.storage.replica;

import io.fencewire.peer.PeerId;

/** What a catalog read tells the part that counts copies. */
public interface StoreWatcher {
  /** Has a node confirm what it has acknowledged. It may have lost its directory, or restored it. */
  void checkStore(PeerId id);

  /** A node stores or reads history, and may have more than before. */
  void sawStore(PeerId id);
}
