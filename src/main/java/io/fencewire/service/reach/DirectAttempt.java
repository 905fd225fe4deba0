package io.fencewire.service.reach;

import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.ListenAddress;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one attempt to replace a relayed connection with a direct one. Both ends run it.
 *
 * <ol>
 *   <li>Each asks the relay where it sees both. The relay tells that only to the second, so the first asks again when
 *       the second's offer has arrived.
 *   <li>Each offers the other the addresses that {@link CandidateRules} allows.
 *   <li>They dial those in turn, the LAN before IPv6, the lower identity first.
 *   <li>They punch.
 * </ol>
 *
 * A step does not wait for the failure of the one before, because that takes a whole dial timeout. The first connection ends
 * the attempt.
 */
final class DirectAttempt {
  /** The delay between two dials. */
  static final long STEP_NANOS = 250_000_000L;

  /** The timeout of the exchange of addresses. */
  static final long EXCHANGE_NANOS = 4_000_000_000L;

  /** How long both ends punch. It covers one retransmission of a SYN. */
  static final long PUNCH_NANOS = 2_500_000_000L;

  private final Port port;
  private final CandidateRules rules;
  private final boolean isFirst;
  private final long allowanceNanos;
  private final @Nullable SocketEnds toRelay;
  private final Queue<Step> steps = new ArrayDeque<>();
  private final Set<String> reasons = new LinkedHashSet<>();
  private Phase phase = Phase.OBSERVING;
  private @Nullable RelayObservation observation;
  private @Nullable DirectOffer theirs;
  private int offered;
  private boolean hasAskedAgain;
  private int openDials;
  private long waitsUntil;

  private enum Phase {
    /** A request to the relay is open. */
    OBSERVING,
    /** The relay waits for the other end. */
    AWAITING_CONSENT,
    /** This end has made its offer. */
    OFFERED,
    /** Both offers are known. */
    CONNECTING,
    /** It has ended. */
    OVER
  }

  private record Step(long at, Runnable dial) {}

  /** The effects of an attempt. None calls back synchronously. */
  interface Port {
    /** Asks the relay; {@link DirectAttempt#observed} or {@link DirectAttempt#notObserved} follows. */
    void observe();

    /** Sends this end's offer. */
    void offer(DirectOffer offer);

    /** Dials an address of the peer; {@link DirectAttempt#connected} or {@link DirectAttempt#dialFailed} follows. */
    void dial(ListenAddress candidate);

    /** Punches; the same follows. */
    void punch(SocketEnds ends, long timeoutNanos);

    /** Reports the result; {@code why} explains a failure. */
    void end(boolean isConnected, String why);
  }

  /**
   * Starts the attempt.
   *
   * @param isFirst whether this end has the lower identity
   * @param toRelay the socket with which this node has dialled the relay; null if there is none, or no relay to ask
   * @param allowanceNanos what a slow link adds to a timeout
   */
  DirectAttempt(
      CandidateRules rules,
      boolean isFirst,
      @Nullable SocketEnds toRelay,
      long allowanceNanos,
      Port port,
      long now) {
    this.rules = rules;
    this.isFirst = isFirst;
    this.toRelay = toRelay;
    this.allowanceNanos = allowanceNanos;
    this.port = port;
    this.waitsUntil = now + EXCHANGE_NANOS + 2 * allowanceNanos;
    if (toRelay == null) {
      notObserved(
          "this node has no TCP connection of its own to a relay that reports addresses", now);
    } else {
      port.observe();
    }
  }

  /** The relay has answered. */
  void observed(RelayObservation answer, long now) {
    if (phase != Phase.OBSERVING) {
      return;
    }
    if (answer.other() != null) {
      observation = answer;
      offer(now);
    } else {
      phase = Phase.AWAITING_CONSENT;
      askAgain(now);
    }
  }

  /** The relay has refused, or has not answered. */
  void notObserved(String why, long now) {
    if (phase == Phase.OBSERVING) {
      reasons.add(why);
      offer(now);
    }
  }

