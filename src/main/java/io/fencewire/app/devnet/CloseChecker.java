package io.fencewire.app.devnet;

import io.fencewire.app.devnet.AuditedConnection.Close;
import io.fencewire.app.devnet.AuditedConnection.End;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.server.ServerOptions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that a close is explained: both ends must report it, agree, and give a reason that occurs
 * in a healthy network. Otherwise it checks whether machine lag accounts for it.
 *
 * @param shutdownAt when the devnet began to shut down
 * @param rival whether the same two nodes had another connection at the same time
 * @param circuitEnded whether its relay circuit had a reason to end: the relay lost one of the two
 *     ends, or the dial was cancelled
 * @param machine the machine's lag over time
 */
record CloseChecker(long shutdownAt, boolean rival, boolean circuitEnded, MachineLag machine) {
  /** The effects of machine lag on a connection between correct nodes. */
  enum Excuse {
    /** One end said why it closes, and the other found the socket closed before it read that. */
    LOST_GOODBYE,
    /** The handshake timed out. */
    SLOW_HANDSHAKE
  }

  private static final ServerOptions.Times TIMES =
      ServerOptions.at(new ListenAddress("127.0.0.1", 0)).times();

  /** How long an end that closes gives the other to read why. */
  private static final long FLUSH_NANOS = TIMES.flush().toNanos();

  private static final long HANDSHAKE_NANOS = TIMES.handshake().toNanos();

  private static final Set<CloseReason> DUPLICATE = EnumSet.of(
      CloseReason.TIE_BREAK,
      CloseReason.SUPERSEDED,
      CloseReason.ALREADY_CONNECTED,
      CloseReason.ALREADY_CONNECTING);

  private static final Set<CloseReason> SLOT_FREED =
      EnumSet.of(CloseReason.ROTATION, CloseReason.SURPLUS, CloseReason.EVICTED);

  /** Why it is not explained; empty if it is. */
  Optional<String> objection(AuditedConnection session) {
    if (isAttemptCutShort(session) || isCutWithCircuit(session)) {
      return Optional.empty();
    }
    if (session.ends().size() < 2) {
      return isAttemptGivenUp(session) ? Optional.empty() : Optional.of("only one end tells it");
    }
    End one = session.ends().get(0);
    End other = session.ends().get(1);
    if (one.close() == null || other.close() == null) {
      return Optional.of("the other end never noticed");
    }
    return one.close().isOwn() && other.close().isOwn()
        ? objectionToBoth(one.close(), other.close())
        : objectionToOne(one.close(), other.close());
  }

  /**
   * Whether the dialer gave up, for a valid reason, before the other end had authenticated it. Only
   * the dialer can report such a connection, and it was never LIVE.
   */
  private boolean isAttemptGivenUp(AuditedConnection session) {
    Close close = session.ends().get(0).close();
    return !session.wasLive()
        && close != null
        && close.isOwn()
        && (close.reason() == CloseReason.LOOKED || objectionTo(close).isEmpty());
  }

  /** Whether its circuit ended, and each end says so or had a good reason of its own. */
  private boolean isCutWithCircuit(AuditedConnection session) {
    return circuitEnded
        && session.ends().stream()
            .map(End::close)
            .allMatch(close -> close != null
                && (close.origin() == CloseOrigin.SOCKET || objectionTo(close).isEmpty()));
  }

  /** Whether one end shut down while the other was still shaking hands: it was LIVE nowhere. */
  private boolean isAttemptCutShort(AuditedConnection session) {
    return !session.wasLive()
        && session.ends().stream()
            .map(End::close)
            .anyMatch(close -> close != null && isShutdown(close));
  }

  private Optional<String> objectionToBoth(Close one, Close other) {
    if (!machine.isSameMoment(one.at(), other.at())) {
      return Optional.of("each end closed it for itself, at different times");
    }
    return objectionTo(one).or(() -> objectionTo(other));
  }

