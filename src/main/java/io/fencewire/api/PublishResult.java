package io.fencewire.api;

import io.fencewire.peer.MessageId;

/** A published message, and how many copies it had when the publish completed. */
public final class PublishResult {
  private final MessageId id;
  private final int copies;

  PublishResult(MessageId id, int copies) {
    this.id = id;
    this.copies = copies;
  }

  /** The message's id, which is the same at every node. */
  public MessageId id() {
    return id;
  }

  /**
   * How many other nodes have fsynced it. It is {@link PublishOptions#getCopies}, or down to {@link
   * PublishOptions#getMinCopies} while a replica is down.
   */
  public int copies() {
    return copies;
  }

  @Override
  public String toString() {
    return id + " with " + copies + (copies == 1 ? " copy" : " copies");
  }
}
