package io.fencewire.api;

import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import java.time.Instant;

/**
 * A published message.
 *
 * @param id unique, and the same at every node
 * @param time when it was published, by its author's clock
 * @param <T> the type of the body: bytes, or what the codec of a {@link Topic} has decoded
 */
public record Message<T>(MessageId id, String topic, Instant time, T body) {
  /** The identity of the node that published and signed it. */
  public PeerId author() {
    return id.log().author();
  }

  /**
   * Its sequence number in its author's log of this topic, from 1. A validator sees 0 for a message
   * that this node is publishing: the number is assigned after validation.
   */
  public long number() {
    return id.number();
  }
}
