package io.fencewire.server;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.EnrolmentMessage;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.WireException;

/**
 * Passes the steps of an enrolment between a handshake and the node's enrolment service. Such a connection never leaves its
 * handshake, so no role and no application sees an applicant.
 */
record EnrolmentRelay(
    AdmissionControl admission,
    MemberGate members,
    ConnectionCloser closer,
    MessageSender sender,
    ServerPort port) {
  /** The time for the application to arrive, and that for the answer to leave. */
  private static final long STEP_NANOS = 5_000_000_000L;

  /** The time for the enroller's answer. */
  private static final long ANSWER_NANOS = 10_000_000_000L;

  /** The node's enrolment service has a second less, so that its timeout still reaches the applicant. */
  static final long SERVICE_MILLIS = ANSWER_NANOS / 1_000_000 - 1_000;

  /** How far an enrolment is. */
  enum Phase {
    NONE,
    INVITED,
    APPLIED,
    ANSWERED
  }

  /** An applicant has authenticated. */
  void invite(ServerConnection connection, long now) {
    if (connection.membership().enrolment() != Phase.NONE) {
      return;
    }
    ServerConnection surplus = admission.surplusApplicant(connection);
    if (surplus != null) {
      closer.close(surplus, CloseReason.PENDING_FULL, "too many applicants are waiting", now);
    }
    if (connection.is(ConnectionState.HANDSHAKING)) {
      admission.proven(connection.remote(), connection.openedAt(), now);
      members.sendPolicy(connection);
      write(connection, Bytes.EMPTY);
      enter(connection, Phase.INVITED, now + STEP_NANOS + MemberGate.allowanceNanos(connection));
    }
  }

  /** The peer has sent a step. A responder has been judged before. */
  void received(ServerConnection connection, EnrolmentMessage message, long now)
      throws WireException {
    Phase phase = connection.membership().enrolment();
    boolean isEmpty = message.body().size() == 0;
    if (connection.direction() == Direction.INBOUND && phase == Phase.INVITED && !isEmpty) {
      enter(connection, Phase.APPLIED, now + ANSWER_NANOS);
      port.enrolmentStep(connection, connection.handshake().proven().peer(), message.body());
    } else if (connection.direction() == Direction.OUTBOUND && phase == Phase.NONE && isEmpty) {
      enter(connection, Phase.INVITED, now + STEP_NANOS);
      port.enrolmentStep(connection, null, Bytes.EMPTY);
    } else if (connection.direction() == Direction.OUTBOUND && phase == Phase.APPLIED && !isEmpty) {
      leave(connection, now); // first, so that the grant ends the backoff of this dial
      port.enrolmentStep(connection, null, message.body());
    } else {
      throw new WireException("a step of an enrolment was received out of turn");
    }
  }

  /** The enrolment service has replied with an application or an answer, or with nothing. */
  void replied(ServerConnection connection, Bytes body, long now) {
    if (!connection.is(ConnectionState.HANDSHAKING)) {
      return;
    }
    if (body.size() == 0) {
      leave(connection, now);
      return;
    }
    write(connection, body);
    boolean isOwn = connection.direction() == Direction.OUTBOUND;
    if (isOwn) {
      connection.membership().application(body);
    }
    enter(
        connection,
        isOwn ? Phase.APPLIED : Phase.ANSWERED,
        now + STEP_NANOS + (isOwn ? ANSWER_NANOS : 0));
  }

  /** It sends no reason, because the peer would take that for a refusal of itself. */
  private void leave(ServerConnection connection, long now) {
    closer.close(
        connection,
        new ServerPort.Ending(
            CloseReason.NOT_ADMITTED,
            CloseOrigin.SOCKET,
            "an applicant gets no connection before its enrolment"),
        now);
  }

  private static void enter(ServerConnection connection, Phase phase, long deadline) {
    connection.membership().enrolment(phase);
    connection.deadlines().set(TimeoutKind.HANDSHAKE, deadline);
  }

  private void write(ServerConnection connection, Bytes body) {
    sender.control(connection, Frame.encode(new EnrolmentMessage(body)));
  }
}
