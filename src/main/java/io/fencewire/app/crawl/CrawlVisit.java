package io.fencewire.app.crawl;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerConnection;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of a visit to one address, and the facts collected so far. */
final class CrawlVisit {
  /** Where a visit is. */
  enum State {
    /** The dial or the handshake is in progress. */
    DIALING,
    /** The connection is LIVE; the node was asked for addresses, and is pinged. */
    ASKING,
    /** The result is reported, and the connection is closing. */
    LEAVING,
    /** The visit has no connection any more. */
    OVER
  }

  private final CrawlTarget lead;
  private final CrawlPort port;
  private final long begunAt;
  private State state = State.DIALING;
  private long dueAt;
  private long askAgainAt;
  private boolean askedAgain;
  private long connectNanos;
  private @Nullable ConnectionToken token;
  private @Nullable PeerConnection facts;
  private @Nullable Long height;
  private List<Locator> landmarks = List.of();
  private @Nullable Long rttNanos;
  private @Nullable Integer told;

  CrawlVisit(CrawlTarget lead, CrawlPort port, long now) {
    this.lead = lead;
    this.port = port;
    this.begunAt = now;
  }

  DialTarget target() {
    return lead.address();
  }

  boolean is(State expected) {
    return state == expected;
  }

  @Nullable
  ConnectionToken token() {
    return token;
  }

  /** The connection is LIVE, and its node is asked. */
  void live(ConnectionToken drawn, long now) {
    token = drawn;
    connectNanos = now - begunAt;
    dueAt = now + CrawlScheduler.REPLY_TIMEOUT_NANOS;
    askAgainAt = now + CrawlScheduler.RETRY_NANOS;
    become(State.ASKING, "live");
  }

  /** Records the server's description of the connection. */
  void facts(PeerConnection announced) {
    facts = announced;
  }

  /** The node's resolved address; null if unknown. */
  @Nullable
  ListenAddress resolvedAddress() {
    if (target() instanceof ListenAddress address) {
      return address;
    }
    return facts == null
        ? null
        : new ListenAddress(facts.address().ip(), target().port());
  }

  void chain(long announced, List<Locator> named) {
    height = announced;
    landmarks = named;
  }

  void rtt(long nanos) {
    rttNanos = nanos;
  }

  void told(int addresses) {
    told = addresses;
  }

  /** Whether the request should be retried. True at most once. */
  boolean takeRetry(long now) {
    boolean lost = state == State.ASKING && told == null && !askedAgain && now - askAgainAt >= 0;
    askedAgain |= lost;
    return lost;
  }

  /** Whether all facts are collected. A node type without a chain needs no height. */
  boolean isComplete(boolean blocks) {
    return facts != null
        && told != null
        && rttNanos != null
        && (height != null || !blocks || !hasChain(facts.traits().nodeType()));
  }

  /** Whether the replies or the close have timed out. */
  boolean isOverdue(long now) {
    return (state == State.ASKING || state == State.LEAVING) && now - dueAt >= 0;
  }

  /** Starts the close, with this deadline. */
  void leave(long until) {
    dueAt = until;
    become(State.LEAVING, "asked");
  }

  void over(String why) {
    become(State.OVER, why);
  }

  /** The result; {@code end} is null unless the node closed the connection. */
  CrawlResult finding(@Nullable CloseReason end) {
    return facts == null
        ? new CrawlResult.Nobody(lead, end, "the connection closed before the peer was identified")
        : new CrawlResult.Node(
            lead,
            facts.peer(),
            facts.traits(),
            height,
            landmarks,
            rttNanos,
            connectNanos,
            told,
            end);
  }

  /** The result of a failed dial. */
  CrawlResult nobody(@Nullable CloseReason reason, String detail) {
    boolean saysMore = reason == null || !detail.equals(reason.name());
    return new CrawlResult.Nobody(lead, reason, saysMore ? detail : "");
  }

  private static boolean hasChain(NodeType type) {
    return switch (type) {
      case CLIENT, VALIDATOR -> true;
      case PROVER, BOOTSTRAP_CLIENT -> false;
    };
  }

  private void become(State next, String why) {
    assert next.ordinal() > state.ordinal() : state + " can't become " + next + ": " + why;
    state = next;
    port.became(target(), next, why);
  }
}
