package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.protocol.wire.LogRange;
import java.util.List;

/**
 * A hub's need for batches of a device that no replica lists. The gateway has evicted them, and the device does not
 * offer what the gateway has acknowledged.
 */
public record SiteLogNeed(ReplicaContext node, LogIndex log) implements HolderNeed {
  /** Declares the need, if a log has one once the background has fetched all that is listed of it. */
  public static void check(ReplicaContext node, LogIndex log) {
    if (node.topology().repairsSites()
        && !node.replicas().isConnected(new ReplicaAddress(log.id().author(), ""))
        && log.listings().stream().anyMatch(one -> node.topology().isOfFleet(one.replica()))) {
      SiteLogNeed need = new SiteLogNeed(node, log);
      if (!need.unlisted().isEmpty()) {
        node.holders().addForStore(need);
      }
    }
  }

  @Override
  public TopicIndex topic() {
    return log.topic();
  }

  /** The author was asked first, because it may have the messages. Readers now need the proof for their gaps. */
  @Override
  public void stillUnlisted() {
    node.ends().demandFromGateway(log);
  }

  /** The newest hole above the floor that gossip is not about to fill. */
  @Override
  public List<LogRange> unlisted() {
    long end = log.topic().logs.get(log.id()) == log ? log.lastKnown() : 0;
    List<LogRange> newest = List.of();
    long from = log.nextAwaited(node.store().floor(log) + 1);
    while (from <= end && !log.isInFlight(from, node.clock().now())) {
      long to = Math.min(end, log.nextLocal(from) - 1);
      newest = List.of(new LogRange(log.id(), from, to));
      from = log.nextAwaited(to + 1);
    }
    return newest;
  }
}
