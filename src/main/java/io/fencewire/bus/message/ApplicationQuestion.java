package io.fencewire.bus.message;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a node asks the applications that use it. */
public sealed interface ApplicationQuestion extends BusRecord {
  /**
   * Are these messages, which were published together, good? Asked of the topic's validator, and
   * answered with {@link GossipCommand.Judged}.
   *
   * @param log whose they are; of a peer without extensions that passes them on, its own with run 0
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

  /** Is anybody listening here, where there is room for one? Answered with the same. */
  record Knock() implements ApplicationQuestion {}
}
