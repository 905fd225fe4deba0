package io.fencewire.bus.message;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests from a node to its applications. */
public sealed interface ApplicationQuestion extends BusRecord {
  /**
   * Asks the topic's validator to validate messages that were published together; answered with
   * {@link GossipCommand.Judged}.
   *
   * @param log their log; for a peer without extensions that forwards them, its own with run 0
   * @param first the number of the first one; 0 if they have none yet, because they are published
   *     here
   * @param time on the author's clock, in milliseconds since 1970; 0 if it is not known
   * @param from the peer that has sent them, or null if they are published in this node
   */
  record Judge(
      String topic,
      List<Bytes> messages,
      LogId log,
      long first,
      long time,
      @Nullable PeerId from) implements ApplicationQuestion {}

  /**
   * A peer asks for blocks or for the puzzle, which only an application can have. One that takes
   * this on answers with {@link RoleAnswer.Taken}, and sends the answer for the peer with a {@link
   * ServerCommand.Send}.
   *
   * @param nanos for how long the server waits for the answer
   */
  record PeerAsks(ConnectionToken token, PeerId peer, WireMessage request, long nanos)
      implements ApplicationQuestion {}

  /** Probes an address that allows only one consumer. Answered with the same record. */
  record Knock() implements ApplicationQuestion {}
}
