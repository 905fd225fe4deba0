package io.fencewire.server;

import io.fencewire.bus.message.LinkStatus;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.handshake.HandshakeComputation;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Request;
import io.fencewire.protocol.wire.StreamOpen;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.server.flight.FlightEvent;
import org.jspecify.annotations.Nullable;

/** A peer server's effects other than socket I/O. It never calls back synchronously. */
interface ServerPort {
  /** How long the machine has slept. The server's clock stops meanwhile. */
  default long sleptNanos() {
    return 0;
  }

  /** Opens a socket; {@link PeerServer#opened} or {@link PeerServer#socketClosed} follows. */
  SocketPort dial(ListenAddress address);

  /**
   * Asks the instance that plays this role for the connection to set up its state; {@link
   * PeerServer#prepared} follows, or {@link PeerServer#gone} if there is no such instance, or
   * nothing when it stays silent.
   */
  void prepare(Role role, ServerConnection connection);

  /** Shows an instance all that is entrusted to it, now that there is more. */
  void entrusted(RoleInstance instance);

  /** Tells the roles and the world that a connection is LIVE. */
  void promoted(ServerConnection connection);

  /**
   * Tells the roles, and if it had been announced the world, that a connection is over.
   *
   * @param announced whether {@link #promoted} was said of it
   */
  void ended(ServerConnection connection, boolean announced, Ending ending);

  /** Tells that a proven peer was turned away before it had a token. */
  void abandoned(ServerConnection connection, Ending ending);

  /** Notes that a socket was refused as soon as it was accepted. */
  default void refused(ListenAddress remote, Ending ending) {}

  /** Notes that an inbound connection ended before its peer had proven who it is. */
  void turnedAway(ServerConnection connection, Ending ending);

  /** Notes that two machines seem to use the key of this peer. */
  default void twins(PeerId peer, ListenAddress one, ListenAddress other) {}

  /** Notes that so many refused peers find too few other nodes. */
  default void stranded(int peers) {}

  /** Tells the caller of this dial that it led to a LIVE connection. */
  void dialSucceeded(ServerConnection connection);

  /** Tells the caller of this dial why it led to none. */
  void dialFailed(ServerConnection connection, Ending ending);

  /**
   * Hands a message to the role it concerns. After some for gossip, {@link PeerServer#taken}
   * follows.
   */
  void received(Role role, ServerConnection connection, WireMessage message);

  /** Tells that a peer is unresponsive, or responds again. */
  default void responsiveness(ServerConnection connection) {}

  /** Tells gossip how far its batches have come, and how fast the connection is. */
  default void measured(ServerConnection connection, LinkStatus status) {}

  /**
   * Hands a request that an application alone can answer to one, if there is one; {@link
   * PeerServer#unheard} follows if there is none.
   */
  default void asked(ServerConnection connection, WireMessage request) {}

  /** Hands a peer's request to the handler of its topic; {@link ExchangeRouter#handled} follows. */
  default void requested(ServerConnection connection, Request request) {}

  /** Offers a peer's stream to the node's applications; {@link ExchangeRouter#accepted} or a refusal follows. */
  default void offered(ServerConnection connection, StreamOpen open) {}

  /** Tells an application's end of a stream what the peer's has said. */
  default void say(long end, WireMessage message) {}

  /** Tells an application's end of a stream that the connection is over. */
  default void ended(long end, String why) {}

  /**
   * Asks a sibling to close a connection of its own, because a stronger one of the same peer is
   * alive here.
   *
   * @param deadline on the sibling's clock
   */
  void askToYield(ConnectionToken weaker, PeerConnection stronger, long deadline);

  /**
   * Does the costly part of a step of a handshake, where it holds up nobody; {@link
   * PeerServer#proved} follows, also when there is no room for it.
   */
  void prove(ServerConnection connection, HandshakeComputation proof);

  /**
   * Hands a step of an enrolment to the node's enrolment service; {@link PeerServer#enrolmentReplied} follows.
   *
   * @param applicant null if this node is the applicant
   */
  default void enrolmentStep(ServerConnection connection, @Nullable PeerId applicant, Bytes body) {}

  /** Notes a transition. */
  void became(ServerConnection connection, ConnectionState from, String why);

  /**
   * Notes whatever else happened to a connection; nothing is noted where nobody keeps a recorder.
   *
   * @param connection null if a command met none
   */
  default void note(@Nullable ServerConnection connection, FlightEvent event) {}

  /**
   * Why and how a connection ended.
   *
   * @param why a sentence for people, empty if the reason says it all
   */
  record Ending(CloseReason reason, CloseOrigin origin, String why) {}
}
