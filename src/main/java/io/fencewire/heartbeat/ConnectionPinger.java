package io.fencewire.heartbeat;

import io.fencewire.common.EnumCounters;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.Rtt;
import io.fencewire.protocol.wire.NoncePong;
import io.fencewire.protocol.wire.Pong;
import io.fencewire.protocol.wire.WireMessage;
import org.jspecify.annotations.Nullable;

/**
 * The ping schedule and the round-trip times of one connection generation. A timer drives the next
 * ping, never a Pong: a lost Pong can't end the schedule, and an extra one can't start a second. A
 * heartbeat never closes its connection; only the server applies the idle timeout.
 */
public final class ConnectionPinger {
  /** The state of a heartbeat. */
  public enum State {
    /** Set up; nothing is sent until the connection is LIVE. */
    PREPARED,
    /** No ping is in flight; the timer is armed for the next one. */
    RESTING,
    /** A ping was given to the server, which has not replied yet. */
    ASKED,
    /** The ping is in the connection's queue, and its Pong is awaited. */
    WRITTEN,
    /** The Pong overtook the server's reply: the bus keeps no order between the two. */
    PONG_FIRST,
    /** The timer is gone, and nothing is sent any more. */
    ENDED
  }

  /**
   * After this many pings in a row without a reply from the server the heartbeat ends: a dead
   * server reports no close. A live one lists the connection in its next snapshot.
   */
  static final int UNKNOWN_MAX = 3;

  /** After this many skipped pings in a row one is sent, to keep the RTT current. */
  static final int SKIPS_MAX = 7;

  private final PeerConnection connection;
  private final Lease lease;
  private final PingJitter jitter;
  private final HeartbeatPort port;
  private final EnumCounters<HeartbeatCounter> counts;

  private State state = State.PREPARED;
  private long dueNanos;
  /** When the last ping was due; until there is one, when the connection became LIVE. */
  private long pingedAt;

  private long nonce;
  /** The server's clock, when the ping was written or, in PONG_FIRST, when its Pong came. */
  private long reading;
  /** A plain Pong doesn't say which ping it answers, and an earlier one may still be answered. */
  private boolean ambiguous;

  private long delayNanos;
  private int skips;
  private int skipsBefore;
  private int unknownInRow;
  private @Nullable Rtt rtt;

  ConnectionPinger(
      PeerConnection connection,
      Lease lease,
      PingJitter jitter,
      HeartbeatPort port,
      EnumCounters<HeartbeatCounter> counts) {
    this.connection = connection;
    this.lease = lease;
    this.jitter = jitter;
    this.port = port;
    this.counts = counts;
  }

  ConnectionToken token() {
    return connection.token();
  }

  Lease lease() {
    return lease;
  }

  /** What was measured so far, or null if nothing was. */
  @Nullable
  Rtt rtt() {
    return rtt;
  }

  boolean isEnded() {
    return state == State.ENDED;
  }

  /** Whether a ping is in flight. */
  boolean isOutstanding() {
    return state == State.ASKED || state == State.WRITTEN;
  }

  /** The connection is LIVE: begin. */
  void promoted(long now) {
    if (state == State.PREPARED) {
      become(State.RESTING, now, "promoted");
      pingedAt = now;
      armIn(jitter.firstDelayNanos(connection), now);
    }
  }

  /** The timer fired: one ping, however late it is, and the next one an interval from now. */
  void due(long now) {
    if (state == State.PREPARED || state == State.ENDED) {
      return;
    }
    if (now - dueNanos < 0) {
      port.arm(token(), dueNanos);
      return;
    }
    giveUpLast();
    nonce = jitter.nonce();
    become(State.ASKED, now, "due");
    pingedAt = now;
    // Less than the last delay, or our own last ping would count as traffic.
    long idleNanos = hasNonces() && rtt != null && skips < SKIPS_MAX ? delayNanos / 10 * 9 : 0;
    skipsBefore = skips;
    skips = 0;
    delayNanos = jitter.nextDelayNanos();
    armIn(delayNanos, now);
    counts.add(HeartbeatCounter.PINGS);
    port.ping(new PingCommand(token(), lease, nonce, idleNanos));
  }

  /** Other traffic has proven the link. The next ping is due an interval after that traffic. */
  void skipped(long pingNonce, long idleNanos, long now) {
    if (state == State.ASKED && pingNonce == nonce) {
      unknownInRow = 0;
      skips = skipsBefore + 1;
      counts.add(HeartbeatCounter.PINGS_SKIPPED);
      become(State.RESTING, now, "skipped");
      dueNanos = pingedAt + Math.max(delayNanos / 10, delayNanos - idleNanos);
      port.arm(token(), dueNanos);
    }
  }

