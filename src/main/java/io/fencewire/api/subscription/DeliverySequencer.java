package io.fencewire.api.subscription;

import io.fencewire.api.client.DispatchQueue;
import io.fencewire.bus.message.CursorOptions;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.FinishedRuns;
import io.fencewire.bus.message.OffsetArchive;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the batches and gaps of a subscription into queued items: without duplicates, and in the order of each log. It owns the
 * offsets from which the subscription resumes. Use it from the subscription's context.
 */
final class DeliverySequencer {
  /** Logs whose offsets a replay remembers. A log whose offset is evicted would be redelivered. */
  private static final int REPLAY_LOGS_MAX = 1 << 20;

  /** Limits the offsets of a live subscription, and the item ids for deduplication. */
  private static final int REMEMBERED_MAX = 65_536;

  private final @Nullable SubscriptionStart from;
  private final SubscriptionClient feed;
  private final DispatchQueue<Object> waiting;
  private String nextGapTopic;
  private final Map<LogId, Position> positions;
  private final Map<LogId, Position> starts = new BoundedMap<>(REPLAY_LOGS_MAX);
  // For a live subscription: the first message of each log that it has had, or had a gap for.
  private final Map<LogId, Long> firsts = new BoundedMap<>(REMEMBERED_MAX);
  // Ids of received transactions and solutions: several nodes may publish the same one, each in its
  // own log. Null for other topics.
  private final @Nullable Map<Long, MessageId> items;
  private CursorOptions cursor = CursorOptions.NONE;
  private OffsetArchive archive = new OffsetArchive(FinishedRuns.NONE);
  // For From.last: buffers the candidates until the replay has caught up.
  private @Nullable LastMessagesBuffer<Object> newest;

  DeliverySequencer(
      String topic,
      @Nullable SubscriptionStart from,
      SubscriptionClient feed,
      DispatchQueue<Object> waiting) {
    this.from = from;
    this.feed = feed;
    this.waiting = waiting;
    this.nextGapTopic = topic;
    this.positions = new BoundedMap<>(from == null ? REMEMBERED_MAX : REPLAY_LOGS_MAX, true);
    this.newest = from != null && from.last() > 0 ? new LastMessagesBuffer<>(from.last()) : null;
    this.items = TopicMessage.isItem(topic) || TopicSelector.isPattern(topic)
        ? new BoundedMap<>(REMEMBERED_MAX, true)
        : null;
  }

  /** The offsets from which a new attempt subscribes. */
  List<Position> beginAttempt() {
    if (from != null && newest != null) { // publish times of two attempts can't be compared
      newest = new LastMessagesBuffer<>(from.last());
      positions.clear();
      starts.clear();
      if (items != null) {
        items.clear();
      }
    }
    List<Position> offsets = new ArrayList<>();
    firsts.forEach((log, first) -> {
      if (first > 1 && positions.containsKey(log)) {
        offsets.add(new Position(log, 1, first));
      }
    });
    offsets.addAll(positions.values());
    return offsets;
  }

  /** The options of a replay's cursor, with the present start of each log. */
  CursorOptions cursor() {
    return cursor.startingAt(cursor.ageMax(), List.copyOf(starts.values()));
  }

  void setCursor(CursorOptions start) {
    cursor = start;
    archive = new OffsetArchive(start.finished());
    start.starts().forEach(this::moveStart);
  }

  void moveStart(Position start) {
    starts.put(start.log(), start);
  }

  void moveStarts(Map<LogId, Position> moved) {
    starts.putAll(moved);
  }

  void goTo(Collection<Position> offsets) {
    offsets.forEach(offset -> positions.put(offset.log(), offset));
  }

  OffsetArchive archive() {
    return archive;
  }

  /** Names the topic of the gaps that follow. */
  void setGapTopic(String topic) {
    nextGapTopic = topic;
  }

  /** Queues the last messages, if the replay wants only those. */
  void caughtUp() {
    if (newest != null) {
      waiting.addAll(newest.result());
      newest = null;
    }
  }

  void take(Gap gap, @Nullable LogRange batches) {
    LogId log = gap.log();
    positions.computeIfAbsent(log, archive::get);
    Position before = positions.getOrDefault(log, starts.get(log));
    if (from == null) {
      long start = firsts.getOrDefault(log, 0L);
      firsts.merge(log, gap.from(), Math::min);
      if (gap.to() < start) { // the log's start has turned up after later messages
        waiting.add(new QueuedGap(nextGapTopic, gap, 1, null));
        return;
      }
    }
    long first = Math.max(gap.from(), firstWanted(log, before));
    if (first > gap.to()) {
      return;
    }
    long unread = before == null ? 1 : before.batch();
    if (before != null || from != null) { // a live subscriber must not go back to batch 1
      positions.put(log, new Position(log, unread, gap.to() + 1));
    }
    queue(
        new QueuedGap(nextGapTopic, new Gap(log, first, gap.to(), gap.reason()), unread, batches));
  }

