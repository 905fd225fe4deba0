package io.fencewire.storage.cursor;

import io.fencewire.bus.message.CursorEvent;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The deliveries to one subscriber in one event-loop task, and its backpressure. */
public final class DeliveryQueue {
  /** Bytes that it may have been given and not taken, unless it asks for less. */
  public static final long CREDIT = 1024 * 1024;

  private final Subscribe asked;
  private final BiConsumer<String, Delivery> sender;
  private final List<Delivery.Part> parts = new ArrayList<>();
  private long given;
  private long taken;
  private long sequence;
  private long givenAtReport;
  private boolean isStalled;

  /** The sender gets the subscriber's JVM and a delivery. */
  public DeliveryQueue(Subscribe asked, BiConsumer<String, Delivery> sender) {
    this.asked = asked;
    this.sender = sender;
  }

  /** Whether the subscriber may be given more. */
  public boolean hasCredit() {
    return given - taken < Objects.requireNonNullElse(asked.credit(), CREDIT);
  }

  /** The subscriber has taken this many bytes, in all. */
  public void taken(long bytes) {
    isStalled = bytes <= taken && bytes < givenAtReport;
    givenAtReport = given;
    taken = Math.max(taken, bytes);
  }

  /** Whether the subscriber had messages and took none, between its last two reports. */
  boolean isStalled() {
    return isStalled;
  }

  /** Queues a part. */
  public void add(Delivery.Part part) {
    parts.add(part);
    given += part.batch() == null ? 0 : part.batch().size();
  }

  /** Queues a gap in this topic. */
  public void addGap(String topic, Delivery.Part gap) {
    if (!topic.equals(asked.topic())) {
      add(Delivery.Part.ofEvent(new CursorEvent.GapTopic(topic)));
    }
    add(gap);
  }

  /** Sends what is queued. */
  public void flush() {
    if (!parts.isEmpty()) {
      sender.accept(
          asked.jvm(), new Delivery(asked.id(), asked.attempt(), ++sequence, List.copyOf(parts)));
      parts.clear();
    }
  }
}
