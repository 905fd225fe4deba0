package io.fencewire.api.subscription;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Records what a subscription delivers, so that a later replay can resume after one of its messages. Use it from the subscription's context. */
final class ResumeRecorder {
  private final String topic;
  private final @Nullable SubscriptionStart from;
  private final @Nullable ResumeCache resumes;
  private final DeliverySequencer sequencer;
  private final Predicate<@Nullable Batch> isVoid;
  private @Nullable DeliveryHistory history;

  /** Without a cache it records nothing. */
  ResumeRecorder(
      String topic,
      @Nullable SubscriptionStart from,
      @Nullable ResumeCache resumes,
      DeliverySequencer sequencer,
      Predicate<@Nullable Batch> isVoid) {
    this.topic = topic;
    this.from = from;
    this.resumes = resumes;
    this.sequencer = sequencer;
    this.isVoid = isVoid;
  }

  /** Starts where the subscription was that has delivered the message before this replay. */
  void restore() {
    MessageId after = from == null ? null : from.after();
    if (resumes != null && after != null) {
      sequencer.moveStarts(Objects.requireNonNullElse(resumes.after(topic, after), Map.of()));
    }
  }

  /** Records what a replay is about to deliver. */
  void record(Object next) {
    if (from == null || resumes == null) {
      return;
    }
    if (history == null) {
      Map<LogId, Position> offsets = sequencer.undelivered();
      if (next instanceof QueuedMessage message) {
        offsets.put(
            message.name().log(),
            new Position(message.name().log(), message.batch(), message.name().number()));
      } else if (next instanceof QueuedGap lost) {
        offsets.put(
            lost.gap().log(),
            new Position(lost.gap().log(), lost.batch(), lost.gap().from()));
      }
      history = new DeliveryHistory(offsets, from.after());
    }
    if (next instanceof QueuedMessage message && !isVoid.test(message.source())) {
      history.addMessage(message.name(), message.batch());
    } else if (next instanceof QueuedGap lost) {
      history.addGap(new Position(lost.gap().log(), lost.batch(), lost.gap().to() + 1));
    }
  }

  /** Hands the history to the cache. */
  void save() {
    DeliveryHistory live = sequencer.liveHistory();
    DeliveryHistory ended = live == null ? history : live;
    if (resumes != null && ended != null) {
      resumes.add(topic, ended);
    }
  }

  void clear() {
    history = null;
  }
}
