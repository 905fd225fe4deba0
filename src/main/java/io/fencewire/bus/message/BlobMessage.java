package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the file service asks the other parts of its node. */
public sealed interface BlobMessage extends BusRecord {
  /** To gossip: which of these messages does a refusing rule still need? Answered with {@link Backlog}. */
  record AskBacklog(List<Position> messages) implements BlobMessage {}

  /** To gossip: have all readers of a refusing rule handled this removed message? Answered with {@link HandledState}. */
  record AskHandled(String topic, MessageId message) implements BlobMessage {}

  /** False also while a reader has not reported. */
  record HandledState(boolean isHandled) implements BlobMessage {}

  /** To gossip: which other hubs must have the asker's files of a topic too? Answered with {@link Hubs}. */
  record AskGroupHubs(String topic, PeerId asker) implements BlobMessage {}

  /** To gossip: which peers of the configuration store every topic, connected or not? Answered with {@link Hubs}. */
  record AskConfiguredHubs() implements BlobMessage {}

  /** The hubs that were asked for. */
  record Hubs(List<PeerId> hubs) implements BlobMessage {}

  /** The messages that are needed. */
  record Backlog(List<Position> messages) implements BlobMessage {}

  /** To gossip: what do other nodes have of these own files? Answered with {@link FileCopyList}. */
  record AskFileCopies(List<MessageId> files) implements BlobMessage {}

  /** The answers, in the order of the question. */
  record FileCopyList(List<FileCopies> files) implements BlobMessage {}

  /**
   * What other nodes have of one file.
   *
   * @param copies how many have had all of it
   * @param isUncopied whether none of them counts
   * @param partBytes the bytes of the slowest running transfer to a node that counts; else 0
   * @param problem why it gets no copy; or empty
   */
  record FileCopies(int copies, boolean isUncopied, long partBytes, String problem) {
    /** That of a file which is not this node's. */
    public static final FileCopies NONE = new FileCopies(0, false, 0, "");
  }

  /**
   * A peer's encoded request, for the file service of another JVM. Answered with {@link DirectMessage.Handled}.
   *
   * @param issuer of the certificate on its connection; null if no right depends on it
   */
  record SiblingRequest(PeerId peer, @Nullable Issuer issuer, Bytes body) implements BlobMessage {}
}
