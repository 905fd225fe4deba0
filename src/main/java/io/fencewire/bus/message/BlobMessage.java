package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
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

  /** To gossip: which other hubs must have the asker's files of a topic too? Answered with {@link GroupHubs}. */
  record AskGroupHubs(String topic, PeerId asker) implements BlobMessage {}

  /** The hubs that have a consumer group for the topic which this hub lacks. */
  record GroupHubs(List<PeerId> hubs) implements BlobMessage {}

  /** The messages that are needed. */
  record Backlog(List<Position> messages) implements BlobMessage {}

  /**
   * A peer's encoded request, for the file service of another JVM. Answered with {@link DirectMessage.Handled}.
   *
   * @param issuer of the certificate on its connection; null if no right depends on it
   */
  record SiblingRequest(PeerId peer, @Nullable PeerId issuer, Bytes body) implements BlobMessage {}
}