  private Optional<String> objectionToOne(Close one, Close other) {
    Close own = one.isOwn() ? one : other;
    Close told = one.isOwn() ? other : one;
    if (!own.isOwn()) {
      return Optional.of("neither end closed it");
    }
    if (told.origin() != CloseOrigin.PEER) {
      return Optional.of("the other end was not told why");
    }
    if (own.reason() != told.reason() && !areBothDuplicate(own, told)) {
      return Optional.of("the ends give different reasons");
    }
    return objectionTo(own);
  }

  private static boolean areBothDuplicate(Close one, Close other) {
    return DUPLICATE.contains(one.reason()) && DUPLICATE.contains(other.reason());
  }

  private boolean isShutdown(Close close) {
    return close.reason() == CloseReason.SHUTDOWN && close.at() >= shutdownAt;
  }

  private Optional<String> objectionTo(Close close) {
    CloseReason reason = close.reason();
    if (SLOT_FREED.contains(reason)) {
      return Optional.empty();
    }
    if (reason == CloseReason.SHUTDOWN) {
      return isShutdown(close) ? Optional.empty() : Optional.of("nobody was shutting down");
    }
    if (DUPLICATE.contains(reason)) {
      return rival ? Optional.empty() : Optional.of("there was no other connection of this pair");
    }
    return Optional.of(reason + " is no reason of a healthy network");
  }

  /** The effect of lag that explains an otherwise unexplained close; empty if there is none. */
  Optional<Excuse> excuse(AuditedConnection session) {
    List<Close> closes = new ArrayList<>();
    for (End end : session.ends()) {
      Close close = end.close();
      if (close == null) {
        return Optional.empty();
      }
      closes.add(close);
    }
    long first = closes.stream().mapToLong(Close::at).min().orElseThrow();
    long last = closes.stream().mapToLong(Close::at).max().orElseThrow();
    if (isGoodbyeLost(closes) && machine.loops().within(first - FLUSH_NANOS, last) > 0) {
      return Optional.of(Excuse.LOST_GOODBYE);
    }
    long late = machine.loops().within(first - HANDSHAKE_NANOS, last)
        + machine.handshakes().within(first - HANDSHAKE_NANOS, last);
    return isHandshakeSlow(session, closes) && late > 0
        ? Optional.of(Excuse.SLOW_HANDSHAKE)
        : Optional.empty();
  }

  /**
   * One end closed it as it may, and the other has seen nothing but the end of the socket, at least
   * as much later as the first one waits for its goodbye to be read.
   */
  private boolean isGoodbyeLost(List<Close> closes) {
    if (closes.size() < 2) {
      return false;
    }
    Close said = closes.get(isInOrder(closes.get(0)) ? 0 : 1);
    Close unheard = closes.get(said.equals(closes.get(0)) ? 1 : 0);
    long heardLate = machine.hearing().within(said.at() - FLUSH_NANOS, said.at());
    return isInOrder(said)
        && unheard.origin() == CloseOrigin.SOCKET
        && unheard.at() - said.at() + heardLate >= FLUSH_NANOS;
  }

  /**
   * One end gave the handshake up because it took too long. The other says what it was told, or
   * that the socket ended, or had a good reason of its own. If only one end knew who the other is,
   * the other may have given up, and only it can tell.
   */
  private boolean isHandshakeSlow(AuditedConnection session, List<Close> closes) {
    boolean gaveUp = (closes.size() == 1 && !session.wasLive())
        || closes.stream().anyMatch(close -> close.reason() == CloseReason.HANDSHAKE_TIMEOUT);
    return gaveUp
        && closes.stream()
            .allMatch(close -> close.reason() == CloseReason.HANDSHAKE_TIMEOUT
                || close.reason() == CloseReason.NO_REASON_GIVEN
                || close.origin() == CloseOrigin.SOCKET
                || isInOrder(close));
  }

  private boolean isInOrder(Close close) {
    return close.isOwn() && objectionTo(close).isEmpty();
  }
}