  /** The other end's offer has arrived. */
  void offerReceived(DirectOffer offer, long now) {
    if (theirs == null) {
      theirs = offer;
      if (phase == Phase.AWAITING_CONSENT) {
        askAgain(now);
      } else if (phase == Phase.OFFERED) {
        plan(offer, now);
      }
    }
  }

  private void askAgain(long now) {
    if (theirs != null && theirs.isObserved() && !hasAskedAgain) {
      hasAskedAgain = true;
      phase = Phase.OBSERVING;
      port.observe();
    } else if (theirs != null) {
      reasons.add(
          "the relay does not see the peer's address: the peer may use a proxy, a WebSocket or a gateway");
      offer(now);
    }
  }

  private boolean isOneSite() {
    return observation != null
        && toRelay != null
        && observation.isOneSite()
        && CandidateRules.mayBeRouter(toRelay, observation.own());
  }

  private void offer(long now) {
    List<ListenAddress> own =
        rules.offer(isOneSite(), toRelay == null ? "" : toRelay.local().ip());
    offered = own.size();
    phase = Phase.OFFERED;
    port.offer(new DirectOffer(observation != null, own));
    if (theirs != null) {
      plan(theirs, now);
    }
  }

  /** Both ends know both offers, so they punch at the same time, whichever addresses each has skipped. */
  private void plan(DirectOffer offer, long now) {
    phase = Phase.CONNECTING;
    long at = now + (isFirst ? 0 : offered * STEP_NANOS);
    for (ListenAddress candidate : offer.candidates()) {
      if (rules.mayDial(candidate, isOneSite())) {
        steps.add(new Step(at, () -> port.dial(candidate)));
      }
      at += STEP_NANOS;
    }
    if (isOneSite() && offered + offer.candidates().size() == 0) {
      reasons.add(
          "both ends are behind one router, but neither listens on its LAN; see listen.host and peers.inbound");
    }
    long punchAt = now + (offered + offer.candidates().size()) * STEP_NANOS;
    long timeoutNanos = PUNCH_NANOS + allowanceNanos / 2;
    waitsUntil = offered == 0 ? now : punchAt + timeoutNanos; // the peer may be dialling
    ListenAddress other = observation == null ? null : observation.other();
    if (other != null && toRelay != null) {
      SocketEnds ends = new SocketEnds(toRelay.local(), other);
      if (!offer.isObserved()) {
        reasons.add("the peer got no addresses from the relay");
      } else if (CandidateRules.mayPunch(toRelay, other)) {
        steps.add(new Step(punchAt, () -> port.punch(ends, timeoutNanos)));
      } else {
        reasons.add("the relay sees the peer at an address that this node can't dial");
      }
    }
    wake(now);
  }

  /** A dial or the punch has failed. */
  void dialFailed(String why, long now) {
    openDials--;
    reasons.add(why);
    wake(now);
  }

  /** There is a direct connection, whichever end has made it. */
  void connected() {
    end(true, "");
  }

  /** The time of {@link #deadline} has come. */
  void wake(long now) {
    while (phase == Phase.CONNECTING && !steps.isEmpty() && now - steps.element().at >= 0) {
      openDials++;
      steps.remove().dial.run();
    }
    if (steps.isEmpty() && openDials == 0 && now - waitsUntil >= 0) {
      if (phase != Phase.CONNECTING) {
        reasons.add("the exchange of addresses has timed out");
      }
      end(false, reasons.isEmpty() ? "no address has worked" : String.join("; ", reasons));
    }
  }

  /** When {@link #wake} is due; empty if no timer is needed. Each dial has its own timeout. */
  OptionalLong deadline() {
    if (phase == Phase.OVER || (steps.isEmpty() && openDials > 0)) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(steps.isEmpty() ? waitsUntil : steps.element().at);
  }

  private void end(boolean isConnected, String why) {
    if (phase != Phase.OVER) {
      phase = Phase.OVER;
      port.end(isConnected, why);
    }
  }
}
