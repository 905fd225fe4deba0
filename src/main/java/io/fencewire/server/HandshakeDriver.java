package io.fencewire.server;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.handshake.AuthenticatedPeer;
import io.fencewire.protocol.handshake.Handshake;
import io.fencewire.protocol.handshake.HandshakeComputation;
import io.fencewire.protocol.handshake.HandshakeException;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.EnrolmentMessage;
import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.PolicyMessage;
import io.fencewire.protocol.wire.WireException;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Takes a connection from an open socket to an authenticated peer with a slot.
 * {@link ConnectionPromoter} continues from there.
 */
final class HandshakeDriver {
  private final HandshakeSettings settings;
  private final HandshakeSettings modest;
  private final RandomGenerator random;
  private final ServerOptions.Times times;
  private final AdmissionControl admission;
  private final MemberGate members;
  private final DuplicateConnectionResolver duplicates;
  private final ConnectionPromoter promoter;
  private final ConnectionCloser closer;
  private final MessageSender sender;
  private final ServerPort port;
  private final EnrolmentRelay enrolments;

  HandshakeDriver(
      HandshakeSettings settings,
      RandomGenerator random,
      ServerOptions.Times times,
      AdmissionControl admission,
      MemberGate members,
      DuplicateConnectionResolver duplicates,
      ConnectionPromoter promoter,
      ConnectionCloser closer,
      MessageSender sender,
      ServerPort port) {
    this.settings = settings;
    this.modest = settings.modestly();
    this.random = random;
    this.times = times;
    this.admission = admission;
    this.members = members;
    this.duplicates = duplicates;
    this.promoter = promoter;
    this.closer = closer;
    this.sender = sender;
    this.port = port;
    this.enrolments = new EnrolmentRelay(admission, members, closer, sender, port);
  }

  /** Starts the handshake on an open socket, unless the connection is already closed. */
  void begin(ServerConnection connection, long now) {
    if (!connection.is(ConnectionState.DIALING) || !duplicates.mayBegin(connection, now)) {
      return;
    }
    boolean dialled = connection.direction() == Direction.OUTBOUND;
    ServerConnection displaced = dialled ? null : admission.displaced();
    if (displaced != null) {
      shed(displaced, "displaced by newer handshakes", now);
    }
    connection.deadlines().clear(TimeoutKind.DIAL);
    connection.become(ConnectionState.HANDSHAKING, "socket open");
    connection.opened(now);
    connection.deadlines().set(TimeoutKind.HANDSHAKE, now + timeoutNanos(connection, now));
    connection.begin(members
        .present(connection, dialled && admission.hasEnoughPeers() ? modest : settings)
        .begin(dialled, random));
    write(connection, connection.handshake().opening());
  }

  /** A handshake that has waited for half of its timeout would not end in time, so it is not begun. */
  boolean dequeued(ServerConnection connection, long now) {
    if (now - connection.openedAt() > timeoutNanos(connection, connection.openedAt()) / 2) {
      shed(connection, "the handshake threads are busy", now);
    }
    return connection.is(ConnectionState.HANDSHAKING);
  }

  private void shed(ServerConnection connection, String why, long now) {
    if (connection.socket().isQueued()) {
      admission.refund(connection);
    }
    closer.close(connection, CloseReason.PENDING_FULL, why, now);
  }

  /**
   * The dial and each completed step show the RTT. Bytes that merely trickle in extend nothing. A
   * circuit spans two links of unknown RTT, and only an authenticated peer can open one.
   */
  private long timeoutNanos(ServerConnection connection, long now) {
    long allowance = connection.remote().isThrough()
        ? ServerOptions.Times.EXTENDED_MAX_NANOS
        : Math.max(4 * connection.dialNanos(), 2 * (now - connection.openedAt()));
    return times.nanos(ServerOptions.Time.HANDSHAKE, allowance);
  }

  /** A verdict may wait for the probe of an older connection. */
  private long verdictNanos(ServerConnection connection, long now) {
    return timeoutNanos(connection, now) + DuplicateConnectionResolver.newProbeNanos(times);
  }

  /** Processes the next handshake message, and returns whether there was one. */
  boolean take(ServerConnection connection, long now) throws WireException {
    FrameDecoder stream = connection.received().stream();
    boolean dialled = connection.direction() == Direction.OUTBOUND;
    Handshake instead = dialled ? null : settings.begunInstead(stream, random);
    if (instead != null) {
      connection.begin(instead);
    }
    try {
      Handshake.Taken taken = connection.handshake().take(stream);
      if (taken == null) {
        if (connection.isProven() && connection.membership().owesPolicy()) {
          connection
              .deadlines()
              .set(
                  TimeoutKind.HANDSHAKE,
                  connection.handshakeDueAt() + MemberGate.allowanceNanos(connection));
        }
        return false;
      }
      if (taken.aside() instanceof EnrolmentMessage step) {
        if (connection.direction() == Direction.INBOUND || !closeIfNoMember(connection, now)) {
          enrolments.received(connection, step, now);
        }
        return true;
      }
      if (taken.aside() instanceof PolicyMessage policy) {
        members.received(connection, policy);
        connection.deadlines().set(TimeoutKind.HANDSHAKE, now + verdictNanos(connection, now));
      }
      if (taken.proof() != null
          && checkAdmission(connection.handshake().claimed(), connection, now)) {
        port.prove(connection, members.checking(connection, taken.proof()));
      }
      decideIfComplete(connection, now);
    } catch (HandshakeException e) {
      fail(connection, e, now);
    }
    return true;
  }

  /** The enrolment service has replied; the connection may be closed by now. */
  void enrolmentReplied(ServerConnection connection, Bytes body, long now) {
    enrolments.replied(connection, body, now);
  }

