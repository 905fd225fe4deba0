package io.fencewire.bus.message;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Lease;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Commands from a role or an application to a server. Commands about a connection carry its token,
 * a lease (or {@link Lease#NONE}) and a deadline in the server's own monotonic clock; commands
 * about a peer carry only the deadline.
 */
public sealed interface ServerCommand extends BusRecord {

  /** Writes a message to one connection; answered with an {@link ServerAnswer.Answer}. */
  record Send(ConnectionToken token, Lease lease, long deadline, WireMessage message)
      implements ServerCommand {}

  /**
   * All that gossip has for one server in one turn, in its order. It is not answered: what can't be
   * written is named in the next {@link RoleMessage.Arrivals}.
   *
   * @param taken how many bytes of gossip were taken in from these connections, in all
   */
  record Writes(List<Write> all, Map<ConnectionToken, Long> taken, long deadline)
      implements ServerCommand {}

  /**
   * One message for several connections.
   *
   * @param position its position in gossip's batch cache; negative for a control message
   */
  record Write(List<Target> targets, WireMessage message, long position) {}

  /** A connection, and the right to write to it. */
  record Target(ConnectionToken token, Lease lease) {}

  /**
   * Writes the ping that suits this peer: with the nonce where it has the extension, else a plain
   * one; answered with an {@link ServerAnswer.Answer}.
   *
   * @param idleNanos the ping is skipped, as BUSY, after traffic in both directions within this time
   */
  record SendPing(ConnectionToken token, Lease lease, long deadline, long nonce, long idleNanos)
      implements ServerCommand {}

  /** Closes one generation; answered with an {@link ServerAnswer.Answer}. */
  record CloseConnection(ConnectionToken token, long deadline, CloseReason reason)
      implements ServerCommand {
    /** Up to this age of a connection, a server refuses a rotation that would cut the peer's request or stream. */
    public static final long PEERS_USE_NANOS = 600_000_000_000L;
  }

  /**
   * Dials an address, or the current addresses of a host name one after the other; answered with a
   * {@link ServerAnswer.ConnectAnswer} once it is LIVE or has failed.
   *
   * @param looks whether it is a probe, which closes with {@link CloseReason#LOOKED} as soon as the
   *     peer has authenticated, and takes no slot there
   */
  record Connect(
      DialTarget target,
      long deadline,
      boolean looks,
      @Nullable PeerId expected) implements ServerCommand {
    /** Accepts whichever peer is there. */
    public Connect(DialTarget target, long deadline, boolean looks) {
      this(target, deadline, looks, null);
    }
  }

  /**
   * Closes, in this turn, whatever this identity holds, and refuses it for a while (nanoseconds);
   * answered with an {@link ServerAnswer.Answer}.
   */
  record Ban(PeerId peer, long nanos, long deadline) implements ServerCommand {}

  /**
   * Closes this connection, because the same peer has a stronger one on another server of the node,
   * whose owner says this and knows that one to be alive; answered with an {@link
   * ServerAnswer.Answer}.
   */
  record Yield(ConnectionToken token, PeerConnection stronger, long deadline)
      implements ServerCommand {}

  /**
   * From now on, and for a while, Pings say that the node has these blocks; answered with {@link
   * ServerAnswer.BlocksTold}.
   *
   * @param blocks null if there is no application any more that has any
   */
  record TellBlocks(@Nullable AleoBlockLocators blocks, long deadline) implements ServerCommand {}

  /**
   * Asks a peer something; answered with a {@link ServerAnswer.Replied}.
   *
   * @param call the same when it is tried again
   * @param deadline until then the answer is waited for
   */
  record Ask(PeerId peer, String topic, long call, Bytes body, long deadline)
      implements ServerCommand {}

  /**
   * Opens a stream to a peer; answered with a {@link ServerAnswer.Opened}.
   *
   * @param end where the application's end listens, in this JVM
   */
  record Open(PeerId peer, String topic, long end, long deadline) implements ServerCommand {}

  /** Frames from an application's end of a stream to the peer's; it is not answered. */
  record Say(ConnectionToken token, List<WireMessage> messages) implements ServerCommand {}

  /** Asks for a {@link RoleMessage.Snapshot} of all connections as an answer, without leases. */
  record Inspect() implements ServerCommand {}

  /** Asks for a snapshot that has only the connections to these peers. */
  record InspectPeers(List<PeerId> peers) implements ServerCommand {}

  /**
   * An instance of a role is there: said at its start, and again and again after that. A server
   * that has not heard of it yet may entrust connections to it. Published to all servers, not
   * answered.
   *
   * @param store what an instance of gossip can store; absent for the other roles
   */
  record Hello(RoleInstance instance, StoreCondition store) implements ServerCommand {}

  /** An instance of a role stops. Published to all servers, not answered. */
  record Bye(RoleInstance instance) implements ServerCommand {}

  /** Closes every connection, accepts and dials no more; answered when all are gone. */
  record Drain() implements ServerCommand {}

  /** Asks what the server counts; answered with {@link ServerAnswer.ServerStats}. */
  record AskStats() implements ServerCommand {}

  /** Asks what its connections carry; answered with {@link ServerAnswer.LoadsAnswer}. */
  record AskLoads() implements ServerCommand {}

  /** Asks whether it may get a peer; answered with {@link ServerAnswer.HandshakesAnswer}. */
  record AskHandshakes() implements ServerCommand {}

  /** Asks whether a long frame of this peer is arriving; answered with {@link ServerAnswer.ProgressAnswer}. */
  record AskProgress(PeerId peer) implements ServerCommand {}

  /** Asks for the addresses of a connection's socket; answered with {@link ServerAnswer.EndsAnswer}. */
  record AskEnds(ConnectionToken token) implements ServerCommand {}

  /**
   * Asks which commands it has refused lately; answered with {@link ServerAnswer.RefusalsAnswer}.
   */
  record AskRefusals() implements ServerCommand {}

  /** Asks what its flight recorder holds; answered with {@link ServerAnswer.FlightAnswer}. */
  record AskFlight() implements ServerCommand {}
}
