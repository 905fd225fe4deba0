package io.fencewire.service.presence;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.PresenceReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A witness's record of the nodes that are or were its peers. Times are monotonic milliseconds. */
public final class PresenceLedger {
  /** A node that reconnects within this time stays online. */
  private static final long OFFLINE_DELAY_MILLIS = 5_000;

  /** The row of a removed node stays this long after it has left, so that the watchers learn of that. */
  private static final long REMOVED_MILLIS = 60_000;

  private record Row(PeerId node, boolean isOnline, boolean isWitness, long since, long version) {}

  private final Map<PeerId, Row> online = new LinkedHashMap<>();
  private final Map<PeerId, Row> offline = new LinkedHashMap<>();
  private final TreeMap<Long, Row> byVersion = new TreeMap<>();
  private final Map<PeerId, Long> missingSince = new HashMap<>();
  private long epoch;
  private long version;
  private final Set<PeerId> removed = new LinkedHashSet<>();
  // The highest version among the rows that were dropped in this epoch.
  private long droppedVersion;

  /** The epoch is random. */
  public PresenceLedger(long epoch) {
    this.epoch = epoch;
  }

  /** Takes the nodes that are connected now. */
  public void update(Set<PeerId> connected, Predicate<PeerId> isWitness, long now) {
    for (PeerId node : connected) {
      missingSince.remove(node);
      Row known = online.get(node);
      if (known == null || known.isWitness != isWitness.test(node)) {
        put(new Row(
            node, true, isWitness.test(node), known == null ? now : known.since, ++version));
      }
    }
    for (PeerId node :
        online.keySet().stream().filter(one -> !connected.contains(one)).toList()) {
      long since = missingSince.computeIfAbsent(node, first -> now);
      if (now - since >= OFFLINE_DELAY_MILLIS) {
        missingSince.remove(node);
        put(new Row(node, false, false, since, ++version));
      }
    }
    if (byVersion.size() > PresenceReport.NODES_MAX) {
      offline.keySet().stream().limit(offline.size() / 2 + 1).toList().forEach(this::remove);
      epoch++; // a watcher may not have heard that they left
    }
  }

  /** Adds a node that left before this witness started, unless it is known or there is no space. */
  public void addOffline(PeerId node, long since) {
    if (!online.containsKey(node)
        && !offline.containsKey(node)
        && byVersion.size() < PresenceReport.NODES_MAX) {
      put(new Row(node, false, false, since, ++version));
    }
  }

  /** The policy has changed, and says which nodes the owner has removed. */
  public void markRemoved(Predicate<PeerId> isRemoved) {
    removed.clear();
    byVersion.values().stream().map(Row::node).filter(isRemoved).forEach(removed::add);
  }

  /** Drops those of them that have long been offline. */
  public void dropRemoved(long now) {
    removed.removeIf(node -> {
      Row row = offline.get(node);
      boolean isDue = row != null && now - row.since >= REMOVED_MILLIS;
      if (row != null && isDue) {
        droppedVersion = Math.max(droppedVersion, row.version);
        remove(node);
      }
      return isDue;
    });
  }

  private void put(Row row) {
    remove(row.node);
    (row.isOnline ? online : offline).put(row.node, row);
    byVersion.put(row.version, row);
  }

  private void remove(PeerId node) {
    Row row = online.containsKey(node) ? online.remove(node) : offline.remove(node);
    if (row != null) {
      byVersion.remove(row.version);
    }
  }

  /** Whether a later update may change something, even with the same nodes. */
  public boolean hasMissingNodes() {
    return !missingSince.isEmpty();
  }

  /** Whether a query of this age is answered now. */
  public boolean isDue(PresenceQuery query, long heldMillis) {
    return !query.mayWait()
        || query.epoch() != epoch
        || query.version() != version
        || heldMillis >= PresenceQuery.HOLD_MILLIS;
  }

  /** The next page for a watcher. */
  public PresenceReport answer(PresenceQuery query, long now) {
    if (query.epoch() == epoch && query.version() < droppedVersion) {
      epoch++; // this watcher may not have heard that a dropped node has left
      droppedVersion = 0;
    }
    List<PresenceReport.Entry> entries = new ArrayList<>();
    for (Row row :
        byVersion.tailMap(query.epoch() == epoch ? query.version() : 0, false).values()) {
      if (entries.size() == PresenceReport.ENTRIES_MAX) {
        return new PresenceReport(epoch, row.version - 1, false, entries);
      }
      entries.add(new PresenceReport.Entry(
          row.node, row.isOnline, row.isWitness, (now - row.since) / 1_000));
    }
    return new PresenceReport(epoch, version, true, entries);
  }
}
