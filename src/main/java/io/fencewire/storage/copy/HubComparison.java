package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.LogContent;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.journal.ContentIndex.ContentMark;
import io.fencewire.storage.journal.ContentIndex.ContentState;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What this store lacks of one other hub's data. A <em>round</em> notes what that hub lists and this store lacks at one moment. It is
 * resolved when all of that has arrived, or has left that hub. So steady traffic keeps no round open for long.
 */
final class HubComparison {
  /** Later rounds join the last one. */
  private static final int ROUNDS_MAX = 8;

  private final ReplicaContext node;
  private final PeerId hub;
  private final ArrayDeque<Round> rounds = new ArrayDeque<>();
  private final Map<Round, Map<LogId, Lack>> lacks = new HashMap<>();
  // The logs to look at in the next round, and that hub's content in the logs that are not
  // resolved.
  private final Set<LogId> changed = new LinkedHashSet<>();
  private final Map<LogId, Map<Long, LogContent>> content = new HashMap<>();
  private final Map<LogId, LogIndex> listed = new HashMap<>();
  private String lack = "";
  private boolean isDraining;

  /** The batches and files of one log that this store lacked. */
  private record Lack(RangeSet batches, RangeSet files) {}

  /**
   * One comparison.
   *
   * @param beganAt the hub was asked after this time
   * @param epochs those of the hub's stores that it covers
   */
  record Round(long beganAt, Set<Long> epochs) {}

  HubComparison(ReplicaContext node, PeerId hub) {
    this.node = node;
    this.hub = hub;
    node.store().logs().forEach(this::changed);
  }

  /** That hub lists other batches of a log, or this store has lost some. */
  void changed(LogIndex log) {
    if (listingsOf(log).findAny().isPresent()) {
      changed.add(log.id());
      listed.put(log.id(), log);
    }
  }

  /** The store of that hub with this epoch has this content of a log now. */
  void changed(long epoch, LogContent log) {
    changed.add(log.log());
    content.computeIfAbsent(log.log(), none -> new HashMap<>(2)).put(epoch, log);
  }

  /** Some of the files that the stores of that hub have listed for a log. */
  private RangeSet theirs(LogId id, Function<LogContent, List<LogRange>> part) {
    RangeSet files = new RangeSet();
    content
        .getOrDefault(id, Map.of())
        .values()
        .forEach(one -> files.addAll(MessageRanges.toSet(part.apply(one))));
    return files;
  }

  /** A hub that replaces another must know what that has evicted, or a reader would wait for it for ever. */
  private void inheritEvictions(LogId id) {
    RangeSet evicted = theirs(id, LogContent::evicted);
    RangeSet news = evicted.isEmpty()
        ? evicted
        : evicted
            .intersect(Objects.requireNonNull(node.store().disk()).storedMessages(id))
            .minus(node.contents().marked(id, ContentMark.EVICTED_AT_HUB))
            .minus(node.contents().whole(id));
    if (!news.isEmpty()) {
      node.contents().port().noteEvicted(id, news);
    }
  }

  /** While that hub is being drained, what this store has left out for newer files is lacking too. */
  void setDraining(boolean value) {
    isDraining = value;
  }

  /** The store with this epoch has ended. */
  void forgetContent(long epoch) {
    content.values().forEach(byEpoch -> byEpoch.remove(epoch));
  }

  private Stream<LogIndex.Listing> listingsOf(LogIndex log) {
    return log.listings().stream()
        .filter(one -> one.replica().peer().equals(hub) && one.replica().isActive());
  }

  /** That hub's catalogs and content are known as they were after this time. */
  void addRound(long beganAt, Set<Long> epochs) {
    Map<LogId, Lack> open = rounds.size() < ROUNDS_MAX
        ? new LinkedHashMap<>()
        : Objects.requireNonNull(lacks.remove(rounds.removeLast()));
    changed.forEach(id -> open.put(id, new Lack(lackingBatches(id), lackingFiles(id))));
    changed.clear();
    Round round = new Round(beganAt, epochs);
    rounds.add(round);
    lacks.put(round, open);
  }

  /** Drops the rounds that are resolved, and returns the last of them; null if there is none. */
  @Nullable
  Round resolve() {
    Round resolved = null;
    lack = "";
    while (!rounds.isEmpty() && isResolved(Objects.requireNonNull(lacks.get(rounds.element())))) {
      resolved = rounds.remove();
      lacks.remove(resolved);
    }
    if (resolved != null) {
      Predicate<LogId> isDone = id ->
          !changed.contains(id) && lacks.values().stream().noneMatch(open -> open.containsKey(id));
      content.keySet().removeIf(isDone);
      listed.keySet().removeIf(isDone);
    }
    return resolved;
  }

