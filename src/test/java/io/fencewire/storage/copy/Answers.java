package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.copy.StoreCopy.Route;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Puts the answers of other nodes into the facts of a log. */
final class Answers {
  private Answers() {}

  /** The answer of a node that is no hub. */
  static StoreCopy take(OwnLogCopies log, PeerId peer, long store, LogAck ack) {
    StoreCopy copy = log.copyAt(peer, store);
    copy.acknowledge(log, ack, 0);
    return copy;
  }

  /** The answer of a node with the role of the hubs. */
  static StoreCopy takeFromHub(OwnLogCopies log, PeerId peer, LogAck ack) {
    StoreCopy copy = take(log, peer, 7, ack);
    copy.route = Route.HUB_ROLE;
    return copy;
  }

  /** Releases what has one copy. */
  static void settle(OwnLogCopies log, PeerId... hubs) {
    CopyPolicy.settle(log, Set.of(hubs), 0, 1, hub -> false);
  }

  static byte[] encode(List<OwnLogCopies> logs) {
    return new CopyFile(logs, Map.of()).encode();
  }
}