  /** Queues a gap for the messages without a verdict that end at this index. */
  private void takeUnjudged(Batch batch, long firstWanted, int last) {
    int first = last;
    while (first > 0 && batch.verdicts().isFailed(first - 1)) {
      first--;
    }
    Gap gap = new Gap(
        batch.log(),
        Math.max(firstWanted, batch.first() + first),
        batch.first() + last,
        Gap.Reason.LOST);
    queue(new QueuedGap(batch.topic(), gap, batch.number(), LogRange.of(batch)));
  }

  private void queue(QueuedGap lost) {
    if (newest != null) {
      newest.addGap(lost, lost.gap().log());
    } else {
      waiting.add(lost);
    }
  }

  /** Queues the wanted messages of a batch. Under a policy each keeps the batch, which may become void. */
  void take(Batch batch, long publishTime, long publishedAt, boolean hasPolicy) {
    Position before = positions.computeIfAbsent(batch.log(), archive::get);
    if (before != null && batch.number() < before.batch()) {
      feed.took(batch.size());
      return; // a duplicate from another instance
    }
    if (before == null && from == null) {
      firsts.merge(batch.log(), batch.first(), Math::min);
    }
    int last = batch.count() - 1;
    long first = firstWanted(batch.log(), before != null ? before : starts.get(batch.log()));
    positions.put(
        batch.log(),
        new Position(
            batch.log(), batch.number() + 1, Math.max(first, batch.first() + batch.count())));
    Instant time = Instant.ofEpochMilli(batch.time());
    Batch judged = hasPolicy ? batch : null;
    for (int i = 0; i <= last; i++) {
      MessageId name = new MessageId(batch.log(), batch.first() + i);
      BodySlice body = batch.message(i, BodySlice::new);
      int bytes = i == last ? batch.size() : 0;
      if (name.number() >= first
          && batch.verdicts().isFailed(i)
          && (i == last || !batch.verdicts().isFailed(i + 1))) {
        takeUnjudged(batch, first, i);
      }
      if (name.number() < first
          || !batch.verdicts().isAccepted(i)
          || isRepeat(batch.topic(), name, body)) {
        feed.took(bytes);
      } else if (newest != null) {
        feed.took(bytes);
        body.detach();
        newest.add(
            new QueuedMessage(
                batch.topic(), name, batch.number(), time, body, 0, judged, publishedAt),
            batch.log(),
            publishTime,
            body.length());
      } else {
        waiting.add(new QueuedMessage(
            batch.topic(), name, batch.number(), time, body, bytes, judged, publishedAt));
      }
    }
  }

  /** Whether another message had this body. A message that is read again is no repeat of itself. */
  private boolean isRepeat(String itemTopic, MessageId name, BodySlice body) {
    if (items == null || !TopicMessage.isItem(itemTopic) || feed.keepsRepeats()) {
      return false;
    }
    MessageId first = items.putIfAbsent(
        TopicMessage.solutionId(Bytes.wrap(body.toArray())) ^ itemTopic.hashCode(), name);
    boolean isRepeat = first != null && !first.equals(name);
    if (isRepeat) {
      feed.countRepeat(itemTopic);
    }
    return isRepeat;
  }

  /** The first message of a log that is neither before the offset nor before the replay's start. */
  private long firstWanted(LogId log, @Nullable Position offset) {
    MessageId after = from == null ? null : from.after();
    return Math.max(
        offset == null ? 0 : offset.message(),
        after != null && after.log().equals(log) ? after.number() + 1 : 0);
  }

  /** Rewinds these logs. Their queued messages are dropped, because they will be redelivered. */
  void rewind(Map<LogId, Position> from) {
    for (Iterator<Object> all = waiting.iterator(); all.hasNext(); ) {
      Object next = all.next();
      LogId log = next instanceof QueuedMessage message
          ? message.name().log()
          : next instanceof QueuedGap lost ? lost.gap().log() : null;
      if (log != null && from.containsKey(log)) {
        feed.took(next instanceof QueuedMessage message ? message.bytes() : 0);
        all.remove();
      }
    }
    positions.putAll(from);
  }

  /** For some logs by topic and id, the offset of its first queued message or gap. */
  Map<LogId, Position> waiting(BiPredicate<String, LogId> isWanted) {
    Map<LogId, Position> first = new LinkedHashMap<>();
    for (Object next : waiting) {
      if (next instanceof QueuedMessage message
          && isWanted.test(message.topic(), message.name().log())) {
        MessageId name = message.name();
        first.putIfAbsent(name.log(), new Position(name.log(), message.batch(), name.number()));
      } else if (next instanceof QueuedGap lost
          && isWanted.test(lost.topic(), lost.gap().log())) {
        first.putIfAbsent(
            lost.gap().log(),
            new Position(lost.gap().log(), lost.batch(), lost.gap().from()));
      }
    }
    return first;
  }

  /** For each log, the offset of its first item that is still queued, or is yet to come. */
  Map<LogId, Position> undelivered() {
    Map<LogId, Position> offsets = new HashMap<>(starts);
    offsets.putAll(positions);
    offsets.putAll(waiting((anyTopic, log) -> true));
    return offsets;
  }

  /** What a live subscription has passed; null for a replay, or if it has had nothing. */
  @Nullable
  DeliveryHistory liveHistory() {
    return firsts.isEmpty() ? null : DeliveryHistory.ofLive(firsts, positions);
  }
}