  /** A computation has finished; the connection may be closed by now. */
  void proved(ServerConnection connection, HandshakeComputation.Result result, long now) {
    if (!connection.is(ConnectionState.HANDSHAKING)) {
      return;
    }
    try {
      List<byte[]> answer = connection.handshake().goOn(result);
      checkChannel(connection);
      if (connection.looks() && connection.isProven()) {
        // Without our own proof the other end gives us no slot, and evicts nobody.
        closer.close(connection, CloseReason.LOOKED, "seen", now);
        return;
      }
      if (connection.isProven() && closeIfUnwanted(connection, now)) {
        return; // without our own proof the other end never takes us for connected
      }
      write(connection, answer);
      if (connection.direction() == Direction.OUTBOUND && connection.isProven()) {
        if (!connection.membership().owesPolicy()) {
          members.sendPolicy(connection);
        }
        connection.handshakeDueAt(now + verdictNanos(connection, now));
      } else {
        connection.handshakeDueAt(connection.openedAt() + timeoutNanos(connection, now));
      }
      connection
          .deadlines()
          .set(
              TimeoutKind.HANDSHAKE,
              connection.handshakeDueAt() + MemberGate.allowanceNanos(connection));
    } catch (HandshakeException e) {
      fail(connection, e, now);
      return;
    }
    decideIfComplete(connection, now);
  }

  /**
   * Closes the connection if the identity is not admitted. A claimed identity is checked before any
   * expensive computation.
   */
  private boolean checkAdmission(@Nullable PeerId peer, ServerConnection connection, long now) {
    CloseReason refusal = peer == null ? null : admission.atIdentity(peer, connection, now);
    if (refusal != null) {
      closer.close(connection, refusal, "not admitted", now);
    }
    return refusal == null;
  }

  /** Closes the connection if its peer is not admitted, is too old, or is not the one that we dialled. */
  private boolean closeIfUnwanted(ServerConnection connection, long now) {
    PeerId peer = connection.handshake().proven().peer();
    CloseReason refusal = admission.atName(peer, now);
    String outdated = connection.handshake().outdatedExtensions();
    if (admission.isAnother(peer, connection)) {
      String why = "dialled a different peer than " + peer;
      closer.close(connection, CloseReason.NOT_ADMITTED, why, now);
    } else if (refusal != null) {
      closer.close(connection, refusal, "not admitted", now);
    } else if (outdated != null) {
      members.identify(connection);
      closer.close(connection, CloseReason.OUTDATED_VERSION, outdated, now);
    } else {
      return !connection.membership().owesPolicy() && closeIfNoMember(connection, now);
    }
    return true;
  }

  private boolean closeIfNoMember(ServerConnection connection, long now) {
    String refusal = members.isApplicant(connection) ? null : members.refusal(connection);
    if (refusal != null) {
      closer.close(connection, CloseReason.NOT_ADMITTED, refusal, now);
    }
    return refusal != null;
  }

  private void decideIfComplete(ServerConnection connection, long now) {
    boolean awaitsPolicy =
        connection.direction() == Direction.INBOUND && connection.membership().owesPolicy();
    if (connection.handshake().isComplete() && !awaitsPolicy && members.isApplicant(connection)) {
      enrolments.invite(connection, now);
    } else if (connection.handshake().isComplete()
        && !awaitsPolicy
        && !closeIfNoMember(connection, now)) {
      connection.provenAt(now);
      connection.deadlines().clear(TimeoutKind.HANDSHAKE); // it may have to wait for an older one
      if (connection.direction() == Direction.INBOUND) {
        admission.proven(connection.remote(), connection.openedAt(), now);
      }
      decide(connection, now);
    }
  }

  /** Admits an authenticated peer, refuses it, or makes it wait for another connection. */
  void decide(ServerConnection connection, long now) {
    if (connection.is(ConnectionState.HANDSHAKING) && duplicates.mayProceed(connection, now)) {
      admit(connection, now);
    }
  }

  /** A man in the middle can forward the whole handshake, but can use only its own key for TLS. */
  private static void checkChannel(ServerConnection connection) throws HandshakeException {
    PeerId channel = connection.socket().channelPeer();
    if (channel == null || !connection.isProven()) {
      return;
    }
    PeerId peer = connection.handshake().proven().peer();
    if (!channel.equals(peer)) {
      throw HandshakeException.judged(
          CloseReason.CHANNEL_MISMATCH, "the TLS identity is " + channel + ", not " + peer);
    }
  }

  private void admit(ServerConnection connection, long now) {
    AuthenticatedPeer proven = connection.handshake().proven();
    String refusal = members.refusal(connection);
    if (refusal != null) {
      closer.close(connection, CloseReason.NOT_ADMITTED, refusal, now);
      return;
    }
    if (!checkAdmission(proven.peer(), connection, now)) {
      return;
    }
    closer.release(admission.released(proven.peer(), connection, now), now);
    ServerConnection evicted = admission.evicted(proven.peer(), connection, now);
    if (evicted != null) {
      String why = "its slot went to " + proven.peer();
      closer.close(evicted, CloseReason.EVICTED, why, now);
      admission.recordEviction(connection, now);
    }
    duplicates.admitted(connection, now);
    members.admitted(connection);
    write(connection, connection.handshake().welcome());
    promoter.begin(connection, now);
  }

  private void write(ServerConnection connection, List<byte[]> frames) {
    frames.forEach(frame -> sender.control(connection, frame));
  }

  /** The peer has made a mistake, or has refused us. */
  private void fail(ServerConnection connection, HandshakeException problem, long now) {
    String why = String.valueOf(problem.getMessage());
    closer.close(connection, new ServerPort.Ending(problem.reason(), problem.origin(), why), now);
  }
}
