package io.fencewire.api;

import io.fencewire.peer.MessageId;

/** A file that this node has published. */
public final class PublishedFile {
  private final MessageId id;
  private final FileReference reference;
  private final int copies;

  PublishedFile(MessageId id, FileReference reference, int copies) {
    this.id = id;
    this.reference = reference;
    this.copies = copies;
  }

  /** The id of the reference's message. */
  public MessageId id() {
    return id;
  }

  /** The reference, as subscribers get it. */
  public FileReference reference() {
    return reference;
  }

  /** How many other nodes have fsynced the reference and the content; 0 if the publish has waited for none. */
  public int copies() {
    return copies;
  }

  @Override
  public String toString() {
    return reference + " with " + copies + (copies == 1 ? " copy" : " copies");
  }
}