  private boolean isResolved(Map<LogId, Lack> open) {
    long batches = 0;
    long files = 0;
    String topic = null;
    for (Iterator<Map.Entry<LogId, Lack>> all = open.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<LogId, Lack> one = all.next();
      inheritEvictions(one.getKey());
      long ofLog =
          one.getValue().batches.intersect(lackingBatches(one.getKey())).count();
      long filesOfLog =
          one.getValue().files.intersect(neededFiles(one.getKey())).count();
      if (ofLog + filesOfLog == 0) {
        all.remove();
      } else if (topic == null) {
        topic = topicOf(one.getKey());
      }
      batches += ofLog;
      files += filesOfLog;
    }
    if (!open.isEmpty()) {
      lack = Stream.of(
              batches == 0 ? "" : batches + (batches == 1 ? " batch" : " batches") + " of messages",
              files == 0 ? "" : "the content of " + files + (files == 1 ? " file" : " files"))
          .filter(text -> !text.isEmpty())
          .collect(
              Collectors.joining(" and ", "", topic == null ? "" : " (first on '" + topic + "')"));
    }
    return open.isEmpty();
  }

  private @Nullable String topicOf(LogId id) {
    LogIndex log = listed.getOrDefault(id, node.store().signedLog(id));
    return log == null ? null : log.topic().name;
  }

  /** What retention has dropped here, or has declined as too old, is not lacking unless a group needs it. Neither is what a validator has refused. */
  private RangeSet lackingBatches(LogId id) {
    RangeSet lacking = new RangeSet();
    LogIndex log = listed.get(id);
    if (log == null || TopicMessage.isInternal(log.topic().name)) {
      return lacking;
    }
    for (LogIndex.Listing listing : listingsOf(log).toList()) {
      if (listing.table() == null) {
        RangeSet some = listing.ranges().minus(log.onDisk());
        some.remove(0, Math.max(node.store().floor(log), listing.tooOld()));
        lacking.addAll(some);
        lacking.addAll(listing.ranges().intersect(node.store().writer().toRestore(log)));
      }
      log.topic().tables().stream()
          .filter(table -> listing.serves(table.name()))
          .forEach(table -> lacking.addAll(listing.ranges().minus(table.covered(id))));
    }
    log.refused().keySet().forEach(number -> lacking.remove(number, number));
    return lacking;
  }

  /** What that hub pins is lacking here even if retention has dropped it. */
  private RangeSet lackingFiles(LogId id) {
    if (!content.containsKey(id)) {
      return new RangeSet();
    }
    RangeSet lacking = theirs(id, LogContent::whole)
        .minus(node.contents()
            .with(id, ContentState.EVICTED, ContentState.DROPPED, ContentState.TOO_OLD))
        .minus(isDraining ? new RangeSet() : node.contents().with(id, ContentState.NO_ROOM));
    lacking.addAll(pinned(id));
    // A restored backup may have damaged content, so a drain waits until that is verified.
    return lacking.minus(
        isDraining
            ? node.contents().with(id, ContentState.STORED)
            : node.contents().whole(id));
  }

  /** The files of a log that the hub, if it is being drained, keeps for table values and dead letters. */
  RangeSet pinned(LogId id) {
    return isDraining ? theirs(id, LogContent::pinned) : new RangeSet();
  }

  /** The lacking files that a stored message, a table value or a dead letter refers to. */
  private RangeSet neededFiles(LogId id) {
    RangeSet lacking = lackingFiles(id);
    if (lacking.isEmpty()) {
      return lacking;
    }
    RangeSet needed =
        node.contents().with(id, ContentState.MISSING, ContentState.NO_ROOM, ContentState.DECLINED);
    needed.addAll(Objects.requireNonNull(node.store().disk()).storedMessages(id));
    needed.addAll(pinned(id));
    return lacking.intersect(needed);
  }

  /** For the first logs of the oldest open round, the files that this store has to fetch from that hub. */
  Map<LogId, RangeSet> filesToFetch(int logsMax) {
    Map<LogId, RangeSet> files = new LinkedHashMap<>();
    for (LogId id : lacks.getOrDefault(rounds.peek(), Map.of()).keySet()) {
      RangeSet needed = neededFiles(id);
      if (!needed.isEmpty() && files.size() < logsMax) {
        files.put(id, needed);
      }
    }
    return files;
  }

  /** How many logs the oldest open round waits for. */
  int openLogs() {
    return lacks.getOrDefault(rounds.peek(), Map.of()).size();
  }

  /** What the oldest open round waited for at the last {@link #resolve}, in words; or empty. */
  String lack() {
    return lack;
  }
}