  /**
   * The peer has pinged, and expects a ping back. A ping right after ours is itself a reply:
   * otherwise two such nodes would never stop.
   */
  void pinged(long now) {
    if (now - pingedAt >= PingJitter.ECHO_NANOS) {
      hasten(now + jitter.answerDelayNanos(), PingJitter.ANSWERS_NANOS);
    }
  }

  /** Pings early, because there are new blocks to advertise. */
  void news(long now) {
    hasten(now, PingJitter.NEWS_NANOS);
  }

  /** Handles the server's reply for the ping with this nonce. */
  void answered(long pingNonce, Outcome outcome, long answerReading, long now) {
    if (state == State.ENDED) {
      return;
    }
    unknownInRow = outcome == Outcome.UNKNOWN ? unknownInRow + 1 : 0;
    if (outcome == Outcome.STALE) {
      counts.add(HeartbeatCounter.STALE);
      end(now, "stale");
    } else if (unknownInRow >= UNKNOWN_MAX) {
      counts.add(HeartbeatCounter.ABANDONED);
      end(now, "no reply from its server");
    } else if (pingNonce == nonce && (state == State.ASKED || state == State.PONG_FIRST)) {
      if (outcome == Outcome.WRITTEN) {
        written(answerReading, now);
      } else {
        notWritten(outcome, now);
      }
    }
  }

  /** The peer sent something that should be the Pong. */
  void received(WireMessage message, long pongReading, long now) {
    boolean beforeItsPing = state == State.WRITTEN && pongReading - reading < 0;
    if (!isOutstanding() || beforeItsPing || !answersThePing(message)) {
      counts.add(HeartbeatCounter.PONGS_REFUSED);
    } else if (state == State.WRITTEN) {
      pong(pongReading - reading, now);
    } else {
      reading = pongReading;
      become(State.PONG_FIRST, now, "pong before the server's reply");
    }
  }

  /** Cancels the timer; nothing is sent afterwards. */
  void end(long now, String why) {
    if (state != State.ENDED) {
      port.disarm(token());
      become(State.ENDED, now, why);
    }
  }

  private void written(long writtenReading, long now) {
    if (state == State.PONG_FIRST && reading - writtenReading >= 0) {
      pong(reading - writtenReading, now);
      return;
    }
    if (state == State.PONG_FIRST) {
      // it came in before our ping went out, so it was the answer to nothing or to an older one
      counts.add(HeartbeatCounter.PONGS_REFUSED);
    }
    reading = writtenReading;
    become(State.WRITTEN, now, "written");
  }

  private void notWritten(Outcome outcome, long now) {
    counts.add(HeartbeatCounter.PINGS_UNSENT);
    if (state == State.PONG_FIRST) {
      counts.add(
          outcome == Outcome.UNKNOWN ? HeartbeatCounter.PONGS : HeartbeatCounter.PONGS_REFUSED);
    } else {
      ambiguous |= outcome == Outcome.UNKNOWN;
    }
    become(State.RESTING, now, outcome.name());
  }

  private void pong(long sampleNanos, long now) {
    counts.add(HeartbeatCounter.PONGS);
    become(State.RESTING, now, "pong");
    if (ambiguous && !hasNonces()) {
      // Karn's rule: what may be the answer to an older ping is no measure of this one
      ambiguous = false;
      return;
    }
    Rtt known = rtt;
    rtt = known == null ? Rtt.first(sampleNanos) : known.next(sampleNanos);
    port.measured(token(), rtt);
  }

  private void giveUpLast() {
    if (isOutstanding()) {
      counts.add(HeartbeatCounter.MISSED);
      ambiguous = true;
    } else if (state == State.PONG_FIRST) {
      counts.add(HeartbeatCounter.PONGS);
    }
  }

  private boolean answersThePing(WireMessage message) {
    return hasNonces()
        ? message instanceof NoncePong pong && pong.nonce() == nonce
        : message instanceof Pong;
  }

  private boolean hasNonces() {
    return connection.traits().hasExtensions();
  }

  /** Moves the next ping forward to that time, but keeps the spacing from the last one. */
  private void hasten(long at, long spacingNanos) {
    long earliest = pingedAt + spacingNanos;
    long due = earliest - at > 0 ? earliest : at;
    if (state != State.PREPARED && state != State.ENDED && due - dueNanos < 0) {
      dueNanos = due;
      port.arm(token(), dueNanos);
    }
  }

  private void armIn(long delayNanos, long now) {
    dueNanos = now + delayNanos;
    port.arm(token(), dueNanos);
  }

  private void become(State next, long now, String why) {
    assert state != State.ENDED : "ENDED is final; asked for " + next + ": " + why;
    state = next;
    port.became(token(), next, now, why);
  }
}
