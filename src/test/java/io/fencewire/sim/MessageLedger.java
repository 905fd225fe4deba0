package io.fencewire.sim;

import io.fencewire.api.Key;
import io.fencewire.api.Message;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** All that a {@link ReplicaSchedule} has published, and the tables that may result from it. */
final class MessageLedger {
  static final int KEYS = 8;

  /** Gives all serial numbers six digits. */
  private static final int SERIAL_BASE = 100_000;

  private static final Comparator<Write> BY_AUTHOR_ORDER =
      (one, other) -> one.id().log().equals(other.id().log())
          ? Long.compare(one.id().number(), other.id().number())
          : LogRunNumber.compare(one.id().log(), one.time, other.id().log(), other.time);
  private static final Comparator<Write> BY_TIME =
      Comparator.<Write>comparingLong(one -> one.time).thenComparing(one -> one.author);

  private final World world;
  private final int scale;
  private final List<Write> writes = new ArrayList<>();

  /** One publish. Its id and time are known once it was seen on a disk or by an application. */
  private static final class Write {
    private final PeerId author;
    private final String topic;
    private final Buffer body;
    private final long calledAt;
    private final List<ClockStep> unseenSteps = new ArrayList<>();
    private @Nullable MessageId id;
    private long time;

    private Write(PeerId author, String topic, Buffer body, long calledAt) {
      this.calledAt = calledAt;
      this.author = author;
      this.topic = topic;
      this.body = body;
    }

    private MessageId id() {
      return Objects.requireNonNull(id);
    }
  }

  /** At this simulated time, a clock has moved forward by so much; back if that is negative. */
  private record ClockStep(long at, long nanos) {}

  MessageLedger(World world, int scale) {
    this.scale = scale;
    this.world = world;
  }

  /**
   * A new body: a serial number, a key, whether that is removed, and padding. Most are JSON, but
   * applications find the fields by their offsets.
   */
  Buffer newBody(PeerId author, String topic) {
    return newBody(author, topic, 20, 500, 1_200);
  }

  /** A body of a fixed size that sets key 1. */
  Buffer newValue(PeerId author, String topic) {
    return newBody(author, topic, 500).setString(0, "{\"key\":1,\"gone\":false");
  }

  private Buffer newBody(PeerId author, String topic, long... paddings) {
    Choices choices = world.choices();
    Buffer body = Buffer.buffer("%s\"key\":%d,\"gone\":%s,\"n\":%d,\"pad\":\"%s\"}"
        .formatted(
            writes.size() % 3 == 2 ? "?" : "{",
            choices.pick(KEYS),
            choices.oneIn(5) ? "true " : "false",
            SERIAL_BASE + writes.size(),
            " ".repeat(scale * (int) choices.among(paddings))));
    writes.add(new Write(author, topic, body, world.now()));
    return body;
  }

  /** A JSON body with this key of one digit. */
  Buffer newBody(PeerId author, String topic, int key, boolean isRemoval) {
    return newBody(author, topic)
        .setString(0, "{\"key\":" + key + ",\"gone\":" + (isRemoval ? "true " : "false"));
  }

  /** Tells bodies apart, also two that were signed under one id. */
  static int serial(Buffer body) {
    return Integer.parseInt(body.getString(26, 32)) - SERIAL_BASE;
  }

  static Key key(Buffer body) {
    return isRemoval(body) ? Key.removed(keyText(body)) : Key.of(keyText(body));
  }

  static String keyText(Buffer body) {
    return body.getString(7, 8);
  }

  static boolean isRemoval(Buffer body) {
    return body.getByte(16) == 't';
  }

  static List<MessageId> ids(Batch batch) {
    List<MessageId> ids = new ArrayList<>(batch.count());
    for (int i = 0; i < batch.count(); i++) {
      ids.add(new MessageId(batch.log(), batch.first() + i));
    }
    return ids;
  }

  static String name(@Nullable MessageId id) {
    return id == null ? "nothing" : id.log() + "#" + id.number();
  }

  void saw(Batch batch) {
    for (int i = 0; i < batch.count() && !batch.topic().startsWith(TopicMessage.OF_NODES); i++) {
      saw(new Message<>(
          new MessageId(batch.log(), batch.first() + i),
          batch.topic(),
          Instant.ofEpochMilli(batch.time()),
          Buffer.buffer(EnvelopeFormat.strip(batch.message(i)))));
    }
  }

  /** D5: a message has one id, and the topic and body with which it was published. */
  void saw(Message<Buffer> message) {
    Write write = writes.get(serial(message.body()));
    if ((write.id != null && !write.id.equals(message.id()))
        || !write.topic.equals(message.topic())
        || !Arrays.equals(write.body.getBytes(), message.body().getBytes())) {
      world.fail("D5", name(message.id()) + " was not published like that");
    }
    write.id = message.id();
    write.time = message.time().toEpochMilli();
  }

  /** Some message of a topic; null if none is known. */
  @Nullable
  MessageId any(String topic) {
    List<Write> known =
        writes.stream().filter(one -> one.id != null && one.topic.equals(topic)).toList();
    return known.isEmpty() ? null : known.get(world.choices().pick(known.size())).id;
  }

  /**
   * Whether a key's value is the fold of all stored messages and any of the others: a table may have
   * applied a message before it was lost. Each author's last message counts, and of those the latest.
   */
  boolean isFold(String topic, String key, @Nullable MessageId value, Set<MessageId> stored) {
    List<Write> all = writes.stream()
        .filter(one -> one.topic.equals(topic) && keyText(one.body).equals(key))
        .toList();
    Map<PeerId, Write> lastStored = new HashMap<>();
    all.stream()
        .filter(one -> stored.contains(one.id))
        .forEach(one -> lastStored.merge(one.author, one, BinaryOperator.maxBy(BY_AUTHOR_ORDER)));
    List<Write> candidates = all.stream()
        .filter(one -> one.id == null
            || BY_AUTHOR_ORDER.compare(one, lastStored.getOrDefault(one.author, one)) >= 0)
        .toList();
    return (value == null && lastStored.isEmpty())
        || candidates.stream()
            .filter(winner -> value == null
                ? isRemoval(winner.body)
                : value.equals(winner.id) && !isRemoval(winner.body))
            .anyMatch(winner -> lastStored.keySet().stream()
                .allMatch(author -> candidates.stream()
                    .anyMatch(other -> other.author.equals(author) && mayBeat(winner, other))));
  }

  private static boolean mayBeat(Write one, Write other) {
    return one.id == null || other.id == null || BY_TIME.compare(one, other) >= 0;
  }

  /** Whether a message was published after this simulated time. */
  boolean isAfter(MessageId id, long time) {
    return writes.stream().anyMatch(one -> one.calledAt > time && id.equals(one.id));
  }

  /** The clock of this batch's author has moved forward by so much while the author is down. */
  void clockSteppedUnseen(Batch batch, long nanos) {
    List<MessageId> ids = ids(batch);
    writes.stream()
        .filter(one -> ids.contains(one.id))
        .forEach(one -> one.unseenSteps.add(new ClockStep(world.now(), nanos)));
  }

  /** How much such steps had added to a message's age at this simulated time. */
  long excessAge(MessageId id, long time) {
    return Math.max(
        0,
        writes.stream()
            .filter(one -> id.equals(one.id))
            .flatMap(one -> one.unseenSteps.stream())
            .filter(step -> step.at() < time)
            .mapToLong(ClockStep::nanos)
            .sum());
  }
}
