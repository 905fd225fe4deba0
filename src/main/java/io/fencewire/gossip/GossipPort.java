package io.fencewire.gossip;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.Delivery;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.WireMessage;

/** What {@link GossipEngine} does to the world. No method calls back in the same turn. */
interface GossipPort {
  /**
   * Writes a message to the other end of a link.
   *
   * @param position that of a batch in the journal, else -1: {@link GossipEngine#refused} names it if
   *     there was no room
   */
  void send(GossipLink link, WireMessage message, long position);

  /** Tells the other end of a link how many bytes of it were taken in, in all: it may send more. */
  void taken(GossipLink link, long bytes);

  /** Checks whether a batch was signed by its author. */
  void verify(Batch batch, Answer<Boolean> answer);

  /** Asks the validator of this topic. */
  void judge(Judge question, Answer<ValidationResult> answer);

  /** Gives a subscriber in this JVM what there is for it. */
  void deliver(String jvm, Delivery delivery);

  /** A batch was accepted. */
  void accepted(Batch batch);

  /** This topic is in use now, and was not lately: it is to have its share of the room there. */
  void use(String topic);

  /** Takes an answer, in a turn of its own. */
  interface Answer<T> {
    void take(T answer, long now);
  }
}
