package io.fencewire.api.reader;

import io.fencewire.api.Message;
import io.fencewire.api.subscription.BodySlice;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderCommand.AddLetter;
import io.fencewire.bus.message.ReaderMessage.ReaderPosition;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The subscription of a durable reader. It turns messages and gaps into items, knows whether one has expired or become void, and pauses and
 * rewinds. Use it from the reader's context.
 */
final class ReaderSource {
  private final MessageSubscription<Buffer> stream;
  private final ReaderHandler<?> handler;
  private final DeadLetterFilter filter;
  private boolean isPaused;

  ReaderSource(NodeBus bus, MessageSubscription<Buffer> stream, ReaderHandler<?> handler) {
    this.stream = stream;
    this.handler = handler;
    this.filter = new DeadLetterFilter(bus.policy());
  }

  /** Starts at the stored offsets. */
  void start(Bookmark bookmark, ReaderPosition position, Consumer<ReaderItem<BodySlice>> taker) {
    Set<LogId> begun = position.offsets().stream().map(Position::log).collect(Collectors.toSet());
    stream.goTo(position.offsets());
    stream.startAt(position.start(), bookmark::moveStart, bookmark::foundStart);
    stream.topicGapHandler((topic, gap) -> {
      ReaderItem<BodySlice> item = new ReaderItem<>(keyOf(topic, gap.log()), gap, stream.batch());
      item.batches = stream.gapBatches();
      taker.accept(item);
    });
    stream.setReader(message -> {
      ReaderItem<BodySlice> item = new ReaderItem<>(
          keyOf(message.topic(), message.id().log()),
          message,
          message.body().length(),
          stream.batch());
      EnvelopeFormat.Head head = message.body().head();
      item.key = handler.dispatch().isKeyed()
          ? Objects.requireNonNullElse(head.get(EnvelopeFormat.KEY), "")
          : "";
      item.timeToLiveMillis =
          EnvelopeFormat.timeToLiveMillis(head.get(EnvelopeFormat.TIME_TO_LIVE));
      item.source = stream.source();
      item.publishedAt = stream.publishedAt();
      if (stream.archive().isBehindHorizon(message.id().log(), message.time().toEpochMilli())
          && !begun.contains(message.id().log())) {
        item.deadLetter = new Letter.Status(
            Letter.Reason.LATE,
            "its run is behind the compaction horizon, and may have been handled",
            0,
            handler.policy().retriesLate());
      }
      taker.accept(item);
    });
  }

  private AuthorTopic keyOf(String topic, LogId log) {
    return new AuthorTopic(log.author(), topic.equals(handler.topic()) ? "" : topic);
  }

  boolean isExpired(ReaderItem<BodySlice> item) {
    return item.timeToLiveMillis > 0
        && stream.expiry().ageMillis(item.publishedAt) >= item.timeToLiveMillis;
  }

  /** Whether its messages can become void. */
  boolean isRevocable() {
    return filter.isPrivate();
  }

  boolean isVoid(ReaderItem<BodySlice> item) {
    return item.proof == null
        ? stream.isVoid(item.source)
        : filter.isVoid(item.author, item.proof, handler.topic());
  }

  /** The check of {@link #isVoid} for later. It does not change when the item is compacted. */
  BooleanSupplier voidCheck(ReaderItem<BodySlice> item) {
    Batch source = item.source;
    Letter.Proof proof = item.proof;
    return () ->
        proof == null ? stream.isVoid(source) : filter.isVoid(item.author, proof, handler.topic());
  }

  /** The command that stores a message as a dead letter. */
  AddLetter toLetter(ReaderItem<BodySlice> item, Message<BodySlice> message, Letter.Status status) {
    return new AddLetter(
        message.id(),
        item.first().batch(),
        message.time().toEpochMilli(),
        Bytes.wrap(message.body().toArray()),
        status,
        stream.expiry().ageMillis(item.publishedAt),
        item.author.topic(),
        item.proof != null ? item.proof : filter.proofOf(item.source));
  }

  /** How long a message still lives; 0 for a gap. */
  long remainingMillis(ReaderItem<BodySlice> item) {
    return item.message == null
        ? 0
        : stream.expiry().remainingMillis(item.message.body().toBuffer(), item.publishedAt);
  }

  /** A message that others have overtaken keeps only its own body, and the proof of its batch. */
  void compact(ReaderQueue<BodySlice> queue) {
    if (queue.needsCompaction()) {
      IdentityHashMap<Batch, Letter.@Nullable Proof> proofs = new IdentityHashMap<>();
      queue.compact(item -> {
        if (item.message != null) {
          item.message.body().detach();
        }
        if (item.source != null) {
          item.proof = proofs.computeIfAbsent(item.source, filter::proofOf);
          item.source = null;
        }
      });
    }
  }

  boolean isPaused() {
    return isPaused;
  }

  void pause() {
    isPaused = true;
    stream.pause();
  }

  void resume() {
    isPaused = false;
    stream.resume();
  }

  /** Reads these authors again from their offsets, with what the subscription has queued for them. */
  void rewind(Map<AuthorTopic, Map<LogId, Position>> rewinds) {
    Map<LogId, Position> from =
        stream.waiting((topic, log) -> rewinds.containsKey(keyOf(topic, log)));
    rewinds.values().forEach(from::putAll);
    stream.readAgain(from);
  }

  Future<Void> cancel() {
    return stream.cancel();
  }
}
