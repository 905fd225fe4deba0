package io.fencewire.app.crawl;

import io.fencewire.app.crawl.CrawlVisit.State;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The state machine of a crawl. It visits a few addresses concurrently, each at most once, and
 * disconnects as soon as it has the replies.
 */
final class CrawlScheduler {
  /** The reply timeout, from the time the connection is LIVE. */
  static final long REPLY_TIMEOUT_NANOS = 3_000_000_000L;

  /**
   * After this time an unanswered request is retried once. A snarkOS node loses data that arrives
   * together with the last handshake message.
   */
  static final long RETRY_NANOS = 1_000_000_000L;

  /** How long a close may take before its slot goes to another visit. */
  static final long LEAVE_NANOS = 2_000_000_000L;

  /** The limit of connections announced before their dial result; the oldest is evicted. */
  private static final int EARLY_MAX = 2 * CrawlOptions.AT_ONCE_MAX;

  private final CrawlOptions options;
  private final CrawlPort port;
  private final CrawlFrontier frontier;
  private final long until;
  private final Map<DialTarget, CrawlVisit> visits = new LinkedHashMap<>();
  private final Map<ConnectionToken, CrawlVisit> live = new HashMap<>();
  private final Map<ConnectionToken, PeerConnection> early = new BoundedMap<>(EARLY_MAX);
  private boolean stopping;
  private int reached;
  private int unreached;
  private int undecided;

  /** Creates a crawl. Its time limit starts now. */
  CrawlScheduler(CrawlOptions options, CrawlPort port, long now) {
    this.options = options;
    this.port = port;
    this.frontier = new CrawlFrontier(options.limit());
    this.until = now + options.time().toNanos();
    frontier.start(options.starts());
  }

  /** Handles timeouts, and starts visits while slots are free. Call it often. */
  void tick(long now) {
    if (now - until >= 0) {
      end(now);
    }
    for (CrawlVisit visit : List.copyOf(visits.values())) {
      ConnectionToken token = visit.token();
      if (visit.isOverdue(now)) {
        overdue(visit, now);
      } else if (token != null && visit.takeRetry(now)) {
        port.ask(token);
      }
    }
    while (!stopping && visits.size() < options.atOnce()) {
      CrawlTarget lead = frontier.next(now);
      if (lead == null) {
        return;
      }
      visits.put(lead.address(), new CrawlVisit(lead, port, now));
      port.dial(lead.address());
    }
  }

  /** Starts no more visits, closes the open ones, and abandons dials in flight. */
  void end(long now) {
    if (stopping) {
      return;
    }
    stopping = true;
    for (CrawlVisit visit : List.copyOf(visits.values())) {
      if (visit.is(State.ASKING)) {
        leave(visit, now);
      } else if (visit.is(State.DIALING)) {
        undecided++;
        forget(visit, "the crawl has ended");
      }
    }
  }

  /** A dial has ended. */
  void dialled(DialTarget target, DialResult end, long now) {
    CrawlVisit visit = visits.get(target);
    ConnectionToken token = end.token();
    if (visit == null || !visit.is(State.DIALING)) {
      if (token != null) {
        port.leave(token);
      }
    } else if (token == null) {
      found(visit.nobody(end.refusal(), end.detail()));
      forget(visit, "not reached");
    } else if (live.containsKey(token)) {
      found(visit.nobody(
          CloseReason.ALREADY_CONNECTED,
          "it leads to " + live.get(token).target() + ", which is being visited"));
      forget(visit, "the same as another");
    } else {
      visit.live(token, now);
      live.put(token, visit);
      PeerConnection facts = early.remove(token);
      if (facts != null) {
        know(visit, facts, now);
      }
      port.ask(token);
    }
  }

  /** The server announced a connection. This may precede the dial result. */
  void connected(PeerConnection facts, long now) {
    CrawlVisit visit = live.get(facts.token());
    if (visit != null) {
      know(visit, facts, now);
      leaveIfComplete(visit, now);
      return;
    }
    early.put(facts.token(), facts);
  }

  /** A node returned addresses. */
  void told(ConnectionToken token, List<ListenAddress> addresses, long now) {
    ask(token, now, visit -> {
      visit.told(addresses.size());
      frontier.told(visit.target(), visit.resolvedAddress(), addresses);
    });
  }

  /** The round trip to a node is known. */
  void measured(ConnectionToken token, long rttNanos, long now) {
    ask(token, now, visit -> visit.rtt(rttNanos));
  }

  /** A node announced its height and chain. */
  void announced(ConnectionToken token, long height, List<Locator> landmarks, long now) {
    ask(token, now, visit -> visit.chain(height, landmarks));
  }

  /** A connection was closed, by either side. */
  void ended(ConnectionToken token, CloseReason reason) {
    CrawlVisit visit = live.get(token);
    if (visit == null) {
      return;
    }
    if (visit.is(State.ASKING)) {
      found(visit.finding(reason));
    }
    forget(visit, reason.name());
  }

  /** Whether any visit awaits replies, so that polling for measurements is useful. */
  boolean isAsking() {
    return live.values().stream().anyMatch(visit -> visit.is(State.ASKING));
  }

  /** Whether there is nothing left to do. */
  boolean isOver() {
    return visits.isEmpty() && (stopping || frontier.isExhausted());
  }

  /** The current progress. */
  CrawlProgress progress() {
    return new CrawlProgress(reached, unreached, visits.size(), frontier.waiting() + undecided);
  }

  private void ask(ConnectionToken token, long now, Consumer<CrawlVisit> answer) {
    CrawlVisit visit = live.get(token);
    if (visit != null && visit.is(State.ASKING)) {
      answer.accept(visit);
      leaveIfComplete(visit, now);
    }
  }

  private void know(CrawlVisit visit, PeerConnection facts, long now) {
    visit.facts(facts);
    ListenAddress resolvedAddress = visit.resolvedAddress();
    if (visit.target() instanceof HostAddress && resolvedAddress != null) {
      frontier.reached(resolvedAddress, now);
    }
  }

  private void leaveIfComplete(CrawlVisit visit, long now) {
    if (visit.is(State.ASKING) && visit.isComplete(options.blocks())) {
      leave(visit, now);
    }
  }

  private void overdue(CrawlVisit visit, long now) {
    if (visit.is(State.ASKING)) {
      leave(visit, now);
    } else {
      forget(visit, "the end of its connection was not announced");
    }
  }

  private void leave(CrawlVisit visit, long now) {
    ConnectionToken token = visit.token();
    found(visit.finding(null));
    visit.leave(now + LEAVE_NANOS);
    if (token != null) {
      port.leave(token);
    }
  }

  private void found(CrawlResult finding) {
    if (finding instanceof CrawlResult.Node) {
      reached++;
    } else {
      unreached++;
    }
    port.found(finding);
  }

  private void forget(CrawlVisit visit, String why) {
    visit.over(why);
    visits.remove(visit.target());
    ConnectionToken token = visit.token();
    if (token != null) {
      live.remove(token);
    }
  }
}
